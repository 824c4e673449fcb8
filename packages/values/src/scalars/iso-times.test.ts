/** The calendar and ISO 8601, compared with Date. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { formatIsoTimestamp, parseIsoTimestamp } from "./iso-times.ts";

test("ISO timestamps are formatted and parsed as JavaScript's Date does", async () => {
  await fc.assert(
    fc.property(fc.date({ noInvalidDate: true }), (date) => {
      const text = date.toISOString();
      assert.equal(parseIsoTimestamp(text, 3), date.getTime());
      // Date pads years with a sign to six digits.
      assert.equal(`${formatIsoTimestamp(date.getTime(), 3)}Z`, text.replace(/^([+-])0{1,2}(?=\d{4})/, "$1"));
    }),
    { numRuns: 2_000 },
  );
});
