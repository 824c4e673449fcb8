/**
 * Restores the recent batches of producers, because a snapshot contains only the last batch of each. After a restart a
 * producer may retry an earlier batch; if that is unknown, it gets an out-of-order error and sends the records again as
 * new ones, which duplicates them. So the earlier batches are read from the log, if its file was written recently.
 * Clients choose the timestamps of records, so these do not tell. (Kafka does not do this.)
 */
import { recordBatch } from "@samsa/protocol/records";
import { batchLastOffset, hasProducerId } from "../batches/batch-header.ts";
import { stopScanSignal } from "../batches/batch-scanner.ts";
import { scanFromOffset } from "../batches/stored-batch-scans.ts";
import type { LogSegments } from "../segments/segments.ts";
import type { StorageContext } from "../storage-context.ts";
import type { ProducerStateUpdate } from "./producer-entry.ts";
import { readProducerStateUpdate } from "./producer-state.ts";
import type { ProducerTable } from "./producer-table.ts";

/** The default `delivery.timeout.ms` of Kafka's producers, with room for a clock that was set forward meanwhile. */
const recentMs = 3_600_000;
/** The most bytes that are read at the end of each partition's log. */
const bytesMax = 131_072;
/** How many offsets before the end the first attempt starts. */
const offsetsBack = 4096;
const earlierBatchesMax = 4;

/** `endOffset` must be that of the snapshot that contains the entries. Rejects with `FileSystemError`. */
export async function restoreProducerBatchHistory(
  { context, segments }: { readonly context: StorageContext; readonly segments: LogSegments },
  producers: ProducerTable,
  endOffset: number,
): Promise<void> {
  const segment = segments.at(segments.floorIndex(endOffset - 1));
  if (producers.size === 0 || segment === undefined || endOffset <= segment.baseOffset) return;
  if (context.world.clock.nowMs() - segment.modifiedMs >= recentMs) return;
  let from = 0;
  for (let back = offsetsBack; back > 0; back = back >> 2) {
    from = endOffset - back;
    if (segment.sizeInBytes - segment.offsetIndex.lookup(from) <= bytesMax) break;
  }
  const earlier = new Map<number, ProducerStateUpdate[]>();
  const visit = (b: Buffer, at: number): string | undefined => {
    if (batchLastOffset(b, at) >= endOffset) return stopScanSignal;
    const entry = hasProducerId(b, at) ? producers.get(recordBatch.producerId(b, at)) : undefined;
    if (entry === undefined) return undefined;
    const change = readProducerStateUpdate(b, at, recordBatch.baseOffset(b, at));
    if (change?.kind !== "data" || change.epoch !== entry.epoch) return undefined;
    earlier.set(change.producerId, [...(earlier.get(change.producerId) ?? []).slice(-earlierBatchesMax), change]);
    return undefined;
  };
  await scanFromOffset(context, segment, from, visit);
  for (const [producerId, changes] of earlier) producers.use(producerId)?.recall(changes);
}
