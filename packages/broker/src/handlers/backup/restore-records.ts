/**
 * RestoreRecords (key 1013, Samsa's own): appends batches of a backup at their offsets, and waits for the in-sync
 * replicas. Version 0. The last request for a partition has its log start offset. A request without a topic id flushes
 * the broker's replicas of the internal topics and of `_schemas`, and gets the broker's epoch.
 *
 * Invariants: only topics that are being restored accept it; a repeated request appends nothing twice; a log that has
 * lost acknowledged batches refuses the next ones.
 */
import type { SharedBuffer } from "@samsa/env";
import { errorCode, ProtocolError, zeroUuid } from "@samsa/protocol";
import { type RestoreRecordsRequest, restoreRecordsRequest } from "@samsa/protocol/messages/restore-records-request";
import { restoreRecordsResponse } from "@samsa/protocol/messages/restore-records-response";
import { iterateStoredBatches, recordBatch } from "@samsa/protocol/records";
import { clusterResource } from "../../authorization/authorizer.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { defineHandler } from "../handler.ts";
import { DelayedProduce } from "../records/delayed-produce.ts";
import { waitForLowWatermark } from "../records/low-watermark.ts";
import { persistDisklessLogStartOffsets } from "../records/store-log-start-offsets.ts";

export const restoreRecordsHandler = defineHandler({
  name: "RESTORE_RECORDS",
  request: restoreRecordsRequest,
  response: restoreRecordsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_, refusal) => refusal,
  async handle(exchange, { backupHolds, config, partitions, world }) {
    const { request, frame } = exchange;
    if (request.topicId === zeroUuid) {
      const brokerEpoch = partitions.visible.cluster.broker(config.nodeId)?.epoch ?? -1;
      exchange.respond({ errorCode: await flushOffsetsAndSchemas(partitions), brokerEpoch });
      return;
    }
    const partition = partitions.getById(request.topicId, request.partitionIndex);
    if (partition === undefined) {
      const isKnown = partitions.visible.topics.topicById(request.topicId) !== undefined;
      exchange.respond({ errorCode: isKnown ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_ID });
      return;
    }
    const { log } = partition;
    if (log.isDiskFullForClients) {
      exchange.respond({ errorCode: errorCode.POLICY_VIOLATION, errorMessage: "The leader's disk is full." });
      return;
    }
    frame.retain();
    let error = await append(partition, request, frame).finally(() => frame.release());
    if (error === errorCode.NONE) {
      const replication = new DelayedProduce(world.clock, request.timeoutMs);
      error = await new Promise<number>((resolve) => replication.add(partition, log.logEndOffset, resolve));
      replication.end();
    }
    // A follower sends the start offset again in each round, so a backup of the standby only postpones it.
    const isHeld = log.config.isStandby && backupHolds.isHeld(partition.topic);
    const offset = isHeld ? -1 : Number(request.logStartOffset);
    if (error === errorCode.NONE && offset >= 0)
      error =
        (await finish(partition, request)) || (await persistDisklessLogStartOffsets({ world }, request.timeoutMs));
    if (error === errorCode.NONE && offset > 0)
      error = await waitForLowWatermark(world.clock, { partition, offset, timeoutMs: request.timeoutMs });
    exchange.respond({ errorCode: error });
  },
});

async function append(
  partition: HostedPartition,
  request: RestoreRecordsRequest,
  owner: SharedBuffer,
): Promise<number> {
  const { log } = partition;
  await log.whenWritten();
  const error = partition.checkLeader(-1);
  if (error !== errorCode.NONE) return error;
  if (!log.config.isBeingRestored) return errorCode.POLICY_VIOLATION;
  if (log.logEndOffset < request.previousEndOffset || log.gapOffset !== undefined) return errorCode.OFFSET_OUT_OF_RANGE;
  if (partition.underMinInSyncReplicas) return errorCode.NOT_ENOUGH_REPLICAS;
  const records = missingBatches(request.batches, partition);
  if (records === undefined) return errorCode.CORRUPT_MESSAGE;
  return new Promise((resolve) => partition.appendRestored({ records, owner }, (result) => resolve(result.error)));
}

/** Returns the batches above the end of the log, with the leader's epoch; undefined if an offset is invalid. */
function missingBatches(batches: Buffer, { log, leaderEpoch }: HostedPartition): Buffer | undefined {
  let skippedBytes = 0;
  let isMissing = false;
  try {
    for (const { bytes, lastOffset, isLegacy } of iterateStoredBatches(batches)) {
      isMissing ||= lastOffset >= log.logEndOffset;
      if (!isMissing) skippedBytes += bytes.length;
      else if (!isLegacy) recordBatch.setPartitionLeaderEpoch(bytes, 0, leaderEpoch);
    }
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
  return batches.subarray(skippedBytes);
}

async function finish(partition: HostedPartition, { logStartOffset }: RestoreRecordsRequest): Promise<number> {
  try {
    await partition.log.incrementLogStartOffset(Number(logStartOffset));
    await partition.log.checkpointLogStartOffset();
  } catch {
    // The log or its directory has logged the reason.
    return errorCode.KAFKA_STORAGE_ERROR;
  }
  return flush(partition);
}

async function flushOffsetsAndSchemas(partitions: HostedPartitions): Promise<number> {
  for (const partition of [...partitions.all()]) {
    const { topic, failure } = partition.log;
    if (failure !== undefined || !(isInternalTopic(topic) || topic === "_schemas")) continue;
    const error = await flush(partition);
    if (error !== errorCode.NONE) return error;
  }
  return errorCode.NONE;
}

async function flush({ log }: HostedPartition): Promise<number> {
  const failure = await new Promise((resolve) => log.flush(resolve));
  return failure === undefined ? errorCode.NONE : errorCode.KAFKA_STORAGE_ERROR;
}
