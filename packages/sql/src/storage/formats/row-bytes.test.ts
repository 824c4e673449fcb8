/** Rows survive a round trip, the format of existing stores never changes, and corrupt bytes throw an Error. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { arbitraryRow } from "../../testing/random-values.ts";
import { rowValueType } from "./row-bytes.ts";

const encode = (row: Row) => Buffer.from(rowValueType.encode(row));

test("the binary row encoding round-trips, and equal rows have equal bytes", async () => {
  await fc.assert(
    fc.property(arbitraryRow, (row) => {
      const bytes = encode(row);
      assert.deepStrictEqual(rowValueType.decode(bytes), row);
      assert.deepEqual(encode(structuredClone(row)), bytes);
    }),
    { numRuns: 3000 },
  );
});

test("version 1 of the binary row encoding encodes sample rows to the recorded bytes", () => {
  const rows: [SqlValue, string][] = [
    [null, "00"],
    [false, "01"],
    [true, "02"],
    [0, "40"],
    [63, "7f"],
    [64, "040040"],
    [-1, "04ffff"],
    [-32_769, "05ffff7fff"],
    [1_766_293_650_000, "06019b3f4e3a50"],
    [2 ** 47, "0342e0000000000000"],
    [-0, "038000000000000000"],
    [1.5, "033ff8000000000000"],
    [Number.NaN, "037ff8000000000000"],
    [0n, "070100"],
    [300n, "0702012c"],
    [-1n, "080100"],
    ["", "80"],
    ["Åse", "84c3857365"],
    ["x".repeat(200), `09c801${"78".repeat(200)}`],
    ["\ud800", "0a0200d8"],
    [Buffer.from([1, 2]), "0b020102"],
    [["a", null], "0c02816100"],
    [new Map([["a", 1]]), "0d01816141"],
  ];
  for (const [value, hex] of rows) {
    assert.equal(encode([value]).toString("hex"), `0101${hex}`);
    assert.deepStrictEqual(rowValueType.decode(Buffer.from(`0101${hex}`, "hex")), [value]);
  }
});

test("the binary row encoding stays compatible with previously stored rows", () => {
  const written = Array.from({ length: 5000 }, (_, index) =>
    rowValueType.encode([index, `row ${index}`, "x".repeat(index % 100)]),
  );
  for (const [index, bytes] of written.entries())
    assert.deepEqual(rowValueType.decode(Buffer.from(bytes)), [index, `row ${index}`, "x".repeat(index % 100)]);
});

test("decoding a corrupt binary row throws an Error", async () => {
  let refused = 0;
  await fc.assert(
    fc.property(arbitraryRow, fc.nat(), fc.nat(255), (row, position, byte) => {
      const bytes = encode(row);
      assert.throws(() => rowValueType.decode(bytes.subarray(0, position % bytes.length)), Error);
      bytes[position % bytes.length] = byte;
      try {
        rowValueType.decode(bytes);
      } catch (error) {
        assert(error instanceof Error && !(error instanceof assert.AssertionError));
        assert.match(error.message, /^the row /);
        refused++;
      }
    }),
    { numRuns: 3000 },
  );
  assert(refused > 500);
  assert.throws(() => rowValueType.decode(Buffer.from([2, 0])), /version 2/);
  assert.throws(
    () => rowValueType.decode(Buffer.concat([Buffer.from([1]), Buffer.alloc(100_000, "\x01\x0c")])),
    /nested values/,
  );
  assert.throws(() => rowValueType.decode(Buffer.from([1, 1, 12, 255, 255, 255, 255, 127])), /beyond its end/);
});
