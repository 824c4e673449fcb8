/** Plain views through the port. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { query, RawPgClient } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

const ports = await startPgPorts();
const client = await RawPgClient.open((await ports.open()).port);
after(async () => {
  client[Symbol.dispose]();
  await ports.close();
});

async function run(text: string): Promise<string> {
  const responses = await client.send(query(text));
  assert.doesNotMatch(responses, /E:/, client.reports.join());
  return responses.match(/(?<=D:)\S+/g)?.join(" ") ?? "";
}

test("a plain view keeps its columns, and a materialized view keeps its query until REFRESH", async () => {
  await run(`CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 5), (2, 7);
    CREATE VIEW large AS SELECT * FROM t WHERE n > 6; CREATE VIEW total (n) AS SELECT sum(n) FROM public.large;
    CREATE MATERIALIZED VIEW kept AS SELECT * FROM total; ALTER TABLE t ADD later int; SET samsa.fresh = on`);
  assert.equal(await run("WITH t AS (SELECT 1) SELECT to_jsonb(large) ? 'later' FROM large"), "f");
  const listed = "SELECT column_name FROM information_schema.columns WHERE table_name = 'large' ORDER BY 1";
  assert.equal(await run(listed), "id n");
  await run("CREATE OR REPLACE VIEW large AS SELECT id, n FROM t WHERE n > 4");
  assert.equal(await run("SELECT n FROM total; SELECT n FROM kept"), "12 7");
  assert.equal(await run("REFRESH MATERIALIZED VIEW kept; SELECT n FROM kept"), "12");
});

test("a time in a plain view has the zone of its author, also in the bounds of an index", async () => {
  await run(`CREATE TABLE visits (id int PRIMARY KEY, at timestamptz, note text); CREATE INDEX ON visits (at);
    INSERT INTO visits VALUES (1, '2025-12-31 22:30Z', ''), (2, '2025-12-31 23:30Z', '2026-01-01'), (3, '2026-01-01 00:30Z', '')`);
  const cases = [
    ["UTC", "at >= '2026-01-01'", "3"],
    ["Europe/Oslo", "at >= '2026-01-01'", "2 3"],
    ["Europe/Oslo", "at BETWEEN '2026-01-01' AND '2026-01-01 01:00'", "2"],
    ["Europe/Oslo", "at = '2026-01-01 00:30'", "2"],
    ["Europe/Oslo", "at IN ('2026-01-01 00:30', '2025-12-31 22:30Z')", "1 2"],
    ["Europe/Oslo", "NOT at > timestamptz '2026-01-01 00:00:00.000001'", "1"],
    ["Europe/Oslo", "note = '2026-01-01' AND at::timestamp < '2027-01-01'", "2"],
  ];
  for (const [number, [zone, condition, ids]] of cases.entries()) {
    await run(`SET TIME ZONE '${zone}'; CREATE VIEW visits_${number} AS SELECT id FROM visits WHERE ${condition}`);
    for (const reader of ["Europe/Oslo", "Asia/Tokyo", "UTC"])
      assert.equal(await run(`SET TIME ZONE '${reader}'; SELECT * FROM visits_${number} ORDER BY 1`), ids, condition);
  }
  await run("CREATE MATERIALIZED VIEW this_year AS SELECT count(*) FROM visits_1");
  assert.equal(await run("SELECT * FROM this_year"), "2");
});

test("a plain view refuses writes, and whatever would break it", async () => {
  await run("CREATE TABLE u (a int, b int); CREATE VIEW v AS SELECT a FROM u; CREATE VIEW w AS SELECT * FROM v");
  await run("CREATE MATERIALIZED VIEW m AS SELECT count(*) FROM w");
  for (const [text, code] of [
    ["INSERT INTO v VALUES (1)", "42809"],
    ["DROP TABLE v", "42809"],
    ["CREATE TABLE v (a int)", "42P07"],
    ["CREATE VIEW u AS SELECT 1", "42P07"],
    ["CREATE VIEW x AS SELECT a, a FROM u", "42701"],
    ["CREATE VIEW x AS SELECT c FROM u", "42703"],
    ["CREATE OR REPLACE VIEW v AS SELECT * FROM w", "42000"],
    ["CREATE OR REPLACE VIEW v AS SELECT b FROM u", "2BP01"],
    ["DROP VIEW v", "2BP01"],
    ["DROP VIEW w", "2BP01"],
  ] as const)
    assert.equal(await client.send(query(text)), `E:${code} Z:I`, text);
  await run("DROP VIEW v CASCADE");
  assert.equal(await run("SELECT relname FROM pg_class WHERE relname IN ('u', 'v', 'w', 'm')"), "u");
});

test("a plain view follows renamed columns under their first names", async () => {
  await run(`CREATE TABLE people (id int PRIMARY KEY, first text, last text, note text);
    INSERT INTO people VALUES (1, 'ann', 'lee'); CREATE VIEW named AS SELECT id, first FROM people WHERE last > ''`);
  await run("ALTER TABLE people RENAME first TO x, RENAME last TO first; ALTER TABLE people RENAME x TO last");
  await run("ALTER TABLE people DROP note; ALTER TABLE people RENAME id TO note");
  assert.equal(await run("SELECT id || first FROM named"), "1ann");
  assert.equal(await client.send(query("ALTER TABLE people DROP first")), "E:2BP01 Z:I");
  await run(
    "ALTER TABLE people RENAME note TO id; CREATE OR REPLACE VIEW named AS SELECT id, first FROM people WHERE last > ''",
  );
  assert.equal(await run("SELECT first FROM named"), "lee");
});

test("DESCRIBE and the system catalogue describe a plain view, which cannot hide that catalogue", async () => {
  await run("CREATE VIEW pg_views AS SELECT 7 AS seven");
  assert.equal(await run("DESCRIBE pg_views"), "seven");
  const described = `SELECT definition = view_definition AND definition LIKE '%7 AS seven;'
    FROM pg_views JOIN information_schema.views ON table_name = viewname AND table_schema = schemaname
    WHERE viewname = 'pg_views' AND schemaname = 'public'`;
  assert.equal(await run(`${described}; SELECT * FROM public.pg_views`), "t 7");
});
