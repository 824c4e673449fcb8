/** The mappings of new fields. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inferIndexFieldMapping } from "./field-types.ts";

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
