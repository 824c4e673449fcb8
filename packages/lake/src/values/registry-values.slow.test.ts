/** Records with schemas: their columns and types in all formats, new fields, and schemas that are too large for columns. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { printJson, UnconvertibleValue } from "@samsa/values";
import { nestedFieldCount, nestedFieldsMax } from "../columns/nested-evolution.ts";
import { tableColumnsMax } from "../columns/schema-evolution.ts";
import { currentSchema } from "../table/table-metadata.ts";
import { createBoundaryValueRecords, testedRecordFormats } from "../testing/extreme-records.ts";
import { MemoryTable, memoryTableTopic, tableWarningsOf } from "../testing/memory-table.ts";

const avroRecord = (name: string, fields: Readonly<Record<string, unknown>>) => ({
  ...{ type: "record", name },
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});

/** The only values that Iceberg's types do not have. */
const misfits = { header: ["c_numeric", "c_timestamp3"], AVRO: ["c_timestamp3"], PROTOBUF: [], JSON: [] };

for (const format of testedRecordFormats)
  test(`extreme values of each type in ${format} are preserved in their column or in kafka_unfit, also after a merge`, async () => {
    const table = new MemoryTable();
    const records = await createBoundaryValueRecords(format, memoryTableTopic, async (source) =>
      table.schemas.push(source),
    );
    for (const part of Map.groupBy(records, (_, index) => Math.floor((4 * index) / records.length)).values())
      await table.send(...part);
    const expected = records.map(({ name, cell }) =>
      cell instanceof UnconvertibleValue ? { unfit: [name] } : { [name]: cell },
    );
    const found = async () =>
      (await table.rows()).map(({ kafka_unfit: unfit, ...row }) =>
        unfit === undefined ? row : { ...row, unfit: Object.keys(JSON.parse(String(unfit))) },
      );
    assert.deepEqual(await found(), expected);
    assert.equal(await table.merge(), 4);
    assert.deepEqual(await found(), expected);
    const unfit = new Set(records.filter(({ cell }) => cell instanceof UnconvertibleValue).map(({ name }) => name));
    assert.deepEqual([...unfit], misfits[format]);
  });

test("Avro types map to Iceberg types, and a new schema version adds columns and nested fields", async () => {
  const table = new MemoryTable();
  const price = { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 };
  const fields = { id: "int", line: avroRecord("Line", { price }), either: ["null", "long", "string"] };
  const more = { ...fields, id: "long", line: avroRecord("Line", { count: "float", price }), note: ["null", "string"] };
  const value = { id: 1, line: { price: Buffer.from([0xff, 0x85]), count: 0.5 }, either: "a", note: null };
  await table.send({ value: table.encoder("AVRO", avroRecord("Order", fields))(value) });
  await table.send({ value: table.encoder("AVRO", avroRecord("Order", more))({ ...value, id: 2n ** 60n, either: 7 }) });
  assert.deepEqual(await table.columns(), {
    id: "long",
    line: "struct<price decimal(9, 2), count float>",
    either: "struct<long long, string string>",
    note: "string",
  });
  assert.deepEqual(await table.rows(), [
    { id: 1, line: [-123n, null], either: [null, "a"] },
    { id: 2n ** 60n, line: [-123n, 0.5], either: [7, null] },
  ]);
});

test("a JSON Schema determines the column types, and undeclared properties are inferred from their values", async () => {
  const table = new MemoryTable();
  const properties = {
    rate: { type: "number" },
    any: {},
    place: { type: "object", properties: { x: { type: "integer" } } },
  };
  const encode = table.encoder("JSON", { type: "object", properties });
  await table.send({ value: encode({ rate: 1, any: 5, place: { x: 1, y: 2 }, more: "a" }) });
  assert.deepEqual(await table.columns(), { rate: "double", place: "struct<x long>", any: "long", more: "string" });
  const row = { rate: 1, place: [1], any: 5, more: "a", kafka_unfit: '{"place":{"y":2}}' };
  assert.deepEqual(await table.rows(), [row]);
});

