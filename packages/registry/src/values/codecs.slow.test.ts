/** The codecs at the edges of their types and schemas, and the JSON that users write for them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseExactJson, printJson } from "@samsa/values";
import protobuf from "protobufjs";
import { parseSchema, type SchemaSource, type SchemaType } from "../schemas/index.ts";
import { compileRe2Pattern } from "../schemas/json/index.ts";
import { toJsonSafeValue } from "../value-text.ts";
import { avroDecoder, createSchemaWriter, lastInvalidUtf8Text, protobufDecoders, SlabAllocator } from "./index.ts";
import { createJsonTextParser } from "./text-parser.ts";

function sourceOf(schemaType: SchemaType, schema: unknown): SchemaSource {
  const text = schemaType === "PROTOBUF" ? String(schema) : JSON.stringify(schema);
  return { schemaType, schema: text, references: [], dependencies: new Map() };
}

const record = (name: string, ...fields: object[]) => ({ type: "record", name, fields });
const avro = (type: unknown, more: object = {}) => sourceOf("AVRO", record("R", { name: "a", type, ...more }));
const json = (schema: object) => sourceOf("JSON", schema);
const imports = ["timestamp", "duration", "wrappers", "struct"].map(
  (name) => `import "google/protobuf/${name}.proto";`,
);
const proto = (body: string) => sourceOf("PROTOBUF", `syntax = "proto3"; ${imports.join("")} message M { ${body} }`);

const write = (source: SchemaSource, value: unknown): Buffer =>
  createSchemaWriter({ id: 1, guid: undefined, source }).encoder.encode(value, Buffer.alloc(0), new SlabAllocator());

/** Returns the value as JSON. */
function read(source: SchemaSource, bytes: Buffer, reader?: SchemaSource): string {
  if (source.schemaType === "JSON") return bytes.toString();
  const decoder = source.schemaType === "AVRO" ? avroDecoder(source, reader) : protobufDecoders(source, undefined)([0]);
  return printJson(decoder.decode(bytes, 0));
}

const hex = (text: string) => Buffer.from(text, "hex");

/** Not in TypeScript's declarations yet. */
declare const Temporal: Record<"Duration" | "Instant" | "PlainDate", { from(text: string): object }>;

test("an Avro long keeps its sign and digits around each power of two", () => {
  const source = avro({ type: "array", items: ["null", "long"] });
  const powers = Array.from({ length: 63 }, (_, bits) => 1n << BigInt(bits));
  const longs = powers.flatMap((power) => [power - 1n, power, power + 1n, 1n - power, -power, -power - 1n]);
  const numbers = longs.map((long) => (Number.isSafeInteger(Number(long)) ? Number(long) : long));
  assert.deepEqual(write(source, { a: numbers }), write(source, { a: longs }));
  assert.equal(read(source, write(source, { a: numbers })), printJson({ a: longs }));
  assert.deepEqual(write(avro("long"), { a: -5_000_000_000_000_001 }), hex("818084fea6dee111"));
});

test("the Avro decoder refuses an integer with more bits than it can read exactly", () => {
  for (const bytes of ["ffffffffffffffffff02", "ffffffffffffffffff8100", `${"80".repeat(200)}01`])
    assert.throws(() => read(avro("long"), hex(bytes)), /invalid long/);
  assert.throws(() => read(avro(["int", "long"]), hex("00ffffffffffffffffff01")), /invalid int/);
  assert.equal(read(avro(["int", "long"]), hex("00ffffffff0f")), '{"a":{"int":-2147483648}}');
});

test("the Avro codec fills a missing field with its default, for each kind of default that the registry accepts", () => {
  const empty = sourceOf("AVRO", record("R"));
  const defaults: readonly (readonly [unknown, string, string?])[] = [
    [["string", "null"], "null"],
    ["long", "9223372036854775807"],
    ["double", '"NaN"'],
    ["bytes", '"\\u00ff"', '"/w=="'],
    [["int", "long"], "4294967296", '{"long":4294967296}'],
    [record("In", { name: "b", type: ["int", "null"], default: 1 }), '{"b":null}'],
  ];
  for (const [type, text, printed = text] of defaults) {
    const template = avro(type, { default: "?" });
    const source = { ...template, schema: template.schema.replace('"?"', text) };
    parseSchema(source);
    assert.equal(read(source, write(source, {})), `{"a":${printed}}`);
    assert.equal(read(empty, Buffer.alloc(0), source), `{"a":${printed}}`);
  }
});

