/**
 * AlterShareGroupOffsets, first part: records that the partitions get new state, which starts at the requested offsets.
 * Creates the group if it does not exist.
 */
import { errorCode, zeroUuid } from "@samsa/protocol";
import type { AlterShareGroupOffsetsRequest } from "@samsa/protocol/messages/alter-share-group-offsets-request";
import type { AlterShareGroupOffsetsResponse } from "@samsa/protocol/messages/alter-share-group-offsets-response";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../../groups/api-error.ts";
import type { GroupRecord } from "../../groups/group-record.ts";
import type { CoordinatorOperation } from "../../runtime/coordinator-operation.ts";
import { int64ToOffset } from "../../share-state/share-state-record.ts";
import type { SharePartitionKey } from "../../share-state/share-state-store.ts";
import { ShareGroup } from "../share-group.ts";
import {
  initializingPartitionsRecord,
  type SharePartitionToInitialize,
} from "../states/initialize-missing-share-states.ts";
import type { TopicWithShareState } from "../states/state-topics.ts";
import { findShareGroupOrError, unknownPartitionError } from "./administered-group.ts";

export interface AlterShareOffsetsResult {
  /** The response if all state can be initialized. */
  readonly response: AlterShareGroupOffsetsResponse;
  readonly newStates: readonly SharePartitionToInitialize[];
}

export const alterShareOffsets: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  AlterShareGroupOffsetsRequest,
  AlterShareOffsetsResult
> = {
  createsGroup: true,
  handle(state, { groupId, topics }) {
    const group = findShareGroupOrError(state, groupId) ?? new ShareGroup(groupId);
    if (isApiError(group)) return { records: [], response: refused(group) };
    const image = state.services.image();
    const altered = new Map<string, TopicWithShareState>();
    const newStates: SharePartitionToInitialize[] = [];
    const responses = topics.map(({ topicName, partitions }) => {
      const topic = image.topics.topic(topicName);
      const known = partitions.filter(({ partitionIndex }) => topic?.partitions.has(partitionIndex) === true);
      const startOffsets = new Map(known.map(({ partitionIndex, startOffset }) => [partitionIndex, startOffset]));
      if (topic !== undefined && known.length > 0) {
        altered.set(topic.id, { name: topicName, partitions: new Set(startOffsets.keys()) });
        for (const [partition, startOffset] of startOffsets) {
          const key = { groupId, topicId: topic.id, partition };
          newStates.push({ ...key, stateEpoch: group.epoch, startOffset: int64ToOffset(startOffset) });
        }
      }
      return {
        topicName,
        topicId: topic?.id ?? zeroUuid,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          ...(startOffsets.has(partitionIndex) ? fine : unknownPartitionError),
        })),
      };
    });
    const records = altered.size === 0 ? [] : [initializingPartitionsRecord(state, group, altered)];
    return { records, response: { response: { ...nothing, responses }, newStates } };
  },
  refuse: (_request, code) => refused({ code, message: null }),
};

const fine = { errorCode: errorCode.NONE, errorMessage: null };
const nothing: AlterShareGroupOffsetsResponse = { throttleTimeMs: 0, ...fine, responses: [] };

function refused({ code, message }: ApiError): AlterShareOffsetsResult {
  return { response: { ...nothing, errorCode: code, errorMessage: message }, newStates: [] };
}

/** Returns the response if the state of these partitions could not be initialized. */
export function withInitializationErrors(
  response: AlterShareGroupOffsetsResponse,
  errors: ReadonlyMap<SharePartitionKey, number>,
): AlterShareGroupOffsetsResponse {
  const byTopic = Map.groupBy(errors, ([{ topicId }]) => topicId);
  const errorOf = (topicId: string, index: number): number | undefined =>
    byTopic.get(topicId)?.find(([{ partition }]) => partition === index)?.[1];
  const responses = response.responses.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((responded) => {
      const error = errorOf(topic.topicId, responded.partitionIndex);
      return error === undefined ? responded : { ...responded, errorCode: error };
    }),
  }));
  return { ...response, responses };
}
