/** Headers, encoding and decoding. Batches written by Kafka itself are in kafka-batches.test.ts. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { ProtocolError } from "../protocol-error.ts";
import {
  buildRecordBatch,
  compression,
  findBatchEndPosition,
  forEachRecord,
  readRecords,
  recordBatch,
  recordBatchHeaderBytes,
  timestampType,
} from "./index.ts";
import { arbitraryRecords, testCompressionCodecs } from "./testing.ts";

const options = { decompressedBytesMax: 1_000_000 };
const oneRecord = [{ timestamp: 1, key: null, value: Buffer.from("value") }];

for (const [name, codec] of testCompressionCodecs) {
  test(`a built record batch decodes to its records: ${name}`, async () => {
    const property = fc.property(arbitraryRecords, fc.nat(1e15), (records, baseOffset) => {
      const b = buildRecordBatch({ records, baseOffset, compression: codec });
      assert.strictEqual(findBatchEndPosition(b, 0), b.length);
      assert(recordBatch.isCrcValid(b, 0));
      const expected = records.map(({ headers = [], ...record }, index) => ({
        offset: baseOffset + index,
        ...record,
        headers,
      }));
      assert.deepStrictEqual(readRecords(b, 0, options), expected);
    });
    await fc.assert(property, { numRuns: 200 });
  });
}

test("batch header fields are read and updated in place at any position in a buffer", () => {
  const b = Buffer.concat([Buffer.from("before"), buildRecordBatch({ records: oneRecord, baseOffset: 77 })]);
  const at = 6;
  recordBatch.setBaseOffset(b, at, Number.MAX_SAFE_INTEGER - 5);
  recordBatch.setPartitionLeaderEpoch(b, at, 9);
  assert(recordBatch.isCrcValid(b, at), "base offset and leader epoch lie outside the CRC");
  assert.strictEqual(recordBatch.baseOffset(b, at), Number.MAX_SAFE_INTEGER - 5);
  assert.strictEqual(recordBatch.partitionLeaderEpoch(b, at), 9);
  for (const timestamp of [-1, 0, 1_700_000_000_000, 2n ** 63n - 1n, -(2n ** 63n), Number.MIN_SAFE_INTEGER]) {
    recordBatch.setMaxTimestamp(b, at, timestamp);
    assert.strictEqual(recordBatch.maxTimestamp(b, at), timestamp);
  }
  assert(!recordBatch.isCrcValid(b, at));
  recordBatch.setCrc(b, at, recordBatch.computeCrc(b, at));
  assert(recordBatch.isCrcValid(b, at));
  assert.strictEqual(findBatchEndPosition(b, at), b.length);
});

test("records of a LogAppendTime batch have the batch's maximum timestamp", () => {
  const b = buildRecordBatch({ records: oneRecord, timestampType: timestampType.LOG_APPEND_TIME, maxTimestamp: 55 });
  assert.deepStrictEqual(
    readRecords(b, 0, options).map(({ timestamp }) => timestamp),
    [55],
  );
});

test("a delete horizon replaces a batch's base timestamp and keeps the records' timestamps", () => {
  const b = buildRecordBatch({ records: oneRecord, deleteHorizonMs: 1_000_000 });
  assert(recordBatch.hasDeleteHorizon(b, 0));
  assert.strictEqual(recordBatch.baseTimestamp(b, 0), 1_000_000);
  assert.strictEqual(readRecords(b, 0, options)[0]?.timestamp, 1);
});

test("batch offsets above 2^53 are rejected, not rounded", () => {
  const b = buildRecordBatch({ records: oneRecord });
  b.writeBigInt64BE(2n ** 53n + 1n, 0);
  assert.throws(() => recordBatch.baseOffset(b, 0), ProtocolError);
});

test("findBatchEndPosition finds no end in an incomplete batch", () => {
  const b = buildRecordBatch({ records: oneRecord });
  assert.throws(() => findBatchEndPosition(b.subarray(0, b.length - 1), 0), ProtocolError);
  assert.throws(() => findBatchEndPosition(b.subarray(0, recordBatchHeaderBytes - 1), 0), ProtocolError);
  assert.throws(() => findBatchEndPosition(b, 1), ProtocolError);
  for (const magic of [0, 1, 3, -1]) {
    const other = Buffer.from(b);
    other.writeInt8(magic, 16);
    assert.throws(() => findBatchEndPosition(other, 0), ProtocolError);
  }
  for (const length of [0, -1, recordBatchHeaderBytes - 13, 2 ** 31 - 1]) {
    const other = Buffer.from(b);
    other.writeInt32BE(length, 8);
    assert.throws(() => findBatchEndPosition(other, 0), ProtocolError);
  }
});

test("a batch with an unknown compression type is rejected", () => {
  const b = buildRecordBatch({ records: oneRecord });
  recordBatch.setAttributes(b, 0, 7);
  assert.throws(() => recordBatch.compression(b, 0), ProtocolError);
});

test("one RecordView is reused for all records of a batch", () => {
  const records = [...oneRecord, ...oneRecord, ...oneRecord];
  const seen = new Set<unknown>();
  const indexes: number[] = [];
  forEachRecord(buildRecordBatch({ records, compression: compression.LZ4 }), 0, options, (record) => {
    seen.add(record);
    indexes.push(record.index);
  });
  assert.strictEqual(seen.size, 1);
  assert.deepStrictEqual(indexes, [0, 1, 2]);
});
