/** A batch written record by record equals one that is built at once. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { buildRecordBatch } from "./build-record-batch.ts";
import { compression } from "./record-batch.ts";
import { RecordBatchWriter, type WritableValue } from "./record-batch-writer.ts";

const writable = fc.oneof(
  fc.constant(null),
  fc.string({ unit: "binary", maxLength: 100, size: "max" }),
  fc.uint8Array({ maxLength: 100, size: "max" }),
);
const records = fc.array(
  fc.record({
    timestamp: fc.integer({ min: 0, max: 2 ** 41 }),
    key: writable,
    value: writable,
    headers: fc.option(fc.array(fc.record({ key: fc.string(), value: writable }), { maxLength: 3 }), {
      nil: undefined,
    }),
  }),
  { minLength: 1, maxLength: 20, size: "max" },
);

function bytesOf(value: WritableValue): Buffer | null {
  return value === null ? null : Buffer.from(value as string);
}

test("RecordBatchWriter writes the same batch as buildRecordBatch", async () => {
  await fc.assert(
    fc.property(records, fc.constantFrom(compression.NONE, compression.GZIP), (given, codec) => {
      const writer = new RecordBatchWriter(100);
      for (const { timestamp, key, value, headers } of given) writer.append(timestamp, key, value, headers);
      const producer = { producerId: 7, producerEpoch: 2, baseSequence: 30, isTransactional: true };
      const built = buildRecordBatch({
        ...producer,
        compression: codec,
        records: given.map(({ timestamp, key, value, headers }) => ({
          timestamp,
          key: bytesOf(key),
          value: bytesOf(value),
          headers: (headers ?? []).map((header) => ({ key: header.key, value: bytesOf(header.value) })),
        })),
      });
      const options = { compression: codec, ...producer };
      assert.deepStrictEqual(writer.finish(options), built);
      assert.deepStrictEqual(writer.finish(options), built, "again");
    }),
  );
});

test("the next batch reuses the memory of a recycled batch, and never that of a batch in use", () => {
  const options = {
    compression: compression.NONE,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    isTransactional: false,
  };
  const filled = (letter: string) => {
    const writer = new RecordBatchWriter(100);
    for (let count = 0; count < 20; count++) writer.append(0, null, letter.repeat(1000));
    return { writer, bytes: writer.finish(options) };
  };
  const [kept, recycled] = [filled("a"), filled("b")];
  const before = Buffer.from(kept.bytes);
  recycled.writer.recycle();
  assert.throws(() => recycled.writer.finish(options), /belongs to another batch/);
  const [next, further] = [filled("a"), filled("c")];
  assert.strictEqual(next.bytes.buffer, recycled.bytes.buffer);
  assert.notStrictEqual(further.bytes.buffer, next.bytes.buffer);
  assert.deepStrictEqual([kept.bytes, next.bytes], [before, before]);
});
