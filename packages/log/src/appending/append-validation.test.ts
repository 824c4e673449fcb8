/** A client's appends are validated as in Kafka: sizes, checksums, counts, timestamps, keys, sequence numbers. */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  buildRecordBatch,
  type Compression,
  compression,
  readRecords,
  recordBatch,
  recordBatchHeaderBytes,
} from "@samsa/protocol/records";
import { defaultLogConfig, type LogConfig } from "../log-config.ts";
import { buildTestBatch } from "../test-log.ts";
import { type AppendValidationContext, validateAppend } from "./append-validation.ts";

const nowMs = 1_700_000_000_000;

function context(
  config: Partial<LogConfig> = {},
  rest: Partial<AppendValidationContext> = {},
): AppendValidationContext {
  const whole = { ...defaultLogConfig, ...config };
  return {
    topic: "t",
    partition: 0,
    config: whole,
    origin: "client",
    leaderEpoch: 5,
    baseOffset: 100,
    nowMs,
    turns: { spend: () => {} },
    ...rest,
  };
}

function errorOf(records: Buffer, config: Partial<LogConfig> = {}): number {
  const result = validateAppend(records, context(config));
  assert(result.valid !== undefined, "it is short");
  return result.valid ? 0 : result.error;
}

test("a valid batch gets its offsets and leader epoch in the request's buffer, without a copy", () => {
  const batch = buildTestBatch({ values: ["a", "b"], timestamp: nowMs });
  const result = validateAppend(batch, context());
  assert(result.valid);
  assert.strictEqual(result.bytes, batch);
  assert.deepStrictEqual([recordBatch.baseOffset(batch, 0), result.lastOffset], [100, 101]);
  assert.strictEqual(recordBatch.partitionLeaderEpoch(batch, 0), 5);
  assert.strictEqual(result.maxTimestamp, nowMs + 1);
  assert(recordBatch.isCrcValid(batch, 0));
});

test("an append that is not a complete v2 batch is rejected with Kafka's error codes", () => {
  const batch = buildTestBatch({ values: ["a"] });
  const changed = (at: number, value: number) => {
    const copy = Buffer.from(batch);
    copy.writeInt8(value, at);
    return copy;
  };
  assert.strictEqual(errorOf(Buffer.alloc(0)), errorCode.INVALID_RECORD);
  assert.strictEqual(errorOf(batch.subarray(0, batch.length - 1)), errorCode.INVALID_RECORD);
  assert.strictEqual(errorOf(Buffer.alloc(100)), errorCode.CORRUPT_MESSAGE, "a size of 0");
  assert.strictEqual(errorOf(changed(16, 1)), errorCode.INVALID_RECORD, "magic 1");
  assert.strictEqual(errorOf(changed(16, 3)), errorCode.CORRUPT_MESSAGE, "magic 3");
  assert.strictEqual(errorOf(changed(batch.length - 1, 9)), errorCode.CORRUPT_MESSAGE, "CRC");
  assert.strictEqual(errorOf(changed(7, 1)), errorCode.INVALID_RECORD, "base offset 1");
  assert.strictEqual(errorOf(Buffer.concat([batch, batch])), errorCode.INVALID_RECORD, "two batches");
});

test("a batch over the topic's size limits is rejected", () => {
  const batch = buildTestBatch({ values: ["a".repeat(1000)] });
  assert.strictEqual(errorOf(batch, { maxMessageBytes: 1000 }), errorCode.MESSAGE_TOO_LARGE);
  assert.strictEqual(errorOf(batch, { segmentBytes: 1000 }), errorCode.RECORD_LIST_TOO_LARGE);
});

test("control batches and negative sequences from a client are rejected", () => {
  assert.strictEqual(errorOf(buildTestBatch({ values: ["a"], isControl: true })), errorCode.INVALID_RECORD);
  const noSequence = buildTestBatch({ values: ["a"], producerId: 1, producerEpoch: 0, baseSequence: -1 });
  assert.strictEqual(errorOf(noSequence), errorCode.INVALID_RECORD);
});

test("a batch whose record count or offset deltas do not match its records is rejected", () => {
  for (const codec of [compression.NONE, compression.GZIP]) {
    const patched = (patch: (b: Buffer) => void) => {
      const batch = buildTestBatch({ values: ["a", "b"], compression: codec });
      patch(batch);
      recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
      return batch;
    };
    assert.strictEqual(errorOf(patched((b) => recordBatch.setRecordCount(b, 0, 3))), errorCode.INVALID_RECORD);
    assert.strictEqual(errorOf(patched((b) => recordBatch.setLastOffsetDelta(b, 0, 5))), errorCode.INVALID_RECORD);
    const both = patched((b) => {
      recordBatch.setRecordCount(b, 0, 3);
      recordBatch.setLastOffsetDelta(b, 0, 2);
    });
    assert.strictEqual(errorOf(both), errorCode.INVALID_RECORD);
  }
});

