/** The types of schemas describe the plain values of the codecs, and the schemas of types have these types again. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  createConverter,
  createDecoder,
  createEncoder,
  parseExactJson,
  printType,
  type Type,
  throwIfUnconvertible,
  type Value,
} from "@samsa/values";
import { boundaryValueSets } from "@samsa/values/testing";
import type { SchemaSource, SchemaType } from "../schemas/index.ts";
import { avroDecoder, createSchemaWriter, protobufDecoders, SlabAllocator } from "../values/index.ts";
import { type AnnotatedType, createNullFieldRemover, generateSchemaText, schemaToAnnotatedType } from "./index.ts";

function sourceOf(schemaType: SchemaType, schema: unknown): SchemaSource {
  const text = schemaType === "PROTOBUF" ? String(schema) : JSON.stringify(schema);
  return { schemaType, schema: text, references: [], dependencies: new Map() };
}

const avro = (...types: unknown[]) =>
  sourceOf("AVRO", { type: "record", name: "R", fields: types.map((type, index) => ({ name: `f${index}`, type })) });
const json = (a: unknown, more: object = {}) => sourceOf("JSON", { type: "object", properties: { a }, ...more });
const imports = "google/protobuf/timestamp google/protobuf/wrappers google/protobuf/struct confluent/type/decimal";
const proto = (body: string) =>
  sourceOf(
    "PROTOBUF",
    `syntax = "proto3"; package p; ${imports.replaceAll(/\S+/g, 'import "$&.proto";')} message M { ${body} }`,
  );

function firstField(source: SchemaSource): AnnotatedType {
  const type = schemaToAnnotatedType(source);
  assert(type.kind === "struct" && type.fields[0] !== undefined);
  return type.fields[0].type;
}

function roundTrip(source: SchemaSource, value: Value): Value {
  const type = schemaToAnnotatedType(source);
  const plain = createNullFieldRemover(type)(createEncoder(type)(value));
  const bytes = createSchemaWriter({ id: 1, guid: undefined, source }).encoder.encode(
    plain,
    Buffer.alloc(0),
    new SlabAllocator(),
  );
  if (source.schemaType === "JSON") return throwIfUnconvertible(createDecoder(type)(parseExactJson(bytes)));
  const codec =
    source.schemaType === "AVRO" ? avroDecoder(source, undefined) : protobufDecoders(source, undefined)([0]);
  return throwIfUnconvertible(createDecoder(type)(codec.decode(bytes, 0)));
}

const logical = (type: string, logicalType: string, more: object = {}) => ({ type, logicalType, ...more });
const record = (name: string, type: unknown) => ({ type: "record", name, fields: [{ name: "a", type }] });
const uuid = "ffffffff-0123-4567-89ab-cdefffffffff";
const meta = '[(confluent.field_meta) = { params: [{ key: "precision", value: "5" }, { key: "scale", value: "2" }] }]';
const variableScale = {
  type: "record",
  name: "io.debezium.data.VariableScaleDecimal",
  fields: [
    { name: "scale", type: "int" },
    { name: "value", type: "bytes" },
  ],
};

/** A schema, the type of its first field, and values of it. */
const cases: readonly (readonly [SchemaSource, string, ...Value[]])[] = [
  [avro(logical("bytes", "decimal", { precision: 5, scale: 2 })), "decimal(5,2) as bytes", -1230n],
  [avro(logical("fixed", "decimal", { name: "F", size: 4, precision: 5 })), "decimal(5,0) as bytes", -1n, 128n],
  [avro(logical("fixed", "uuid", { name: "F", size: 16 })), "uuid as bytes", uuid],
  [avro(logical("string", "uuid")), "uuid", uuid],
  [avro(logical("string", "date")), "string", "x"],
  [avro(logical("long", "time-micros")), "time(6)", 86_399_999_999],
  [avro(logical("long", "timestamp-nanos")), "timestamptz(9)", 2n ** 63n - 1n],
  [avro(logical("long", "local-timestamp-millis")), "timestamp(3)", -1],
  [avro({ type: "int", "connect.type": "int16" }), "int16", -32_768],
  [avro({ type: "string", "connect.name": "io.debezium.time.ZonedTimestamp" }), "timestamptz(6) as text", 1],
  [avro({ type: "boolean", "connect.name": "io.debezium.time.Date" }), "boolean", true],
  [avro(variableScale), "numeric as message", "-12.30"],
  [avro(["null", "bytes", "string", "long"]), "union<bytes bytes,string string,long int64>", null, [1, "abcd"], [2, 1]],
  [
    avro([
      { type: "map", values: "int" },
      { type: "array", items: "int" },
    ]),
    "union<map map<string,int32>,array list<int32>>",
    [1, []],
  ],
  [avro(["int", "long"]), "union<int int32,long int64> as named", [0, 1], [1, 1]],
  [avro([record("x.A", "int"), record("B", "int")]), "union<A struct<a int32>,B struct<a int32>> as named", [0, [1]]],
  [avro(["null", "R"]), "json as inline", '{"f0":{"f0":null}}'],
  [proto("fixed64 a = 1;"), "uint64", 2n ** 64n - 1n],
  [proto("google.protobuf.Timestamp a = 1;"), "timestamptz(9) as message", -62_135_596_800_000_000_000n, null],
  [proto("google.protobuf.Int64Value a = 1;"), "int64 as wrapper", 0, null],
  [proto(`confluent.type.Decimal a = 1 ${meta};`), "decimal(5,2) as message", 1230n],
  [proto("confluent.type.Decimal a = 1;"), "numeric as message", "0.001"],
  [proto("map<bool, bytes> a = 1;"), "map<boolean,bytes>", new Map([[false, Buffer.of()]])],
  [
    proto("map<sint64, int32> a = 1;"),
    "map<int64,int32>",
    new Map<Value, Value>([
      [12_345_678, 1],
      [-(2n ** 63n), 0],
    ]),
  ],
  [
    proto("repeated AEntry a = 1; message AEntry { string key = 1; int32 value = 2; }"),
    "map<string,int32> as entries",
    new Map([["a", 1]]),
  ],
  [proto("M a = 1;"), "json as inline", '{"a":{}}'],
  [json({ type: "string", format: "date-time" }), "timestamptz(6) as text", 253_402_300_799_999_999n, null],
  [json({ $ref: "#/$defs/id" }, { $defs: { id: { type: ["integer", "null"] } } }), "int64", 2n ** 63n - 1n, null],
  [
    json({ oneOf: [{ type: "null" }, { type: "string" }, { type: "integer" }] }),
    "union<string string,integer int64>",
    [0, "1"],
    [1, 1],
  ],
  [
    json({
      oneOf: [
        { properties: { x: {} }, required: ["x"] },
        { properties: { y: {} }, required: ["y"] },
      ],
    }),
    "json as inline",
    '{"y":1.10}',
  ],
  [
    json({ allOf: [{ properties: { x: { const: 1 } } }, { properties: { y: { enum: ["a"] } } }] }),
    "struct<x int64,y string>",
    [1, "a"],
  ],
  [json({ type: "object" }), "json as inline", '{"x":[1]}'],
  [json({ $ref: "#" }), "json as inline", '{"a":{}}', null],
];

