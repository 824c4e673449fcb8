/**
 * Writes the batches of one partition to its leader, at their offsets.
 *
 * Invariants: the log ends at or above the end offset of the backup; no transaction stays open; no producer of
 * the cluster has or gets one of the producer ids, so that its batches cannot count as duplicates.
 */
import { KafkaError } from "@samsa/client";
import { remappedProducerIdBase } from "@samsa/metadata/configuration";
import { restoreRecordsRequest } from "@samsa/protocol/messages/restore-records-request";
import { restoreRecordsResponse } from "@samsa/protocol/messages/restore-records-response";
import { buildControlBatch, buildRecordBatch, iterateStoredBatches, recordBatch } from "@samsa/protocol/records";
import { StartError } from "../calling/start-error.ts";
import type { BackupClient } from "./backup-client.ts";
import type { BackupLocation } from "./backup-location.ts";
import type { ConcurrentTransferRunner } from "./concurrent-transfer.ts";
import type { PartitionBackup } from "./manifest.ts";

export interface RestoreContext {
  readonly client: BackupClient;
  readonly location: Pick<BackupLocation, "readRecords">;
  readonly transfer: Pick<ConcurrentTransferRunner, "add">;
  /** The cluster had given out the producer ids below this one before the restore. */
  readonly usedProducerIds: number;
}

export interface PartitionToRestore extends PartitionBackup {
  readonly topic: string;
  /** The id of the new topic. */
  readonly topicId: string;
  readonly partition: number;
  readonly connectorsToPause: readonly string[];
}

export const restoreRecordsApi = { request: restoreRecordsRequest, response: restoreRecordsResponse };
export const pausedState = JSON.stringify({ state: "PAUSED", "state.v2": "PAUSED" });

/** Resolves with the end of the log, and the number of transactions that were open, and are aborted. */
export async function restorePartition(
  context: RestoreContext,
  saved: PartitionToRestore,
): Promise<{ endOffset: number; aborted: number }> {
  const { client, location, transfer, usedProducerIds } = context;
  const { topic, startOffset } = saved;
  let endOffset = 0;
  const send = async (batches: Buffer, nextOffset: number, logStartOffset = -1): Promise<void> => {
    await sendBatches(client, saved, { batches, previousEndOffset: endOffset, logStartOffset });
    endOffset = nextOffset;
  };
  /** The epochs of the producers with an open transaction. */
  const open = new Map<number, number>();
  for (const object of saved.objects) {
    const batches = await location.readRecords(object, topic);
    let deletedBytes = 0;
    let nextOffset = endOffset;
    for (const { bytes, lastOffset, isLegacy } of iterateStoredBatches(batches)) {
      if (lastOffset < startOffset) deletedBytes += bytes.length;
      else {
        nextOffset = lastOffset + 1;
        if (!isLegacy) prepareBatch(bytes, usedProducerIds, open);
      }
    }
    await send(batches.subarray(deletedBytes), nextOffset);
    transfer.add(batches.length);
  }
  const timestamp = Math.floor(client.cluster.world.clock.nowMs());
  const last: Buffer[] = [];
  // A batch without records, as compaction leaves them, moves the end of the log.
  if (endOffset < saved.endOffset)
    last.push(buildRecordBatch({ records: [], baseOffset: saved.endOffset - 1, lastOffsetDelta: 0 }));
  let baseOffset = saved.endOffset;
  for (const [producerId, producerEpoch] of open) {
    const records = [{ type: "ABORT", message: { coordinatorEpoch: 0 } }] as const;
    const producer = { producerId, producerEpoch, isTransactional: true };
    last.push(buildControlBatch({ records, timestamp, baseOffset: baseOffset++, ...producer }));
  }
  for (const name of saved.connectorsToPause) {
    const records = [{ timestamp, key: Buffer.from(`target-state-${name}`), value: Buffer.from(pausedState) }];
    last.push(buildRecordBatch({ records, baseOffset: baseOffset++ }));
  }
  await send(Buffer.concat(last), baseOffset, startOffset);
  return { endOffset, aborted: open.size };
}

/** Rejects if the partition has lost records since it was written. Repeats the start offset for a new leader. */
export function checkRestoredPartition(
  client: BackupClient,
  saved: PartitionToRestore,
  endOffset: number,
): Promise<void> {
  return sendBatches(client, saved, {
    batches: Buffer.alloc(0),
    previousEndOffset: endOffset,
    logStartOffset: saved.startOffset,
  });
}

async function sendBatches(
  client: BackupClient,
  saved: PartitionToRestore,
  content: { readonly batches: Buffer; readonly previousEndOffset: number; readonly logStartOffset: number },
): Promise<void> {
  const { topic, topicId, partition } = saved;
  const message = { topicId, partitionIndex: partition, timeoutMs: client.timeoutMs, ...content };
  await client.send(`restoring ${topic}-${partition}`, saved, restoreRecordsApi, message).catch((error: unknown) => {
    if (!KafkaError.is(error) || error.code !== "OFFSET_OUT_OF_RANGE") throw error;
    throw new StartError(`${topic}-${partition} has lost restored records, perhaps in a power failure.`);
  });
}

/** Moves a producer id below `usedProducerIds`, and tracks the open transactions in `open`. */
export function prepareBatch(batch: Buffer, usedProducerIds: number, open?: Map<number, number>): void {
  const savedId = recordBatch.producerId(batch, 0);
  if (savedId < 0) return;
  const producerId = savedId < usedProducerIds ? savedId + remappedProducerIdBase : savedId;
  if (producerId !== savedId) {
    recordBatch.setProducerId(batch, 0, producerId);
    recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  }
  if (open === undefined || !recordBatch.isTransactional(batch, 0)) return;
  if (!recordBatch.isControl(batch, 0)) open.set(producerId, recordBatch.producerEpoch(batch, 0));
  // Compaction can leave a control batch without its marker.
  else if (recordBatch.recordCount(batch, 0) > 0) open.delete(producerId);
}
