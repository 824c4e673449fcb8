/**
 * What both ways to commit offsets have in common: creates a record for each accepted partition, and a result for every
 * partition.
 */
import { errorCode, type Int64, zeroUuid } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";

/** An existing topic with its current id. */
export interface TopicToCommit {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly PartitionToCommit[];
}

interface PartitionToCommit {
  readonly partitionIndex: number;
  readonly committedOffset: Int64;
  readonly committedLeaderEpoch: number;
  readonly committedMetadata: string | null;
}

export interface OffsetCommitTopicResponse {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
}

/** Offsets without an expiry timestamp expire by the broker's retention time. */
export const noExpiryTimestamp = -1;

export function buildOffsetCommitRecords(
  { services, settings }: GroupCoordinatorState,
  group: string,
  topics: readonly TopicToCommit[],
  expireTimestampMs = noExpiryTimestamp,
): { readonly records: GroupRecord[]; readonly topics: OffsetCommitTopicResponse[] } {
  const { offsetMetadataBytesMax } = settings();
  const commitTimestamp = services.nowMs();
  const records: GroupRecord[] = [];
  const responded = topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata }) => {
      const metadata = committedMetadata ?? "";
      // Kafka's limit is named after bytes, but counts UTF-16 units.
      if (metadata.length > offsetMetadataBytesMax)
        return { partitionIndex, errorCode: errorCode.OFFSET_METADATA_TOO_LARGE };
      records.push({
        type: "OffsetCommit",
        key: { group, topic: name, partition: partitionIndex },
        value: {
          offset: committedOffset,
          leaderEpoch: committedLeaderEpoch,
          metadata,
          commitTimestamp,
          expireTimestamp: expireTimestampMs,
          topicId,
        },
      });
      return { partitionIndex, errorCode: errorCode.NONE };
    }),
  }));
  return { records, topics: responded };
}

export function topicErrorResponses(
  topics: readonly {
    readonly name: string;
    readonly topicId?: string;
    readonly partitions: readonly { readonly partitionIndex: number }[];
  }[],
  error: number,
): OffsetCommitTopicResponse[] {
  return topics.map(({ name, topicId = zeroUuid, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })),
  }));
}
