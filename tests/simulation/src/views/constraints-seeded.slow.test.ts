/** Random writers of three related tables, on two servers and in a program. `SAMSA_SEEDS` gives it more runs. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { type Random, sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { readWholeTopic } from "../streams/read-whole.ts";
import { findViolations, type PlainRules, type PlainTables, replayTable } from "./constraint-checker.ts";
import { type SqlConnection, SqlFailure, sqlHosts, WritingServers } from "./writing-servers.ts";

const schema = [
  "CREATE TABLE teams (id int PRIMARY KEY, code int UNIQUE)",
  "CREATE TABLE users (id int PRIMARY KEY, mail int UNIQUE, team int REFERENCES teams ON DELETE CASCADE, credit int CHECK (credit >= 0))",
  "CREATE TABLE posts (id int PRIMARY KEY, author int REFERENCES users, code int REFERENCES teams (code) ON UPDATE CASCADE ON DELETE SET NULL) WITH (PARTITIONS = 2)",
];

const rules: PlainRules = {
  uniques: [
    ["teams", "code"],
    ["users", "mail"],
  ],
  references: [
    ["users", "team", "teams", "id"],
    ["posts", "author", "users", "id"],
    ["posts", "code", "teams", "code"],
  ],
  checks: [["users", ({ credit }) => Number(credit) >= 0]],
};

/** The values are few, so that writers meet. */
function randomWrite(random: Random): string {
  const [team, user, post, value] = [3, 6, 6, 4].map((count) => random.integer(count));
  const writes = [
    `INSERT INTO teams VALUES (${team}, ${value})`,
    `INSERT INTO teams VALUES (${team}, ${value}) ON CONFLICT DO NOTHING`,
    `UPDATE teams SET code = ${value} WHERE id = ${team}`,
    `DELETE FROM teams WHERE id = ${team}`,
    `INSERT INTO users VALUES (${user}, ${value}, ${team}, 1)`,
    `INSERT INTO users VALUES (${user}, ${value}, ${team}, 1) ON CONFLICT (mail) DO UPDATE SET credit = users.credit + 1`,
    `UPDATE users SET mail = ${value}, team = ${team} WHERE id = ${user}`,
    `UPDATE users SET credit = credit - 1 WHERE id = ${user}`,
    `DELETE FROM users WHERE id = ${user}`,
    `INSERT INTO posts VALUES (${post}, ${user}, NULL)`,
    `INSERT INTO posts VALUES (${post}, NULL, ${value})`,
    `DELETE FROM posts WHERE id % 2 = ${random.integer(2)}`,
  ];
  return writes[random.integer(writes.length)] as string;
}

const snapshotQuery = ["teams", "users", "posts"]
  .map((table) => `SELECT '${table}', to_json(t) FROM ${table} t`)
  .join(" UNION ALL ");

async function readSnapshot(sql: SqlConnection): Promise<PlainTables> {
  const tables: Record<string, Record<string, unknown>[]> = { teams: [], users: [], posts: [] };
  for (const row of await sql(snapshotQuery)) {
    const [table = "", json = ""] = row.split("|");
    tables[table]?.push(JSON.parse(json));
  }
  return tables;
}

interface Run {
  readonly violations: Set<string>;
  /** By SQLSTATE, and `ok`. */
  readonly outcomes: Record<string, number>;
}

async function writeRandomly(
  servers: WritingServers,
  host: string,
  goesOn: () => boolean,
  { outcomes, violations }: Run,
): Promise<void> {
  const { clock, random } = servers.simulation.world("director");
  for (; goesOn(); await sleep(clock, 1 + random.integer(host === "program" ? 3000 : 200))) {
    if (!servers.isRunning(host)) continue;
    const sql = servers.connect(host);
    let outcome = "ok";
    try {
      await sql("SET lock_timeout = 2000");
      const kind = random.integer(5);
      if (kind === 0) for (const violation of findViolations(await readSnapshot(sql), rules)) violations.add(violation);
      else if (kind < 3) await sql(randomWrite(random));
      else
        for (const statement of [
          "BEGIN",
          randomWrite(random),
          randomWrite(random),
          random.integer(5) > 0 ? "COMMIT" : "ROLLBACK",
        ]) {
          await sql(statement);
          await sleep(clock, random.integer(150));
        }
    } catch (error) {
      if (!(error instanceof SqlFailure)) throw error;
      outcome = error.code;
    }
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
    sql.close();
  }
}

async function causeFaults(servers: WritingServers, seed: number): Promise<void> {
  const { simulation } = servers;
  const { clock, random } = simulation.world("director");
  for (let count = 0; count < 4; count++) {
    await sleep(clock, 2000 + random.integer(2000));
    const host = sqlHosts[random.integer(2)] as string;
    const fault = (["kill", "cut", "kill", "freeze"] as const)[(seed + count) % 4];
    if (fault === "kill") servers.kill(host);
    else if (fault === "freeze") simulation.freeze(host);
    servers.isCut = fault === "cut";
    await sleep(clock, fault === "kill" ? random.integer(2000) : 3000 + random.integer(4000));
    servers.isCut = false;
    if (fault === "kill") await servers.start(host);
    else if (fault === "freeze") simulation.thaw(host);
  }
}

async function run(servers: WritingServers, faults: (found: Run) => Promise<void>): Promise<Run> {
  const found: Run = { violations: new Set(), outcomes: {} };
  await servers.play(async () => {
    await servers.define(...schema);
    await servers.start("program", "program");
    let goesOn = true;
    await Promise.all([
      ...[...sqlHosts, ...sqlHosts, "program"].map((host) => writeRandomly(servers, host, () => goesOn, found)),
      faults(found).finally(() => {
        goesOn = false;
      }),
    ]);
    const tables: Record<string, PlainTables[string]> = {};
    for (const table of ["teams", "users", "posts"]) {
      const { rows, violations } = replayTable(table, await readRecords(servers, table), rules);
      tables[table] = rows;
      for (const violation of violations) found.violations.add(violation);
    }
    for (const violation of findViolations(tables, rules)) found.violations.add(violation);
  });
  return found;
}

async function readRecords(servers: WritingServers, topic: string): Promise<{ key: string; value: string | null }[]> {
  const records = await readWholeTopic(servers.client(), topic, "with tombstones");
  return records.map(({ key, value }) => ({ key, value: value.length === 0 ? null : value.toString() }));
}

for (const seed of seedsOf(1))
  test(`concurrent writers on two servers break no constraint under kills, freezes and cut links (seed ${seed})`, async (t) => {
    const servers = new WritingServers(seed);
    const { violations, outcomes } = await run(servers, () => causeFaults(servers, seed));
    t.diagnostic(JSON.stringify(outcomes));
    assert.deepEqual([...violations], []);
    assert.equal(outcomes.XX000, undefined);
    assert(
      (outcomes.ok ?? 0) > 40 && outcomes[23503] && outcomes[23505],
      "the writers have made progress, and have met",
    );
  });

test("the checker finds a planted bug: one server does not ask the owner for the locks of values", async () => {
  const servers = new WritingServers(1);
  servers.rewriteRequest = (request) => request.replaceAll(" value #", " unrelated #");
  const { violations } = await run(servers, async (found) => {
    for (let seconds = 0; seconds < 120 && found.violations.size === 0; seconds++) await sleep(servers.clock, 1000);
  });
  assert.match([...violations].join(), /twice|is not in/);
});
