/** JSON Schemas: parsing, references and errors, and the incompatible changes that surprise users. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findSchemaIncompatibilities, InvalidSchema, parseSchema } from "../index.ts";
import { readJsonSchema } from "./json-schema.ts";

function parse(schema: unknown, dependencies: { readonly [name: string]: unknown } = {}) {
  const texts = Object.entries(dependencies).map(([name, text]) => [name, JSON.stringify(text)] as const);
  return parseSchema({
    schemaType: "JSON",
    schema: typeof schema === "string" ? schema : JSON.stringify(schema),
    references: texts.map(([name]) => ({ name, subject: name, version: 1 })),
    dependencies: new Map(texts),
  });
}

const rulesOf = (reader: unknown, writer: unknown) =>
  findSchemaIncompatibilities(parse(reader), parse(writer)).map(({ rule, path }) => [rule, path]);

test("a JSON Schema keeps its property order and its numbers; normalization sorts the properties", () => {
  const schema = parse(
    '{ "type": "object",\n "properties": {"b": {"maximum": 9007199254740993}, "a": {"default": 1.0}} }',
  );
  assert.equal(
    schema.canonicalText,
    '{"type":"object","properties":{"b":{"maximum":9007199254740993},"a":{"default":1.0}}}',
  );
  assert.equal(
    schema.normalizedText(),
    '{"properties":{"a":{"default":1.0},"b":{"maximum":9007199254740993}},"type":"object"}',
  );
});

test("an invalid JSON Schema is reported with the location of the error", () => {
  const wrong: readonly (readonly [unknown, RegExp])[] = [
    ["[]", /an object, true or false/],
    [{ type: "text" }, /^\/type: must be equal to one of the allowed values \(array, boolean/],
    [{ properties: { a: { minLength: -1 } } }, /^\/properties\/a\/minLength: must be >= 0/],
    [{ properties: { a: { $ref: "#/$defs/b" } } }, /^\/properties\/a\/\$ref: "#\/\$defs\/b" is in neither/],
    [{ $ref: "customer.json" }, /^\/\$ref: "customer.json"/],
    [
      { $schema: "https://json-schema.org/draft/2020-12/schema", prefixItems: [] },
      /^\/prefixItems: must NOT have fewer/,
    ],
  ];
  for (const [schema, message] of wrong)
    assert.throws(
      () => parse(schema),
      (error) => error instanceof InvalidSchema && message.test(error.message),
      String(message),
    );
});

test("JSON Schema references are resolved by name, by $id and by anchor", () => {
  const customer = {
    $id: "http://shop.example/customer.json",
    $defs: { city: { $anchor: "city", type: "string" } },
    type: "object",
  };
  for (const reference of [
    "customer.json",
    "http://shop.example/customer.json",
    "customer.json#city",
    "customer.json#/$defs/city",
  ])
    parse(
      { $id: "http://shop.example/order.json", properties: { who: { $ref: reference } } },
      { "customer.json": customer },
    );
  const who = { properties: { who: { $ref: "customer.json" } } };
  const before = parse(who, { "customer.json": { type: "string" } });
  const after = parse(who, { "customer.json": { type: "integer" } });
  assert.deepEqual(
    findSchemaIncompatibilities(after, before).map(({ rule, path }) => [rule, path]),
    [["TYPE_CHANGED", "#/properties/who/type"]],
  );
});

test("adding a property is incompatible unless the old JSON Schema is closed, and the error has a hint", () => {
  const [found] = findSchemaIncompatibilities(
    parse({ type: "object", properties: { a: {}, b: { type: "string" } } }),
    parse({ type: "object", properties: { a: {} } }),
  );
  assert.equal(found?.rule, "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL");
  assert.match(found?.hint ?? "", /additionalProperties is false in the earlier versions/);
});

test("inline, $ref and allOf constraints of a JSON Schema are combined for the compatibility check", () => {
  const plain = { type: "object", additionalProperties: false, properties: { a: { type: "integer" } } };
  const spread = { type: "object", allOf: [{ $ref: "#/$defs/rest" }], $defs: { rest: { ...plain, type: undefined } } };
  assert.deepEqual(rulesOf(spread, plain), []);
  assert.deepEqual(rulesOf(plain, spread), []);
});

test("the compatibility check understands the boolean exclusiveMaximum of JSON Schema draft-04", () => {
  const old = { $schema: "http://json-schema.org/draft-04/schema#", type: "integer", maximum: 10 };
  assert.deepEqual(rulesOf({ ...old, exclusiveMaximum: true }, old), [
    ["EXCLUSIVE_MAXIMUM_ADDED", "#/exclusiveMaximum"],
  ]);
  assert.deepEqual(rulesOf(old, { ...old, exclusiveMaximum: false }), []);
});

test("recursive JSON Schemas are checked for compatibility", () => {
  const list = (type: string) => ({ properties: { value: { type }, next: { $ref: "#" } } });
  assert.deepEqual(rulesOf(list("number"), list("integer")), []);
  assert.deepEqual(rulesOf(list("integer"), list("number")), [["TYPE_NARROWED", "#/properties/value/type"]]);
});

test("malicious JSON Schemas are refused as too complex", () => {
  const patterns = Object.fromEntries(
    Array.from({ length: 400 }, (_, index) => [`(a+)+${index}$`, { type: "string" }]),
  );
  const names = Object.fromEntries(Array.from({ length: 400 }, (_, index) => [`${"a".repeat(30)}${index}!`, {}]));
  const branches = (type: string) => Array.from({ length: 400 }, (_, index) => ({ type, title: String(index) }));
  assert.deepEqual(rulesOf({ properties: names }, { patternProperties: patterns }), [["TOO_COMPLEX", ""]]);
  assert.deepEqual(rulesOf({ anyOf: branches("string") }, { anyOf: branches("integer") }).length, 1);
  assert.deepEqual(rulesOf({ allOf: branches("string") }, { allOf: branches("integer") }), [["TOO_COMPLEX", ""]]);
});

test("unevaluatedProperties=false makes a JSON Schema object closed, unless subschemas may evaluate more properties", () => {
  const schemaOf = (properties: object, more: object = {}) => {
    const $schema = "https://json-schema.org/draft/2020-12/schema";
    const schema = JSON.stringify({ $schema, properties, unevaluatedProperties: false, ...more });
    return parseSchema({ schemaType: "JSON", schema, references: [], dependencies: new Map() });
  };
  const rulesOf = (...pair: Parameters<typeof findSchemaIncompatibilities>) =>
    findSchemaIncompatibilities(...pair).map(({ rule }) => rule);
  const [empty, one] = [schemaOf({}), schemaOf({ a: { type: "string" } })];
  assert.deepEqual(rulesOf(one, empty), []);
  assert.deepEqual(rulesOf(empty, one), ["PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL"]);
  assert.notDeepEqual(rulesOf(one, schemaOf({}, { anyOf: [{ properties: { a: { type: "integer" } } }] })), []);
});

test("a property that has the name of a keyword, such as default, is compared through its $ref", () => {
  const schema = (type: string) => ({ properties: { default: { $ref: "#/$defs/a" } }, $defs: { a: { type } } });
  assert.deepEqual(rulesOf(schema("string"), schema("integer")), [["TYPE_CHANGED", "#/properties/default/type"]]);
});

test("the values in enum and default of a draft-04 schema keep their property id", () => {
  const values = { enum: [{ id: "a" }], default: { id: "a" } };
  const properties = { default: { ...values, maximum: 1, exclusiveMaximum: true } };
  const root = readJsonSchema(JSON.stringify({ $schema: "http://json-schema.org/draft-04/schema#", properties }));
  assert.deepEqual(root, { properties: { default: { ...values, exclusiveMaximum: 1 } } });
});

test("a dangling $ref under a property with the name of a keyword is refused, unless the schema is stored", () => {
  const dangling = { $ref: "#/missing" };
  for (const name of ["default", "enum", "const", "examples"]) {
    const schema = JSON.stringify({ properties: { [name]: dangling } });
    assert.throws(() => parse(schema), /\$ref: "#\/missing" is in neither/);
    parseSchema({ schemaType: "JSON", schema, references: [], dependencies: new Map() }, { isStored: true });
    parse({ $ref: "old" }, { old: JSON.parse(schema) });
  }
  parse({ properties: { properties: { default: dangling } } });
});

test("the definitions to which not refers are compared", () => {
  const excluding = (...values: number[]) => ({ not: { $ref: "#/$defs/a" }, $defs: { a: { enum: values } } });
  assert.deepEqual(rulesOf(excluding(1, 2), excluding(1)), [["NOT_TYPE_EXTENDED", "#/not"]]);
  assert.deepEqual(rulesOf(excluding(1), excluding(1, 2)), []);
  assert.deepEqual(rulesOf(excluding(1), { not: { enum: [1] } }), []);
});

const [text, integer] = [{ type: "string" }, { type: "integer" }];
const closed = (patternProperties: object) => ({ patternProperties, additionalProperties: false });

test("a pattern of properties that is added or removed is incompatible if the reader refuses a written property", () => {
  for (const pattern of [
    "^x-",
    String.raw`^\d{4}$`,
    "^(?:en|de)_[A-Z]+$",
    String.raw`a\.b|c`,
    "^[^a-z]*?.$",
    "^[äö]",
  ]) {
    const patternProperties = { [pattern]: text };
    for (const [reader, writer] of [
      [{ patternProperties }, {}],
      [{ patternProperties }, { additionalProperties: integer }],
      [closed({}), closed(patternProperties)],
      [{ additionalProperties: integer }, closed(patternProperties)],
      [closed({ "": integer }), closed(patternProperties)],
    ])
      assert.notDeepEqual(rulesOf(reader, writer), [], JSON.stringify([reader, writer]));
  }
  const properties = { id: { type: ["string", "integer"] } };
  assert.equal(rulesOf({ ...closed({ "^i": text }), properties }, { ...closed({}), properties }).length, 1);
});

test("a pattern of properties can be added, removed or rewritten if the reader accepts all written properties", () => {
  const before = closed({ "^a": text });
  for (const [reader, writer] of [
    [closed({ "^a": text, "^b": integer }), before],
    [closed({ "^(a|b)": text }), before],
    [closed({ "^(?!b)": text }), before],
    [{ additionalProperties: text }, before],
    [{}, before],
    [{ patternProperties: { "^a": {} } }, {}],
    [{ patternProperties: { "^a": text } }, { patternProperties: { ".*": text } }],
    [{ patternProperties: { "^a": text } }, { propertyNames: { pattern: "^b" } }],
    [{ patternProperties: { "^a": text } }, { allOf: [{}], unevaluatedProperties: false }],
    [closed({}), closed({ "^a": false })],
    [{ type: ["string", "object"], patternProperties: { "^a": text } }, text],
    [{ patternProperties: { "^a": text }, anyOf: [before] }, { anyOf: [before] }],
  ])
    assert.deepEqual(rulesOf(reader, writer), [], JSON.stringify([reader, writer]));
});

test("the definitions to which if, then and else refer are compared", () => {
  const conditional = (keyword: string, ...values: number[]) => ({
    ...{ if: true, [keyword]: { $ref: "#/$defs/a" } },
    $defs: { a: { enum: values } },
  });
  for (const keyword of ["if", "then", "else"]) {
    assert.deepEqual(rulesOf(conditional(keyword, 1), conditional(keyword, 1)), []);
    assert.equal(rulesOf(conditional(keyword, 1), conditional(keyword, 1, 2)).length, 1);
    assert.equal(rulesOf(conditional(keyword, 1, 2), conditional(keyword, 1)).length, keyword === "if" ? 1 : 0);
  }
});

test("a schema with several lists of alternatives is compatible with itself", () => {
  const eitherOf = (...names: string[]) => ({ anyOf: names.map((name) => ({ required: [name] })) });
  const schema = { allOf: [eitherOf("a", "b"), eitherOf("c", "d")] };
  assert.deepEqual(rulesOf(schema, schema), []);
  assert.equal(rulesOf({ allOf: [eitherOf("a", "b"), eitherOf("c")] }, schema).length, 1);
});
