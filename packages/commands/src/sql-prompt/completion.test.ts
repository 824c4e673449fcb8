/** The completions of Tab by context. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { completeSqlInput } from "./completion.ts";

const names = {
  sources: new Set(["ORDERS", "odd name"]),
  columns: new Set(["CITY", "CENTS"]),
  functions: new Set(["CEIL", "COUNT"]),
  topics: new Set(["orders", "rider-locations"]),
  queries: new Set(["CTAS_TURNOVER_7"]),
};
const offered = (before: string) => completeSqlInput(before, names)[0];

test("the SQL prompt completes keywords and names in the case that was typed", () => {
  assert.deepEqual(offered("SEL"), ["SELECT "]);
  assert.deepEqual(offered("sel"), ["select "]);
  assert.deepEqual(offered("SELECT ce"), ["ceil", "cents"]);
  assert.deepEqual(offered("SELECT "), [], "too much is possible");
  assert.deepEqual(offered("SELECT *\nFR"), ["FROM "]);
});

test("the SQL prompt completes only the kind of name that the preceding keyword expects", () => {
  assert.deepEqual(offered("SELECT * FROM "), ["ORDERS", "`odd name`"]);
  assert.deepEqual(offered("print "), ["'rider-locations'", "orders"]);
  assert.deepEqual(offered("print 'ri"), ["'rider-locations' "]);
  assert.deepEqual(offered("TERMINATE c"), ["ctas_turnover_7 "]);
  assert.deepEqual(offered("SELECT * FROM `od"), ["`odd name` "]);
});
