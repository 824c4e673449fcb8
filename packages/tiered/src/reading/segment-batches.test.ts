/** Reads of a remote segment whose offset index is corrupt. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildRecordBatch, recordBatch } from "@samsa/protocol/records";
import { collectCachedBatches } from "./segment-batches.ts";
import { type ManifestAndIndexes, type RemoteSegmentReader, UnreadableObjectError } from "./stored-segment.ts";

test("a remote read fails if the index entry points past its batch or outside the segment", () => {
  const batch = buildRecordBatch({ records: [{ timestamp: 1, key: null, value: null }] });
  const log = Buffer.concat([batch, batch, batch]);
  for (const offset of [1, 2]) recordBatch.setBaseOffset(log, offset * batch.length, offset);
  const stored = {
    segment: { startOffset: 0, endOffset: 2, sizeInBytes: log.length },
    bytes: (_head: unknown, from: number, to: number) => log.subarray(from, to),
  } as unknown as RemoteSegmentReader;
  const read = (position: number): unknown => {
    const offsets = Buffer.from([0, 0, 0, 1, 0, 0, 0, 0]);
    offsets.writeInt32BE(position, 4);
    const head = { indexes: { startOffset: 0, offsets } } as unknown as ManifestAndIndexes;
    return collectCachedBatches(stored, head, { offset: 1, upTo: 3, bytesMax: 1000, minOneBatch: true });
  };
  assert.partialDeepStrictEqual(read(batch.length), { sizeInBytes: 2 * batch.length });
  for (const position of [2 * batch.length, log.length, -1]) assert.throws(() => read(position), UnreadableObjectError);
});