test("values of each schema type round-trip through the registry's codec", () => {
  for (const [source, text, ...values] of cases) {
    assert.equal(printType(firstField(source)).replaceAll(" not null", ""), text, source.schema);
    for (const value of values) assert.deepEqual(roundTrip(source, [value]), [value], source.schema);
  }
});

/** The types that a format lacks. */
const missing: Readonly<Record<SchemaType, RegExp>> = {
  AVRO: /^c_(uint64|numeric|union)$/,
  JSON: /^c_(uint64|numeric|union|struct|time\w*[69])$/,
  PROTOBUF: /^c_(lists|union)$/,
};

for (const schemaType of ["AVRO", "JSON", "PROTOBUF"] as const)
  test(`${schemaType}: boundary values round-trip through a generated schema, and unsupported types throw`, () => {
    for (const { name, type, values } of boundaryValueSets) {
      const row: Type = { kind: "struct", fields: [{ name, type }] };
      const write = () => generateSchemaText(schemaType, row, { dialect: "ksqldb" });
      if (missing[schemaType].test(name)) {
        assert.throws(write, /has no|cannot represent/, name);
        continue;
      }
      const source = { ...sourceOf(schemaType, ""), schema: write() };
      const written = schemaToAnnotatedType(source);
      for (const value of values) {
        const run = (): unknown =>
          createConverter(
            written,
            row,
          )(roundTrip(source, throwIfUnconvertible(createConverter(row, written)([value]))));
        if (schemaType === "JSON" && typeof value === "number" && !Number.isFinite(value))
          assert.throws(run, /cannot be represented in JSON/);
        else if (schemaType === "PROTOBUF" && name === "c_list" && (value as Value[])[0] === null)
          assert.throws(run, /is null/);
        else assert.deepEqual(run(), [value], name);
      }
    }
  });

