/** How a table's page shows the values of a row. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import { toRowCells } from "./row-cells.ts";

test("a row shows texts without quotes, and dates and decimals by their types", () => {
  const types = { day: "date", at: "timestamp(3)", price: "decimal(5,2) as bytes", unfit: "date" };
  const fields = Object.entries(types).map(([name, text]) => ({ name, type: parseType(text) }));
  const row = {
    city: 'The "Oslo"',
    day: 1,
    at: 1500,
    price: "BNI=",
    unfit: true,
    tags: ["a"],
    none: null,
    id: 2n ** 60n,
  };
  assert.deepEqual(
    toRowCells(row, { kind: "struct", fields }).map(({ text }) => text),
    ['The "Oslo"', "1970-01-02", "1970-01-01T00:00:01.500", "12.34", "true", '["a"]', null, "1152921504606846976"],
  );
  assert.equal(toRowCells({ text: "x".repeat(500) }, undefined)[0]?.text?.length, 201);
});
