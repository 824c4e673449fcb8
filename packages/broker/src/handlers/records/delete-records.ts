/**
 * DeleteRecords (key 21): raises the log start offset of partitions (KIP-107). Versions 0 to 2; offset -1 is the high
 * watermark.
 *
 * 2: flexible. Refused for internal topics and topics whose only policy is compaction; those without any policy are
 * allowed. Records below the start offset are no longer served; segments that lie completely below it are deleted.
 */
import { errorCode } from "@samsa/protocol";
import { type DeleteRecordsRequest, deleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import { deleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { missingPartitionErrorCode } from "../../topics/missing-partition.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";
import { waitForLowWatermark } from "./low-watermark.ts";
import { persistDisklessLogStartOffsets } from "./store-log-start-offsets.ts";

const highWatermarkOffset = -1;
const unknownLowWatermark = -1;

type PartitionDeletion = DeleteRecordsRequest["topics"][number]["partitions"][number];

export const deleteRecordsHandler = defineHandler({
  name: "DELETE_RECORDS",
  request: deleteRecordsRequest,
  response: deleteRecordsResponse,
  versions: { lowest: 0, highest: 2 },
  authorize: "each item",
  async handle(exchange, services) {
    const topics = [...oncePerPartition(exchange.request)];
    exchange.respond({
      topics: await Promise.all(
        topics.map(async ([name, partitions]) => {
          const isPermitted = exchange.connection.allows("DELETE", { type: "TOPIC", name });
          const outcomes = Array.from(partitions.values(), (deletion) =>
            isPermitted
              ? deleteBefore(services, name, { ...deletion, timeoutMs: exchange.request.timeoutMs })
              : failed(deletion.partitionIndex, authorizationErrors.TOPIC.errorCode),
          );
          return { name, partitions: await Promise.all(outcomes) };
        }),
      ),
    });
  },
});

async function deleteBefore(
  services: NodeServices,
  topic: string,
  { partitionIndex, offset, timeoutMs }: PartitionDeletion & { readonly timeoutMs: number },
) {
  const partition = services.partitions.get(topic, partitionIndex);
  if (partition === undefined) {
    const named = { topic, partition: partitionIndex, usesTopicIds: false };
    return failed(partitionIndex, missingPartitionErrorCode(services, named));
  }
  if (isInternalTopic(topic)) return failed(partitionIndex, errorCode.INVALID_TOPIC_EXCEPTION);
  const leaderError = partition.checkLeader(-1);
  if (leaderError !== errorCode.NONE) return failed(partitionIndex, leaderError);
  const { log } = partition;
  if (log.config.cleanupCompact && !log.config.cleanupDelete) return failed(partitionIndex, errorCode.POLICY_VIOLATION);
  // Workers and streams applications delete a record after they have written its successor, which may lie above the
  // end of a running backup. The error is retriable, so clients wait for the backup, and no worker gives up.
  if (services.backupHolds.isHeld(topic)) return failed(partitionIndex, errorCode.OFFSET_NOT_AVAILABLE);
  const requested = offset === highWatermarkOffset ? log.highWatermark : offset;
  if (typeof requested !== "number" || requested < 0 || requested > log.highWatermark) {
    return failed(partitionIndex, errorCode.OFFSET_OUT_OF_RANGE);
  }
  try {
    await log.incrementLogStartOffset(requested);
    await log.checkpointLogStartOffset();
  } catch {
    // The log or its directory has logged the reason.
    return failed(partitionIndex, errorCode.KAFKA_STORAGE_ERROR);
  }
  const journalError = await persistDisklessLogStartOffsets(services, timeoutMs);
  if (journalError !== errorCode.NONE) return failed(partitionIndex, journalError);
  const replicaError = await waitForLowWatermark(services.world.clock, { partition, offset: requested, timeoutMs });
  if (replicaError !== errorCode.NONE) return failed(partitionIndex, replicaError);
  return { partitionIndex, lowWatermark: partition.lowWatermark, errorCode: errorCode.NONE };
}

function failed(partitionIndex: number, error: number) {
  return { partitionIndex, lowWatermark: unknownLowWatermark, errorCode: error };
}

/** When a partition is named more than once, the last entry counts. */
function oncePerPartition({ topics }: DeleteRecordsRequest): Map<string, Map<number, PartitionDeletion>> {
  const byTopic = new Map<string, Map<number, PartitionDeletion>>();
  for (const { name, partitions } of topics) {
    const byIndex = byTopic.get(name) ?? new Map<number, PartitionDeletion>();
    byTopic.set(name, byIndex);
    for (const partition of partitions) byIndex.set(partition.partitionIndex, partition);
  }
  return byTopic;
}
