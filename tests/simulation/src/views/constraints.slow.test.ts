/** The constraints of tables that SQL writes, within one session and between servers. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { type SqlConnection, SqlFailure, WritingServers } from "./writing-servers.ts";

/** The rows, or the SQLSTATE and the name of the constraint. */
const outcomeOf = (work: Promise<string[]>): Promise<string> =>
  work.then(
    (rows) => rows.join(", ") || "ok",
    (error: unknown) =>
      error instanceof SqlFailure ? [error.code, error.constraint].join(" ").trim() : Promise.reject(error),
  );

/** The server `one` owns the writes. */
function play(work: (servers: WritingServers, one: SqlConnection, two: SqlConnection) => Promise<void>): Promise<void> {
  return new WritingServers(testSeed).play(async (servers) => {
    await servers.define(
      "CREATE TABLE teams (id int PRIMARY KEY, name text UNIQUE, size int)",
      "CREATE TABLE members (id int PRIMARY KEY, team int REFERENCES teams, mail text UNIQUE)",
      "INSERT INTO teams VALUES (1, 'a'), (2, 'b')",
    );
    await work(servers, servers.connect("one"), servers.connect("two"));
  });
}

async function runAll(sql: SqlConnection, ...texts: readonly string[]): Promise<void> {
  for (const text of texts) await sql(text);
}

for (const subject of ["constraints", "migrations"])
  test(`${subject} give PostgreSQL's rows, error codes and names`, () =>
    new WritingServers(testSeed).play(async (servers) => {
      const recorded = readFileSync(new URL(`testdata/${subject}.txt`, import.meta.url), "utf8");
      await servers.define("CREATE TABLE first (id int)", "INSERT INTO first VALUES (1)");
      const sql = servers.connect("two");
      const differences: string[] = [];
      for (const [, line = "", expected] of recorded.matchAll(/^(.+)\n {2}(.+)$/gm)) {
        const [text = "", data = ""] = line.split(" <<< ");
        const running = sql(text, JSON.parse(`"${data}"`));
        const found = await outcomeOf(running);
        if (found !== expected)
          differences.push(`${text}: ${await running.catch(String)} (${found}), but expected ${expected}`);
      }
      assert.deepEqual(differences, []);
      assert.match(recorded, /^ {2}23503 \w+$/m);
    }));

test("a write waits for the open transaction that has its value, and then has the result of that one's end", () =>
  play(async (servers, one, two) => {
    for (const [first, second, end, expected] of [
      ["INSERT INTO teams VALUES (3, 'c')", "INSERT INTO teams VALUES (4, 'c')", "ROLLBACK", "ok"],
      ["INSERT INTO teams VALUES (5, 'd')", "INSERT INTO teams VALUES (6, 'd')", "COMMIT", "23505 teams_name_key"],
      ["DELETE FROM teams WHERE id = 5", "INSERT INTO teams VALUES (6, 'd')", "COMMIT", "ok"],
      [
        "INSERT INTO teams VALUES (7, 'e')",
        "INSERT INTO teams VALUES (8, 'e') ON CONFLICT (name) DO UPDATE SET size = 1 RETURNING id",
        "COMMIT",
        "7",
      ],
      ["INSERT INTO members VALUES (1, 1)", "DELETE FROM teams WHERE id = 1", "COMMIT", "23503 members_team_fkey"],
      ["DELETE FROM teams WHERE id = 2", "INSERT INTO members VALUES (2, 2)", "COMMIT", "23503 members_team_fkey"],
      ["INSERT INTO members VALUES (3, 7)", "TRUNCATE teams CASCADE", "COMMIT", "ok"],
      [
        "INSERT INTO teams VALUES (1, 'a', -1)",
        "ALTER TABLE teams ADD CHECK (size > 0)",
        "COMMIT",
        "23514 teams_size_check",
      ],
      ["ALTER TABLE teams ADD CHECK (size < 9)", "INSERT INTO teams VALUES (2, 'b', 8)", "COMMIT", "ok"],
    ] as const) {
      await runAll(one, "BEGIN", first);
      const waiting = outcomeOf(two(second));
      assert.equal(await Promise.race([waiting, sleep(servers.clock, 500)]), undefined, second);
      await one(end);
      assert.equal(await waiting, expected, second);
    }
    assert.deepEqual(await two("SELECT count(*) FROM members"), ["0"]);
  }));