test("Protobuf messages map to structs, and the table reports columns whose nanoseconds are truncated", async () => {
  const table = new MemoryTable();
  const encode = table.encoder(
    "PROTOBUF",
    `syntax = "proto3"; import "google/protobuf/timestamp.proto";
    message Sale { uint64 unit_price = 1; repeated Line lines = 2; google.protobuf.Timestamp at = 3;
    message Line { string item_name = 1; oneof size { int32 grams = 2; string label = 3; } } }`,
  );
  await table.send({
    value: encode({ unitPrice: 5, lines: [{ itemName: "x", grams: 0 }], at: { seconds: 10, nanos: 5001 } }),
  });
  assert.deepEqual(await table.columns(), {
    unit_price: "decimal(20, 0)",
    lines: "list<struct<item_name string, grams int, label string>>",
    at: "timestamptz",
  });
  assert.deepEqual(await table.rows(), [{ unit_price: 5n, lines: [["x", 0, null]], at: 10_000_005 }]);
  assert.deepEqual(tableWarningsOf(await table.metadata()), ["Times are cut from nanoseconds to microseconds in: at."]);
});

test("a value whose schema is missing or does not match becomes a table row with the decoding error in kafka_unfit", async () => {
  const table = new MemoryTable();
  const valid = table.encoder("AVRO", avroRecord("A", { a: "int" }))({ a: 1 });
  const values = [valid, Buffer.concat([valid, Buffer.of(1)]), Buffer.from([0, 0, 0, 9, 9, 1]), '{"a":2}'];
  await table.send(...values.map((value) => ({ value })));
  const rows = await table.rows();
  assert.deepEqual(
    rows.map(({ a }) => a),
    [1, undefined, undefined, 2],
  );
  assert.match(String(rows[1]?.kafka_unfit), /1 unexpected bytes follow the Avro data/);
  assert.match(String(rows[2]?.kafka_unfit), /the schema 2313 is not in the registry/);
});

const textSchemas = {
  AVRO: avroRecord("A", { n: "int", s: "string", tags: { type: "array", items: "string" } }),
  PROTOBUF: 'syntax = "proto2"; message A { optional int32 n = 1; optional string s = 2; repeated string tags = 3; }',
};

for (const format of ["AVRO", "PROTOBUF"] as const)
  for (const mapping of [1, 2] as const)
    test(`a ${format} string with invalid UTF-8 goes to kafka_unfit with the record's bytes (mapping version ${mapping})`, async () => {
      const table = new MemoryTable({ mapping });
      const encode = table.encoder(format, textSchemas[format]);
      const invalid = [encode({ n: 1, s: "cafX", tags: ["a"] }), encode({ n: 2, s: "a", tags: ["cafX"] })];
      for (const bytes of invalid) bytes[bytes.indexOf("X")] = 0xe9;
      await table.send(...[...invalid, encode({ n: 3, s: "\ufffd", tags: [] })].map((value) => ({ value })));
      const [first, second] = invalid.map((bytes) => ({ kafka_value: { base64: bytes.toString("base64") } }));
      assert.deepEqual(
        (await table.rows()).map(({ n, s, kafka_unfit: unfit }) => [n, s, unfit && JSON.parse(String(unfit))]),
        [
          [1, undefined, { s: "caf\ufffd", ...first }],
          [2, "a", { tags: ["caf\ufffd"], ...second }],
          [3, "\ufffd", undefined],
        ],
      );
    });

test("an Avro key with invalid UTF-8 is in kafka_unfit, and its bytes are in kafka_key", async () => {
  const table = new MemoryTable();
  const key = table
    .encoder(
      "AVRO",
      avroRecord("K", { id: "string" }),
    )({ id: "X" })
    .fill(0xe9, 6);
  const headers = { "samsa.types": JSON.stringify({ topic: memoryTableTopic, key: "struct<id string>" }) };
  await table.send({ key, value: '{"n":1}', headers });
  const row = { n: 1, kafka_key: key.toString("base64"), kafka_unfit: '{"id":"\ufffd"}' };
  assert.deepEqual(await table.rows("kafka_key"), [row]);
});

for (const mapping of [1, 2] as const)
  test(`an Avro map whose keys have invalid UTF-8 goes to kafka_unfit with the record's bytes (mapping version ${mapping})`, async () => {
    for (const last of [2, null]) {
      const table = new MemoryTable({ mapping });
      const value = table.encoder("AVRO", { type: "map", values: ["null", "int"] })({ n: 3, X: 1, Y: last });
      value[value.indexOf("X")] = 0xe8;
      value[value.indexOf("Y")] = 0xe9;
      await table.send({ value });
      const [{ kafka_unfit: unfit, ...cells } = {}] = await table.rows();
      assert.deepEqual(cells, { n: 3 });
      assert.deepEqual(JSON.parse(String(unfit)).kafka_value, { base64: value.toString("base64") });
    }
  });

