/** Computes a producer snapshot from batches that are not in a log's files. */
import { recordBatch } from "@samsa/protocol/records";
import { hasProducerId } from "../batches/batch-header.ts";
import { encodeProducerSnapshot, iterateProducerSnapshot } from "./producer-snapshot.ts";
import { ProducerState, readProducerStateUpdate } from "./producer-state.ts";

/** Returns the snapshot after the whole batches in `parts`. A missing or corrupt snapshot counts as empty. */
export async function advanceProducerSnapshot(
  snapshot: Buffer | undefined,
  parts: AsyncIterable<Buffer>,
): Promise<Buffer> {
  const producers = new ProducerState();
  producers.load((snapshot && iterateProducerSnapshot(snapshot)) ?? [], 0);
  for await (const b of parts) {
    for (let at = 0; at < b.length; at += recordBatch.sizeInBytes(b, at)) {
      const change = hasProducerId(b, at) ? readProducerStateUpdate(b, at, recordBatch.baseOffset(b, at)) : undefined;
      if (change !== undefined) producers.commit(change);
    }
    // Otherwise all ended transactions would stay in memory.
    producers.replicatedUpTo(Number.POSITIVE_INFINITY);
  }
  return encodeProducerSnapshot(producers.entries);
}
