/** DuckDB and pyiceberg find each value as it was written: the extremes of each format, and a database's table. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { parseColumnList, parseType, type StructType, type Type, UnconvertibleValue, type Value } from "@samsa/values";
import {
  createBoundaryValueRecords,
  testedRecordFormats,
} from "../../../../packages/lake/src/testing/extreme-records.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { startSamsaWorker } from "../connect/workers.ts";
import { freePorts } from "../targets.ts";
import { cellOf, cellSql } from "./cell-queries.ts";
import { TableFixture } from "./table-fixture.ts";
import { openReaders, type TableReaders } from "./table-readers.ts";

const engines = ["duckdb", "pyiceberg"] as const;
let fixture: TableFixture;
let readers: TableReaders;
let registry: string;
let ksql: string;

before(async () => {
  const [port = 0, sqlPort = 0] = await freePorts(2);
  fixture = await TableFixture.open({ "samsa.registry.port": String(port), "samsa.sql.port": String(sqlPort) });
  ksql = `http://127.0.0.1:${sqlPort}/ksql`;
  registry = `http://127.0.0.1:${port}`;
  readers = openReaders();
});

after(async () => {
  await readers?.[Symbol.asyncDispose]();
  await fixture?.[Symbol.asyncDispose]();
});

type Row = Record<string, Value>;

/** Returns the cells that are not null. */
function rowsOf(type: StructType, results: readonly unknown[]): Row[] {
  return results.map((json) => {
    const cells = cellOf(type, json) as Value[];
    return Object.fromEntries(
      type.fields.flatMap(({ name }, at) => (cells[at] === null ? [] : [[name, cells[at] ?? null]])),
    );
  });
}

async function read(engine: (typeof engines)[number], table: string, type: StructType, order: string): Promise<Row[]> {
  const cells = type.fields.map((field) => cellSql("duckdb", field.type, `"${field.name}"`));
  const sql = `SELECT json_array(${cells.join()}) FROM ${engine === "duckdb" ? `samsa.kafka."${table}"` : "iceberg"} ORDER BY ${order}`;
  const results = await readers.query({ engine, catalog: fixture.catalog, table, sql });
  return rowsOf(
    type,
    results.map(([json]) => JSON.parse(String(json))),
  );
}

/** DuckDB takes the ends of the ranges of dates and timestamps for infinity, also when it gets them from pyiceberg. */
function isReserved(type: Type, cell: unknown): boolean {
  const limit = type.kind === "date" ? 2 ** 31 - 1 : type.kind.startsWith("timestamp") ? 2n ** 63n - 1n : undefined;
  return (
    limit !== undefined &&
    !(cell instanceof UnconvertibleValue) &&
    ((cell as number) >= limit || (cell as number) <= -limit)
  );
}

for (const format of testedRecordFormats)
  test(`DuckDB and pyiceberg read extreme ${format} values of each type unchanged, also after a file merge`, async () => {
    const topic = `extremes-${format.toLowerCase()}`;
    await fixture.topics("create", topic, "--table", "--partitions", "1");
    let subjects = 0;
    const all = await createBoundaryValueRecords(format, topic, async ({ schemaType, schema }) => {
      const request = {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ schemaType, schema }),
      };
      const response = await fetch(`${registry}/subjects/${topic}-${subjects++}/versions`, request);
      return ((await response.json()) as { readonly id: number }).id;
    });
    const records = all.filter(({ type, cell }) => !isReserved(type, cell));
    const producer = fixture.kafka.producer();
    for (const part of Map.groupBy(records, (_, index) => Math.floor((4 * index) / records.length)).values()) {
      await Promise.all(part.map(({ value, headers }) => producer.send(topic, { value, headers })));
      await fixture.commit(topic);
    }
    const fields = [...new Map(records.map(({ name, type }) => [name, { name, type }])).values()];
    const expected = records.map(({ name, cell }) => (cell instanceof UnconvertibleValue ? {} : { [name]: cell }));
    const check = async () => {
      for (const engine of engines)
        assert.deepEqual(await read(engine, topic, { kind: "struct", fields }, "kafka_offset"), expected, engine);
    };
    await check();
    const state = async () =>
      (await (await fetch(`${fixture.catalog}/samsa/topics/${topic}`)).json()) as { files: number; unfitRows: number };
    await eventuallyEquals(async () => (await state()).files, 1);
    await check();
    assert.equal((await state()).unfitRows, records.filter(({ cell }) => cell instanceof UnconvertibleValue).length);
  });

