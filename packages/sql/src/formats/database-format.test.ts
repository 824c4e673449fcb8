/** Key columns that are also in the value. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isSameKeyValue } from "./database-format.ts";

test("a REAL key in JSON equals its float in Avro, whichever database has printed it", () => {
  for (const key of [0.1, 150_039.12, 150_039.13, 8.999_999e9])
    assert(isSameKeyValue(key, Math.fround(key)) && isSameKeyValue(Math.fround(key), key), String(key));
  assert(!isSameKeyValue(16_777_217, 16_777_216));
});
