/**
 * What both ways to commit offsets have in common: creates a record for each accepted partition, and a result for every
 * partition.
 */
import { errorCode, type Int64, zeroUuid } from "@samsa/protocol";
import type { GroupState } from "../group-coordinator/group-state.ts";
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

export interface TopicResponse {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
}

/** Offsets without an expiry timestamp expire by the broker's retention time. */
export const noExpiry = -1;

export function recordsOf(
  { services, settings }: GroupState,
  group: string,
  topics: readonly TopicToCommit[],
  expireTimestampMs = noExpiry,
): { readonly records: GroupRecord[]; readonly topics: TopicResponse[] } {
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
): TopicResponse[] {
  return topics.map(({ name, topicId = zeroUuid, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })),
  }));
}
