/** A share fetch reads what its member can acquire, however long the backlog is. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ReadRequest, ReadResult } from "@samsa/log";
import { buildRecordBatch, recordBatch } from "@samsa/protocol/records";
import { SizedReads } from "./sized-reads.ts";

/** Each value is a batch. `next` returns the offsets that a read covers. */
function backlogOf(valueBytes: readonly number[]) {
  const batches = valueBytes.map((bytes, offset) => {
    const batch = buildRecordBatch({ records: [{ timestamp: 0, key: null, value: Buffer.alloc(bytes) }] });
    recordBatch.setBaseOffset(batch, 0, offset);
    return batch;
  });
  const counts = { bytes: 0, held: 0 };
  const read = ({ offset, bytesMax }: ReadRequest, done: (result: ReadResult) => void): void => {
    const parts: Buffer[] = [];
    let sizeInBytes = 0;
    for (const batch of batches.slice(offset)) {
      if (parts.length > 0 && sizeInBytes + batch.length > bytesMax) break;
      parts.push(batch);
      sizeInBytes += batch.length;
    }
    counts.bytes += sizeInBytes;
    counts.held++;
    const cutShort = offset + parts.length < batches.length ? "size" : undefined;
    done({ error: 0, parts, sizeInBytes, cutShort, abortedTransactions: [], release: () => void counts.held-- });
  };
  const reads = new SizedReads({ read });
  const next = (offset: number, recordsMax: number): number => {
    let count = 0;
    const request = { offset, bytesMax: 4_000_000, minOneBatch: true, upTo: batches.length };
    reads.read(request, { recordsMax, bytesMin: 1 }, (result, split) => {
      count = split.length;
      result.release();
    });
    return count;
  };
  return { counts, next };
}

test("a member that acquires one record at a time reads as much of a long backlog as of a short one", () => {
  const bytesFor = (length: number): number => {
    const { counts, next } = backlogOf(Array.from({ length }, () => 100));
    next(0, 1);
    counts.bytes = 0;
    for (let offset = 1; offset < 50; offset++) assert(next(offset, 1) >= 1);
    return counts.bytes;
  };
  assert.equal(bytesFor(2000), bytesFor(200));
});

test("a member gets all its records although they are larger than the earlier ones", () => {
  const { counts, next } = backlogOf([...Array.from({ length: 2000 }, () => 1), 9000, 9000, 9000, 9000]);
  next(0, 3);
  assert(next(2000, 3) >= 3);
  assert.equal(counts.held, 0);
});
