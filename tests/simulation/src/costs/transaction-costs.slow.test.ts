/** A statement costs the same in a large transaction as in a small one, however its writes began or were undone. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { countCalls } from "@samsa/env/count-calls";
import { testSeed } from "@samsa/env/seeds";
import { assertGrowth } from "@samsa/env/simulated";
import { type SqlConnection, WritingServers } from "../views/writing-servers.ts";

const createUsers = "CREATE TABLE users (id int PRIMARY KEY, mail text UNIQUE, note text)";
const insertUsers = (size: number): string =>
  `INSERT INTO users SELECT n, 'u' || n FROM generate_series(1, ${size}) AS n`;

/** These rows make a COPY large, so that its rows wait on the disk. */
const padding = Array.from({ length: 70 }, (_, at) => `${9e6 + at}\tp${at}\t${"x".repeat(61_000)}\n`).join("");
const dataOf = (size: number): string =>
  padding + Array.from({ length: size }, (_, at) => `${at + 1}\tu${at + 1}\t\n`).join("");

async function runAll(sql: SqlConnection, ...texts: readonly string[]): Promise<void> {
  for (const text of texts) await sql(text);
}

async function write(sql: SqlConnection, round: number): Promise<void> {
  await runAll(sql, `INSERT INTO users VALUES (-${round}, 'new${round}')`, "SAVEPOINT s");
  await assert.rejects(sql(`INSERT INTO users VALUES (-100, 'new${round}')`), /23505/);
  await runAll(sql, "ROLLBACK TO s", `UPDATE users SET mail = 'other' WHERE id = -${round}`);
  await runAll(sql, "TRUNCATE posts", "ROLLBACK TO s", "RELEASE s");
  await sql(`INSERT INTO users VALUES (-100, 'new${round}') ON CONFLICT (mail) DO UPDATE SET note = 'again'`);
  await sql(`INSERT INTO tags VALUES ('New${round}'), ('t1') ON CONFLICT DO NOTHING`);
}

async function read(sql: SqlConnection, round: number): Promise<void> {
  await sql(`UPDATE users SET note = 'found' WHERE mail = 'new${round}'`);
  assert.deepEqual(await sql(`SELECT id, note FROM users WHERE mail = 'new${round}'`), [`-${round}|found`]);
  assert.deepEqual(await sql("SELECT id FROM users ORDER BY id LIMIT 1"), [`-${round}`]);
}

/** A table without a copy has no index for reads, and neither have the rows of a large COPY. */
const beginnings = [
  ["INSERT", [], true],
  ["TRUNCATE", ["TRUNCATE users CASCADE"], true],
  ["a large COPY", [], false],
  ["DROP and CREATE", ["DROP TABLE users CASCADE", createUsers], false],
  ["a new type of a column", ["ALTER TABLE users ALTER id TYPE bigint"], false],
] as const;

test("a statement's cost does not grow with its transaction", () =>
  new WritingServers(testSeed).play(async (servers) => {
    await servers.define(
      createUsers,
      "CREATE TABLE tags (name citext PRIMARY KEY)",
      "CREATE TABLE posts (id int PRIMARY KEY, author int REFERENCES users)",
      "INSERT INTO users VALUES (0, 'first')",
    );
    const sql = servers.connect("one");
    for (const [name, beginning, hasIndexes] of beginnings) {
      const runRound = async (round: number): Promise<void> => {
        await write(sql, round);
        if (hasIndexes) await read(sql, round);
      };
      const measure = async (size: number) => {
        await runAll(sql, "BEGIN", ...beginning);
        await (name === "a large COPY" ? sql("COPY users FROM STDIN", dataOf(size)) : sql(insertUsers(size)));
        if (name === "INSERT") await sql(`INSERT INTO tags SELECT 'T' || n FROM generate_series(1, ${size}) AS n`);
        // The first round builds the indexes.
        await runRound(1);
        const calls = await countCalls("/packages/sql/src/serving/writes/", () => runRound(2));
        await sql("ROLLBACK");
        return { [name]: calls };
      };
      const { small } = await assertGrowth(200, measure, { [name]: "constant" });
      assert((small[name] ?? 0) > 0);
    }
  }));

test("reads and constraints see the right rows after each write, truncation and rollback of a transaction", () =>
  new WritingServers(testSeed).play(async (servers) => {
    await servers.define(createUsers, "CREATE TABLE posts (author int REFERENCES users)", insertUsers(6));
    const { random } = servers.simulation.world("director");
    const pick = (count: number): number => random.integer(count);
    const sql = servers.connect("one");
    let mails = new Map([1, 2, 3, 4, 5, 6].map((id) => [id, `u${id}`]));
    const saved = [new Map(mails)];
    await runAll(sql, "BEGIN", "SAVEPOINT s0");
    for (let step = 0; step < 80; step++) {
      const [id, mail, action] = [pick(12), `u${pick(16)}`, pick(20)];
      const upsert = `INSERT INTO users VALUES (${id}, '${mail}') ON CONFLICT (id) DO UPDATE SET mail = excluded.mail`;
      const isTaken = [...mails].some(([other, each]) => other !== id && each === mail);
      if (action < 3) await sql(`SAVEPOINT s${saved.push(new Map(mails)) - 1}`);
      else if (action < 5) await sql(`DELETE FROM users WHERE id = ${id}`).then(() => mails.delete(id));
      else if (action < 6) await sql("TRUNCATE users CASCADE").then(() => mails.clear());
      else if (action > 6 && !isTaken) await sql(upsert).then(() => mails.set(id, mail));
      else {
        if (isTaken) await assert.rejects(sql(upsert), /23505/);
        else saved.length = 1 + pick(saved.length);
        await sql(`ROLLBACK TO s${saved.length - 1}`);
        mails = new Map(saved.at(-1));
      }
      const [descending, ascending] = [[...mails.keys()].sort((a, b) => b - a), [...mails.values()].sort()];
      assert.deepEqual(await sql("SELECT id FROM users ORDER BY id DESC"), descending.map(String));
      assert.deepEqual(await sql("SELECT mail FROM users WHERE mail > '' ORDER BY mail"), ascending);
    }
    await sql("COMMIT");
    assert.deepEqual(await sql("SELECT mail FROM users ORDER BY mail"), [...mails.values()].sort());
  }));
