/** The batches that an old node has collected. Each generator reuses its buffers. */
import { buildControlBatch, buildRecordBatch, recordBatch } from "@samsa/protocol/records";

const hourMs = 3_600_000;
/** Above the ids that the brokers assign during a run. */
const firstProducerId = 1_000_000_000;
const recordsPerBatch = 4;
const transactionIntervalMs = 100;

/** `bytes` in batches of 4 KB, from producers that take turns. None of them has expired, and none is still writing. */
export function* idempotentBatches(bytes: number, producers: number): Iterable<Buffer> {
  const record = { timestamp: 0, key: null, value: Buffer.alloc(1024, "v") };
  const batch = buildRecordBatch({ records: Array(recordsPerBatch).fill(record), producerEpoch: 0 });
  const count = Math.ceil(bytes / batch.length);
  const startMs = Date.now() - 21 * hourMs;
  for (let index = 0; index < count; index++) {
    recordBatch.setProducerId(batch, 0, firstProducerId + (index % producers));
    recordBatch.setBaseSequence(batch, 0, Math.floor(index / producers) * recordsPerBatch);
    yield withTimestamp(batch, startMs + Math.floor((index / count) * 20 * hourMs));
  }
}

/** Two days of one producer's transactions, each with one record. */
export function* transactionBatches(): Iterable<Buffer> {
  const producer = { producerId: firstProducerId, producerEpoch: 0, isTransactional: true };
  const batch = buildRecordBatch({ records: [{ timestamp: 0, key: null, value: Buffer.from("v") }], ...producer });
  const commit = { type: "COMMIT", message: { coordinatorEpoch: 0 } } as const;
  const marker = buildControlBatch({ records: [commit], timestamp: 0, ...producer });
  const endMs = Date.now();
  for (let atMs = endMs - 48 * hourMs, sequence = 0; atMs < endMs; atMs += transactionIntervalMs) {
    recordBatch.setBaseSequence(batch, 0, sequence++);
    yield withTimestamp(batch, atMs);
    yield withTimestamp(marker, atMs);
  }
}

/** Repeats the last batch of a segment up to `bytes`. */
export function* repeatLastBatch(segment: Buffer, bytes: number): Iterable<Buffer> {
  let at = 0;
  while (at + recordBatch.sizeInBytes(segment, at) < segment.length) at += recordBatch.sizeInBytes(segment, at);
  const batch = segment.subarray(at);
  for (let written = 0; written < bytes; written += batch.length) yield batch;
}

function withTimestamp(batch: Buffer, timestamp: number): Buffer {
  recordBatch.setBaseTimestamp(batch, 0, timestamp);
  recordBatch.setMaxTimestamp(batch, 0, timestamp);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  return batch;
}