test("a write that has waited for a migration cannot break the constraints that its COMMIT adds", () =>
  play(async (servers, one, two) => {
    await runAll(one, "BEGIN", "UPDATE teams SET size = 1", "ALTER TABLE teams ADD CHECK (size > 0)");
    await runAll(one, "ALTER TABLE teams DROP name", "ALTER TABLE teams ALTER size SET NOT NULL");
    const waiting = [two, servers.connect("one")].map((sql) => outcomeOf(sql("INSERT INTO teams (id) VALUES (3)")));
    await sleep(servers.clock, 500);
    await one("COMMIT");
    assert.deepEqual(await Promise.all(waiting), ["23502", "23502"]);
  }));

test("children wait neither for each other nor for an UPDATE of their parent, and a deadlock fails one", () =>
  play(async (servers, one, two) => {
    await runAll(one, "BEGIN", "INSERT INTO members VALUES (1, 1)");
    await runAll(two, "SET lock_timeout = 100", "UPDATE teams SET name = 'z' WHERE id = 1", "RESET lock_timeout");
    await runAll(two, "BEGIN", "INSERT INTO members VALUES (2, 1), (3, 2)");
    const waiting = outcomeOf(one("DELETE FROM teams WHERE id = 2"));
    await sleep(servers.clock, 500);
    assert.equal(await outcomeOf(two("DELETE FROM teams WHERE id = 1")), "40P01");
    assert.equal(await waiting, "ok");
  }));

test("FOR UPDATE keeps new children out and waits for open ones, but FOR NO KEY UPDATE does neither", () =>
  play(async (servers, one, two) => {
    await servers.define("CREATE TABLE badges (team text REFERENCES teams (name))");
    const lock = "SELECT size FROM teams AS t (n) WHERE n = 1 FOR UPDATE";
    const [addMember, update] = ["INSERT INTO members VALUES (1, 1)", "UPDATE teams SET size = 1 WHERE id = 1"];
    // The holder's second statement must not deadlock with the waiting one.
    for (const [first, second, third] of [
      [lock, addMember, update],
      [lock, "INSERT INTO badges VALUES ('a')", update],
      [addMember, lock, update],
      [update, lock, addMember],
    ] as const)
      for (const [holder, waiter] of [
        [one, two],
        [two, one],
      ] as const) {
        await runAll(holder, "BEGIN", first);
        await waiter("BEGIN");
        const waiting = outcomeOf(waiter(second));
        assert.equal(await Promise.race([waiting, sleep(servers.clock, 500)]), undefined, second);
        await runAll(holder, third, "ROLLBACK");
        assert.equal(await waiting, "ok");
        await waiter("ROLLBACK");
      }
    await runAll(one, "BEGIN", lock.replace("UPDATE", "NO KEY UPDATE"), "SELECT id FROM teams WHERE id = 2 FOR UPDATE");
    await runAll(two, "SET lock_timeout = 100", addMember);
  }));

