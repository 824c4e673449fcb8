/** Parameters and kept plans, on a node. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { startTestNodeFixture } from "../../../../tools/node-fixture.ts";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { PreparedStatement } from "../engine.ts";
import { openSqlService } from "../open-service.ts";

after(() => service[Symbol.asyncDispose]());
const { brokers, directory } = await startTestNodeFixture();
const service = await openSqlService({ brokers, stateDirectory: `${directory}/sql`, logger: silentLogger });
const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
const { signal } = new AbortController();
const prepare = (text: string) => service.prepare(text, session);
async function run(statement: PreparedStatement, ...values: Row): Promise<string> {
  const rows: Row[] = [];
  for await (const batch of statement.run(values, { signal })) rows.push(...batch);
  return rows.join(" ");
}
await service.execute(
  `CREATE TABLE t (id int PRIMARY KEY, u uuid, price numeric(6,2), at timestamptz, name text, j jsonb);
  INSERT INTO t (id, name) VALUES (1, 'a'), (2, 'b'), (3, 'c');`,
  session,
);

test("a parameter without a type gets that of its use", async () => {
  for (const [text, types] of Object.entries({
    "SELECT $1, $2::int8 + $3": "text, bigint, bigint",
    "SELECT 1 FROM t WHERE $2 = id AND u IN ($1, $3) AND price > $4": "uuid, integer, uuid, numeric",
    "SELECT 1 FROM t WHERE id = ANY($1) AND name LIKE $2 LIMIT $3 OFFSET $4": "integer[], text, bigint, bigint",
    "SELECT j ->> $1, coalesce(id, $2) FROM t WHERE $3 AND j @> $4": "text, integer, boolean, jsonb",
    "SELECT date_trunc($1, at) FROM t WHERE (id, u) < ($2, $3)": "text, integer, uuid",
    "SELECT price * $1 FROM t WHERE id BETWEEN $2 AND $3 UNION SELECT $4": "numeric, integer, integer, numeric",
  }))
    assert.equal((await prepare(text)).parameterTypes.map((type) => formatPostgresqlType(type)).join(", "), types);
});

test("runs of one statement have their own values, also at the same time", async () => {
  const page = await prepare("SELECT name FROM t WHERE id >= $1 ORDER BY id LIMIT $2 OFFSET $3");
  assert.deepEqual(await Promise.all([run(page, 1, 1, 1), run(page, 2, null, 0)]), ["b", "b c"]);
  await assert.rejects(run(page, 1, -1, 0), /must not be negative/);
  const inner = await prepare("SELECT count(*) FROM (SELECT * FROM t LIMIT $1) s");
  assert.deepEqual([await run(inner, 1), await run(inner, 2)], ["1", "2"]);
  const lookup = await prepare("SELECT b.name FROM t a JOIN t b USING (id) WHERE a.id = $1");
  assert.deepEqual([await run(lookup, 1), await run(lookup, 3), await run(lookup, null)], ["a", "c", ""]);
  assert.equal(await run(await prepare("SELECT id FROM t ORDER BY id LIMIT '2'")), "1 2");
});

test("an optional filter follows the values of each run, in a SELECT and in a write", async () => {
  await service.execute(
    "CREATE TABLE o (id int PRIMARY KEY, n int) WITH (STORED = true); INSERT INTO o VALUES (1, 0), (2, 0)",
    session,
  );
  const select = await prepare(
    "SELECT n FROM o WHERE ($1::int IS NULL OR id = $1) AND n = coalesce($2, n) ORDER BY id",
  );
  const update = await prepare("UPDATE o SET n = n + 1 WHERE $1::int IS NULL OR id = $1");
  for (const id of [2, null, 2]) await run(update, id);
  const results = [];
  for (const values of [
    [2, null],
    [null, null],
    [1, null],
    [null, 3],
    [1, 3],
    [null, null],
  ])
    results.push(await run(select, ...values));
  assert.deepEqual(results, ["3", "1 3", "1", "3", "", "1 3"]);
});

test("EXPLAIN takes parameters, and shows the plan for their values", async () => {
  await service.execute(
    "CREATE TABLE e (id int PRIMARY KEY, n int) WITH (STORED = true); CREATE INDEX by_n ON e (n)",
    session,
  );
  const explain = await prepare("EXPLAIN SELECT id FROM e WHERE n = $1 OR $1 IS NULL LIMIT $2");
  assert.deepEqual(
    explain.parameterTypes.map((type) => formatPostgresqlType(type)),
    ["integer", "bigint"],
  );
  assert.match(await run(explain, 7, 1), /USING INDEX by_n/);
  assert.doesNotMatch(await run(explain, null, 1), /by_n/);
  await assert.rejects(prepare("EXPLAIN SELECT nothing FROM e WHERE n = $1"), /nothing/i);
});

test("set_config changes the session in each run, and not when it is prepared", async () => {
  const current = await prepare("SELECT current_setting('Application_Name')");
  const change = await prepare("SELECT set_config('application_name', 'shop', false)");
  assert.deepEqual([await run(current), await run(change), await run(current)], ["", "shop", "shop"]);
  await assert.rejects(run(await prepare("SELECT current_setting('nothing')")), /nothing/);
  await assert.rejects(run(await prepare("SELECT set_config('samsa.sql.dialect', 'auto', false)")), /always has/);
});

test("now() advances from run to run", async (t) => {
  const now = await prepare("SELECT now()");
  const first = await run(now);
  await t.waitFor(async () => assert.notEqual(await run(now), first), { timeout: 30_000 });
});

test("an expression that fails ends its run, and the next run works", async () => {
  const quotient = await prepare("SELECT 6 / $1");
  await assert.rejects(run(quotient, 0), /by zero/);
  assert.equal(await run(quotient, 2), "3");
});

test("a SELECT returns a list that is too large for a view", async () => {
  const rows = "SELECT i, repeat('x', 200) AS text FROM generate_series(1, 8000) i";
  const list = await run(await prepare(`SELECT coalesce(json_agg(o), '[]') FROM (${rows}) o`));
  assert.equal(JSON.parse(list).length, 8000);
});

test("an error of an aggregate or a window function fails a SELECT, for a driver and by HTTP", async () => {
  for (const [text, reason] of Object.entries({
    "SELECT coalesce(json_object_agg(j ->> 'key', id), '{}') FROM t": /null/i,
    "SELECT array_agg(repeat('x', 200000)) OVER (ORDER BY i) FROM generate_series(1, 5) i": /frame's values/,
    "SELECT coalesce(1 / (id - 1), 0) FROM t": /by zero/,
  })) {
    await assert.rejects(run(await prepare(text)), reason);
    const result = await service.query(`${text};`, session, { signal });
    assert.ok(result.type === "rows");
    await assert.rejects(async () => {
      for await (const _ of result.rows);
    }, reason);
  }
});

test("a new column fails only the statements whose result it changes", async () => {
  const [all, one] = [await prepare("SELECT * FROM t"), await prepare("SELECT name FROM t WHERE id = $1")];
  await service.execute("ALTER TABLE t ADD COLUMN extra int", session);
  await assert.rejects(run(all), /Prepare it again/);
  assert.deepEqual([await run(one, 1), await run(one, 2)], ["a", "b"]);
});
