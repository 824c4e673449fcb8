/** The values in the results of the console's SQL editor. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { printResultValue } from "./result-values.ts";

test("bytes and floats have PostgreSQL's forms in its dialect, also in arrays, and stay as they are in ksqlDB's", () => {
  assert.equal(printResultValue("YWI=", "bytea"), String.raw`"\\x6162"`);
  assert.equal(printResultValue([1e20, 1e-7, 3, null, "NaN"], "double precision[]"), '[1e+20,1e-07,3,null,"NaN"]');
  assert.equal(printResultValue(0.1, "real"), "0.1");
  assert.equal(printResultValue("YWI=", undefined), '"YWI="');
});