test("the registry's codec writes the default for null in a non-nullable field, and throws if the field has no default", () => {
  const fields = [
    { name: "a", type: "long", default: 7 },
    { name: "b", type: "long" },
  ];
  const source = sourceOf("AVRO", { type: "record", name: "R", fields });
  assert.deepEqual(roundTrip(source, [null, 1]), [7, 1]);
  assert.throws(() => roundTrip(source, [1, null]), /b: null is not allowed/);
});

test("a Protobuf message is selected by its indexes or its name", () => {
  const source = proto("message A {} message B { string unit_price = 1; }");
  for (const message of [[0, 1], "p.M.B", "M.B"])
    assert.partialDeepStrictEqual(schemaToAnnotatedType(source, message), {
      connect: { name: "p.M.B" },
      fields: [{ name: "unit_price", property: "unitPrice" }],
    });
});

test("converting deeply nested or exponentially expanding schemas to types stays bounded", () => {
  const levels = (count: number, fields: (next: string) => string) =>
    Array.from({ length: count }, (_, index) => `message L${index} { ${fields(`L${index + 1}`)} }`).join("");
  const doubling = proto(
    `L0 a = 1; int32 n = 2; ${levels(40, (next) => `${next} a = 1; ${next} b = 2;`)} message L40 {}`,
  );
  assert.match(printType(schemaToAnnotatedType(doubling)), /^struct<a .{1,200000},n int32>$/);
  const chain = proto(`L0 a = 1; ${levels(500, (next) => `${next} a = 1;`)} message L500 {}`);
  assert.match(printType(schemaToAnnotatedType(chain)), /^(struct<a ){50}json as inline>+$/);
});

test("schemas generated from types have unique record names, and ksqlDB's layout of maps and wrappers", () => {
  const struct = (name: string, type: Type): Type => ({ kind: "struct", fields: [{ name, type }] });
  const fields = [
    { name: "a", type: struct("b", struct("x", { kind: "int32" })) },
    { name: "a_b", type: struct("y", { kind: "string" }) },
  ];
  const text = generateSchemaText("AVRO", { kind: "struct", fields }, { dialect: "ksqldb", fullName: "shop.Row" });
  assert.deepEqual(text.match(/Row\w*/g), ["Row", "Row_a", "Row_a_b", "Row_a_b_2"]);
  const values: Type = { kind: "int32", encoding: "wrapper" };
  const map: AnnotatedType = {
    kind: "map",
    keys: { kind: "string" },
    values,
    encoding: "entries",
    areValuesRequired: true,
  };
  assert.equal(
    generateSchemaText("PROTOBUF", struct("M", map), { dialect: "ksqldb" }),
    `syntax = "proto3";
import "google/protobuf/wrappers.proto";
message ConnectDefault1 {
  repeated ConnectDefault2Entry M = 1;
  message ConnectDefault2Entry {
    string key = 1;
    google.protobuf.Int32Value value = 2;
  }
}
`,
  );
});

test("a value of an Avro union stays in its branch, also if it is invalid there and another branch could read it", () => {
  const decode = (branches: unknown[], plain: unknown) => createDecoder(firstField(avro(branches)))(plain);
  const time = { type: "int", logicalType: "time-millis" };
  const times = { type: "array", items: { type: "array", items: time } };
  const map = { type: "map", values: "int" };
  const invalid = [
    decode([{ type: "string", "connect.name": "io.debezium.time.ZonedTimestamp" }, "bytes"], "infinity"),
    decode([{ type: "string", logicalType: "uuid" }, "bytes"], "none"),
    decode([times, map], [[-1, 5]]),
    decode([time, "R"], -1),
  ];
  for (const value of invalid) assert.throws(() => throwIfUnconvertible(value), /fits no branch/);
  const fields = ["key", "value"].map((name) => ({ name, type: "int" }));
  const entries = { type: "array", items: { type: "record", name: "io.confluent.connect.avro.MapEntry", fields } };
  assert.deepEqual(decode([entries, map], { 1: 2 }), [1, new Map([["1", 2]])]);
  assert.deepEqual(decode([map, entries], [{ key: 1, value: 2 }]), [1, new Map([[1, 2]])]);
});
