/** Validating a client's batch: the results for valid batches, and every kind of error. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import type { Int64 } from "../int64.ts";
import {
  buildRecordBatch,
  compression,
  type RecordToWrite,
  recordBatch,
  recordBatchHeaderBytes,
  validateRecords,
} from "./index.ts";
import { arbitraryRecords, testCompressionCodecs } from "./testing.ts";
import { writeVarint } from "./varint.ts";

const options = { decompressedBytesMax: 1_000_000, requireKeys: false };
const headers = [{ key: "h", value: Buffer.from("v") }];
const threeRecords: RecordToWrite[] = [
  { timestamp: 10, key: Buffer.from("a"), value: Buffer.from("1"), headers },
  { timestamp: 30, key: null, value: Buffer.from("2"), headers },
  { timestamp: 30, key: Buffer.from("c"), value: null, headers },
];
/** The first record of `threeRecords`: length, attributes, two deltas, key, value, header count, header. */
const first = recordBatchHeaderBytes;
const location = {
  length: first,
  timestamp: first + 2,
  offset: first + 3,
  key: first + 4,
  value: first + 6,
  headerCount: first + 8,
  headerKey: first + 9,
  headerValue: first + 11,
};

function walkAfter(change: (b: Buffer) => Buffer | undefined) {
  const b = buildRecordBatch({ records: threeRecords });
  const changed = change(b) ?? b;
  recordBatch.setSizeInBytes(changed, 0, changed.length);
  const { error, firstBadIndex } = validateRecords(changed, 0, options);
  return { error, firstBadIndex };
}

/** Returns the lowest timestamp other than -1 (-1 if there is none), and the highest. */
function range(timestamps: readonly Int64[]): [Int64, Int64] {
  let lowest: Int64 | undefined;
  let highest: Int64 = -1;
  for (const timestamp of timestamps) {
    if (timestamp !== -1 && (lowest === undefined || timestamp < lowest)) lowest = timestamp;
    if (timestamp > highest) highest = timestamp;
  }
  return [lowest ?? -1, highest];
}

for (const [name, codec] of testCompressionCodecs) {
  test(`validateRecords returns the count and timestamps of any valid batch: ${name}`, async () => {
    const property = fc.property(arbitraryRecords, (records) => {
      const walk = validateRecords(buildRecordBatch({ records, compression: codec }), 0, options);
      assert.strictEqual(walk.error, undefined, walk.message);
      assert.strictEqual(walk.recordCount, records.length);
      const timestamps = records.map(({ timestamp }) => timestamp);
      const [lowest, highest] = range(timestamps);
      assert.strictEqual(walk.maxTimestamp, highest);
      assert.strictEqual(walk.offsetDeltaOfMaxTimestamp, highest === -1 ? -1 : timestamps.indexOf(highest));
      assert.strictEqual(walk.minTimestamp, lowest);
    });
    await fc.assert(property, { numRuns: 200 });
  });
}

test("validateRecords reports each corruption at its record", () => {
  const b = buildRecordBatch({ records: threeRecords });
  assert.deepStrictEqual(
    walkAfter(() => undefined),
    { error: undefined, firstBadIndex: -1 },
  );
  const malformed = { error: "malformed", firstBadIndex: -1 };
  for (const [what, at, values] of [
    ["length", location.length, [-1, 0, 1, 11, 13, 63]],
    ["timestamp", location.timestamp, []],
    ["key", location.key, [0, 3, 63, -64]],
    ["value", location.value, [0, 2, 63]],
    ["header count", location.headerCount, [-1, 0, 2, 63]],
    ["header key", location.headerKey, [-1, 0, 2, 63]],
    ["header value", location.headerValue, [0, 2, 63]],
  ] as const) {
    for (const value of values) {
      assert.deepStrictEqual(
        walkAfter((changed) => void writeVarint(changed, at, value)),
        malformed,
        `${what} ${value}`,
      );
    }
    const endless = walkAfter((changed) => void changed.fill(0xff, at, at + 11));
    assert.deepStrictEqual(endless, malformed, `${what} without an end`);
  }
  assert.strictEqual(b.length, recordBatchHeaderBytes + 13 + 12 + 12);
});

test("validateRecords requires consecutive offset deltas from 0 to lastOffsetDelta", () => {
  assert.deepStrictEqual(
    walkAfter((b) => void writeVarint(b, location.offset, 1)),
    { error: "offsets", firstBadIndex: 0 },
  );
  assert.deepStrictEqual(
    walkAfter((b) => void writeVarint(b, location.offset, -1)),
    { error: "offsets", firstBadIndex: 0 },
  );
  for (const last of [0, 1, 3, -1]) {
    const wrongLast = walkAfter((b) => void recordBatch.setLastOffsetDelta(b, 0, last));
    assert.deepStrictEqual(wrongLast, { error: "offsets", firstBadIndex: -1 });
  }
});

test("validateRecords rejects a record count that differs from the number of records", () => {
  for (const count of [0, 1, 2, 4, -1, 2 ** 31 - 1]) {
    const { error } = walkAfter((b) => void recordBatch.setRecordCount(b, 0, count));
    assert.strictEqual(error, "malformed", `count ${count}`);
  }
});

test("validateRecords detects trailing bytes and truncated batches", () => {
  assert.strictEqual(walkAfter((b) => Buffer.concat([b, Buffer.alloc(1)])).error, "malformed");
  for (let cut = 1; cut < 38; cut++) {
    assert.strictEqual(walkAfter((b) => b.subarray(0, b.length - cut)).error, "malformed", `${cut} bytes short`);
  }
});

test("validateRecords reports a null key only if keys are required and there is no more serious error", () => {
  const b = buildRecordBatch({ records: threeRecords });
  assert(validateRecords(b, 0, options).ok);
  const walk = validateRecords(b, 0, { ...options, requireKeys: true });
  assert.deepStrictEqual([walk.error, walk.firstBadIndex], ["null-key", 1]);
  recordBatch.setLastOffsetDelta(b, 0, 7);
  assert.strictEqual(validateRecords(b, 0, { ...options, requireKeys: true }).error, "offsets");
});

test("validateRecords distinguishes malformed or unknown compression from output over the limit", () => {
  for (const [name, codec] of testCompressionCodecs) {
    if (codec === compression.NONE) continue;
    const records = [{ timestamp: 1, key: null, value: Buffer.alloc(100_000) }];
    const b = buildRecordBatch({ records, compression: codec });
    assert(validateRecords(b, 0, options).ok, name);
    assert.strictEqual(validateRecords(b, 0, { ...options, decompressedBytesMax: 100_000 }).error, "too-large", name);
    b.fill(0xee, recordBatchHeaderBytes);
    assert.strictEqual(validateRecords(b, 0, options).error, "compression", name);
  }
  assert.strictEqual(walkAfter((b) => void recordBatch.setAttributes(b, 0, 6)).error, "compression");
});

test("validateRecords gives the right result for a valid batch after it has rejected a corrupt batch", () => {
  walkAfter((b) => void recordBatch.setRecordCount(b, 0, 4));
  const walk = validateRecords(buildRecordBatch({ records: threeRecords }), 0, options);
  assert.deepStrictEqual(
    { ...walk },
    {
      ok: true,
      error: undefined,
      message: "",
      recordCount: 3,
      firstBadIndex: -1,
      minTimestamp: 10,
      maxTimestamp: 30,
      offsetDeltaOfMaxTimestamp: 1,
      recordsBytes: 37,
      largestRecordBytes: 12,
    },
  );
});
