/**
 * DeleteShareGroupOffsets, both parts: records that a share group's state for some topics is being deleted, and later
 * that it is gone.
 */
import { errorCode, zeroUuid } from "@samsa/protocol";
import type { DeleteShareGroupOffsetsRequest } from "@samsa/protocol/messages/delete-share-group-offsets-request";
import type {
  DeleteShareGroupOffsetsResponse,
  DeleteShareGroupOffsetsResponseTopic,
} from "@samsa/protocol/messages/delete-share-group-offsets-response";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../../groups/api-error.ts";
import type { GroupRecord } from "../../groups/group-record.ts";
import type { CoordinatorOperation } from "../../runtime/coordinator-operation.ts";
import type { SharePartitionKey } from "../../share-state/share-state-store.ts";
import { ShareGroup } from "../share-group.ts";
import { listAllPartitionsOfTopics } from "../states/begin-deletion.ts";
import { listSharePartitionKeys, statePartitionMetadataRecord } from "../states/state-topics.ts";
import { findShareGroupOrError, unknownPartitionError } from "./administered-group.ts";

export interface DeleteShareOffsetsResult {
  /** The error of the whole request, or the results of topics without anything to delete. */
  readonly response: DeleteShareGroupOffsetsResponse;
  readonly topics: readonly TopicToDelete[];
}

interface TopicToDelete {
  readonly topicId: string;
  readonly topicName: string;
  readonly states: readonly SharePartitionKey[];
}

export const deleteShareOffsets: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  DeleteShareGroupOffsetsRequest,
  DeleteShareOffsetsResult
> = {
  handle(state, { groupId, topics: named }) {
    const missing = { code: errorCode.GROUP_ID_NOT_FOUND, message: `Group ${groupId} not found.` };
    const group = findShareGroupOrError(state, groupId) ?? missing;
    if (isApiError(group)) return { records: [], response: refused(group) };
    const { states } = group;
    if (states === undefined) return { records: [], response: { response: nothing, topics: [] } };
    const image = state.services.image();
    const topics: TopicToDelete[] = [];
    const responses: DeleteShareGroupOffsetsResponseTopic[] = [];
    for (const topicName of new Set(named.map((topic) => topic.topicName))) {
      const topicId = image.topics.topic(topicName)?.id;
      const initialized = states.initialized.get(topicId ?? "");
      // Retries an earlier deletion that was not completed.
      const left = states.deleting.has(topicId ?? "") ? listAllPartitionsOfTopics(state, [topicId ?? ""]) : undefined;
      const toDelete = initialized === undefined ? left : new Map([[topicId ?? "", initialized]]);
      if (topicId === undefined) responses.push({ topicName, topicId: zeroUuid, ...unknownPartitionError });
      else if (toDelete === undefined) responses.push({ topicName, topicId: zeroUuid, ...nothingToDelete });
      else topics.push({ topicId, topicName, states: listSharePartitionKeys(groupId, toDelete) });
    }
    const ids = new Set(topics.map(({ topicId }) => topicId));
    const initialized = new Map([...states.initialized].filter(([topicId]) => !ids.has(topicId)));
    const next = { ...states, initialized, deleting: new Set([...states.deleting, ...ids]) };
    const records = topics.length === 0 ? [] : [statePartitionMetadataRecord(groupId, next, image)];
    return { records, response: { response: { ...nothing, responses }, topics } };
  },
  refuse: (_request, code) => refused({ code, message: null }),
};

export interface DeletedShareOffsetTopics {
  readonly groupId: string;
  readonly topicIds: ReadonlySet<string>;
}

/** The response is an error code. */
export const recordDeletedShareOffsets: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  DeletedShareOffsetTopics,
  number
> = {
  handle({ groups, services }, { groupId, topicIds }) {
    const group = groups.get(groupId);
    const states = group instanceof ShareGroup ? group.states : undefined;
    if (states === undefined || topicIds.size === 0) return { records: [], response: errorCode.NONE };
    const deleting = new Set([...states.deleting].filter((topicId) => !topicIds.has(topicId)));
    const next = { ...states, deleting };
    return { records: [statePartitionMetadataRecord(groupId, next, services.image())], response: errorCode.NONE };
  },
  refuse: (_topics, error) => error,
};

const nothingToDelete = {
  errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: "There is no offset information to delete.",
};

const nothing: DeleteShareGroupOffsetsResponse = {
  throttleTimeMs: 0,
  errorCode: errorCode.NONE,
  errorMessage: null,
  responses: [],
};

function refused({ code, message }: ApiError): DeleteShareOffsetsResult {
  return { response: { ...nothing, errorCode: code, errorMessage: message }, topics: [] };
}