test("records with timestamps out of the allowed range are reported individually", () => {
  const config = { messageTimestampBeforeMaxMs: 1000, messageTimestampAfterMaxMs: 1000 };
  assert.strictEqual(errorOf(buildTestBatch({ values: ["a"], timestamp: nowMs + 1000 }), config), 0);
  assert.strictEqual(errorOf(buildTestBatch({ values: ["a"], timestamp: nowMs - 1000 }), config), 0);
  const late = validateAppend(buildTestBatch({ values: ["a", "b"], timestamp: nowMs + 1000 }), context(config));
  assert(late.valid === false);
  assert.strictEqual(late.error, errorCode.INVALID_TIMESTAMP);
  assert.deepStrictEqual(
    late.recordErrors.map((error) => error.batchIndex),
    [1],
  );
  assert.strictEqual(
    errorOf(buildTestBatch({ values: ["a"], timestamp: nowMs - 1001 }), config),
    errorCode.INVALID_TIMESTAMP,
  );
});

test("a compacted topic rejects records without a key", () => {
  const batch = buildTestBatch({ values: ["a", "b", "c"], keys: ["k", null, null], timestamp: nowMs });
  const result = validateAppend(batch, context({ cleanupCompact: true }));
  assert(result.valid === false);
  assert.strictEqual(result.error, errorCode.INVALID_RECORD);
  assert.deepStrictEqual(
    result.recordErrors.map((error) => error.batchIndex),
    [1, 2],
  );
  assert(result.errorMessage?.includes("2 record errors"));
});

test("a batch with an invalid timestamp in one record and no key in another gets INVALID_TIMESTAMP", () => {
  const errorOfRecords = (...records: { key: string | null; timestamp: number }[]) => {
    const bytes = buildRecordBatch({
      records: records.map(({ key, timestamp }) => ({
        key: key === null ? null : Buffer.from(key),
        value: Buffer.from("v"),
        timestamp,
      })),
    });
    return errorOf(bytes, { cleanupCompact: true, messageTimestampAfterMaxMs: 1000 });
  };
  const [good, late] = [nowMs, nowMs + 5000];
  const withoutKey = { key: null, timestamp: good };
  assert.strictEqual(errorOfRecords(withoutKey, { key: "k", timestamp: late }), errorCode.INVALID_TIMESTAMP);
  assert.strictEqual(errorOfRecords({ key: "k", timestamp: late }, withoutKey), errorCode.INVALID_TIMESTAMP);
  assert.strictEqual(errorOfRecords(withoutKey, { key: null, timestamp: late }), errorCode.INVALID_RECORD);
  const many = Array.from({ length: 200 }, () => withoutKey);
  assert.strictEqual(errorOfRecords(...many, { key: "k", timestamp: late }), errorCode.INVALID_TIMESTAMP);
});

test("a wrong maximum timestamp in the batch header is corrected, and the CRC is updated", () => {
  const batch = buildTestBatch({ values: ["a", "b"], timestamp: nowMs });
  recordBatch.setMaxTimestamp(batch, 0, nowMs + 500);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  const result = validateAppend(batch, context());
  assert(result.valid);
  assert.strictEqual(recordBatch.maxTimestamp(batch, 0), nowMs + 1);
  assert(recordBatch.isCrcValid(batch, 0));
});

test("a producer's batch that is marked LogAppendTime is rejected on a LogAppendTime topic", () => {
  const config = { messageTimestampType: "LogAppendTime" } as const;
  assert.strictEqual(errorOf(buildTestBatch({ values: ["a"], timestampType: 1 }), config), errorCode.INVALID_TIMESTAMP);
});

test("a batch is recompressed with the topic's compression.type, and its records are unchanged", () => {
  const types = ["uncompressed", "gzip", "snappy", "lz4", "zstd"] as const;
  for (const [target, compressionType] of types.entries()) {
    for (const source of [0, 1, 2, 3, 4] as const) {
      const values = ["a".repeat(200), "b"];
      const batch = buildTestBatch({ values, compression: source, timestamp: nowMs });
      const result = validateAppend(batch, context({ compressionType }));
      assert(result.valid);
      assert.strictEqual(result.isConverted, source !== target);
      assert.strictEqual(recordBatch.compression(result.bytes, 0), target);
      assert(recordBatch.isCrcValid(result.bytes, 0));
      const records = readRecords(result.bytes, 0, { decompressedBytesMax: 1 << 20 });
      assert.deepStrictEqual(
        records.map((record) => [record.offset, record.value?.toString()]),
        [
          [100, values[0]],
          [101, values[1]],
        ],
      );
    }
  }
});

