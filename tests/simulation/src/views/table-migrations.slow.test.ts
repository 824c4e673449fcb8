/** ALTER TABLE of a table with a topic of its own, while it has rows, views and writers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { tableScenario as scenario, type TableServers } from "./table-servers.ts";
import { WritingServers } from "./writing-servers.ts";

for (const isStored of [true, false])
  scenario(
    `${isStored ? "a stored" : "a plain"} table keeps its values through renames, drops and new types`,
    async (sql) => {
      await sql.run(`CREATE TABLE t (k int, l text, a int, b int, at timestamp, ts timestamp, old text, PRIMARY KEY (k, l))
        WITH (STORED = ${isStored}, PARTITIONS = 3);
      CREATE INDEX ON t (a); INSERT INTO t VALUES (1, 'x', 10, 20, '2024-07-01 12:00', '2024-07-01 12:00', 'secret')`);
      await sql.run("CREATE MATERIALIZED VIEW v AS SELECT k, l, a FROM t");
      await sql.run(
        `SET 'samsa.wait.timeout.ms' = '1'; ALTER TABLE t RENAME a TO c, RENAME b TO a, RENAME c TO b, RENAME k TO id`,
      );
      assert.equal(await sql.read("SELECT id, a, b FROM t WHERE b = 10"), "1,20,10");
      await sql.run(`ALTER TABLE t DROP old; ALTER TABLE t ADD old text;
      ALTER TABLE t ALTER a TYPE numeric, ALTER ts TYPE timestamptz, ALTER at TYPE timestamptz USING at AT TIME ZONE 'Europe/Oslo';
      ALTER TABLE t ALTER at TYPE text; UPDATE t SET b = 11 WHERE id = 1 AND l = 'x';
      INSERT INTO t (id, l, a, b, old) VALUES (2, 'y', 0.5, 12, 'new')`);
      const all = "SELECT id, a::text, b, at, ts::text, old FROM t ORDER BY id";
      const rows = "1,20,11,2024-07-01 10:00:00+00,2024-07-01 12:00:00+00, 2,0.5,12,,,new";
      assert.equal(await sql.fresh(all), rows);
      assert.equal(await sql.fresh("SELECT k, a FROM v ORDER BY k"), "1,11 2,12");
      await assert.rejects(sql.run("INSERT INTO t (id, l) VALUES (1, 'x')"), /uplicate key/);
      await assert.rejects(sql.run("REFRESH MATERIALIZED VIEW v"), /t.a is another column by now/);
      await assert.rejects(sql.run("ALTER TABLE t DROP b"), /these views read it: V/);
      await assert.rejects(sql.run("ALTER TABLE t ALTER old TYPE int USING old::int"), /may not fit. Add a column/);
      await assert.rejects(sql.run("ALTER TABLE t ALTER b TYPE bigint USING b * 2"), /with this USING/);
      await assert.rejects(sql.run("ALTER TABLE t ALTER id TYPE text"), /changes the keys/);
      await sql.start("two");
      sql.kill("one");
      assert.equal(await sql.fresh(all, "two"), rows);
    },
  );

scenario("a view stops at a value that a transaction writes after a new type, instead of rounding it", async (sql) => {
  await sql.run("CREATE TABLE t (id int PRIMARY KEY, old int, price int); INSERT INTO t VALUES (1, 0, 150)");
  await sql.run("CREATE MATERIALIZED VIEW v AS SELECT id, price FROM t");
  await sql.run("ALTER TABLE t DROP old, ALTER price TYPE numeric; UPDATE t SET price = price / 100");
  assert.equal(await sql.fresh("SELECT price::text FROM t"), "1.5000000000000000");
  await assert.rejects(sql.fresh("SELECT price FROM v"), /t.price is integer in the view, but numeric in the table/);
});

scenario("an enum loses a label while a view reads its table", async (sql) => {
  await sql.run(`CREATE TYPE state AS ENUM ('open', 'held'); CREATE TABLE t (id int PRIMARY KEY, s state);
    INSERT INTO t VALUES (1, 'held'), (2, 'open'); UPDATE t SET s = 'open'`);
  await sql.run("CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM t");
  await sql.run(`BEGIN; CREATE TYPE next AS ENUM ('open', 'done'); ALTER TABLE t ALTER s TYPE next USING s::text::next;
    ALTER TYPE state RENAME TO former; ALTER TYPE next RENAME TO state; DROP TYPE former;
    INSERT INTO t VALUES (3, 'done'); COMMIT`);
  assert.equal(await sql.fresh("SELECT id, s FROM t ORDER BY s DESC, id"), "3,done 1,open 2,open");
  assert.equal(await sql.fresh("SELECT n FROM v"), "3");
});

for (const [kind, properties, write] of [
  ["its own topic", "", (sql, id) => sql.run(`INSERT INTO t VALUES (${id}, 1)`)],
  [
    "a database's topic",
    ", KAFKA_TOPIC = 't', FORMAT = 'JSON', PARTITIONS = 1, ENVELOPE = 'DEBEZIUM'",
    (sql, id) => sql.put("t", { id }, { op: "c", source: {}, before: null, after: { id, n: 1 } }),
  ],
] satisfies [string, string, (sql: TableServers, id: number) => Promise<unknown>][])
  scenario(`the key of a table with ${kind} becomes bigint, and its view stops rather than lose a row`, async (sql) => {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) WITH (STORED = true${properties})`);
    await write(sql, 1);
    await sql.run("CREATE MATERIALIZED VIEW v AS SELECT id, n FROM t");
    assert.equal(await sql.fresh("SELECT id FROM v"), "1");
    await sql.run("SET 'samsa.wait.timeout.ms' = '1'; ALTER TABLE t ALTER id TYPE bigint");
    await write(sql, 2);
    assert.equal(await sql.fresh("SELECT id FROM v ORDER BY id"), "1 2");
    await write(sql, 5e9);
    assert.equal(await sql.fresh("SELECT id FROM t ORDER BY id"), "1 2 5000000000");
    await assert.rejects(sql.fresh("SELECT id FROM v"), /t.id is integer in the view, but bigint in the table/);
    await assert.rejects(sql.read("SELECT id FROM v"), /The view v is stopped/);
    await sql.run("REFRESH MATERIALIZED VIEW v");
    assert.equal(await sql.fresh("SELECT id FROM v ORDER BY id"), "1 2 5000000000");
  });

/** Returns the number of changes. */
async function applyOn(sql: TableServers, text: string): Promise<number> {
  const request = { dryRun: false, drop: false, signal: new AbortController().signal };
  let changes = 0;
  for await (const event of sql.on("one").apply(text, { properties: new Map(), variables: new Map() }, request))
    if ("change" in event) changes++;
  return changes;
}

