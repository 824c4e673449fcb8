/** The mappings of new fields. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import { inferIndexFieldMapping, toSearchableValue } from "./field-types.ts";

test("the OpenSearch sink creates no scalar field mapping for a Protobuf wrapper message", () => {
  const mappingOf = (value: unknown, encoding?: "wrapper") =>
    inferIndexFieldMapping(
      "note",
      { value, type: { kind: "string", encoding }, schema: undefined, sourceType: undefined },
      value,
    );
  assert.equal(mappingOf("A")?.type, "text");
  assert.equal(mappingOf({ value: "A" }, "wrapper"), undefined);
});

test("the OpenSearch sink maps an untyped list of integers and fractions as double", () => {
  const mappingOf = (value: unknown) =>
    inferIndexFieldMapping("sizes", { value, type: undefined, schema: undefined, sourceType: undefined }, value);
  assert.equal(mappingOf([1, 1.5])?.type, "double");
  assert.equal(mappingOf([1, 2]), undefined);
});

const searchable = (value: unknown, type: string, format?: string) =>
  toSearchableValue(value, parseType(type), { type: "date", format }, "c");

test("the OpenSearch sink converts the dates in each dimension of an array", () => {
  assert.deepEqual(searchable([["2020-01-01Z"], [null]], "list<date as text>"), [["2020-01-01"], [null]]);
});

test("the OpenSearch sink keeps the form of a time that the format of an existing field asks for", () => {
  assert.equal(searchable(1000, "timestamp(3)", "yyyy-MM-dd HH:mm:ss||epoch_millis"), 1000);
  assert.equal(searchable("2020-01-01Z", "date as text", "yyyy-MM-ddX"), "2020-01-01Z");
  assert.equal(searchable("2020-01-01Z", "date as text", "yyyy-MM-dd||yyyy-MM-dd'T'HH:mmX"), "2020-01-01");
  assert.equal(searchable(1000, "timestamp(6)", "date_time||epoch_millis"), "1970-01-01T00:00:00.001000Z");
});

test("the OpenSearch sink does not map Debezium's decimal as an object if its schema has lost its name", () => {
  const mappingOf = (type: string, value: unknown) =>
    inferIndexFieldMapping("price", { value, type: parseType(type), schema: undefined, sourceType: undefined }, value);
  assert.equal(mappingOf("struct<scale int32,value bytes>", "12.30")?.type, "double");
  assert.equal(mappingOf("struct<scale int32,value bytes>", null), undefined);
  assert.notEqual(mappingOf("struct<scale int32,value string>", null)?.properties, undefined);
});
