/** Finds the records in a copied topic that the mirror has not written. It tells them apart by their producer ids. */
import type { Kafka, TopicPartition } from "@samsa/client";
import { Deadline, fetchOnce, iterateCompleteBatches } from "@samsa/client/internals";
import { recordBatch } from "@samsa/protocol/records";
import type { SyncGap } from "./offset-syncs.ts";

const fetchTimeoutMs = 30_000;
const fetchBytesMax = 256 * 1024;

interface Batch {
  readonly offset: number;
  readonly producerId: number;
  readonly isReadable: boolean;
}

/**
 * Returns the offset of the first such record in the gap from `from` on. Rejects while a transaction in it is open.
 * `logStart`: the partition's first offset.
 */
export async function findForeignRecord(
  { kafka: { cluster }, signal }: { readonly kafka: Kafka; readonly signal: AbortSignal },
  { topic, partition, logStart }: TopicPartition & { readonly logStart: number },
  { start, end }: SyncGap,
  from: number,
): Promise<number | undefined> {
  async function* batchesFrom(offset: number): AsyncGenerator<Batch, void, undefined> {
    for (let previous = -1; offset > previous; ) {
      previous = offset;
      const deadline = new Deadline(cluster.world.clock, fetchTimeoutMs, signal);
      const options = { deadline, isReadCommitted: true, bytesMax: fetchBytesMax };
      const { bytes, aborted } = await fetchOnce(cluster, { topic, partition, offset }, options);
      for (const { at, lastOffset, isMessage, isReadable } of iterateCompleteBatches(bytes, aborted)) {
        if (isMessage) yield { offset: lastOffset, producerId: -1, isReadable };
        else {
          const first = Math.max(offset, recordBatch.baseOffset(bytes, at));
          yield { offset: first, producerId: recordBatch.producerId(bytes, at), isReadable };
        }
        offset = lastOffset + 1;
      }
    }
  }
  const { value: after } = await batchesFrom(end).next();
  if (after === undefined) throw new Error(`${topic}-${partition} has an open transaction before offset ${end}`);
  const before = start === undefined || start <= logStart ? after : (await batchesFrom(start - 1).next()).value;
  // The mirror has written the records on both sides of the gap, perhaps with different tasks.
  const own = new Set([before?.producerId, after.producerId]);
  for await (const { offset, producerId, isReadable } of batchesFrom(Math.max(from, start ?? 0))) {
    if (offset >= end) break;
    if (isReadable && !own.has(producerId)) return offset;
    // Earlier copies whose syncs are compacted can fill the whole log.
    if (isReadable && start === undefined) break;
  }
  return undefined;
}
