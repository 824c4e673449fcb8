/** The writers of bytes agree with those of text. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { parseFormatColumns } from "../../testing/parse-columns.ts";
import { ByteWriter } from "./byte-writer.ts";
import { jsonFieldsByteWriter } from "./json-byte-writers.ts";
import { jsonFieldsWriter } from "./json-writers.ts";

test("JSON that is written as bytes equals its text, also at the edges of numbers and with escapes", async () => {
  const columns = parseFormatColumns("`é` STRING, b BIGINT, t TIMESTAMP, d DOUBLE, m DECIMAL(20, 3)");
  const [write, textOf] = [jsonFieldsByteWriter(columns, [0, 1, 2, 3, 4]), jsonFieldsWriter(columns)];
  const edges = fc.constantFrom(
    0,
    9,
    10,
    99,
    100,
    999,
    1000,
    9999,
    1e4,
    1e8 - 1,
    1e8,
    1e8 + 1,
    9e15 - 1,
    2 ** 53 - 1,
    2n ** 62n,
    null,
  );
  const text = fc.string({ unit: fc.constantFrom(...'a "\\\n\x7fé€😀', "\ud800", "a".repeat(30)), maxLength: 3 });
  const decimal = fc.oneof(edges, fc.maxSafeInteger()).map((digits) => (digits === null ? null : BigInt(digits)));
  const out = new ByteWriter(16);
  await fc.assert(
    fc.property(fc.tuple(fc.option(text), edges, fc.maxSafeInteger(), fc.double(), decimal), (row) => {
      write(out, row);
      assert.equal(out.take().toString(), textOf(row, 0));
    }),
    { numRuns: 2000 },
  );
});
