/** Which changes of a column's type are harmless. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { keepsAllValues } from "./column-types.ts";

test("a wider MySQL type keeps all values, and a narrower one does not", () => {
  for (const [narrow, wide] of [
    ["int(11)", "bigint(20)"],
    ["int unsigned", "bigint"],
    ["varchar(50)", "varchar(200)"],
    ["char(5)", "varchar(5)"],
    ["varchar(255)", "text"],
    ["blob", "longblob"],
    ["decimal(6,2)", "decimal(8,3)"],
    ["datetime", "datetime(6)"],
    ["enum('a','b')", "enum('c','a','b')"],
    ["set('a')", "set('a','b')"],
  ] as const)
    assert.deepEqual([keepsAllValues(narrow, wide), keepsAllValues(wide, narrow)], [true, false], narrow);
});

test("a MySQL type with another sign, padding, order or meaning does not keep all values", () => {
  for (const [before, after] of [
    ["int", "bigint unsigned"],
    ["binary(2)", "binary(4)"],
    ["set('a','b')", "set('b','a')"],
    ["float", "double"],
    ["datetime", "timestamp"],
    ["int", "text"],
  ] as const)
    assert.equal(keepsAllValues(before, after), false, before);
});
