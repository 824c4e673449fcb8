/** Variable-length integers of all sizes, compared with bigint arithmetic. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { ProtocolError } from "../protocol-error.ts";
import {
  readVarint,
  readVarlong,
  readWideVarlong,
  safeIntegerBaseLimit,
  sizeOfVarint,
  sizeOfVarlong,
  varintCursor,
  wrappingInt64Difference,
  wrappingInt64Sum,
  writeVarint,
  writeVarlong,
} from "./varint.ts";

const int32 = fc.oneof(fc.integer(), fc.integer({ min: -70, max: 70 }), fc.constantFrom(-(2 ** 31), 2 ** 31 - 1));
const int64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });

test("varints round-trip and their computed size equals their encoded length", async () => {
  const property = fc.property(int32, (value) => {
    const b = Buffer.alloc(8);
    const end = writeVarint(b, 1, value);
    assert.strictEqual(end - 1, sizeOfVarint(value));
    assert.strictEqual(readVarint(b, 1, end), value);
    assert.strictEqual(varintCursor.position, end);
    assert.throws(() => readVarint(b, 1, end - 1), ProtocolError);
  });
  await fc.assert(property);
});

test("varlongs round-trip, their computed size equals their encoded length, and safe integers are decoded as numbers", async () => {
  const small = fc.maxSafeInteger().filter((value) => Math.abs(value) < safeIntegerBaseLimit);
  const property = fc.property(fc.oneof(int64, small), (value) => {
    const b = Buffer.alloc(12);
    const end = writeVarlong(b, 1, value);
    assert.strictEqual(end - 1, sizeOfVarlong(value));
    const read = readVarlong(b, 1, end);
    assert.strictEqual(varintCursor.position, end);
    assert.strictEqual(readWideVarlong(b, 1), BigInt(value));
    if (end - 1 <= 7) assert.strictEqual(BigInt(read), BigInt(value));
    else assert(Number.isNaN(read));
    assert.throws(() => readVarlong(b, 1, end - 1), ProtocolError);
  });
  await fc.assert(property);
});

test("varints with too many bytes are rejected", () => {
  const endless = Buffer.alloc(20, 0xff);
  assert.throws(() => readVarint(endless, 0, 20), ProtocolError);
  assert.throws(() => readVarlong(endless, 0, 20), ProtocolError);
});

test("int64 sums and differences overflow as in Java", async () => {
  const property = fc.property(int64, int64, (base, value) => {
    const difference = BigInt(wrappingInt64Difference(value, base));
    assert.strictEqual(difference, BigInt.asIntN(64, value - base));
    assert.strictEqual(BigInt(wrappingInt64Sum(base, difference)), value);
  });
  await fc.assert(property);
  assert.strictEqual(wrappingInt64Sum(2n ** 63n - 1n, 1n), -(2n ** 63n));
  assert.strictEqual(wrappingInt64Sum(5, -3n), 2);
});