test("--columns declares the types of JSON fields, and --replace-table applies them to a table that exists", async () => {
  await fixture.topics("create", "visits", "--table");
  await fixture.kafka.producer().send("visits", { value: '{"at":"1970-01-01T00:00:01Z","home":{"city":"Oslo"}}' });
  await fixture.commit("visits");
  const listed = "at timestamptz, home struct<city string>";
  await assert.rejects(
    fixture.topics("alter", "visits", "--table", "--columns", "at moment"),
    /--columns is invalid: Expected a type/,
  );
  await fixture.topics("alter", "visits", "--table", "--columns", listed);
  assert.match(await fixture.tables("visits"), /do not have the types of --columns: at, home/);
  await fixture.topics("alter", "visits", "--table", "--replace-table");
  for (const engine of engines)
    assert.deepEqual(await read(engine, "visits", parseColumnList(listed), "kafka_offset"), [
      { at: 1e6, home: ["Oslo"] },
    ]);
});

test("Iceberg tables of SQL query results have the keys as columns, in JSON and in Avro", async () => {
  const statements = `CREATE STREAM sales (city VARCHAR, shop BIGINT, price DECIMAL(10,2))
      WITH (KAFKA_TOPIC='sales', VALUE_FORMAT='JSON', PARTITIONS=1);
    CREATE TABLE cities AS SELECT city, SUM(price) AS total FROM sales GROUP BY city;
    CREATE TABLE shops WITH (FORMAT='AVRO') AS SELECT city, shop, SUM(price) AS total FROM sales GROUP BY city, shop;`;
  const request = { method: "POST", headers: { "content-type": "application/json" } };
  const response = await fetch(ksql, { ...request, body: JSON.stringify({ ksql: statements }) });
  assert(response.ok, await response.text());
  for (const topic of ["CITIES", "SHOPS"]) await fixture.topics("alter", topic, "--table", "--latest");
  for (const price of ["12.30", "0.05"])
    await fixture.kafka.producer().send("sales", { value: `{"city":"Oslo","shop":7,"price":${price}}` });
  const rows = (table: string, listed: string) => read("duckdb", table, parseColumnList(listed), "1").catch(String);
  await eventuallyEquals(() => rows("CITIES", "CITY string, TOTAL decimal(38,2)"), [{ CITY: "Oslo", TOTAL: 1235n }]);
  await eventuallyEquals(
    () => rows("SHOPS", "CITY string, SHOP long, TOTAL decimal(38,2)"),
    [{ CITY: "Oslo", SHOP: 7, TOTAL: 1235n }],
  );
  assert.deepEqual(
    (await fixture.shown("SHOPS")).columns.slice(0, 3).map(({ type }) => type),
    ["string", "long", "decimal(10, 2)"],
  );
});

/** PostgreSQL's type, two values, the column's type, and the expression for the connector's form if that is not PostgreSQL's own. */
const columns: readonly (readonly [string, string, string, string, string?])[] = [
  ["smallint", "-32768", "32767", "int"],
  ["int", "-2147483648", "2147483647", "int"],
  ["bigint", "-9223372036854775808", "9007199254740993", "long"],
  ["oid", "4294967295", "0", "long"],
  ["cents", "5", "0", "long"],
  ["boolean", "true", "false", "boolean"],
  ["real", "12.3", "NaN", "float"],
  ["double precision", "1e308", "-Infinity", "double"],
  ["numeric(10,2)", "12.30", "-99999999.99", "decimal(10, 2)"],
  ["numeric", "12345678901234567890.123456789012345678", "-0.5", "decimal(38, 18)"],
  ["numeric(50,1)", "1234567890123456789012345678901234567890.5", "0", "string"],
  ["money", "12.30", "-1", "decimal(19, 2)", "%::numeric"],
  ["date", "0001-01-01", "9999-12-31", "date"],
  ["time", "23:59:59.999999", "00:00", "time"],
  ["timestamp", "2026-12-20 10:11:12.123456", "0044-03-15 12:00 BC", "timestamp"],
  ["timestamp(3)", "1969-12-31 23:59:59.999", "10000-01-01", "timestamp"],
  ["timestamptz", "2026-12-20 10:11:12.123456+02", "1900-01-01 00:00Z", "timestamptz"],
  ["timetz", "10:11:12+00", "00:00:01+00", "string", "replace(%::text, '+00', 'Z')"],
  [
    "interval",
    "1 day 2 hours",
    "-1 month",
    "string",
    `to_char(%, '"P"FMYYYY"Y"FMMM"M"FMDD"DT"FMHH24"H"FMMI"M"FMSS"S"')`,
  ],
  ["uuid", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "00000000-0000-0000-0000-000000000000", "uuid"],
  ["text", 'Åse "日本" 😀', "", "string"],
  ["varchar(20)", "12.30", "null", "string"],
  ["char(5)", "abcde", "fghij", "string"],
  ["citext", "Text", "x", "string"],
  ["json", '{"a": 1.10, "b": 12345678901234567890}', "null", "string"],
  ["jsonb", '{"b":[1,null]}', '"text"', "string"],
  ["xml", "<a/>", "<b>1</b>", "string"],
  ["bytea", "\\xdeadbeef", "", "binary"],
  ["mood", "happy", "sad", "string"],
  ["inet", "10.0.0.1/8", "::1/64", "string"],
  ["cidr", "10.0.0.0/8", "::/0", "string"],
  ["macaddr", "08:00:2b:01:02:03", "00:00:00:00:00:00", "string"],
  ["bit(4)", "1010", "0001", "binary", "set_byte('0', 0, %::int)"],
  ["varbit", "0011", "100", "string", "%::text"],
  ["point", "(1,2)", "(0.5,-1)", "struct<x double, y double, wkb binary, srid int>", "(ROW(%[0], %[1])::xy)"],
  ["int4range", "[1,5)", "empty", "string"],
  ["hstore", "a=>1", "b=>NULL", "string", "replace(hstore_to_json(%)::text, ' ', '')"],
  ["tsvector", "a b", "c", "string"],
  ["text[]", '{x,"a,b",NULL}', "{}", "list<string>"],
  ["bigint[]", "{1,NULL,9007199254740993}", "{}", "list<long>"],
  ["numeric(8,2)[]", "{1.10,2.20}", "{NULL}", "list<decimal(8, 2)>"],
  ["timestamptz[]", "{2026-12-20 10:00+00}", "{}", "list<timestamptz>"],
  ["bytea[]", "{a}", "{}", "list<binary>"],
];

