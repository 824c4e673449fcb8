/** CreatePartitions: adds partitions to existing topics, with the same number of replicas as before. */

import { configResourceType, errorCode } from "@samsa/protocol";
import type {
  CreatePartitionsRequest,
  CreatePartitionsRequestCreatePartitionsTopic,
} from "@samsa/protocol/messages/create-partitions-request";
import type { CreatePartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { hasStrictKeys } from "../features/strict-keys.ts";
import type { TopicImage } from "../image/topics-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import { findDuplicates, keepLastPerKey } from "../operation/duplicates.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import {
  manualAssignmentError,
  manualAssignmentLeaderError,
  newPartitionRecord,
  type PartitionPlacement,
  placePartitions,
} from "../replicas/partition-assignment.ts";

const isRepeated = { code: errorCode.INVALID_REQUEST, message: "Duplicate topic name." };
const noSuchTopic = { code: errorCode.UNKNOWN_TOPIC_OR_PARTITION, message: null };

/** The first version with THROTTLING_QUOTA_EXCEEDED (KIP-599). */
const refusingVersion = 3;

export const createPartitions: ControllerOperation<CreatePartitionsRequest, CreatePartitionsResponse> = {
  handle(state, request, context) {
    const mutations = state.mutationQuotas.ofRequest(state, context, refusingVersion);
    const again = findDuplicates(request.topics.map(nameOf));
    const records: MetadataRecord[] = [];
    const results: CreatePartitionsResponse["results"] = [];
    for (const topic of uniqueTopics(request)) {
      const room = recordsPerRequestMax - records.length;
      const created = again.has(topic.name) ? isRepeated : addPartitions(state, topic, room);
      const error = "code" in created ? created : mutations.take(created.records.length);
      if (error === undefined && "records" in created) records.push(...created.records);
      results.push(result(topic.name, error));
    }
    return {
      records: request.validateOnly ? [] : records,
      response: { throttleTimeMs: mutations.throttleTimeMs, results },
    };
  },
  refuse,
};

function refuse(request: CreatePartitionsRequest, error: ApiError): CreatePartitionsResponse {
  return { throttleTimeMs: 0, results: uniqueTopics(request).map((topic) => result(topic.name, error)) };
}

function result(name: string, error: ApiError | undefined) {
  return { name, errorCode: error?.code ?? errorCode.NONE, errorMessage: error?.message ?? null };
}

/** Removes duplicate names. */
function uniqueTopics(request: CreatePartitionsRequest): CreatePartitionsRequestCreatePartitionsTopic[] {
  return keepLastPerKey(request.topics, nameOf);
}

const nameOf = ({ name }: CreatePartitionsRequestCreatePartitionsTopic) => name;

function addPartitions(
  state: ControllerState,
  request: CreatePartitionsRequestCreatePartitionsTopic,
  room: number,
): { records: MetadataRecord[] } | ApiError {
  const topic = state.image.topics.topic(request.name);
  if (topic === undefined) return noSuchTopic;
  const first = topic.partitions.size;
  const error = countError(topic, request, room) ?? strictKeysError(state, topic);
  if (error !== undefined) return error;
  const replicationFactor = topic.partitions.get(0)?.replicas.length ?? 1;
  const assignment =
    request.assignments === null
      ? placePartitions(state, { partitions: request.count - first, replicationFactor })
      : manualAssignment(state, request.assignments, { first, replicationFactor });
  if (assignment.error !== undefined) return assignment.error;
  const { cluster } = state.image;
  return {
    records: assignment.replicas.map((each, index) => newPartitionRecord(cluster, topic.id, first + index, each)),
  };
}

function strictKeysError({ image }: ControllerState, { name }: TopicImage): ApiError | undefined {
  if (!hasStrictKeys(image.configurations.properties(configResourceType.topic, name))) return undefined;
  const message = `The topic ${name} has samsa.key.index=strict, and new partitions would move its keys. Set samsa.key.index=on first; reads by key then ask all partitions.`;
  return { code: errorCode.INVALID_PARTITIONS, message };
}

/** `room`: how many more records this request may write. */
function countError(
  topic: TopicImage,
  request: CreatePartitionsRequestCreatePartitionsTopic,
  room: number,
): ApiError | undefined {
  const existing = topic.partitions.size;
  const code = errorCode.INVALID_PARTITIONS;
  if (request.count === existing) return { code, message: `Topic already has ${existing} partition(s).` };
  if (request.count < existing) {
    const message = `The topic ${topic.name} currently has ${existing} partition(s); ${request.count} would not be an increase.`;
    return { code, message };
  }
  const additional = request.count - existing;
  if (request.assignments === null || request.assignments.length === additional) {
    return additional <= room ? undefined : recordsTooLargeError;
  }
  const given = `only ${request.assignments.length} assignment(s) were specified.`;
  const message = `Attempted to add ${additional} additional partition(s), but ${given}`;
  return { code: errorCode.INVALID_REPLICA_ASSIGNMENT, message };
}

function manualAssignment(
  state: ControllerState,
  assignments: readonly { readonly brokerIds: readonly number[] }[],
  { first, replicationFactor }: { first: number; replicationFactor: number },
): PartitionPlacement {
  const { cluster } = state.image;
  for (const [index, { brokerIds }] of assignments.entries()) {
    const error =
      manualAssignmentError(cluster, brokerIds, replicationFactor) ??
      manualAssignmentLeaderError(cluster, brokerIds, first + index);
    if (error !== undefined) return { error };
  }
  return { replicas: assignments.map(({ brokerIds }) => brokerIds) };
}
