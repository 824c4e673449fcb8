/**
 * OffsetFetch: returns the committed offsets of a group, for the requested partitions or all. The offset is -1 if there
 * is none, or if it was committed for a deleted topic with the same name.
 */
import { errorCode, zeroUuid } from "@samsa/protocol";
import type { OffsetFetchResponsePartitions } from "@samsa/protocol/messages/offset-fetch-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation, RequestContext } from "../runtime/coordinator-operation.ts";
import type { CommittedOffset } from "./offset-table.ts";

export interface OffsetsToFetch {
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  /** Null means all. */
  readonly topics: readonly TopicToFetch[] | null;
  /** Whether to return an error for offsets that an open transaction may change. */
  readonly requireStable: boolean;
}

interface TopicToFetch {
  readonly name: string;
  /** Zero matches any topic with the name. */
  readonly topicId: string;
  readonly partitionIndexes: readonly number[];
}

export interface FetchedOffsets {
  readonly errorCode: number;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: string;
    readonly partitions: readonly OffsetFetchResponsePartitions[];
  }[];
}

export const offsetFetch: CoordinatorOperation<GroupCoordinatorState, GroupRecord, OffsetsToFetch, FetchedOffsets> = {
  handle(state, request, context) {
    const error = checkFetch(state, request, context);
    if (error !== errorCode.NONE) return { records: [], response: { errorCode: error, topics: [] } };
    const topics = (request.topics ?? allTopics(state, request.groupId)).map(({ name, topicId, partitionIndexes }) => ({
      name,
      topicId,
      partitions: partitionIndexes.map((index) => fetched(state, request, { name, topicId, index })),
    }));
    return { records: [], response: { errorCode: errorCode.NONE, topics } };
  },
  refuse: (_request, error) => ({ errorCode: asReported(error), topics: [] }),
};

/** Consumers before Kafka 3.9 only look for the new coordinator on this error code. */
function asReported(error: number): number {
  return error === errorCode.COORDINATOR_NOT_AVAILABLE ? errorCode.NOT_COORDINATOR : error;
}

function checkFetch(
  { groups }: GroupCoordinatorState,
  request: OffsetsToFetch,
  { apiVersion }: RequestContext,
): number {
  const { groupId, memberId, memberEpoch: epoch } = request;
  const claim = { memberId: memberId ?? "", instanceId: null, epoch, apiVersion, isTransactional: false };
  return groups.get(groupId)?.checkFetch(claim) ?? errorCode.NONE;
}

function allTopics({ offsets, services }: GroupCoordinatorState, groupId: string): TopicToFetch[] {
  return Array.from(offsets.stable.ofGroup(groupId), ([name, partitions]) => ({
    name,
    topicId: services.image().topics.topic(name)?.id ?? zeroUuid,
    partitionIndexes: [...partitions.keys()],
  }));
}

function fetched(
  { offsets }: GroupCoordinatorState,
  { groupId, requireStable }: OffsetsToFetch,
  { name, topicId, index }: { readonly name: string; readonly topicId: string; readonly index: number },
): OffsetFetchResponsePartitions {
  const isUnstable = requireStable && offsets.isPending(groupId, name, index);
  const committed = isUnstable ? undefined : offsets.stable.get(groupId, name, index);
  const known = committed !== undefined && isOfTopic(committed, topicId) ? committed : noOffset;
  return {
    partitionIndex: index,
    committedOffset: known.offset,
    committedLeaderEpoch: known.leaderEpoch,
    metadata: known.metadata,
    errorCode: isUnstable ? errorCode.UNSTABLE_OFFSET_COMMIT : errorCode.NONE,
  };
}

const noOffset = { offset: -1, leaderEpoch: -1, metadata: "" };

/** Old records and requests have no topic id, so they match any topic with the name. */
function isOfTopic(committed: CommittedOffset, topicId: string): boolean {
  return committed.topicId === topicId || committed.topicId === zeroUuid || topicId === zeroUuid;
}