scenario("apply moves unchanged views to the new copy of a table, so former copies do not pile up", async (sql) => {
  const fileWith = (columns: string): string => `CREATE MATERIALIZED VIEW v AS SELECT id, a FROM t;
    CREATE TABLE t (id int PRIMARY KEY, a int${columns}) WITH (STORED = true)`;
  await applyOn(sql, fileWith(""));
  await sql.run("INSERT INTO t VALUES (1, 2)");
  assert.equal(await applyOn(sql, fileWith(", b int")), 2);
  assert.doesNotMatch(await sql.run("DESCRIBE t"), /former copy/);
  await sql.run("REFRESH TABLE t");
  assert.match(await sql.run("DESCRIBE t"), /former copy/);
  assert.equal(await applyOn(sql, fileWith(", b int")), 1);
  assert.doesNotMatch(await sql.run("DESCRIBE t"), /former copy/);
  assert.equal(await applyOn(sql, fileWith(", b int")), 0);
  assert.equal(await sql.fresh("SELECT * FROM v"), "1,2");
});

scenario("apply renames, drops and retypes the columns of a table with rows and views, once", async (sql) => {
  const apply = (text: string): Promise<number> => applyOn(sql, text);
  await apply(`CREATE TABLE t (id serial PRIMARY KEY, a int, x int, code int) WITH (STORED = true); CREATE INDEX ON t (a);
    CREATE MATERIALIZED VIEW v AS SELECT id, a, x FROM t`);
  await sql.run("INSERT INTO t (a, x, code) VALUES (2, 3, 4)");
  const next = `CREATE TABLE t (id bigserial PRIMARY KEY, b int, code text, y int) WITH (STORED = true); CREATE INDEX ON t (b);
    ALTER TABLE t RENAME a TO b, DROP x; CREATE MATERIALIZED VIEW v AS SELECT id, b, y FROM t`;
  await apply(next);
  assert.equal(await apply(next), 0);
  await sql.run("INSERT INTO t VALUES (5000000000, 5, 'six', 7)");
  assert.equal(await sql.fresh("SELECT * FROM t ORDER BY id"), "1,2,4, 5000000000,5,six,7");
  assert.equal(await sql.fresh("SELECT * FROM v ORDER BY id"), "1,2, 5000000000,5,7");
});

test("writes on two servers that overlap a migration lose no value", () =>
  new WritingServers(testSeed).play(async (servers) => {
    await servers.define(
      "CREATE TABLE t (id int PRIMARY KEY, n int, d date) WITH (STORED = true)",
      "INSERT INTO t VALUES (1, 0, '2024-01-01')",
    );
    const [holder, waiter] = [servers.connect("one"), servers.connect("two")];
    await holder("BEGIN");
    await holder("UPDATE t SET n = n + 1 WHERE id = 1");
    const waiting = waiter("UPDATE t SET n = n + 1 WHERE id = 1");
    await sleep(servers.clock, 500);
    await servers.define("ALTER TABLE t ALTER id TYPE bigint, ALTER d TYPE text");
    await holder("UPDATE t SET d = 'soon' WHERE id = 1");
    await holder("COMMIT");
    await waiting;
    servers.kill("one");
    assert.deepEqual(await waiter("UPDATE t SET n = n + 1 RETURNING n, d"), ["3|soon"]);
  }));