test("a PostgreSQL table with all column types is equal in DuckDB and pyiceberg after inserts, updates and deletions", async (context) => {
  const server = await PostgresServer.start();
  const sql = server.connect("postgres");
  const worker = await startSamsaWorker(fixture.setup);
  context.after(async () => {
    await worker.daemon.end("SIGKILL");
    await sql.end({ timeout: 0 });
    await server.close();
  });
  const values = (which: 1 | 2) => columns.map((column) => `'${column[which]}'`).join();
  const names = columns.map((_, index) => `c${index}`);
  const large = "(SELECT string_agg(md5(g::text), '') FROM generate_series(1, 500) g)";
  await sql.unsafe(`CREATE EXTENSION hstore; CREATE EXTENSION citext; CREATE TYPE mood AS ENUM ('sad', 'happy');
    CREATE DOMAIN cents AS bigint; CREATE TYPE xy AS (x float8, y float8);
    CREATE TABLE orders (id bigint PRIMARY KEY, large text, ${columns.map(([type], at) => `c${at} ${type}`).join()});
    INSERT INTO orders VALUES (1, ${large}, ${values(1)}), (2, ${large} || '2', ${values(2)})`);
  await worker.call("PUT", "/connectors/shop/config", { "connector.class": "postgresql", url: server.url("postgres") });
  const topic = "shop.public.orders";
  await eventuallyEquals(
    async () => (await fixture.kafka.admin().topics.list()).some(({ name }) => name === topic),
    true,
  );
  await fixture.topics("alter", topic, "--table", "--latest");
  await eventuallyEquals(async () => (await fixture.commit(topic).then(() => fixture.shown(topic))).rows, 2);
  const types = [["id", "long"], ["large", "string"], ...columns.map((column, at) => [`c${at}`, column[3]])] as [
    string,
    string,
  ][];
  const shown = (await fixture.shown(topic)).columns.filter(({ name }) => !name.startsWith("kafka_"));
  assert.deepEqual(
    shown.map(({ name, type }) => [name, type]),
    types,
  );
  // An int is read as a long, because one is promoted below. Of a point, the coordinates are compared.
  const row: StructType = {
    kind: "struct",
    fields: types.map(([name, type]) => ({
      name,
      type: parseType(type.replace(/^int$/, "long").replace(", wkb binary, srid int", "")),
    })),
  };
  const cells = row.fields.map(({ name, type }, at) =>
    cellSql("postgresql", type, (columns[at - 2]?.[4] ?? "%").replaceAll("%", name)),
  );
  for (const statement of [
    "SELECT",
    `INSERT INTO orders VALUES (3, ${large}, ${values(2)}), (4, 'small', ${values(1)}); INSERT INTO orders (id) VALUES (5)`,
    `UPDATE orders SET (${names.join()}) = (${values(2)}) WHERE id = 1; UPDATE orders SET c0 = NULL`,
    "UPDATE orders SET id = 10 WHERE id = 2; DELETE FROM orders WHERE id = 4; UPDATE orders SET id = 2 WHERE id = 3",
    "ALTER TABLE orders ALTER c1 TYPE bigint; UPDATE orders SET c1 = 4294967296 WHERE id = 10",
  ]) {
    await sql.unsafe(statement);
    const results = await sql.unsafe(`SELECT json_build_array(${cells.join()}) AS cells FROM orders ORDER BY id`);
    const expected = rowsOf(
      row,
      results.map((result) => result.cells),
    );
    await eventuallyEquals(() => read("duckdb", topic, row, "id"), expected);
    assert.deepEqual(await read("pyiceberg", topic, row, "id"), expected);
  }
  assert.equal((await fixture.shown(topic)).unfitRows, 0);
});