test("a statement that could not have its effect is refused", () =>
  play(async (servers, one) => {
    await servers.define("CREATE TABLE fed (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 'fed', PARTITIONS = 1)");
    const dropKey = "ALTER TABLE members DROP CONSTRAINT members_pkey";
    for (const texts of [
      [`${dropKey}, ADD note text`],
      ["ALTER TABLE fed DROP CONSTRAINT fed_pkey"],
      ["DROP SCHEMA public CASCADE"],
      ["DROP EXTENSION vector CASCADE"],
      ["BEGIN", dropKey, "SAVEPOINT s", "ALTER TABLE members ADD PRIMARY KEY (id)", "ROLLBACK TO s", "COMMIT"],
      ["ALTER TABLE members ADD code int PRIMARY KEY"],
      ["CREATE TABLE few (id int GENERATED ALWAYS AS IDENTITY (MAXVALUE 9))"],
      ["CREATE TABLE few (id int GENERATED ALWAYS AS IDENTITY (CYCLE))"],
      ["ALTER SEQUENCE numbers RENAME TO others"],
      ["ALTER TABLE fed ALTER n TYPE bigint USING n * 100"],
      ["ALTER SYSTEM lock_timeout = 5"],
      ["SET search_path = acme, public", "CREATE TABLE orders (id int)"],
    ])
      assert.equal(await outcomeOf(runAll(one, ...texts).then(() => [])), "0A000", texts.join("; "));
  }));

test("a dropped PRIMARY KEY waits for open writes, keeps each row, and stops the views until they are refreshed", () =>
  play(async (servers, one, two) => {
    await servers.define("CREATE MATERIALIZED VIEW sizes AS SELECT team, count(*) AS n FROM members GROUP BY team");
    await runAll(one, "INSERT INTO members VALUES (1, 1)", "BEGIN", "INSERT INTO members VALUES (2, 1)");
    const dropping = two("ALTER TABLE members DROP CONSTRAINT members_pkey");
    await sleep(servers.clock, 1000);
    await one("COMMIT");
    await dropping;
    await runAll(one, "INSERT INTO members VALUES (1, 2)", "SET samsa.fresh = on");
    for (const sql of [one, two]) assert.equal(await outcomeOf(sql("SELECT id FROM members ORDER BY 1")), "1, 1, 2");
    await assert.rejects(one("SELECT n FROM sizes"), /has lost its PRIMARY KEY/);
    await two("REFRESH MATERIALIZED VIEW sizes");
    assert.equal(await outcomeOf(one("SELECT n FROM sizes ORDER BY team")), "2, 1");
    await two("DELETE FROM members WHERE team = 1");
    assert.equal(await outcomeOf(one("SELECT n FROM sizes")), "1");
    await two("DROP MATERIALIZED VIEW sizes");
    // The deleted records of the former key would be unreadable.
    await assert.rejects(two("ALTER TABLE members ADD PRIMARY KEY (id, team)"), /has records|is not empty|has rows/);
    assert.equal(await outcomeOf(one("SELECT id FROM members")), "1");
  }));

test("a change of an empty table waits for its first rows, and a waiting write gets the new columns", () =>
  play(async (servers, one, two) => {
    await servers.define("CREATE TYPE wide AS ENUM ('a', 'b')", "CREATE TYPE narrow AS ENUM ('a')");
    for (const [at, [change, query, expected]] of (
      [
        ["ADD token uuid NOT NULL DEFAULT gen_random_uuid()", "count(token)", "1"],
        ["DROP n, ADD n serial", "n", "1"],
        ["ADD PRIMARY KEY (n)", "n", "7"],
        ["ALTER label TYPE narrow USING label::text::narrow", "label", "22P02"],
      ] as const
    ).entries()) {
      await servers.define(`CREATE TABLE t${at} (n int, label wide)`);
      await runAll(one, "BEGIN", `INSERT INTO t${at} VALUES (7, 'b')`);
      const waiting = outcomeOf(two(`ALTER TABLE t${at} ${change}`).then(() => two(`SELECT ${query} FROM t${at}`)));
      assert.equal(await Promise.race([waiting, sleep(servers.clock, 500)]), undefined, change);
      await one("COMMIT");
      assert.equal(await waiting, expected, change);
    }
    await runAll(one, "BEGIN", "DELETE FROM t3", "ALTER TABLE t3 ALTER label TYPE narrow USING label::text::narrow");
    const waiting = outcomeOf(two("INSERT INTO t3 VALUES (8, 'b')"));
    await sleep(servers.clock, 500);
    await one("COMMIT");
    assert.equal(await waiting, "22P02");
  }));

