/** The mappings of new fields. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fieldMappingOf } from "./field-types.ts";

test("the OpenSearch sink does not map a Protobuf wrapper message as a scalar field, because the document has an object", () => {
  const mappingOf = (value: unknown, encoding?: "wrapper") =>
    fieldMappingOf(
      "note",
      { value, type: { kind: "string", encoding }, schema: undefined, sourceType: undefined },
      value,
    );
  assert.equal(mappingOf("A")?.type, "text");
  assert.equal(mappingOf({ value: "A" }, "wrapper"), undefined);
});
