/**
 * TxnOffsetCommit: commits offsets of a group as part of a transaction. They take effect when the transaction is
 * committed.
 */
import { errorCode, type Int64 } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation, RequestContext } from "../runtime/coordinator-operation.ts";
import {
  buildOffsetCommitRecords,
  type OffsetCommitTopicResponse,
  type TopicToCommit,
  topicErrorResponses,
} from "./topics-to-commit.ts";

export interface TransactionalOffsetsToCommit {
  readonly producerId: Int64;
  readonly producerEpoch: number;
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationIdOrMemberEpoch: number;
  readonly topics: readonly TopicToCommit[];
}

export const txnOffsetCommit: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  TransactionalOffsetsToCommit,
  OffsetCommitTopicResponse[]
> = {
  createsGroup: true,
  handle(state, request, context) {
    const { groupId, topics, producerId, producerEpoch } = request;
    const error = checkCommit(state, request, context);
    if (error !== errorCode.NONE) return { records: [], response: topicErrorResponses(topics, error) };
    const { records, topics: response } = buildOffsetCommitRecords(state, groupId, topics);
    return { records, response, producer: { producerId: Number(producerId), producerEpoch }, isDivisible: true };
  },
  refuse: ({ topics }, error) => topicErrorResponses(topics, error),
};

/** From this version on, producers know the error codes for missing groups and stale member epochs. */
const knowsEpochsVersion = 6;

function checkCommit(
  { groups }: GroupCoordinatorState,
  request: TransactionalOffsetsToCommit,
  { apiVersion }: RequestContext,
): number {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: epoch, topics } = request;
  const group = groups.get(groupId);
  const knowsEpochs = apiVersion >= knowsEpochsVersion;
  if (group === undefined) {
    if (epoch < 0) return errorCode.NONE;
    return knowsEpochs ? errorCode.GROUP_ID_NOT_FOUND : errorCode.ILLEGAL_GENERATION;
  }
  const claim = { memberId, instanceId: groupInstanceId, epoch, apiVersion, isTransactional: true };
  const error = group.checkCommit(claim, topics);
  return error === errorCode.STALE_MEMBER_EPOCH && !knowsEpochs ? errorCode.ILLEGAL_GENERATION : error;
}