test("of two transactions that have different owners, the one that would break a constraint fails at COMMIT", () =>
  play(async (servers) => {
    for (const host of ["a", "b"]) await servers.start(host, "program");
    const [a, b] = [servers.connect("a"), servers.connect("b")];
    for (const [open, other, expected] of [
      ["INSERT INTO teams VALUES (3, 'c')", "INSERT INTO teams VALUES (4, 'c')", "40001"],
      ["INSERT INTO teams VALUES (5, 'd')", "INSERT INTO teams VALUES (6, 'e')", "ok"],
      ["INSERT INTO members VALUES (1, 1)", "DELETE FROM teams WHERE id = 1", "40001"],
      ["DELETE FROM teams WHERE id = 2", "INSERT INTO members VALUES (2, 2)", "40001"],
      ["INSERT INTO teams VALUES (7, 'f', -1)", "ALTER TABLE teams ADD CHECK (size > 0)", "40001"],
      ["INSERT INTO members VALUES (8)", "ALTER TABLE members ADD token uuid DEFAULT gen_random_uuid()", "40001"],
    ] as const) {
      await runAll(a, "BEGIN", open);
      await b(other);
      assert.equal(await outcomeOf(a("COMMIT")), expected, open);
    }
    // Each has written one table last, and has not noticed that the other has taken its second fence.
    await runAll(a, "INSERT INTO members VALUES (3, 4)");
    await runAll(b, "DELETE FROM teams WHERE id = 5");
    await runAll(a, "INSERT INTO members VALUES (4, NULL)", "BEGIN", "INSERT INTO members VALUES (5, 6)");
    await b("DELETE FROM teams WHERE id = 6");
    assert.equal(await outcomeOf(a("COMMIT")), "40001");
  }));

test("a large COPY loads nothing if one of its rows breaks a constraint", () =>
  play(async (_, one, two) => {
    await one("ALTER TABLE members ADD note text CHECK (note <> 'bad')");
    await one("INSERT INTO members VALUES (0, 1, 'taken')");
    const rows = Array.from({ length: 70 }, (_, at) => `${at + 1}\t1\tm${at}\t${"x".repeat(61_000)}\n`).join("");
    const load = (last: string): Promise<string> => outcomeOf(two("COPY members FROM STDIN", `${rows}99\t${last}\n`));
    assert.equal(await load("1\tm3\t"), "23505 members_mail_key");
    assert.equal(await load("1\ttaken\t"), "23505 members_mail_key");
    assert.equal(await load("3\tnew\t"), "23503 members_team_fkey");
    assert.equal(await load("2\tnew\tbad"), "23514 members_note_check");
    await two("BEGIN");
    assert.equal(await load("2\tnew\t"), "ok");
    await two("SAVEPOINT loaded");
    for (const [text, expected] of [
      ["INSERT INTO members VALUES (100, 1, 'new')", "23505 members_mail_key"],
      ["DELETE FROM teams WHERE id = 2", "23503 members_team_fkey"],
    ] as const) {
      assert.equal(await outcomeOf(two(text)), expected);
      await two("ROLLBACK TO loaded");
    }
    await two("COMMIT");
    assert.deepEqual(await one("SELECT count(*) FROM members"), ["72"]);
  }));

test("the rows of a program and of ksqlDB's INSERT are checked, also in a table that is not stored", () =>
  play(async (servers, one) => {
    await servers.define("ALTER TABLE members SET (STORED = false)");
    const inserted = await servers.insert("two", "members", [
      { id: 1, mail: "a" },
      { id: 2, mail: "a" },
      { id: 3, team: 3 },
      { id: 4, team: 1 },
    ]);
    assert.deepEqual(inserted, ["ok", "23505", "23503", "ok"]);
    const inOtherDialect = servers.execute(
      "two",
      "SET 'samsa.sql.dialect' = 'auto'; INSERT INTO members (id, mail) VALUES (5, 'a');",
    );
    await assert.rejects(inOtherDialect, /"members_mail_key": Key \(mail\)=\(a\) already exists/);
    assert.deepEqual(await one("SELECT id FROM members ORDER BY id"), ["1", "4"]);
  }));