test("append validation reports at most 100 record errors for a batch", () => {
  const values = Array.from({ length: 5000 }, () => "v");
  const old = validateAppend(buildTestBatch({ values, timestamp: 1 }), context({ messageTimestampBeforeMaxMs: 1000 }));
  assert(old.valid === false);
  assert.strictEqual(old.error, errorCode.INVALID_TIMESTAMP);
  assert.deepStrictEqual([old.recordErrors.length, old.recordErrors.at(-1)?.batchIndex], [100, 99]);
  const withoutKeys = validateAppend(buildTestBatch({ values, timestamp: nowMs }), context({ cleanupCompact: true }));
  assert(withoutKeys.valid === false);
  assert.strictEqual(withoutKeys.error, errorCode.INVALID_RECORD);
  assert.strictEqual(withoutKeys.recordErrors.length, 100);
  assert(withoutKeys.errorMessage?.includes("100 or more record errors"));
});

test("a batch that decompresses to a large size is validated asynchronously", () => {
  const spent: number[] = [];
  const turns = { spend: (bytes: number) => spent.push(bytes) };
  const validate = (records: Buffer) => {
    const result = validateAppend(records, context({}, { turns }));
    return result.valid === false ? result.error : result.valid;
  };
  const batch = (sizeInBytes: number, codec: (typeof codecs)[number] = compression.ZSTD) =>
    buildTestBatch({ values: ["x".repeat(sizeInBytes)], timestamp: nowMs, compression: codec });
  assert.strictEqual(validate(batch(60_000)), true);
  assert(spent.length === 1 && (spent[0] ?? 0) > 60_000);
  const unknown = batch(100);
  recordBatch.setAttributes(unknown, 0, 7);
  recordBatch.setCrc(unknown, 0, recordBatch.computeCrc(unknown, 0));
  assert.strictEqual(validate(unknown), errorCode.INVALID_RECORD);
  assert.strictEqual(spent[1], 4 * 1024 * 1024, "a failure may have taken the whole turn");
  for (const codec of codecs) assert.strictEqual(validate(batch(4_200_000, codec)), undefined);
  assert.strictEqual(spent.length, 2);
  for (const codec of codecs) assert.strictEqual(validate(batch(500_000, codec)), true);
  const members = batch(300_000, compression.GZIP);
  const stored = members.subarray(recordBatchHeaderBytes);
  const twice = Buffer.concat([members, stored]);
  recordBatch.setSizeInBytes(twice, 0, twice.length);
  recordBatch.setCrc(twice, 0, recordBatch.computeCrc(twice, 0));
  assert.strictEqual(validate(twice), undefined, "the last member claims 300,000 bytes");
  const headers = new Array(140_000).fill({ key: "", value: null });
  const records = [{ timestamp: nowMs, key: null, value: null, headers }];
  assert.strictEqual(validate(buildRecordBatch({ records, compression: compression.LZ4 })), undefined);
  const values = Array.from({ length: 40_000 }, () => "");
  assert.strictEqual(validate(buildTestBatch({ values, timestamp: nowMs })), undefined);
});

const codecs = [compression.GZIP, compression.SNAPPY, compression.LZ4, compression.ZSTD] as const;

test("a small batch whose records would block the event loop is validated asynchronously", () => {
  const stuffed = (codec: 1 | 4, stored: Buffer): Buffer => {
    const empty = buildTestBatch({ values: ["a"], compression: codec, timestamp: nowMs });
    const batch = Buffer.concat([empty.subarray(0, recordBatchHeaderBytes), stored]);
    recordBatch.setSizeInBytes(batch, 0, batch.length);
    recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
    return batch;
  };
  const zstdBlocks = Buffer.concat([Buffer.from("28b52ffd0000", "hex"), Buffer.alloc(3 * 5000), Buffer.of(1, 0, 0)]);
  const gzipBlocks = Buffer.concat(new Array<Buffer>(20_000).fill(Buffer.from("000000ffff", "hex")));
  const gzipHeader = Buffer.from("1f8b0800000000000003", "hex");
  const gzip = Buffer.concat([gzipHeader, gzipBlocks, Buffer.from("010000ffff", "hex"), Buffer.alloc(8)]);
  for (const batch of [stuffed(compression.ZSTD, zstdBlocks), stuffed(compression.GZIP, gzip)]) {
    let spentBytes = 0;
    const turns = { spend: (bytes: number) => (spentBytes += bytes) };
    assert.strictEqual(validateAppend(batch, context({}, { turns })).valid, undefined);
    assert.strictEqual(spentBytes, 0);
  }
});

test("a record that decompresses to more than the topic's limit is rejected, however small the batch's other records are", () => {
  const errorAt = (values: readonly string[], codec: Compression) =>
    errorOf(buildTestBatch({ values, timestamp: nowMs, compression: codec }), { maxDecompressedMessageBytes: 1000 });
  // Each record has seven bytes in addition to its value.
  assert.strictEqual(errorAt(["a".repeat(993)], compression.GZIP), 0);
  assert.strictEqual(errorAt(["a".repeat(994)], compression.GZIP), errorCode.INVALID_RECORD);
  assert.strictEqual(errorAt(Array(5).fill("a".repeat(300)), compression.GZIP), 0);
  assert.strictEqual(errorAt(["a".repeat(994)], compression.NONE), 0);
});
