/** `npm run interop -- view-types` compares random queries over these types with PostgreSQL. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { rowToJson } from "../common/values/json-text.ts";
import { formatPostgresqlType } from "../common/values/postgresql-types.ts";
import { createCollation } from "../language/postgresql/expressions/collation.ts";
import { syntaxOf } from "../language/settings/statement-version.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { rowToObject } from "../serving/program/rows.ts";
import { createRemoteKeyLookup } from "../serving/reads/pull/forward-query.ts";
import { compareSortValues } from "../storage/stores/sort-keys.ts";
import { queryFinalRows } from "./final-rows.ts";
import { openTestService } from "./open-test-service.ts";
import { SimulatedView } from "./views/simulated-view.ts";

const { random } = createSimulation({ seed: 1 }).world("views");
const dialect = (name: string): string => `SET 'samsa.sql.dialect' = '${name}';`;

async function open(statements: string) {
  const service = openTestService();
  const run = async (text: string): Promise<void> => {
    for (const statement of parseStatements(text, syntaxOf(service))) await service.execute(statement);
  };
  const select = async (text: string): Promise<string> => {
    const { columns, rows } = await queryFinalRows(service, text);
    return rows
      .map((row) =>
        rowToJson(
          row,
          columns.map(({ type }) => type),
        ),
      )
      .join(" ");
  };
  const write = (topic: string, key: string, value: string, types?: object): void => {
    const headers = types ? [{ key: "samsa.types", value: JSON.stringify({ topic, ...types }) }] : [];
    service.write(topic, { key: Buffer.from(key), value: Buffer.from(value), timestamp: 0, headers });
  };
  const values = (topic: string): string =>
    service
      .records(topic)
      .map(({ value }) => value)
      .join(" ");
  await run(`${dialect("postgresql")} CREATE TYPE level AS ENUM ('low', 'high'); ${statements}`);
  return { service, run, select, write, values };
}

const columns = `"sentAt" timestamptz, seen timestamp, day date, clock time, took interval, share numeric, ratio real, code char(3), ref uuid, doc jsonb, rank level, ip inet`;
const inserted = `'2026-01-31 13:00:00.000001+01', '2026-01-31 12:00', '2026-01-31', '12:00:00.000002', '1 day 3 us', 1 / 7.0, 0.1, 'a', 'A0EEBC999C0B4EF8BB6D6BB9BD380A11', '{"b":[1.50],"a":"x"}', 'low', '::1'`;
const record = `{"sentAt":"2026-01-31T12:00:00.000001Z","seen":"2026-01-31T12:00:00.000","day":"2026-01-31","clock":"12:00:00.000002","took":"1 day 00:00:00.000003","share":0.14285714285714285714,"ratio":0.1,"code":"a  ","ref":"a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11","doc":{"a": "x", "b": [1.50]},"rank":"low","ip":"::1"}`;
const table = `CREATE TABLE t (id int PRIMARY KEY, ${columns}); INSERT INTO t VALUES (1, ${inserted});`;

for (const format of ["JSON", "DELIMITED", "AVRO", "PROTOBUF", "JSON_SR"])
  test(`each type passes a stream in ${format} and a view unchanged`, async () => {
    const { service, values } = await open(`
      CREATE STREAM s (${columns}) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = '${format}');
      CREATE MATERIALIZED VIEW v AS SELECT * FROM s;
      INSERT INTO s VALUES (${inserted});`);
    assert.deepEqual([values("v"), service.problems], [record, []]);
  });

test("the columns that are inferred from a view's topic have the view's names and types", async () => {
  const { service, select } = await open(`${table} CREATE MATERIALIZED VIEW v AS SELECT * FROM t;
    INSERT INTO t VALUES (2, ${inserted}); CREATE TABLE again WITH (KAFKA_TOPIC = 'v');`);
  const result = await queryFinalRows(service, "SELECT * FROM again");
  assert.equal(
    result.columns.map(({ name, type }) => `${name} ${formatPostgresqlType(type)}`).join(", "),
    `id integer, ${columns.replaceAll('"', "")}`,
  );
  assert.equal(await select("SELECT * FROM again WHERE id = 2"), await select("SELECT * FROM t WHERE id = 2"));
});

test("a connector's numbers and strings become times, intervals and documents, and a new label is passed through", async () => {
  const { service, run, select, write } = await open("");
  const types = {
    envelope: "debezium",
    key: "struct<ID int32>",
    value: "struct<ID int32,seenAt timestamp(6) as debezium,took int64,doc json,mood string>",
    sqlTypes: { took: "interval", mood: { name: "mood", labels: ["sad", "ok"] } },
  };
  const after = { ID: 1, seenAt: 1_000_001, took: 1_500_001, doc: "[1]", mood: "new" };
  write("d", '{"ID":1}', JSON.stringify({ op: "c", source: {}, after }), types);
  await run("CREATE TABLE d WITH (KAFKA_TOPIC = 'd');");
  const result = await queryFinalRows(service, "SELECT * FROM d WHERE mood <> 'ok'::mood");
  assert.deepEqual(rowToObject(result, result.rows[0] ?? [], false), {
    ...after,
    seenAt: "1970-01-01T00:00:01.000001",
    took: "00:00:01.500001",
    doc: [1],
  });
  assert.equal(await select("SELECT max(mood) FROM d"), "[null]");
  assert.match(JSON.stringify(service.problems), /mood was declared without 'new'/);
});

test("each comparison of a passed type is refused by its name", async () => {
  const { select } = await open(table);
  const queries = `id FROM t WHERE ip = '::1'|id FROM t WHERE ip IN ('a', 'b')|id FROM t ORDER BY ip|max(ip) FROM t
    |1 FROM t JOIN t u USING (ip)|id FROM t WHERE ip IN (SELECT ip FROM t)
    |array_agg(id ORDER BY ip) FROM t|ARRAY[ip] @> '{a}' FROM t|ip LIKE 'a' FROM t`;
  for (const query of queries.split("|")) await assert.rejects(select(`SELECT ${query}`), /inet/, query);
  const groupings = `doc FROM x GROUP BY 1|doc FROM x GROUP BY ROLLUP (doc)|DISTINCT doc FROM x|DISTINCT ON (doc) 1 FROM x
    |count(DISTINCT doc) FROM x|doc FROM x UNION SELECT doc FROM x|rank() OVER (PARTITION BY doc) FROM x`;
  for (const query of groupings.split("|"))
    await assert.rejects(select(`WITH x AS (SELECT '<a/>'::xml AS doc FROM t) SELECT ${query}`), /xml/, query);
  assert.equal(await select("SELECT coalesce(ip, '::2'), ip::text = '::1' FROM t"), '["::1",true]');
});

test("a value that its type cannot have is refused", async () => {
  const { run, select } = await open(table);
  await assert.rejects(run("INSERT INTO t (id, code) VALUES (2, 'abcd')"), /too long for the type char\(3\)/);
  await assert.rejects(select("SELECT id FROM t WHERE rank = 'hihg'"), /not a label of the enum level/);
  await assert.rejects(run(`${dialect("auto")} INSERT INTO t (id, doc) VALUES (2, '{');`), /JSON/);
});

test("ksqlDB's dialect sees these types as their own, and CREATE STREAM AS passes them on", async () => {
  const { service, run, select, values } = await open(`${table}
    CREATE STREAM s (${columns}) WITH (KAFKA_TOPIC = 's');
    CREATE STREAM ordered WITH (KAFKA_TOPIC = 'ordered') AS SELECT rank FROM s WHERE rank < 'high';
    ${dialect("ksqldb")}
    CREATE STREAM passed WITH (KAFKA_TOPIC = 'passed') AS SELECT doc, took, UNIX_TIMESTAMP("sentAt") AS ms FROM s WHERE rank > 'high';
    CREATE TABLE latest WITH (KAFKA_TOPIC = 'latest') AS SELECT ref, MAX("sentAt") AS at, LATEST_BY_OFFSET(doc) AS doc FROM s GROUP BY ref;
    ${dialect("postgresql")} INSERT INTO s VALUES (${inserted});`);
  assert.equal(values("ordered"), '{"RANK":"low"}');
  assert.match(values("passed"), /^{"doc":{"a".*,"took":"1 day 00:00:00.000003","ms":1769860800000}$/i);
  assert.match(JSON.stringify(service.problems), /level is compared as text/);
  assert.match(values("latest"), /^{"at":1769860800000,"doc":{"a"/i);
  await run(
    `${dialect("ksqldb")} CREATE MATERIALIZED VIEW old AS SELECT "sentAt", took, doc->'b' AS b FROM s WHERE rank < 'high';`,
  );
  await run(`${dialect("postgresql")} INSERT INTO s VALUES (${inserted});`);
  assert.equal(
    await select("SELECT DISTINCT * FROM old"),
    '["2026-01-31T12:00:00.000Z","1 day 00:00:00.000003","[1.50]"]',
  );
});

test("a row from another server keeps its types", async () => {
  const { service, select } = await open(table);
  const lookUp = createRemoteKeyLookup(async function* ({ body }) {
    const { sql, properties } = JSON.parse(body);
    assert.equal(properties["samsa.sql.dialect"], "postgresql");
    yield await select(sql);
  }, new AbortController().signal);
  const [row] = await lookUp(service.catalogue.sources.get("T") ?? assert.fail(), "", {
    values: [1],
    condition: "ID = 1",
  });
  assert.deepEqual(row?.slice(0, 12), (await queryFinalRows(service, "SELECT * FROM t")).rows[0]?.slice(1));
});

test("a watermark with microseconds closes windows, and the last microsecond is in its window", () => {
  const view = new SimulatedView(
    `${dialect("postgresql")} CREATE STREAM e (at timestamp, WATERMARK FOR at AS at) WITH (KAFKA_TOPIC = 'e');
    CREATE MATERIALIZED VIEW v AS SELECT window_end, max(at) FROM TUMBLE(TABLE e, DESCRIPTOR(at), INTERVAL '1' HOUR) GROUP BY window_start, window_end EMIT FINAL;`,
    random,
  );
  for (const time of ["00:59:59.999999", "00:59:59.999998", "01:00:01.000001"])
    for (const partition of [0, 1, 2])
      view.send({ topic: "e", partition, key: null, value: `{"at":"2026-01-31T${time}"}`, timestamp: 0 });
  view.settle();
  assert.deepEqual(view.rows, ['{"window_end":"2026-01-31T01:00:00.000","max":"2026-01-31T00:59:59.999999"}']);
});

test("a join within a time is exact to the microsecond, in a SELECT and in a view", async () => {
  const micros = [-1500, -1, 0, 1, 999, 1000, 1499, 1500, 1501, 3000];
  const rows = micros.map((us, id) => `(${id}, timestamptz '1970-01-01Z' + interval '${us} us')`);
  for (const [from, to, isUpperFirst] of [
    [0, 1000, false],
    [-1, 1500, false],
    [1, 2, false],
    [-1500, 1, true],
    [-1, 1500, true],
  ] as const) {
    // The first condition sorts the stored rows, and the second one is a bound at a distance from it.
    const bounds = [`b.at >= a.at + interval '${from} us'`, `b.at <= a.at + interval '${to} us'`];
    const near = (isUpperFirst ? bounds.toReversed() : bounds).join(" AND ");
    const pairs = `SELECT a.id AS one, b.id AS other FROM t a JOIN t b ON ${near}`;
    const { select, service } = await open(`CREATE TABLE t (id int PRIMARY KEY, at timestamptz);
      CREATE MATERIALIZED VIEW v AS ${pairs}; ${rows.map((row) => `INSERT INTO t VALUES ${row};`).join("")}`);
    const expected = micros
      .flatMap((a, one) => micros.flatMap((b, other) => (b - a >= from && b - a <= to ? `[${one},${other}]` : [])))
      .join(" ");
    assert.equal(await select(`${pairs} ORDER BY 1, 2`), expected);
    assert.deepEqual([await select("SELECT * FROM v ORDER BY 1, 2"), service.problems], [expected, []]);
  }
});

test("COLLATE sorts a SELECT by its language, and a view if the language has sort keys", async () => {
  const { run, select } = await open(
    "CREATE TABLE p (name text PRIMARY KEY); INSERT INTO p VALUES ('Zoe'), ('ann'), ('Ärla');",
  );
  const sorted = (name: string): string => `SELECT name FROM p ORDER BY name COLLATE "${name}" LIMIT 2`;
  assert.equal(await select(sorted("C")), '["Zoe"] ["ann"]');
  assert.equal(await select(sorted("de_DE.utf8")), '["ann"] ["Ärla"]');
  assert.equal(await select(sorted("sv-x-icu")), '["ann"] ["Zoe"]');
  await assert.rejects(select(sorted("klingon")), /"klingon" does not exist/);
  await assert.rejects(run(`CREATE MATERIALIZED VIEW v AS ${sorted("ja")}`), /in the collation ja/);
  await run(`CREATE MATERIALIZED VIEW v AS ${sorted("de")}`);
});

test("the keys of a collation have its order, and stay short for random and sorted texts", () => {
  const texts = Array.from({ length: 400 }, () => Array.from({ length: 5 }, () => "aAäbZ"[random.integer(5)]).join(""));
  const sorted = texts.toSorted(new Intl.Collator("de").compare);
  for (const given of [texts, sorted, sorted.toReversed()]) {
    const keyOf = createCollation("de");
    const keyed = given.map((text) => ({ text, key: keyOf(text) })).sort((a, b) => compareSortValues(a.key, b.key));
    assert.deepEqual(
      keyed.map(({ text }) => text),
      sorted,
    );
    assert.ok(keyed.every(({ key }) => key.length < 20));
  }
});

test("addresses can be distinct and grouped, but not compared", async () => {
  const { select } = await open(`CREATE TABLE t (id int PRIMARY KEY, ip inet);
    INSERT INTO t VALUES (1, '10.0.0.1'), (2, '10.0.0.1'), (3, '::1'), (4, NULL)`);
  assert.equal(await select("SELECT count(*), count(DISTINCT ip) FROM (SELECT DISTINCT ip FROM t) d"), "[3,2]");
  assert.equal(await select("SELECT ip FROM t GROUP BY ip HAVING count(*) = 2"), '["10.0.0.1"]');
  await assert.rejects(select("SELECT id FROM t WHERE ip = '10.0.0.1/32'"), /passed through/);
});

test("a table of 0.13 finds its far times by their microseconds, also after a migration, and a new one keeps them", async () => {
  const { service, run, select } = await open("");
  const end = "9999-12-31 23:59:59.999999";
  const create = (name: string) =>
    run(`CREATE TABLE ${name} (id int PRIMARY KEY, ends timestamp); INSERT INTO ${name} VALUES (1, '${end}');`);
  service.keepsInexactValues = true;
  await create("earlier");
  service.keepsInexactValues = false;
  await create("later");
  await run(`ALTER TABLE earlier ADD note text; INSERT INTO earlier VALUES (2, timestamp '${end}');`);
  const endsOf = (name: string) =>
    select(`SELECT ends::text, (ends + interval '1 us')::text FROM ${name} WHERE ends = timestamp '${end}'`);
  assert.deepEqual((await endsOf("earlier")).match(/59\.\d+/g), Array(4).fill("59.999"));
  assert.equal(await endsOf("later"), `["${end}","10000-01-01 00:00:00"]`);
});