test("the Avro codec round-trips invalid legacy names, and names such as __proto__ and toString", () => {
  const symbols = { type: "enum", name: "constructor", namespace: "", symbols: ["toString", "a-b"] };
  const inner = record(
    "shop-db.public.In",
    { name: "__proto__", type: symbols },
    { name: "my-id", type: symbols.name },
  );
  const source = avro([inner, { type: "map", values: "int" }]);
  for (const text of [
    '{"a":{"shop-db.public.In":{"__proto__":"toString","my-id":"a-b"}}}',
    '{"a":{"map":{"__proto__":1}}}',
  ])
    assert.equal(read(source, write(source, JSON.parse(text))), text);
  assert.throws(() => parseSchema(source), /"shop-db.public" is not a valid namespace/);
});

test("Avro values are resolved to the reader's schema, but never to a logical type with another unit", () => {
  const decimal = (scale: number) => ({ type: "bytes", logicalType: "decimal", precision: 9, scale });
  const time = (unit: string) => ({ type: "long", logicalType: `timestamp-${unit}` });
  const symbols = (...symbols: string[]) => ({ type: "enum", name: "E", symbols, default: "A" });
  const resolved = (writer: unknown, a: unknown, reader: unknown) =>
    read(avro(writer), write(avro(writer), { a }), avro(reader));
  assert.equal(resolved("int", 1, ["double", "int"]), '{"a":{"int":1}}');
  assert.equal(resolved(["int", "long"], { long: 2n ** 60n }, ["null", "long"]), '{"a":1152921504606846976}');
  assert.equal(resolved("bytes", Buffer.from("x"), "string"), '{"a":"x"}');
  assert.equal(resolved(symbols("A", "B"), "B", symbols("A")), '{"a":"A"}');
  assert.throws(() => resolved(decimal(2), hex("01"), decimal(3)), /scale 2 cannot be read as .* scale 3/);
  assert.throws(() => resolved(time("millis"), 1, time("micros")), /millis cannot be read as one in micros/);
  const named = (name: string) => ({ type: "long", "connect.name": `io.debezium.time.${name}` });
  assert.throws(
    () => resolved(named("Timestamp"), 1, named("MicroTimestamp")),
    /millis cannot be read as one in micros/,
  );
  assert.throws(() => resolved(named("Date"), 1, time("millis")), /days cannot be read as one in millis/);
  assert.equal(resolved(named("MicroTimestamp"), 1, time("micros")), '{"a":1}');
  const price = (scale: string) => ({
    type: "bytes",
    "connect.name": "org.apache.kafka.connect.data.Decimal",
    "connect.parameters": { scale },
  });
  assert.throws(() => resolved(price("2"), hex("01"), price("3")), /scale 2 cannot be read as .* scale 3/);
  assert.equal(resolved(price("2"), hex("01"), decimal(2)), '{"a":"AQ=="}');
  const renamed = sourceOf("AVRO", record("R", { name: "b", aliases: ["a"], type: "long" }));
  assert.equal(read(avro("int"), hex("02"), renamed), '{"b":1}');
});

test("a small Avro payload that expands to billions of values is rejected", () => {
  const huge = hex("80808080808001");
  assert.throws(() => read(avro({ type: "array", items: "null" }), huge), /more than 16 fields and items/);
  assert.throws(() => read(avro({ type: "map", values: "int" }), huge), /is truncated/);
  let doubling: object = record("L0");
  for (let level = 1; level < 40; level++)
    doubling = record(`L${level}`, { name: "a", type: doubling }, { name: "b", type: `L${level - 1}` });
  assert.throws(() => read(avro(doubling), Buffer.alloc(0)), /more than 16 fields and items/);
});