test("a recursive type is stored as JSON text from the first recursion on", async () => {
  const table = new MemoryTable();
  const encode = table.encoder("AVRO", avroRecord("Node", { n: "int", next: ["null", "Node"] }));
  await table.send({ value: encode({ n: 1, next: { n: 2, next: { n: 3, next: null } } }) });
  assert.deepEqual(await table.rows(), [{ n: 1, next: '{"n":2,"next":{"n":3,"next":null}}' }]);
});

test("a struct declared with --columns reads timestamps of a recursive schema in the schema's time unit", async () => {
  const table = new MemoryTable({ listedColumns: "next struct<at timestamptz>" });
  const at = { type: "long", logicalType: "timestamp-millis" };
  const avro = table.encoder("AVRO", avroRecord("Node", { at, next: ["null", "Node"] }));
  const properties = { at: { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" }, next: { $ref: "#" } };
  const json = table.encoder("JSON", { type: "object", properties });
  await table.send(
    { value: avro({ at: 1, next: { at: 2, next: null } }) },
    { value: json({ at: 1, next: { at: 2 } }) },
  );
  const row = { at: 1000, next: [2000] };
  assert.deepEqual(await table.rows(), [row, row]);
});

test("a timestamp declared with --columns uses the schema's time unit if the record is a map, a union or an anyOf", async () => {
  const table = new MemoryTable({ listedColumns: "at timestamptz" });
  const at = { type: "long", logicalType: "timestamp-millis" };
  const properties = { at: { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" } };
  const encoders = [
    table.encoder("AVRO", { type: "map", values: at }),
    table.encoder("AVRO", ["string", avroRecord("A", { at })]),
    table.encoder("JSON", { anyOf: [{ properties }, { properties: { b: {} } }] }),
  ];
  await table.send(...encoders.map((encode) => ({ value: encode({ at: 2 }) })));
  assert.deepEqual(await table.rows(), Array(3).fill({ at: 2000 }));
});

test("a timestamp declared with --columns uses the schema's time unit if an envelope's row is a map, a union or an anyOf", async () => {
  const table = new MemoryTable({ isLatest: true, listedColumns: "at timestamptz" });
  const at = { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" };
  const anyOf = (properties: object) => ({ anyOf: [{ properties }, { properties: { b: {} } }] });
  const schemas = [
    { properties: { after: { type: "object", additionalProperties: at } } },
    { properties: { after: { type: ["object", "string"], properties: { at } } } },
    { properties: { after: anyOf({ at }) } },
    anyOf({ after: { properties: { at } } }),
  ];
  const envelope = { op: "c", source: {}, after: { at: 2 } };
  await table.send(...schemas.map((schema) => ({ value: table.encoder("JSON", schema)(envelope) })));
  assert.deepEqual(await table.rows(), Array(4).fill({ at: 2000 }));
});

test("the fields of an Avro envelope's row keep their types if the row is a map or a record in a union", async () => {
  const at = { type: "long", logicalType: "timestamp-millis" };
  const mapOf = (values: unknown) => ({ type: "map", values });
  for (const listedColumns of ["", "at timestamptz"]) {
    const table = new MemoryTable({ isLatest: true, listedColumns });
    const schemas = [mapOf(at), ["null", "string", avroRecord("A", { at })]].map((after) =>
      avroRecord("Envelope", { op: "string", source: mapOf("string"), after }),
    );
    const encoders = [...schemas, mapOf(["string", mapOf(at)])].map((schema) => table.encoder("AVRO", schema));
    await table.send(...encoders.map((encode) => ({ value: encode({ op: "c", source: {}, after: { at: 2 } }) })));
    assert.deepEqual(await table.rows(), Array(3).fill({ at: 2000 }));
  }
});

test("the fields of a Protobuf envelope's row are columns if the row is a map, a Struct or a recursion", async () => {
  for (const [type, after, row] of [
    ["map<string, bytes>", { data: Buffer.of(255) }, { data: Buffer.of(255) }],
    ["google.protobuf.Struct", { fields: { a: { numberValue: 1 } } }, { fields: '{"a":{"numberValue":1}}' }],
    ["Envelope", { raw_data: Buffer.of(255) }, { op: "", source: new Map(), raw_data: Buffer.of(255) }],
  ] as const) {
    const table = new MemoryTable({ isLatest: true });
    const schema = `syntax = "proto3"; import "google/protobuf/struct.proto";
      message Envelope { string op = 1; map<string, string> source = 2; ${type} after = 3; optional bytes raw_data = 4; }`;
    await table.send({ value: table.encoder("PROTOBUF", schema)({ op: "c", source: {}, after }) });
    assert.deepEqual(await table.rows(), [row]);
  }
});

test("the fields of an Avro value keep their types and branches if the value is a map or a record in a union", async () => {
  const price = { type: "bytes", logicalType: "decimal", precision: 4, scale: 2 };
  const bytes = Buffer.of(1, 2);
  for (const [listedColumns, type, value, cell] of [
    ["", price, bytes, 258n],
    ["a struct<bytes binary, string string>", ["bytes", "string"], bytes, [bytes, null]],
    ["", ["double", "string"], Number.NaN, [Number.NaN, null]],
    ["a long", ["long", "string"], 2n ** 62n + 1n, 2n ** 62n + 1n],
  ] as const) {
    const table = new MemoryTable({ listedColumns });
    const map = { type: "map", values: type };
    const schemas = [map, ["string", map], ["string", avroRecord("A", { a: type })]];
    await table.send(...schemas.map((schema) => ({ value: table.encoder("AVRO", schema)({ a: value }) })));
    assert.deepEqual(await table.rows(), Array(3).fill({ a: cell }));
  }
});

test("a timestamp declared with --columns takes its unit from patternProperties, and goes to kafka_unfit if the unit is ambiguous", async () => {
  const table = new MemoryTable({ listedColumns: "at timestamptz" });
  const at = { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" };
  const schemas = [
    { patternProperties: { "^at$": at } },
    { properties: { b: {} }, additionalProperties: at },
    { properties: { at: { anyOf: [at, { ...at, title: "io.debezium.time.NanoTimestamp" }] } } },
  ];
  await table.send(...schemas.map((schema) => ({ value: table.encoder("JSON", schema)({ at: 2 }) })));
  const rows = await table.rows();
  assert.deepEqual(rows.slice(0, 2), [{ at: 2000 }, { at: 2000 }]);
  assert.match(JSON.stringify(rows[2]), /kafka_unfit/);
});

test("a string in a struct declared with --columns is stored without JSON quotes, even if its JSON Schema type is ambiguous", async () => {
  const table = new MemoryTable({ listedColumns: "p struct<at timestamptz, s string>" });
  const at = { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" };
  const values = [
    { anyOf: [{ properties: { at, s: { type: "string" } } }, { properties: { b: {} } }] },
    { properties: { at, s: {} } },
    { type: ["object", "string"], properties: { at, s: {} } },
    { patternProperties: { "^at$": at } },
  ].map((p) => table.encoder("JSON", { properties: { p } })({ p: { at: 2, s: "x" } }));
  await table.send(...values.map((value) => ({ value })));
  assert.deepEqual(await table.rows(), Array(4).fill({ p: [2000, "x"] }));
});

test("a list of strings declared with --columns is stored without JSON quotes if its JSON Schema type is a union", async () => {
  const table = new MemoryTable({ listedColumns: "p list<string>, q struct<ARRAY list<string>, integer long>" });
  const either = { type: ["array", "integer"] };
  await table.send({ value: table.encoder("JSON", { properties: { p: either, q: either } })({ p: ["x"], q: ["x"] }) });
  assert.deepEqual(await table.rows(), [{ p: ["x"], q: [["x"], null] }]);
});

test("a timestamp declared with --columns takes its unit from a schema behind $recursiveRef or $dynamicRef", async () => {
  const table = new MemoryTable({ listedColumns: "p struct<at timestamptz>" });
  const at = { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" };
  const draft = (name: string) => ({ $schema: `https://json-schema.org/draft/${name}/schema` });
  const tree = { $id: "urn:tree", $dynamicAnchor: "node", properties: { p: { $dynamicRef: "#node" } } };
  const schemas = [
    { ...draft("2019-09"), $recursiveAnchor: true, properties: { at, p: { $recursiveRef: "#" } } },
    { ...draft("2020-12"), $dynamicAnchor: "node", $ref: "urn:tree", properties: { at }, $defs: { tree } },
  ];
  await table.send(...schemas.map((schema) => ({ value: table.encoder("JSON", schema)({ p: { at: 2 } }) })));
  assert.deepEqual(await table.rows(), Array(2).fill({ p: [2000] }));
});

test("a value goes to kafka_unfit if its JSON Schema gives a time unit or scale to only some elements of its list or object", async () => {
  const at = { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" };
  const price = { type: "string", title: "org.apache.kafka.connect.data.Decimal" };
  const cases: readonly (readonly [string, object, unknown])[] = [
    ["list<decimal(9,2)>", { items: [price] }, ["AQ==", "12"]],
    ["map<string,decimal(9,2)>", { patternProperties: { "^a": price } }, { b: "12" }],
    ["list<timestamptz>", { items: [at, {}], additionalItems: false }, [2, 3]],
    ["list<timestamptz>", { items: [at, { allOf: [{}] }], additionalItems: false }, [2, 3]],
    ["list<timestamptz>", { contains: at }, [2]],
    ["map<string,timestamptz>", { properties: { a: true }, additionalProperties: at }, { a: 2 }],
    ["struct<a timestamptz>", { allOf: [{ properties: { a: {} } }], unevaluatedProperties: at }, { a: 2 }],
  ];
  for (const [type, schema, p] of cases) {
    const table = new MemoryTable({ listedColumns: `p ${type}` });
    await table.send({ value: table.encoder("JSON", { properties: { p: schema } })({ p }) });
    assert.match(printJson(await table.rows()), /kafka_unfit/, JSON.stringify(schema));
  }
});

test("a Protobuf type that doubles at each of 40 levels stays within the nested field limit, and deeper levels are JSON text", async () => {
  const table = new MemoryTable();
  const messages = Array.from({ length: 40 }, (_, n) => `message M${n} { M${n + 1} a = 1; M${n + 1} b = 2; }`);
  const encode = table.encoder("PROTOBUF", `syntax = "proto3"; ${messages.join(" ")} message M40 { int32 n = 1; }`);
  await table.send({ value: encode(messages.reduce<object>((inner) => ({ a: inner }), { n: 77 })) });
  assert(nestedFieldCount(currentSchema(await table.metadata()).fields) <= nestedFieldsMax);
  const [{ a, ...others } = {}] = await table.rows();
  assert.match(String([a].flat(20)[0]), /^(\{"a":)+\{"n":77\}/);
  assert.deepEqual(others, {});
});

test("for a record with 10,000 fields, the fields beyond the column limit go to kafka_unfit, and an equally wide struct becomes JSON text", async () => {
  const table = new MemoryTable();
  const names = Array.from({ length: 10_000 }, (_, n) => `f${n}`);
  const wide = avroRecord("Wide", Object.fromEntries(names.map((name) => [name, "int"])));
  const value = Object.fromEntries(names.map((name, n) => [name, n]));
  await table.send({ value: table.encoder("AVRO", avroRecord("Outer", { wide }))({ wide: value }) });
  await table.send({ value: table.encoder("AVRO", wide)(value) });
  const [first, { kafka_unfit: unfit, ...second } = {}] = await table.rows();
  assert.deepEqual(first, { wide: JSON.stringify(value) });
  assert.equal(currentSchema(await table.metadata()).fields.length, tableColumnsMax);
  assert.deepEqual({ ...second, ...JSON.parse(String(unfit)) }, value);
});

test("a decimal of Confluent's JSON Schema converter is read from base64 and from a number", async () => {
  const parameters = { scale: "2", "connect.decimal.precision": "9" };
  const p = { type: "number", title: "org.apache.kafka.connect.data.Decimal", "connect.parameters": parameters };
  const table = new MemoryTable();
  const prefix = table.encoder("JSON", { properties: { p } })({}).subarray(0, -2);
  for (const each of ["fQ==", "1234", 1.25, -26588.24])
    await table.send({ value: Buffer.concat([prefix, Buffer.from(printJson({ p: each }))]) });
  const rows = await table.rows();
  assert.deepEqual(rows.slice(0, 2), rows.slice(2));
  assert.equal(rows.length, 4);
});
