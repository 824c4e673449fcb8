/** The mappings of new fields. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fieldType } from "./field-types.ts";

test("a Protobuf wrapper, which is an object in the document, does not get the mapping of a single value", () => {
  const mappingOf = (value: unknown, encoding?: "wrapper") =>
    fieldType("note", { value, type: { kind: "string", encoding }, schema: undefined, sourceType: undefined }, value);
  assert.equal(mappingOf("A")?.type, "text");
  assert.equal(mappingOf({ value: "A" }, "wrapper"), undefined);
});
