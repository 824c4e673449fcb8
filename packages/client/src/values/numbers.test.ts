/** The types of numbers refuse a value that does not fit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bigint64, float32, float64, int16, int32, int64 } from "./numbers.ts";

test("the int64 serde uses the same bytes as the bigint64 serde, and rejects values beyond 2^53", () => {
  const edges = [0, 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 32 + 1, 1_234_567_890_123, Number.MAX_SAFE_INTEGER];
  for (const value of [...edges, ...edges.map((edge) => 0 - edge)]) {
    const bytes = int64.encode(value) as Buffer;
    assert.deepEqual(bytes, bigint64.encode(BigInt(value)));
    assert.equal(int64.decode(bytes), value);
  }
  for (const beyond of [2n ** 53n, 2n ** 53n + 1n, -(2n ** 53n), 2n ** 63n - 1n, -(2n ** 63n)])
    assert.throws(() => int64.decode(bigint64.encode(beyond) as Buffer), /beyond 2\^53/);
  assert.throws(() => int64.encode(0.5), /not a whole number/);
});

test("int16 and int32 refuse fractions and NaN, and float32 a number that would become infinite", () => {
  for (const type of [int16, int32])
    for (const value of [1.5, -0.5, Number.NaN]) assert.throws(() => type.encode(value), /is not a whole number/);
  assert.throws(() => float32.encode(-1e39), /-1e\+39 is beyond the range of a float/);
  for (const value of [0.1, 3.4028235e38, -0, Number.NaN, Number.NEGATIVE_INFINITY])
    assert.equal(float32.decode(float32.encode(value) as Buffer), Math.fround(value));
});

test("the types of numbers accept the text of a number, and refuse other texts and objects", () => {
  for (const type of [int16, int32, float32, float64] as const) {
    assert.deepEqual(type.encode("12" as never), type.encode(12));
    for (const value of ["", " ", "12 kg", {}, []]) assert.throws(() => type.encode(value as never), /is not a number/);
  }
  assert.deepEqual(float64.encode("NaN" as never), float64.encode(Number.NaN));
});

test("a float refuses digits that it cannot hold", () => {
  for (const value of [1 / 3, 2 ** 24 + 1, 1234567.89, 1e-50])
    assert.throws(() => float32.encode(value), /has more digits than a float/);
  assert.equal(float32.decode(float32.encode(Math.fround(1 / 3)) as Buffer), Math.fround(1 / 3));
  assert.throws(() => float64.encode("9007199254740993" as never), /has more digits than a number/);
});
