/** Avro schemas: their texts, references, errors with their paths, and the changes that break readers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findSchemaIncompatibilities, InvalidSchema, parseSchema } from "../index.ts";

function parse(schema: unknown, dependencies: { readonly [name: string]: unknown } = {}) {
  const texts = Object.entries(dependencies).map(([name, text]) => [name, JSON.stringify(text)] as const);
  return parseSchema({
    schemaType: "AVRO",
    schema: typeof schema === "string" ? schema : JSON.stringify(schema),
    references: texts.map(([name]) => ({ name, subject: name, version: 1 })),
    dependencies: new Map(texts),
  });
}

const record = (fields: readonly unknown[], more: object = {}) => ({ type: "record", name: "Order", fields, ...more });

test("equivalent Avro schemas have the same canonical text", () => {
  const { canonicalText } = parse(`{ "fields": [ {"type": {"type": "long"}, "name": "id", "default": 9007199254740993},
    {"name": "next", "type": ["null", "shop.Order"], "order": "ascending"}, {"default": 1.0, "name": "x", "type": "double"} ],
    "unit": "cents", "name": "shop.Order", "type": "record" }`);
  assert.equal(
    canonicalText,
    '{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"long","default":9007199254740993},' +
      '{"name":"next","type":["null","Order"]},{"name":"x","type":"double","default":1.0}],"unit":"cents"}',
  );
  assert.equal(parse(canonicalText).canonicalText, canonicalText);
});

test("an Avro schema may have a byte-order mark, CRLF line endings and comments", () => {
  const file =
    '\ufeff{ // the "orders"\r\n  "type": "record", /* "name": "X", \r\n */ "name": "Order", "doc": "a // b", "fields": []\r\n}';
  assert.equal(parse(file).canonicalText, '{"type":"record","name":"Order","doc":"a // b","fields":[]}');
  assert.throws(() => parse('{ "type": "int" /* }'), /not JSON/);
});

test("an Avro schema is printed with the names of referenced types, not their definitions", () => {
  const customer = { type: "record", name: "Customer", namespace: "people", fields: [{ name: "city", type: "City" }] };
  const city = { type: "enum", name: "people.City", symbols: ["OSLO"] };
  const order = record([{ name: "who", type: "people.Customer" }], { namespace: "shop" });
  const schema = parse(order, { "people.City": city, "people.Customer": customer });
  assert.equal(
    schema.canonicalText,
    '{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"who","type":"people.Customer"}]}',
  );
  const without = parse(order, { "people.Customer": { ...customer, fields: [] } });
  assert.deepEqual(
    findSchemaIncompatibilities(schema, without).map(({ rule, path }) => [rule, path]),
    [["READER_FIELD_MISSING_DEFAULT_VALUE", "/fields/0/type/fields/0"]],
  );
});

test("an invalid Avro schema is reported with the path of the error", () => {
  const wrong: readonly (readonly [unknown, RegExp])[] = [
    ["{", /not JSON/],
    [{ type: "nonsense" }, /^\/type: the type "nonsense" is not defined/],
    [record([{ name: "a", type: ["null", "Nothing"] }]), /^\/fields\/0\/type\/1: the type "Nothing"/],
    [
      record([
        { name: "a", type: "int" },
        { name: "a", type: "int" },
      ]),
      /^\/fields\/1: the field "a" exists/,
    ],
    [record([{ name: "a", type: "int", default: "1" }]), /^\/fields\/0\/default: "1" is not a value/],
    [record([{ name: "a-b", type: "int" }]), /^\/fields\/0\/name: "a-b" is not a valid name/],
    [record([{ name: "a" }]), /^\/fields\/0: the field "a" needs a type/],
    [["int", "int"], /^\/1: the union has "int" twice/],
    [{ type: "enum", name: "E", symbols: ["A", "A"] }, /^\/symbols\/1/],
    [{ type: "fixed", name: "F", size: -1 }, /^\/size/],
  ];
  for (const [schema, message] of wrong)
    assert.throws(
      () => parse(schema),
      (error) => error instanceof InvalidSchema && message.test(error.message),
      String(message),
    );
});

test("defaults of already stored Avro schemas are not validated", () => {
  const schema = JSON.stringify(record([{ name: "a", type: "int", default: "1" }]));
  const source = { schemaType: "AVRO", schema, references: [], dependencies: new Map() } as const;
  assert.equal(parseSchema(source, { isStored: true }).canonicalText.includes('"default":"1"'), true);
});

test("an Avro incompatibility has a rule, a path and, where possible, a hint", () => {
  const old = parse(record([{ name: "id", type: "long" }]));
  const changed = parse(
    record([
      { name: "id", type: "string" },
      { name: "city", type: "string" },
    ]),
  );
  assert.deepEqual(findSchemaIncompatibilities(changed, old), [
    {
      rule: "TYPE_MISMATCH",
      path: "/fields/0/type",
      message: "string cannot read long",
    },
    {
      rule: "READER_FIELD_MISSING_DEFAULT_VALUE",
      path: "/fields/1",
      message: "the field city has no default in the reader and is missing in the writer",
      hint: "add a default to city",
    },
  ]);
});

test("Avro compatibility compares names without their namespaces", () => {
  const named = (name: string) => parse({ ...record([]), name });
  assert.deepEqual(findSchemaIncompatibilities(named("new.Order"), named("old.Order")), []);
  assert.equal(findSchemaIncompatibilities(named("Sale"), named("Order"))[0]?.rule, "NAME_MISMATCH");
});

test("malicious Avro schemas are rejected quickly", () => {
  const deep = `${'{"type":"array","items":'.repeat(600)}"int"${"}".repeat(600)}`;
  assert.throws(() => parse(deep), /nested more than 500/);
  assert.throws(() => parse(`"${"x".repeat(2_000_000)}"`), /at most 1048576/);
  // Many quotes, none of which is the end of a string, and many beginnings of comments.
  for (const [start, endless] of ['"\\"', " /*"].map((text) => [text[0], text.slice(1)] as const))
    assert.throws(() => parse(`${start}${endless.repeat(500_000)}`), /not JSON/);
  // Each level of the value may be either record, and the innermost one is neither.
  const either = ["null", "A", record([{ name: "f", type: ["null", "A", "B"] }], { name: "B" })];
  const value = JSON.parse(`${'{"f":'.repeat(60)}5${"}".repeat(60)}`);
  const ambiguous = record(
    [
      { name: "f", type: either },
      { name: "g", type: "A", default: value },
    ],
    { name: "A" },
  );
  assert.throws(() => parse(ambiguous), /more than 100000 steps/);
  const types = (count: number, type: string) =>
    Array.from({ length: count }, (_, index) => ({ type: "fixed", name: `${type}${index}`, size: 1 }));
  const startedMs = performance.now();
  assert.equal(
    findSchemaIncompatibilities(parse(types(2000, "A")), parse(types(2000, "B"))).at(-1)?.rule,
    "TOO_COMPLEX",
  );
  assert(performance.now() - startedMs < 5000);
});
