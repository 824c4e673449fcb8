/** The relations and functions of the system, without a broker. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { oidOfType } from "../../common/values/type-oids.ts";
import { queryFinalRows } from "../../testing/final-rows.ts";
import { openTestService, runStatements } from "../../testing/open-test-service.ts";
import { replaceTypeLookup } from "./type-lookup.ts";

const service = openTestService();
runStatements(
  service,
  `SET samsa.sql.dialect = postgresql; CREATE TYPE mood AS ENUM ('sad', 'ok');
  CREATE TABLE t (id serial PRIMARY KEY, name varchar(20) NOT NULL, n numeric(10,2) DEFAULT 0, "seenAt" timestamptz(3), m mood[]);
  CREATE TABLE "Other" (id int);`,
);
const select = async (text: string): Promise<string> => (await queryFinalRows(service, text)).rows.join(" | ");

test("the columns of a table have PostgreSQL's names and types", async () => {
  assert.equal(
    await select(`SELECT attname, pg_catalog.format_type(atttypid, atttypmod) FROM pg_attribute
      WHERE attrelid = 'public.T'::regclass ORDER BY attnum`),
    "id,integer | name,character varying(20) | n,numeric(10,2) | seenAt,timestamp(3) with time zone | m,mood[]",
  );
  assert.equal(
    await select(`SELECT udt_name, is_nullable, column_default, numeric_scale FROM information_schema.columns
      WHERE table_schema = current_schema AND table_name OPERATOR(pg_catalog.~) '^t$' ORDER BY ordinal_position`),
    "int4,NO,,0 | varchar,NO,, | numeric,YES,0,2 | timestamptz,YES,, | _mood,YES,,",
  );
});

test("information_schema has the columns of a view, except for Metabase, which adds them itself", async () => {
  runStatements(service, "CREATE MATERIALIZED VIEW ids AS SELECT id FROM t");
  const text = "SELECT table_name FROM information_schema.columns WHERE column_name = 'id' ORDER BY 1";
  assert.equal(await select(text), "Other | ids | t");
  service.properties.set("application_name", "Metabase v0.56.3");
  assert.equal(await select(text), "Other | t");
  service.properties.delete("application_name");
  runStatements(service, "DROP MATERIALIZED VIEW ids");
});

test("a regclass shows its name, and converts to its OID and back", async () => {
  assert.equal(
    await select(`SELECT '"Other"'::regclass::oid::regclass, to_regclass('other'), 'int4'::regtype, pg_typeof(1.5)`),
    '"Other",,integer,numeric',
  );
  await assert.rejects(select("SELECT 'nothing'::regclass"), /nothing does not exist/);
});

test("a missing system relation and a view over one are refused, and a user's table keeps its name", async () => {
  await assert.rejects(select("SELECT * FROM pg_catalog.pg_locks"), /only a part of pg_catalog/);
  const view = "CREATE MATERIALIZED VIEW no AS SELECT 1 FROM t, information_schema.tables";
  assert.throws(() => runStatements(service, view), /runs once/);
  runStatements(service, "CREATE TABLE pg_am (a int)");
  assert.equal(await select("SELECT (SELECT count(*) FROM pg_am), count(*) FROM pg_catalog.pg_am"), "0,2");
});

test("asyncpg's lookup of an array has its item first, and needs no lookup of its own types", async () => {
  const text = replaceTypeLookup("WITH RECURSIVE typeinfo_tree(").replaceAll("$1", "'{1007}'");
  const { rows, columns } = await queryFinalRows(service, text);
  assert.equal(rows.map((row) => [row[0], row[5]]).join(" "), "23,0 1007,23");
  assert.deepEqual(new Set(columns.map(({ type }) => oidOfType(type))), new Set([18, 23, 25, 26, 1009, 1028]));
});

test("a view's column is NOT NULL only if its query rules NULL out", async () => {
  const cases = Object.entries({
    "SELECT id a, n b, id + 1 c, 1 / id d, name::int e, coalesce(n, 0) f, n IS NULL g FROM t": "acfg",
    "SELECT name a, count(n)::int b, sum(id) c, sum(n) d, max(id) FILTER (WHERE n > 0) e FROM t GROUP BY 1": "abc",
    "SELECT count(*) a, sum(id) b FROM t": "a",
    "SELECT name a, sum(id) b, count(*) c FROM t GROUP BY ROLLUP (name)": "c",
    "SELECT x.id a, y.id b, x.n c FROM t x LEFT JOIN t y ON x.n = y.n": "a",
    "SELECT x.id a, y.id b, x.n c FROM t x JOIN t y ON x.n = y.n": "abc",
    "SELECT x.id a, y.id b FROM t x FULL JOIN t y ON x.n = y.n": "",
    "SELECT n a, rank() OVER (ORDER BY n) b, lag(id) OVER (ORDER BY n) c FROM t WHERE n IS NOT NULL": "ab",
    "SELECT id a, id b FROM t UNION SELECT 1.5, n FROM t": "a",
    "SELECT (SELECT count(*) FROM t WHERE n = x.id) a, (SELECT max(id) FROM t WHERE n = x.id) b FROM t x": "a",
    "SELECT a, b, CASE WHEN g THEN 1 END c FROM v0": "a",
  });
  for (const [at, [query, expected]] of cases.entries()) {
    runStatements(service, `CREATE MATERIALIZED VIEW v${at} AS ${query}`);
    const names = `SELECT string_agg(attname, '' ORDER BY attnum) FROM pg_attribute WHERE attnotnull AND attrelid = 'v${at}'::regclass`;
    assert.equal(await select(names), expected, query);
  }
});

test("a scalar function in FROM is one row, and several functions with rows in a result advance together", async () => {
  assert.equal(await select("SELECT *, user FROM current_schema(), lower('A') WITH ORDINALITY"), "public,a,1,samsa");
  assert.equal(await select('SELECT "user", user FROM (SELECT 1 AS user) s'), "1,1");
  assert.equal(await select("SELECT unnest('{a,b}'::text[]), generate_series(5, 7) + 1 ORDER BY 2"), "a,6 | b,7 | ,8");
});

test("a JSON path selects keys and items in the lax mode, and a filter is refused", async () => {
  const json = `'{"a": [{"b": 1}, {"b": [2, 3]}, 4], "c d": null}'::jsonb`;
  for (const [path, expected] of Object.entries({
    "$.a.b": "[1, [2, 3]]",
    "$.a[*].b[0]": "[1, 2]",
    "lax $ .a[ last ]": "[4]",
    '$."c d"': "[null]",
    "$.a[0].*": "[1]",
    "$.a[3].x": "[]",
  }))
    assert.equal(await select(`SELECT jsonb_path_query_array(${json}, '${path}')`), expected, path);
  assert.equal(await select(`SELECT ${json} #>> ARRAY[k, '0', 'b'] FROM unnest('{a,NULL}'::text[]) k`), "1 | ");
  for (const path of ["$.a ? (@ > 1)", "strict $.a", "$.a.size()", "$.**", "", "a"])
    await assert.rejects(select(`SELECT jsonb_path_exists(${json}, '${path}')`), /is not supported/, path);
});

test("EXISTS without a select list finds whether a table exists", async () => {
  const exists = (name: string) => `EXISTS (SELECT FROM information_schema.tables WHERE table_name = '${name}')`;
  assert.equal(await select(`SELECT ${exists("t")}, ${exists("nothing")}`), "true,false");
});
