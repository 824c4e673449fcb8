/** The order of far times in all comparisons. `npm run interop -- extreme-values` compares their queries with PostgreSQL. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareValues } from "../../common/values/comparing.ts";
import { cutTimes } from "../../common/values/cut-times.ts";
import { microsOf, withMicros } from "../../common/values/microseconds.ts";
import { compareSortValues, sortKey } from "./sort-keys.ts";

test("a far time sorts between its milliseconds, and is cut to the earlier one", () => {
  const wholes = [-(2 ** 52), -(2 ** 43) - 1, -(2 ** 43), 0, 2 ** 43 - 1, 2 ** 43, 2 ** 47 - 1, 2 ** 47, 2 ** 52];
  const times = wholes.flatMap((ms) => [0, 1, 2, 999].map((micros) => withMicros(ms, micros)));
  for (const [at, time] of times.entries()) {
    assert.equal(microsOf(time), [0, 1, 2, 999][at % 4]);
    if (typeof time === "string") assert.deepEqual(cutTimes([time]), [wholes[Math.floor(at / 4)]]);
    for (const later of times.slice(at + 1))
      assert(sortKey(time) < sortKey(later) && compareSortValues(time, later) < 0 && compareValues(later, time) > 0);
  }
});
