/** The rows that table functions return. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { tableFunctions } from "./table-functions.ts";

function rowsOf(name: string, list: Row | null): readonly SqlValue[] {
  const definition = tableFunctions.find((each) => each.name === name);
  assert(definition?.kind === "table");
  return definition.create({ arguments: [], result: { kind: "INT" } })(list as never);
}

test("EXPLODE returns a row for each array element", () => {
  assert.deepEqual(rowsOf("EXPLODE", [1, null]), [1, null]);
  assert.deepEqual(rowsOf("EXPLODE", null), []);
});

test("CUBE_EXPLODE returns each combination once", () => {
  assert.deepEqual(rowsOf("CUBE_EXPLODE", [1, 2]), [
    [null, null],
    [null, 2],
    [1, null],
    [1, 2],
  ]);
  assert.deepEqual(rowsOf("CUBE_EXPLODE", [1, null]), [
    [null, null],
    [1, null],
  ]);
  assert.throws(() => rowsOf("CUBE_EXPLODE", Array(13).fill(1)), /up to 12 items/);
});
