/** Values that a sink gets with another meaning than they have in their records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createConversionLossCheck } from "./read-losses.ts";

test("the registry converter reports a Protobuf Date without a year", () => {
  const lossOf = createConversionLossCheck({ kind: "date", encoding: "message" }, false);
  for (const year of [0, undefined]) assert.match(String(lossOf?.({ year, month: 3, day: 15 })), /1 BC/);
  for (const date of [{ year: 1, month: 3, day: 15 }, null]) assert.equal(lossOf?.(date), undefined);
});
