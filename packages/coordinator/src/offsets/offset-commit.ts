/**
 * OffsetCommit: commits offsets of a group, for one of its members or from outside. Creates the group if it does not
 * exist.
 */
import { errorCode, type Int64 } from "@samsa/protocol";
import { renewSessionAfterCommit } from "../classic-groups/renew-session-after-commit.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation, RequestContext } from "../runtime/coordinator-operation.ts";
import {
  buildOffsetCommitRecords,
  noExpiryTimestamp,
  type OffsetCommitTopicResponse,
  type TopicToCommit,
  topicErrorResponses,
} from "./topics-to-commit.ts";

export interface OffsetsToCommit {
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationIdOrMemberEpoch: number;
  /** -1: use the broker's retention time. */
  readonly retentionTimeMs: Int64;
  readonly topics: readonly TopicToCommit[];
}

/** From this version on, clients know the error code for a missing group. */
const missingGroupVersion = 9;

export const offsetCommit: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  OffsetsToCommit,
  OffsetCommitTopicResponse[]
> = {
  createsGroup: true,
  handle(state, request, context) {
    const { groupId, topics, retentionTimeMs, memberId } = request;
    const error = checkCommit(state, request, context);
    if (error !== errorCode.NONE) return { records: [], response: topicErrorResponses(topics, error) };
    renewSessionAfterCommit(state, groupId, memberId);
    const expireTimestampMs =
      retentionTimeMs === noExpiryTimestamp ? noExpiryTimestamp : state.services.nowMs() + Number(retentionTimeMs);
    const { records, topics: response } = buildOffsetCommitRecords(state, groupId, topics, expireTimestampMs);
    return { records, response, isDivisible: true };
  },
  refuse: ({ topics }, error) => topicErrorResponses(topics, error),
};

function checkCommit(
  { groups }: GroupCoordinatorState,
  request: OffsetsToCommit,
  { apiVersion }: RequestContext,
): number {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: epoch, topics } = request;
  const group = groups.get(groupId);
  if (group !== undefined) {
    const claim = { memberId, instanceId: groupInstanceId, epoch, apiVersion, isTransactional: false };
    return group.checkCommit(claim, topics);
  }
  if (epoch < 0) return errorCode.NONE;
  return apiVersion >= missingGroupVersion ? errorCode.GROUP_ID_NOT_FOUND : errorCode.ILLEGAL_GENERATION;
}
