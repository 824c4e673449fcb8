/** DeleteTopics: by name or id. One RemoveTopicRecord for each topic also removes its partitions and configuration. */
import { configResourceType, errorCode, zeroUuid } from "@samsa/protocol";
import type { DeleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import type { DeleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { isRemoteStorageEnabled } from "../configuration/topic-config.ts";
import type { ApiError, ControllerOperation, ControllerState } from "../operation/control-operation.ts";
import { findDuplicates, keepLastPerKey } from "../operation/duplicates.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

/** A topic as the request identifies it. */
interface Named {
  readonly name: string | null;
  readonly topicId: string;
}

/** The first version with THROTTLING_QUOTA_EXCEEDED (KIP-599). */
const refusingVersion = 5;

export const deleteTopics: ControllerOperation<DeleteTopicsRequest, DeleteTopicsResponse> = {
  handle(state, request, context) {
    if (!state.config.deleteTopicEnable) {
      const code = context.apiVersion < 3 ? errorCode.INVALID_REQUEST : errorCode.TOPIC_DELETION_DISABLED;
      return { records: [], response: refuse(request, { code, message: "Topic deletion is disabled." }) };
    }
    const named = namedTopics(request);
    const mutations = state.mutationQuotas.ofRequest(state, context, refusingVersion);
    const records: MetadataRecord[] = [];
    const deleted = new Set<string>();
    const again = findDuplicates(named.map(keyOf));
    const responses = keepLastPerKey(named, keyOf).map((each) => {
      const found = validationError(again, each) ?? find(state, each);
      if ("code" in found) return result(each, found);
      if (deleted.has(found.topicId)) {
        const message = "The provided topic name maps to an ID that was already supplied.";
        return result(each, { code: errorCode.INVALID_REQUEST, message });
      }
      const overQuota = mutations.take(found.partitions);
      if (overQuota !== undefined) return result(found, overQuota);
      deleted.add(found.topicId);
      records.push({ type: "RemoveTopicRecord", version: 0, message: { topicId: found.topicId } });
      return result(found, undefined);
    });
    return { records, response: { throttleTimeMs: mutations.throttleTimeMs, responses } };
  },
  refuse,
};

function refuse(request: DeleteTopicsRequest, error: ApiError): DeleteTopicsResponse {
  return { throttleTimeMs: 0, responses: namedTopics(request).map((each) => result(each, error)) };
}

function result({ name, topicId }: Named, error: ApiError | undefined) {
  return { name, topicId, errorCode: error?.code ?? errorCode.NONE, errorMessage: error?.message ?? null };
}

/** Up to version 5 the request has a list of names, later a list of names or ids. */
function namedTopics(request: DeleteTopicsRequest): Named[] {
  return [...request.topicNames.map((name) => ({ name, topicId: zeroUuid })), ...request.topics];
}

/** An empty name is not the same as null. */
const keyOf = ({ name, topicId }: Named) => (name === null ? topicId : `${topicId} ${name}`);

function validationError(again: ReadonlySet<string>, each: Named): ApiError | undefined {
  const invalid = (message: string) => ({ code: errorCode.INVALID_REQUEST, message });
  if (each.name === null && each.topicId === zeroUuid) return invalid("Neither topic name nor id were specified.");
  if (each.name !== null && each.topicId !== zeroUuid) {
    return invalid("You may not specify both topic name and topic id.");
  }
  if (!again.has(keyOf(each))) return undefined;
  return invalid(each.name === null ? "Duplicate topic id." : "Duplicate topic name.");
}

const remoteLogMetadataTopic = "__remote_log_metadata";

const isTieredTopic = ({ image }: ControllerState, name: string): boolean =>
  isRemoteStorageEnabled(image.configurations.properties(configResourceType.topic, name));

function find(
  state: ControllerState,
  each: Named,
): { readonly name: string; readonly topicId: string; readonly partitions: number } | ApiError {
  const { topics } = state.image;
  const topic = each.name === null ? topics.topicById(each.topicId) : topics.topic(each.name);
  if (topic?.name === remoteLogMetadataTopic) {
    const tiered = [...topics.byName.keys()].find((name) => isTieredTopic(state, name));
    const message = `Topic ${tiered} uses remote storage, which needs ${remoteLogMetadataTopic}.`;
    if (tiered !== undefined) return { code: errorCode.INVALID_REQUEST, message };
  }
  if (topic !== undefined) return { name: topic.name, topicId: topic.id, partitions: topic.partitions.size };
  return each.name === null
    ? { code: errorCode.UNKNOWN_TOPIC_ID, message: "This server does not host this topic ID." }
    : { code: errorCode.UNKNOWN_TOPIC_OR_PARTITION, message: "This server does not host this topic-partition." };
}