test("empty Protobuf messages that expand to millions of fields are rejected", () => {
  const fields = Array.from({ length: 1000 }, (_, index) => `repeated bool f${index} = ${index + 2};`);
  const source = proto(`repeated M a = 1; ${fields.join("")}`);
  assert.throws(() => read(source, hex("0a00".repeat(50_000))), /more than 20000000 fields/);
  assert.match(read(source, hex("0a00")), /^{"a":\[{"a":\[],"f0":\[]/);
});

test("the Avro encoder accepts a class instance with getters as a record, and does not modify the instance", () => {
  class Order {
    get a(): number {
      return 1;
    }
  }
  const source = sourceOf("AVRO", record("R", { name: "a", type: "int" }, { name: "b", type: "int", default: 2 }));
  for (const value of [new Order(), { a: 1 }]) assert.deepEqual(write(source, Object.freeze(value)), hex("0204"));
});

test("a JavaScript Map is encoded as a map in all schema formats", () => {
  for (const source of [avro({ type: "map", values: "int" }), proto("map<string, int32> a = 1;"), json({})])
    assert.equal(read(source, write(source, { a: new Map([["x", 1]]) })), '{"a":{"x":1}}');
});

test("the schema codecs reject a value that they cannot encode exactly, and name its path", () => {
  const refused: readonly (readonly [SchemaSource, object, RegExp])[] = [
    [avro("float"), { a: 1e39 }, /a is 1e\+39; the schema has float/],
    [avro("string"), { a: "\ud800" }, /half of a surrogate pair/],
    [
      avro(record("In", { name: "b", type: "int", default: 0 })),
      { a: new Map([["b", 1]]) },
      /a is an object of the class Map/,
    ],
    [proto("float a = 1;"), { a: 1e39 }, /a is 1e\+39/],
    [proto("string a = 1;"), { a: "\ud800" }, /half of a surrogate pair/],
    [proto("E a = 1; enum E { A = 0; }"), { a: 2 ** 32 }, /a is 4294967296/],
    [proto("map<int32, bool> a = 1;"), { a: { x: true } }, /a key of a is "x"/],
    [proto("map<uint32, bool> a = 1;"), { a: { "-1": true } }, /a key of a is "-1"/],
    [proto("map<int64, int32> a = 1;"), { a: new Map<unknown, number>().set(1, 1).set(1n, 2) }, /a\.1 is given twice/],
    [
      proto("oneof way { string mail = 1; string phone_no = 2; }"),
      { mail: "", phone_no: "" },
      /mail and phoneNo are both set/,
    ],
    [json({}), { a: Number.NaN }, /a is NaN/],
    [json({}), { a: new Set([1]) }, /a is an object of the class Set/],
    [json({}), { a: [new ArrayBuffer(1)] }, /a\.0 is an object of the class ArrayBuffer/],
    [json({}), { a: [{ b: [1] }, { c: [], d: [1, Number.NaN] }] }, /: a\.1\.d\.1 is NaN/],
    [json({}), { a: new Date(Number.NaN) }, /a is Invalid Date/],
    [proto("map<string, string> a = 1;"), { a: new URLSearchParams("b=c") }, /class URLSearchParams/],
    [avro({ type: "map", values: "string" }), { a: new Headers({ b: "c" }) }, /class Headers/],
    [json({}), { a: new Set([1]).values() }, /a is an object of the class Iterator/],
    [json({}), { a: new Error("b") }, /a is an object of the class Error/],
    [json({}), { a: { toJSON: () => new Set([1]) } }, /a is an object of the class Set/],
    [json({}), { a: Object(Number.NaN) }, /a is NaN/],
    [json({}), { a: new Map([[{ b: 1 }, 1]]) }, /a is a Map whose keys/],
    [json({}), { a: new Map<unknown, number>().set(1, 1).set("1", 2) }, /a is a Map whose keys/],
    [avro({ type: "map", values: "int" }), { a: new Map([["b", 1]]).entries() }, /class Iterator/],
    [avro(["null", "int"], { default: null }), new URLSearchParams("a=1"), /class URLSearchParams/],
    [proto("string a = 1;"), new URLSearchParams("a=b"), /class URLSearchParams/],
    [proto("google.protobuf.Timestamp a = 1;"), { a: Temporal.Instant.from("2020-01-02T00:00Z") }, /class Instant/],
    [proto("google.protobuf.Duration a = 1;"), { a: Temporal.Duration.from("PT1H2S") }, /class Duration/],
  ];
  for (const [source, value, message] of refused) assert.throws(() => write(source, value), message);
});

test("the schema codecs accept an instance with its own tag, and a built-in object that has the fields", () => {
  const changes = Object.assign(Object.create({ [Symbol.toStringTag]: "ChangeSet" }), { x: 1 });
  for (const source of [avro({ type: "map", values: "int" }), proto("map<string, int32> a = 1;"), json({})])
    assert.equal(read(source, write(source, { a: changes })), '{"a":{"x":1}}');
  const file = proto("string name = 1; optional string note = 2;");
  assert.equal(read(file, write(file, new File([], "a"))), '{"name":"a"}');
  const date = proto("int32 year = 1; int32 day = 2;");
  assert.equal(read(date, write(date, Temporal.PlainDate.from("2020-01-02"))), '{"year":2020,"day":2}');
});

test("the Protobuf encoder writes both the getters of an instance and its properties with the names of the schema", () => {
  const source = proto("int32 id = 1; int32 unit_price = 2; int32 tax_rate = 3;");
  class Order {
    get id(): number {
      return 7;
    }
  }
  const json = (properties: object) => read(source, write(source, Object.assign(new Order(), properties)));
  assert.equal(json({ unit_price: 5 }), '{"id":7,"unitPrice":5,"taxRate":0}');
  assert.equal(json({ unit_price: 5, tax_rate: 2, _id: 7 }), '{"id":7,"unitPrice":5,"taxRate":2}');
  assert.throws(() => json({ _id: 7, other: 1 }), /the schema has no field/);
});

test("the Protobuf encoder writes a getter that has the name of the schema, and accepts one that returns null", () => {
  const source = proto("int32 unit_price = 1; optional string note = 2;");
  class Order {
    _note = null;
    get unit_price(): number {
      return 5;
    }
    get note(): null {
      return this._note;
    }
  }
  assert.equal(read(source, write(source, new Order())), '{"unitPrice":5}');
});

test("inherited defaults hide no property from the Protobuf encoder", () => {
  const source = proto("int32 id = 1; int32 unit_price = 2;");
  const json = (properties: object) =>
    read(source, write(source, Object.assign(Object.create({ id: 1, unitPrice: 0 }), properties)));
  assert.equal(json({ unit_price: 5 }), '{"id":1,"unitPrice":5}');
  assert.throws(() => json({ note: "a" }), /the schema has no field note/);
});

test("the Protobuf encoder does not set the fields that are unset in a message of protobufjs", () => {
  const fields = "int32 unit_price = 1; oneof kind { int64 card_id = 2; string cash = 3; }";
  const source = proto(fields);
  for (const keepCase of [false, true]) {
    const { root } = protobuf.parse(proto(`${fields} repeated int32 tags = 4;`).schema, { keepCase });
    const message = root.lookupType("M").create({ [keepCase ? "unit_price" : "unitPrice"]: 5 });
    assert.equal(read(source, write(source, message)), '{"unitPrice":5}');
  }
  assert.throws(() => write(source, { $type: "M" }), /the schema has no field \$type/);
});

test("the Protobuf encoder writes properties that are not enumerable, and they hide no others", () => {
  const source = proto('string message = 1; int32 error_code = 2 [json_name = "status"];');
  for (const value of [
    Object.assign(new Error("a"), { name: "Timeout", error_code: 5 }),
    Object.defineProperty({ message: "a" }, "error_code", { value: 5 }),
    Object.create({ message: "a", status: 5 }),
  ])
    assert.equal(read(source, write(source, value)), '{"message":"a","errorCode":5}');
  assert.throws(() => write(source, Object.assign(new Error("a"), { port: 1 })), /the schema has no field port/);
});

test("the Avro encoder writes a property that is not enumerable together with a default", () => {
  const fields = [
    { name: "a", type: "int" },
    { name: "b", type: "int", default: 1 },
  ];
  const source = sourceOf("AVRO", record("R", ...fields));
  assert.equal(read(source, write(source, Object.defineProperty({}, "a", { value: 5 }))), '{"a":5,"b":1}');
});

test("a JSON Schema checks a property whose name has an escape, after a schema with a backslash there", () => {
  write(json({ properties: { path: {}, "\\": {} } }), {});
  assert.throws(() => write(json({ properties: { path: {}, "\n": { type: "string" } } }), { "\n": 1 }), /string/);
});

test("a JSON Schema takes no inherited property for a member, and no member's name for a keyword", () => {
  write(json({ properties: { constructor: { type: "string" } } }), { a: {} });
  assert.throws(() => write(json({ required: ["constructor"] }), { a: {} }), /required property 'constructor'/);
  const $schema = "https://json-schema.org/draft/2020-12/schema";
  const schema = JSON.stringify({ $schema, dependentRequired: { $ref: ["b"] } });
  assert.throws(() => write({ ...json({}), schema }, { $ref: "a" }), /must have property b/);
});

test("uniqueItems accepts integers that differ only beyond 53 bits", () => {
  const bytes = write(json({ uniqueItems: true }), [2n ** 60n, 2n ** 60n + 1n]);
  assert.equal(String(bytes), "[1152921504606846976,1152921504606846977]");
});

test("a 64-bit key of a Protobuf map keeps its value if its bytes are ASCII digits", () => {
  const source = proto("map<int64, int32> a = 1; map<fixed64, int32> b = 2;");
  const map = { 11111111: 1, [String(0x3131313131313131n)]: 2, [String(0x313131313131312dn)]: 3 };
  assert.deepEqual(JSON.parse(read(source, write(source, { a: map, b: map }))), { a: map, b: map });
});

test("the Avro and Protobuf encoders accept their standard JSON encodings and the output of samsa consume", () => {
  const inner = record("x.In", { name: "b", type: "bytes" });
  const forms: readonly (readonly [SchemaSource, string, string])[] = [
    [avro(["null", "string"]), '{"string":"Oslo"}', '"Oslo"'],
    [avro(["null", inner]), '{"x.In":{"b":"/w=="}}', '{"b":"/w=="}'],
    [avro([inner, { type: "map", values: "int" }]), '{"In":{"b":""}}', '{"x.In":{"b":""}}'],
    [avro(["null", { type: "map", values: "int" }]), '{"map":{"map":1}}', '{"map":1}'],
    [avro(["null", "int", "double"]), '{"double":"-Infinity"}', '{"double":"-Infinity"}'],
    [avro("double"), "100000000000000000000", "100000000000000000000"],
    [proto("google.protobuf.Timestamp a = 1;"), '"1969-12-31T23:59:59.5Z"', '{"seconds":-1,"nanos":500000000}'],
    [proto("google.protobuf.Duration a = 1;"), '"-0.5s"', '{"seconds":0,"nanos":-500000000}'],
    [proto("google.protobuf.Int64Value a = 1;"), '"9007199254740993"', '{"value":9007199254740993}'],
    [
      proto("google.protobuf.Struct a = 1;"),
      '{"b":[null]}',
      '{"fields":{"b":{"listValue":{"values":[{"nullValue":"NULL_VALUE"}]}}}}',
    ],
    [proto("float a = 1;"), '"NaN"', '"NaN"'],
    [json({}), "0.10000000000000000001", "0.10000000000000000001"],
  ];
  for (const [source, standard, printed] of forms)
    for (const text of [standard, printed])
      assert.equal(read(source, write(source, createJsonTextParser(source)(`{"a":${text}}`))), `{"a":${printed}}`);
  assert.deepEqual(toJsonSafeValue([Number.NaN, 2n ** 53n, hex("ff")]), ["NaN", "9007199254740992", "/w=="]);
  const exact = parseExactJson("[12.30, 1.234567890123456789012, 9007199254740993, 1e400]");
  assert.deepEqual(toJsonSafeValue(exact), [12.3, "1.234567890123456789012", "9007199254740993", "1e400"]);
  assert.throws(() => createJsonTextParser(avro(["null", inner]))('{"a":{"bb":""}}'), /the schema has no field a\.bb/);
});

test("JSON Schema validation is bounded for backtracking patterns and exponential references", () => {
  const text = `${"a".repeat(60)}!`;
  assert.throws(() => write(json({ pattern: "^([a-z]+ ?)*$" }), text), /must match pattern/);
  assert.throws(() => write(json({ pattern: "^(?=a)([a-z]+ ?)*$" }), text), /need more than 1000 ms/);
  const level = (index: number) => ({ allOf: Array(2).fill({ $ref: `#/$defs/${index + 1}` }) });
  const $defs = { ...Array.from({ length: 50 }, (_, index) => level(index)), 50: { type: "integer" } };
  assert.throws(() => write(json({ $ref: "#/$defs/0", $defs }), 1), /steps for each character/);
  const items = Array.from({ length: 40_000 }, (_, id) => ({ id }));
  assert.throws(() => write(json({ uniqueItems: true }), [{ id: 0 }, ...items]), /duplicate items/);
});

test("a JSON Schema pattern run by the linear-time engine matches like a JavaScript RegExp", () => {
  const texts = ["a", " ", "\u00a0", "\v", "\r", "\n", "\u2028", "\ufeff", "\u200b", "😀", "[", ".", ":", ""];
  for (const pattern of [/^\s$/u, /^\S$/u, /^[^\s.]$/u, /^[\S\n]$/u, /^.$/u, /^\.$/u, /^[[:a]$/u, /^[\]\s]$/u]
    .map(({ source }) => source)
    .concat("^[^]$", "^[]$"))
    for (const text of texts)
      assert.equal(
        compileRe2Pattern(pattern)?.test(text),
        new RegExp(pattern, "u").test(text),
        `${pattern} ${JSON.stringify(text)}`,
      );
});

test("each JSON Schema that the registry accepts can be used to validate values", () => {
  const drafts = ["draft-04/", "draft-06/", "draft-07/", "draft/2019-09/", "draft/2020-12/", ""];
  const schemas = [
    ...drafts.map((draft, index) => ({
      $schema: `http${index < 3 ? "s" : ""}://json-schema.org/${draft}schema#`,
      maxLength: 3,
    })),
    { id: "old", nullable: true, $async: true, maxLength: 3 },
    { $ref: "http://json-schema.org/draft-04/schema#", maxLength: 3 },
    { properties: Object.fromEntries(Array.from({ length: 3000 }, (_, at) => [at, { type: "null" }])), maxLength: 3 },
    { properties: { a: { $id: "/copy", title: "a" }, b: { $id: "/copy" } }, maxLength: 3 },
    { pattern: "^[a\\-\\_]+$" },
    { pattern: "^(?!x)[a\\-\\_]+$" },
    { allOf: [{ pattern: "^a" }, { pattern: "^\\p{L}\\u002d_$" }] },
  ];
  for (const source of schemas.map(json)) {
    parseSchema(source);
    assert.equal(write(source, "a-_").toString(), '"a-_"');
    assert.throws(() => write(source, "along"), /must/, source.schema);
  }
});

test("an Avro value larger than the encoder's shared buffer is encoded completely, with its prefix", () => {
  const source = avro("string");
  const { encoder, prefix } = createSchemaWriter({ id: 1, guid: undefined, source });
  const slab = new SlabAllocator();
  for (const length of [70_000, 70_000, 10, 200_000, 10]) {
    const value = { a: "x".repeat(length) };
    const bytes = encoder.encode(value, prefix, slab);
    assert.equal(read(source, bytes.subarray(prefix.length)), printJson(value));
  }
});

test("JSON input is refused if a number would lose its fraction in an integer, or become infinite", () => {
  const written = (source: SchemaSource, text: string) =>
    read(source, write(source, createJsonTextParser(source)(`{"a":${text}}`)));
  const integers = [avro("long"), avro(["null", "int"]), proto("int64 a = 1;"), proto("enum E { A = 0; } E a = 1;")];
  const objects = [avro({ type: "map", values: "string" }), avro(record("Empty"))];
  for (const source of [...integers, ...objects])
    for (const text of ["4503599627370497.5", "0.99999999999999999999", "1e-400"])
      assert.throws(() => written(source, text), { message: new RegExp(`^a is ${text};`) });
  for (const source of [avro("double"), avro(["null", "double"]), proto("double a = 1;")]) {
    assert.throws(() => written(source, "1e400"), /a is 1e400;/);
    assert.equal(written(source, "0.10000000000000001"), '{"a":0.1}');
  }
  assert.equal(written(avro(["null", "long"]), '"9007199254740993"'), '{"a":9007199254740993}');
  assert.throws(() => write(proto('int32 a_b = 1 [json_name = "z"];'), { z: 1, a_b: 2 }), /aB is given twice/);
});

test("the Protobuf codec round-trips an enum number that the schema does not define, also in proto2", () => {
  const body = "enum E { A = 0; } optional E a = 1; repeated E b = 2; map<string, E> c = 3;";
  for (const source of [proto(body), sourceOf("PROTOBUF", `syntax = "proto2"; message M { ${body} }`)]) {
    const bytes = write(source, { a: 5, b: ["-5", "A"], c: { k: 5 } });
    assert.equal(read(source, bytes), '{"a":5,"b":[-5,"A"],"c":{"k":5}}');
  }
});

test("a Protobuf field with another wire type than in its schema is an error", () => {
  assert.throws(() => read(proto("int32 a = 1;"), hex("0a0161")), /the field a has another type/);
  assert.equal(read(proto("int32 a = 1;"), hex("08011001")), '{"a":1}');
  const map = proto("map<string, bytes> a = 1; bytes b = 2;");
  assert.throws(() => read(map, hex("0a050a016b10011801120178")), /the field value has another type/);
  assert.throws(() => read(map, hex("0a050801120178")), /the field key has another type/);
  assert.equal(read(map, hex("0a060a016b1201781b08011c")), '{"a":{"k":"eA=="},"b":""}');
});

test("JSON Schema's multipleOf is checked with decimal arithmetic, without floating-point errors", () => {
  const cents = json({ type: "number", multipleOf: 0.01 });
  for (const price of [19.99, 0.07, -4.35, 0, 1e21]) write(cents, price);
  for (const price of [19.991, 1e-9]) assert.throws(() => write(cents, price), /must be multiple of 0\.01/);
});

test("JSON Schema's multipleOf accepts a multiple beyond 2^53 that no double holds", () => {
  for (const value of [9007199254740993n, -9007199254740993n]) write(json({ type: "integer", multipleOf: 3 }), value);
  assert.throws(() => write(json({ type: "integer", multipleOf: 100 }), 9007199254740993n), /must be multiple of 100/);
});

const writeText = (source: SchemaSource, text: string): Buffer => write(source, createJsonTextParser(source)(text));

test("JSON input selects the branch of an Avro union by its full name, or by a short name that only one has", () => {
  const [first, second, bare] = [record("a.X"), record("b.X"), record("X")];
  assert.deepEqual(writeText(avro([first, bare]), '{"a":{"X":{}}}'), hex("02"));
  assert.deepEqual(writeText(avro([record("a.map"), { type: "map", values: "int" }]), '{"a":{"map":{}}}'), hex("0200"));
  assert.deepEqual(writeText(avro([record("Y"), first]), '{"a":{"X":{}}}'), hex("02"));
  assert.throws(() => writeText(avro([first, second]), '{"a":{"X":{}}}'), /a is an object/);
});

test("Avro JSON input treats a map key that is named like a union branch as a key", () => {
  const mapOf = (...values: string[]) => avro(["null", { type: "map", values }]);
  assert.deepEqual(writeText(mapOf("int", "long"), '{"a":{"map":{"int":1}}}'), hex("0202066d6170000200"));
  assert.deepEqual(writeText(mapOf("string", "bytes"), '{"a":{"map":{"bytes":"eA=="}}}'), hex("0202066d617002027800"));
  assert.deepEqual(writeText(mapOf("int", "long"), '{"a":{"map":{"k":{"int":1}}}}'), hex("0202026b000200"));
});

test("JSON input is refused if a Protobuf Timestamp has digits beyond nanoseconds", () => {
  const source = proto("google.protobuf.Timestamp a = 1;");
  assert.throws(() => writeText(source, '{"a":"1970-01-01T00:00:00.0000000011Z"}'), /the schema has Timestamp/);
  assert.deepEqual(writeText(source, '{"a":"1970-01-01T00:00:00.0000000010Z"}'), hex("0a021001"));
});

test("the Avro decoder reports invalid UTF-8 when it resolves a bytes field to a string", () => {
  read(avro("bytes"), hex("02ff"), avro("string"));
  assert.equal(lastInvalidUtf8Text(), "\ufffd");
  read(avro("bytes"), hex("06efbfbd"), avro("string"));
  assert.equal(lastInvalidUtf8Text(), undefined);
});

test("the text of an integer for an Avro decimal is refused, or reported if it may be printed base64", () => {
  const source = avro(["null", { type: "bytes", logicalType: "decimal", precision: 10, scale: 2 }]);
  const reported: string[] = [];
  const parse = createJsonTextParser(source, undefined, (text = "") => reported.push(text));
  for (const text of ["12", "100", "-100"]) assert.throws(() => parse(`{"a":"${text}"}`), /a is .*unscaled value/);
  for (const text of ["1234", "AeJA"]) assert.deepEqual(parse(`{"a":"${text}"}`), { a: Buffer.from(text, "base64") });
  assert.deepEqual(reported, ["1234"]);
});

test("an Avro value that is only a decimal is not read with another scale", () => {
  const decimal = (precision: number, scale: number) =>
    sourceOf("AVRO", { type: "bytes", logicalType: "decimal", precision, scale });
  assert.throws(() => read(decimal(9, 2), hex("04ce"), decimal(9, 4)), /scale 2 cannot be read as .* scale 4/);
  for (const reader of [decimal(12, 2), sourceOf("AVRO", "bytes")])
    assert.equal(read(decimal(9, 2), hex("04ce"), reader), '"BM4="');
});

test("Avro's JSON encoding of an optional map of records selects the map, also if it is empty", () => {
  const item = record("Item", { name: "n", type: ["null", "int"], default: null });
  const source = avro(["null", { type: "map", values: item }]);
  assert.deepEqual(writeText(source, '{"a":{"map":{}}}'), hex("0200"));
  assert.deepEqual(writeText(source, '{"a":{"map":{"k":{"n":{"int":1}}}}}'), hex("0202026b020200"));
  assert.deepEqual(writeText(source, '{"a":{"map":{"n":1}}}'), hex("0202066d6170020200"));
  const named = avro(["null", record("City", { name: "City", type: "string" })]);
  assert.deepEqual(writeText(named, '{"a":{"City":{"City":"x"}}}'), hex("020278"));
});

test("Avro JSON input that is both a map and a named branch is read as the map, and reported", () => {
  const reported: string[] = [];
  const source = avro(["string", { type: "map", values: "string" }]);
  const parse = createJsonTextParser(source, undefined, (_, problem) => reported.push(problem));
  assert.deepEqual(parse('{"a":{"map":"x"}}'), { a: { map: "x" } });
  assert.deepEqual(parse('{"a":{"string":"x"}}'), { a: { string: "x" } });
  assert.deepEqual(reported, ['a is read as a map that contains "string", not as the union branch of that name']);
});

test("Avro JSON input is refused if it names a union branch, and has the value of another one", () => {
  for (const text of ['{"int":"5"}', '{"string":5}', '{"string":null}', '{"null":5}'])
    assert.throws(() => writeText(avro(["null", "string", "int"]), `{"a":${text}}`), /a is .*, but names the branch/);
});

test("a missing Protobuf list stays empty if every object inherits a method with its name", () => {
  const source = proto("repeated int32 constructor = 1; repeated M has_own_property = 2;");
  assert.deepEqual(write(source, {}), hex(""));
});

test("JSON Schema validation names the fault of a nullable value instead of asking for null", () => {
  const list = { type: "array", items: { type: "string" } };
  assert.throws(() => write(json({ oneOf: [{ type: "null" }, list] }), [1]), /\/0: must be string/);
  assert.throws(() => write(json({ type: "null" }), 1), /must be null/);
});

test("a proto3 field with a default keeps zero values, and has its default if it is missing", () => {
  const source = proto('int64 a = 1 [default = 7]; bool b = 2 [default = true]; string c = 3 [default = "x"];');
  assert.equal(read(source, write(source, { a: 0, b: false, c: "" })), '{"a":0,"b":false,"c":""}');
  assert.equal(read(source, write(source, {})), '{"a":7,"b":true,"c":"x"}');
  assert.deepEqual(write(proto("int64 a = 1 [default = 0];"), { a: 0 }), hex(""));
  const others = proto(
    'enum E { A = 0; B = 1; } E a = 1 [default = B]; bytes b = 2 [default = "x"]; double c = 3 [default = nan];',
  );
  assert.equal(read(others, write(others, { a: "A", b: hex(""), c: 0 })), '{"a":"A","b":"","c":0}');
  assert.deepEqual(write(proto("enum E { A = 0; } E a = 1 [default = A];"), { a: "A" }), hex(""));
});
