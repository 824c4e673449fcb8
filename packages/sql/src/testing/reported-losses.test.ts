/** Values that lose a part in INSERT, and schemas that no longer match the columns, are reported. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { createRowInserter } from "../serving/service/statements/inserter.ts";
import type { CatalogueAndQueries } from "../serving/service/visible-state.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

function open(context: TestContext): TestService {
  const service = openTestService();
  context.after(() => service.close());
  return service;
}

const takeReasons = ({ problems }: TestService): string =>
  problems
    .splice(0)
    .map(({ reason }) => reason)
    .join("\n");

const createStream = `CREATE STREAM s (n INT, price DECIMAL(4, 2), at TIMESTAMP, clock TIME, raw BYTES,
  items ARRAY<STRUCT<a INT>>) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON', PARTITIONS = 1);`;

test("INSERT reports the digits and fields that it loses, and refuses invalid Base64", async (context) => {
  const service = open(context);
  await executeStatements(service, createStream);
  const cases: [column: string, value: string, reasons: RegExp][] = [
    ["price", "'1.005'", /PRICE is DECIMAL\(4, 2\), so '1\.005' is rounded/],
    ["price", "'1.010'", /^$/],
    ["at", "'2026-01-01T10:00:00.123456Z'", /AT stores only milliseconds/],
    ["at", "'2026-01-01T10:00:00.123000'", /^$/],
    ["clock", "'10:00:00.0001'", /CLOCK stores only milliseconds/],
    ["items", "ARRAY[STRUCT(a := 1, b := 2)]", /ITEMS\[\] has no field B/],
    ["items", "ARRAY[STRUCT(a := 1)]", /^$/],
    ["raw", "'AQI'", /^$/],
    ["raw", "'AQID\n    BAUG '", /^$/],
  ];
  for (const [column, value, reasons] of cases) {
    await executeStatements(service, `INSERT INTO s (${column}) VALUES (${value});`);
    assert.match(takeReasons(service), reasons, value);
  }
  for (const text of ["hello world!", "a"])
    await assert.rejects(executeStatements(service, `INSERT INTO s (raw) VALUES ('${text}');`), /not valid Base64/);
});

test("an insert of JavaScript objects reports the fractions, digits and fields that the columns cannot store", async (context) => {
  const service = open(context);
  await executeStatements(service, createStream);
  const inserter = createRowInserter("s", {
    state: { catalogue: service.catalogue } as CatalogueAndQueries,
    producer: { send: async () => {} },
    log: (problem) => void service.problems.push(problem),
  });
  await inserter.insert({ n: 1, at: "2026-01-01T10:00:00.123Z", items: [{ a: 1 }] });
  assert.equal(takeReasons(service), "");
  await inserter.insert({ n: 1.5, at: "2026-01-01T10:00:00.123456Z", items: [{ b: 1 }] });
  assert.match(
    takeReasons(service),
    /1\.5 has lost its fraction.*\nAT stores only milliseconds.*\nITEMS\[\] has no field b/,
  );
  await inserter.insert({ n: 1, N: 2, items: [{ a: 1, A: 2 }] });
  assert.match(takeReasons(service), /the column N twice.*\nITEMS\[\] has no field a/);
  await assert.rejects(inserter.insert({ raw: "a" }), /RAW is BYTES/);
});

test("an insert refuses objects whose content is not in their properties", async (context) => {
  const service = open(context);
  await executeStatements(service, "CREATE STREAM s (v VARCHAR) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');");
  const inserter = createRowInserter("s", {
    state: { catalogue: service.catalogue } as CatalogueAndQueries,
    producer: { send: async () => {} },
    log: () => {},
  });
  for (const v of [new Set([1]), Promise.resolve("a"), { a: [new Map([["b", new Set([1])]])] }])
    await assert.rejects(inserter.insert({ v }), /V has an object of the class (Set|Promise),/);
  for (const v of [() => "a", Symbol("a"), [1].values(), { a: new Date(Number.NaN) }])
    await assert.rejects(inserter.insert({ v }), /JSON cannot represent|Invalid time/);
  for (const row of [new Map([["v", "a"]]), 5])
    await assert.rejects(inserter.insert(row as never), /must be an object/);
  await inserter.insert({ v: { a: new Map([["b", new Date(0)]]) } });
  await inserter.insert({ v: Object.assign(Object.create({ next() {} }), { page: 1 }) });
});

test("an insert keeps the values of sparse arrays, hidden properties and rows that change after the call", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    `CREATE STREAM s (v INT, a ARRAY<INT>, t STRUCT<v INT>, m MAP<VARCHAR, INT>, x VARCHAR)
      WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');`,
  );
  let written = "";
  const inserter = createRowInserter("s", {
    state: { catalogue: service.catalogue } as CatalogueAndQueries,
    producer: {
      async send(_topic, { value }) {
        written = String(value);
      },
    },
    log: ({ reason }) => assert.fail(reason),
  });
  const nulls = { V: null, A: null, T: null, M: null, X: null };
  const check = async (row: object, expected: object): Promise<void> => {
    await inserter.insert(row as never);
    assert.deepEqual(JSON.parse(written), { ...nulls, ...expected });
  };
  const sparse = Object.assign([], { 1: 1 });
  await check({ a: sparse, x: sparse }, { A: [null, 1], X: "[null,1]" });
  class Private {
    readonly #v = 0;
    toJSON(): object {
      return { v: this.#v };
    }
  }
  for (const hidden of [Object.create({ v: 0 }), Object.defineProperty({}, "v", { value: 0 }), new Private()]) {
    await check(hidden, { V: 0 });
    await check({ t: hidden }, { T: { V: 0 } });
  }
  await check({ m: new Private() }, { M: { v: 0 } });
  await check({ x: new String("text") }, { X: "text" });
  const reused = { v: 1 };
  const checked = check(reused, { V: 1 });
  reused.v = 2;
  await checked;
});

test("an insert reads the inherited getters that are named like columns and fields", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    "CREATE STREAM s (v INT, t STRUCT<v INT>) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');",
  );
  const written: string[] = [];
  const inserter = createRowInserter("s", {
    state: { catalogue: service.catalogue } as CatalogueAndQueries,
    producer: { send: async (_topic, { value }) => void written.push(String(value)) },
    log: ({ reason }) => assert.fail(reason),
  });
  class Base {
    get v(): number {
      return 1;
    }
    get other(): never {
      throw new Error("This is not a column.");
    }
  }
  class Derived extends Base {}
  for (const own of [{ t: new Derived() }, { V: 2 }]) await inserter.insert(Object.assign(new Derived(), own) as never);
  assert.deepEqual(written, ['{"V":1,"T":{"V":1}}', '{"V":2,"T":null}']);
});

const keySchemas = {
  AVRO: ["ROWKEY STRUCT<id INT> PRIMARY KEY", "AVRO", avroRecordSchema({ id: "int", region: "string" })],
  PROTOBUF: ["id INT PRIMARY KEY", "PROTOBUF", 'syntax = "proto3"; message K { int32 id = 1; string region = 2; }'],
  JSON_SR: [
    "ROWKEY STRUCT<id INT> PRIMARY KEY",
    "JSON",
    { type: "object", properties: { id: { type: "integer" }, region: { type: "string" } } },
  ],
  JSON: ["ROWKEY STRUCT<id INT> PRIMARY KEY", undefined, ""],
} as const;

for (const [format, [column, schemaType, schema]] of Object.entries(keySchemas))
  test(`a SQL table warns if its ${format} record keys have a field that the PRIMARY KEY lacks`, async (context) => {
    const service = open(context);
    await executeStatements(
      service,
      `CREATE TABLE t (${column}, n INT) WITH (KAFKA_TOPIC = 't', KEY_FORMAT = '${format}', VALUE_FORMAT = 'JSON', PARTITIONS = 1);
      CREATE TABLE copy AS SELECT * FROM t;`,
    );
    const serialize = schemaType && (await registerTestSerializer(service, "t-key", schemaType, schema));
    const plain = { id: 1, region: "north" };
    const key = serialize?.(plain) ?? Buffer.from(JSON.stringify(plain));
    service.write("t", { key, value: Buffer.from('{"n":1}'), timestamp: 0 });
    assert.match(takeReasons(service), /^The key also has region, which the PRIMARY KEY lacks/);
    await queryRowsAsJson(service, "SELECT * FROM t;");
    assert.match(takeReasons(service), /^The key also has region/);
    await queryRowsAsJson(service, "SELECT * FROM copy;");
    assert.equal(takeReasons(service), "");
  });

test("a running query reports a renamed field, but not an added or a removed field", async (context) => {
  const service = open(context);
  const serializer = (fields: string) =>
    registerTestSerializer(service, "t-value", "PROTOBUF", `syntax = "proto3"; message M { ${fields} }`);
  const write = async (fields: string): Promise<string> => {
    service.write("t", { key: null, value: (await serializer(fields))({ n: 1 }), timestamp: 0 });
    return takeReasons(service);
  };
  await serializer("int32 n = 1; string city = 2;");
  await executeStatements(
    service,
    "CREATE STREAM s WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'PROTOBUF'); CREATE STREAM copy AS SELECT * FROM s;",
  );
  assert.equal(await write("int32 n = 1;"), "");
  assert.equal(await write("int32 n = 1; string city = 2; string zip = 3;"), "");
  assert.match(await write("int32 n = 1; string town = 2;"), /no field for CITY, which is NULL.*no column reads town/);
});

test("a JSON field fills only its own column if the name of another column differs only in case", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    "CREATE STREAM s (`id` INT, `ID` INT) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', PARTITIONS = 1);",
  );
  for (const json of ['{"id":1}', '{"ID":2}'])
    service.write("t", { key: null, value: Buffer.from(json), timestamp: 0 });
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM s;"), ["[1,null]", "[null,2]"]);
});

test("INSERT INTO … SELECT reports the fields that a STRUCT of its target lacks", async (context) => {
  const service = open(context);
  const create = (name: string, type: string): string =>
    `CREATE STREAM ${name} (k ${type} KEY, v ${type}) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON', PARTITIONS = 1);`;
  const sources = `${create("wide", "STRUCT<a INT, b INT>")} ${create("narrow", "STRUCT<a INT>")}`;
  await executeStatements(service, `${sources} INSERT INTO narrow SELECT * FROM wide;`);
  await executeStatements(service, "INSERT INTO wide VALUES (STRUCT(a := 1), STRUCT(a := 1));");
  assert.equal(takeReasons(service), "");
  await executeStatements(service, "INSERT INTO wide VALUES (STRUCT(a := 1, b := 2), STRUCT(a := 1, b := 2));");
  assert.match(takeReasons(service), /^V has no field B.*\nK has no field B/);
});