test("an applied file adds, changes and keeps constraints, also those of tables that refer to each other", () =>
  new WritingServers(testSeed).play(async (servers) => {
    const file = (limit: number, index = "lower(name)"): string => `SET samsa.sql.dialect = postgresql;
      CREATE DOMAIN label AS text CHECK (length(VALUE) < ${limit});
      CREATE TABLE teams (id int, lead int, name label CHECK (id < ${limit}));
      CREATE TABLE members (id int PRIMARY KEY, team int REFERENCES teams);
      ALTER TABLE ONLY teams ADD CONSTRAINT team_key PRIMARY KEY (id);
      ALTER TABLE ONLY teams ADD FOREIGN KEY (lead) REFERENCES members;
      CREATE UNIQUE INDEX names ON teams (${index});`;
    await servers.apply("one", file(5));
    const sql = servers.connect("one");
    const insert = (values: string): Promise<string> => outcomeOf(sql(`INSERT INTO teams VALUES (${values})`));
    assert.deepEqual(await servers.apply("one", file(5).replace("id < 5", '"id"<5')), []);
    assert.equal(await insert("4, NULL, 'a'"), "ok");
    assert.equal(await insert("4, NULL, 'b'"), "23505 team_key");
    assert.equal(await insert("3, NULL, 'A'"), "23505 names");
    assert.equal(await insert("3, 1, 'b'"), "23503 teams_lead_fkey");
    assert.equal(await insert("5, NULL, 'b'"), "23514 teams_id_check");
    await assert.rejects(servers.apply("one", file(4)), /"teams_id_check" of relation "teams" is violated/);
    await servers.apply("one", file(9, "name"));
    assert.equal(await insert("8, NULL, 'A'"), "ok");
    assert.equal(await insert("7, NULL, 'eight...'"), "ok");
    await assert.rejects(servers.apply("one", file(9, "name").replace("(VALUE) < 9", "(VALUE) < 8")), /domain label/);
    assert.deepEqual(await servers.apply("one", file(9, "name")), []);
  }));

test("a server that does not own the writes fills a table that its transaction creates again", () =>
  play(async (_, one, two) => {
    const seed = [
      "BEGIN",
      "DROP TABLE members",
      "CREATE TABLE members (id serial PRIMARY KEY, team int REFERENCES teams, mail text UNIQUE)",
      "INSERT INTO teams VALUES (3, 'c')",
      "INSERT INTO members (team) VALUES (1), (3)",
    ];
    await one("INSERT INTO members VALUES (9, 2)");
    await runAll(two, ...seed, "ROLLBACK", ...seed);
    await one("SET lock_timeout = '1s'");
    assert.equal(await outcomeOf(one("DELETE FROM teams WHERE id = 1")), "55P03");
    assert.equal(await outcomeOf(one("SELECT id, team FROM members")), "9|2");
    await two("COMMIT");
    assert.equal(await outcomeOf(one("INSERT INTO members (team) VALUES (2) RETURNING id")), "3");
    assert.equal(await outcomeOf(one("SELECT id, team FROM members ORDER BY id")), "1|1, 2|3, 3|2");
  }));

test("a lost session's migration is undone before its advisory lock is free, except where another one writes", () =>
  play(async (servers, one, two) => {
    const lock = "SELECT pg_advisory_lock(7)";
    await runAll(two, lock, "BEGIN", "CREATE TABLE half (id int)", "CREATE TABLE used (id int)");
    await runAll(one, "BEGIN", "INSERT INTO used VALUES (1)");
    two.close();
    await runAll(servers.connect("one"), lock, "CREATE TABLE half (id int)");
    await one("COMMIT");
    assert.equal(await outcomeOf(one("SELECT id FROM used")), "1");
  }));
