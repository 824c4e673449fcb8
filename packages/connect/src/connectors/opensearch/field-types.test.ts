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
