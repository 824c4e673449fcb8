/**
 * Keeps the earlier batches of producers in the snapshot of a replay point. After a crash a producer may retry any of
 * its last five batches, and recovery no longer reads those before the point.
 *
 * Invariant: each earlier batch is an entry of its own, before the producer's real one, and does not expire later.
 * Apache Kafka and earlier releases keep the last entry of a producer, so they load the same state as without these.
 */
import { ProducerEntry } from "./producer-entry.ts";

/** The producers at the end of the list get their earlier batches. Those of millions would slow down a start. */
const producersWithHistoryMax = 10_000;

/** `count` is the number of entries. */
export function* withEarlierBatches(entries: Iterable<ProducerEntry>, count: number): Iterable<ProducerEntry> {
  let left = count;
  for (const entry of entries) {
    for (const batch of left-- > producersWithHistoryMax ? [] : entry.batches.slice(0, -1)) {
      const earlier = new ProducerEntry(entry.producerId);
      earlier.epoch = entry.epoch;
      earlier.coordinatorEpoch = entry.coordinatorEpoch;
      earlier.lastTimestamp =
        Number.isSafeInteger(batch.timestamp) && batch.timestamp < entry.lastTimestamp
          ? batch.timestamp
          : entry.lastTimestamp;
      earlier.keep(batch);
      yield earlier;
    }
    yield entry;
  }
}

/** Returns one entry for each producer of a snapshot. Calls `merged` for each earlier batch. */
export function* mergeEarlierBatches(entries: Iterable<ProducerEntry>, merged: () => void): Iterable<ProducerEntry> {
  let pending: ProducerEntry | undefined;
  for (const entry of entries) {
    const { lastBatch } = entry;
    if (pending?.producerId === entry.producerId && pending.epoch === entry.epoch && lastBatch !== undefined) {
      pending.keep(lastBatch);
      pending.lastTimestamp = entry.lastTimestamp;
      pending.transactionFirstOffset = entry.transactionFirstOffset;
      merged();
      continue;
    }
    if (pending !== undefined) yield pending;
    pending = entry;
  }
  if (pending !== undefined) yield pending;
}
