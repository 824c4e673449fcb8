/**
 * CreateTopics: validates names, configurations and assignments topic by topic, and creates the valid ones in one
 * atomic batch.
 *
 * Invariant: the records of a topic are its TopicRecord, then its ConfigRecords, then its PartitionRecords.
 */

import { errorCode, randomUuid, zeroUuid } from "@samsa/protocol";
import type {
  CreateTopicsRequest,
  CreateTopicsRequestCreatableTopic,
} from "@samsa/protocol/messages/create-topics-request";
import type {
  CreateTopicsResponse,
  CreateTopicsResponseCreatableTopicResult,
} from "@samsa/protocol/messages/create-topics-response";
import { createdTopicConfigs, withAutomaticMinInSync } from "../configuration/describe-configs.ts";
import { keyIndexKey } from "../configuration/keys/key-index-key.ts";
import { effectiveTopicConfigValue } from "../configuration/topic-config.ts";
import { newTopicConfigRecords } from "../configuration-changes/configuration-control.ts";
import { allEnforceStrictKeys, hasStrictKeys } from "../features/strict-keys.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  type RequestContext,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import { findDuplicates, keepLastPerKey } from "../operation/duplicates.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import {
  clusterMetadataTopic,
  hasTopicCollisionCharacters,
  invalidTopicNameReason,
  topicNameCollisionKey,
} from "../operation/topic-name.ts";
import type { ControllerMutationQuota } from "../quotas/mutation-quotas.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import {
  defaultReplicationFactor,
  manualAssignmentError,
  manualAssignmentLeaderError,
  newPartitionRecord,
  type PartitionPlacement,
  placePartitions,
} from "../replicas/partition-assignment.ts";
import { extractTopicIdentity } from "./recovered-topic.ts";

/** The first version with THROTTLING_QUOTA_EXCEEDED (KIP-599). */
const refusingVersion = 6;

export const createTopics: ControllerOperation<CreateTopicsRequest, CreateTopicsResponse> = {
  handle(state, request, context) {
    if (totalPartitions(state, request) > recordsPerRequestMax) {
      const message = "Excessively large number of partitions per request.";
      return { records: [], response: refuse(request, { code: errorCode.POLICY_VIOLATION, message }) };
    }
    const records: MetadataRecord[] = [];
    const taken = namesByCollisionKey(state, request);
    const byLowerCase = namesByLowerCase(state);
    const again = findDuplicates(request.topics.map(nameOf));
    const mutations = state.mutationQuotas.ofRequest(state, context, refusingVersion);
    const creation = { described: configDescriber(state), mutations, context };
    const topics = uniqueTopics(request).map((topic) => {
      const created =
        requestError(again, topic) ??
        nameError(state, topic, taken) ??
        caseError(topic, byLowerCase) ??
        createTopic(state, topic, creation);
      if ("code" in created) return failure(topic.name, created);
      byLowerCase?.set(topic.name.toLowerCase(), topic.name);
      records.push(...created.records);
      return created.result;
    });
    if (records.length > recordsPerRequestMax) {
      return { records: [], response: refuse(request, recordsTooLargeError) };
    }
    return {
      records: request.validateOnly ? [] : records,
      response: { throttleTimeMs: mutations.throttleTimeMs, topics },
    };
  },
  refuse,
};

function refuse(request: CreateTopicsRequest, error: ApiError): CreateTopicsResponse {
  return { throttleTimeMs: 0, topics: uniqueTopics(request).map((topic) => failure(topic.name, error)) };
}

function failure(name: string, error: ApiError): CreateTopicsResponseCreatableTopicResult {
  return {
    name,
    topicId: zeroUuid,
    errorCode: error.code,
    errorMessage: error.message,
    topicConfigErrorCode: errorCode.NONE,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  };
}

function totalPartitions(state: ControllerState, request: CreateTopicsRequest): number {
  let total = 0;
  for (const { assignments, numPartitions } of request.topics) {
    if (assignments.length > 0) total += assignments.length;
    else total += numPartitions === -1 ? state.config.defaultPartitions : Math.max(0, numPartitions);
  }
  return total;
}

/** Removes duplicate names. */
function uniqueTopics(request: CreateTopicsRequest): CreateTopicsRequestCreatableTopic[] {
  return keepLastPerKey(request.topics, nameOf);
}

const nameOf = ({ name }: CreateTopicsRequestCreatableTopic) => name;

function requestError(again: ReadonlySet<string>, topic: CreateTopicsRequestCreatableTopic): ApiError | undefined {
  const code = errorCode.INVALID_REQUEST;
  if (again.has(topic.name)) return { code, message: "Duplicate topic name." };
  if (topic.name !== clusterMetadataTopic) return undefined;
  return { code, message: `Creation of internal topic ${clusterMetadataTopic} is prohibited.` };
}

/** Existing topics whose names may collide with one in the request, by collision key. */
function namesByCollisionKey(state: ControllerState, request: CreateTopicsRequest): ReadonlyMap<string, string> {
  const taken = new Map<string, string>();
  if (!request.topics.some((topic) => hasTopicCollisionCharacters(topic.name))) return taken;
  for (const name of state.image.topics.byName.keys()) {
    if (hasTopicCollisionCharacters(name)) taken.set(topicNameCollisionKey(name), name);
  }
  return taken;
}

function nameError(
  state: ControllerState,
  topic: CreateTopicsRequestCreatableTopic,
  taken: ReadonlyMap<string, string>,
): ApiError | undefined {
  if (state.image.topics.topic(topic.name) !== undefined) {
    return { code: errorCode.TOPIC_ALREADY_EXISTS, message: `Topic '${topic.name}' already exists.` };
  }
  const code = errorCode.INVALID_TOPIC_EXCEPTION;
  const colliding = hasTopicCollisionCharacters(topic.name) ? taken.get(topicNameCollisionKey(topic.name)) : undefined;
  if (colliding !== undefined) {
    return { code, message: `Topic '${topic.name}' collides with existing topic: ${colliding}` };
  }
  const message = invalidTopicNameReason(topic.name);
  return message === undefined ? undefined : { code, message };
}

/** Undefined if the file system distinguishes case. */
function namesByLowerCase({ config, image }: ControllerState): Map<string, string> | undefined {
  if (config.fileNamesIgnoreCase !== true) return undefined;
  return new Map([clusterMetadataTopic, ...image.topics.byName.keys()].map((name) => [name.toLowerCase(), name]));
}

function caseError(
  { name }: CreateTopicsRequestCreatableTopic,
  byLowerCase: ReadonlyMap<string, string> | undefined,
): ApiError | undefined {
  const other = byLowerCase?.get(name.toLowerCase());
  if (other === undefined) return undefined;
  const message = `Topic '${name}' collides with existing topic: ${other}. The file system of the log directory ignores case.`;
  return { code: errorCode.INVALID_TOPIC_EXCEPTION, message };
}

interface CreatedTopic {
  readonly records: readonly MetadataRecord[];
  readonly result: CreateTopicsResponseCreatableTopicResult;
}

type ConfigDescriber = (
  overrides: ReadonlyMap<string, string>,
  replicas: readonly number[],
) => CreateTopicsResponseCreatableTopicResult["configs"];

/** Describes a new topic's configuration for the response. The result for topics without overrides is computed once. */
function configDescriber(state: ControllerState): ConfigDescriber {
  const broker = effectiveNodeConfig(state.image.configurations, state.config);
  const plain = createdTopicConfigs(new Map(), broker);
  return (overrides, replicas) => {
    const rows = overrides.size === 0 ? plain : createdTopicConfigs(overrides, broker);
    return withAutomaticMinInSync(rows, overrides, broker, [{ replicas, addingReplicas: [] }]);
  };
}

interface Creation {
  readonly described: ConfigDescriber;
  readonly mutations: ControllerMutationQuota;
  readonly context: RequestContext;
}

function createTopic(
  state: ControllerState,
  topic: CreateTopicsRequestCreatableTopic,
  { described, mutations, context }: Creation,
): CreatedTopic | ApiError {
  const configs = topicConfigs(topic);
  if ("code" in configs) return configs;
  const identity = extractTopicIdentity(configs, state, context);
  if (identity !== undefined && "code" in identity) return identity;
  if (isTieredByDefault(state, topic.name, configs)) configs.set(tieredKey, "true");
  // A recovered topic has records, and may lack its last partitions.
  const mayBeStrict = identity === undefined && allEnforceStrictKeys(state.image.cluster);
  if (hasStrictKeys(configs) && !mayBeStrict) configs.set(keyIndexKey, "on");
  const configChange = newTopicConfigRecords(state, topic.name, configs);
  if (configChange.error !== undefined) return configChange.error;
  const assignment = topic.assignments.length > 0 ? manualAssignment(state, topic) : automaticAssignment(state, topic);
  if (assignment.error !== undefined) return assignment.error;
  const { replicas } = assignment;
  const overQuota = mutations.take(replicas.length);
  if (overQuota !== undefined) return overQuota;
  const { topicId, leaderEpoch } = identity ?? { topicId: newTopicId(state), leaderEpoch: 0 };
  const hasDefaultReplicas = topic.replicationFactor === -1 && topic.assignments.length === 0;
  return {
    records: [
      { type: "TopicRecord", version: 0, message: { name: topic.name, topicId, hasDefaultReplicas } },
      ...configChange.records,
      ...replicas.map((each, index) => newPartitionRecord(state.image.cluster, topicId, index, each, leaderEpoch)),
    ],
    result: {
      name: topic.name,
      topicId,
      errorCode: errorCode.NONE,
      errorMessage: null,
      topicConfigErrorCode: errorCode.NONE,
      numPartitions: replicas.length,
      replicationFactor: replicas[0]?.length ?? 0,
      configs: described(configs, replicas[0] ?? []),
    },
  };
}

const tieredKey = "remote.storage.enable";

/** A diskless node downloads its directory at each start, so old segments should not be in it. */
function isTieredByDefault(state: ControllerState, name: string, configs: ReadonlyMap<string, string>): boolean {
  if (state.config.isDiskless !== true || configs.has(tieredKey) || name.startsWith("__")) return false;
  const broker = effectiveNodeConfig(state.image.configurations, state.config);
  const policy = effectiveTopicConfigValue("cleanup.policy", configs, broker);
  return broker.boolean("remote.log.storage.system.enable") && !(Array.isArray(policy) && policy.includes("compact"));
}

function topicConfigs(topic: CreateTopicsRequestCreatableTopic): Map<string, string> | ApiError {
  const configs = new Map<string, string>();
  const withoutValue: string[] = [];
  for (const { name, value } of topic.configs) {
    if (value === null) withoutValue.push(name);
    else configs.set(name, value);
  }
  if (withoutValue.length === 0) return configs;
  const message = `Null value not supported for topic configs: ${withoutValue.join(",")}`;
  return { code: errorCode.INVALID_CONFIG, message };
}

function automaticAssignment(state: ControllerState, topic: CreateTopicsRequestCreatableTopic): PartitionPlacement {
  const { numPartitions, replicationFactor } = topic;
  if (replicationFactor < -1 || replicationFactor === 0) {
    const message = "Replication factor must be larger than 0, or -1 to use the default value.";
    return { error: { code: errorCode.INVALID_REPLICATION_FACTOR, message } };
  }
  if (numPartitions < -1 || numPartitions === 0) {
    const message = "Number of partitions was set to an invalid non-positive value.";
    return { error: { code: errorCode.INVALID_PARTITIONS, message } };
  }
  const requested = {
    partitions: numPartitions === -1 ? state.config.defaultPartitions : numPartitions,
    replicationFactor: replicationFactor === -1 ? defaultReplicationFactor(state) : replicationFactor,
  };
  const placed = placePartitions(state, requested);
  if (placed.error === undefined) return placed;
  const message = `Unable to replicate the partition ${requested.replicationFactor} time(s): ${placed.error.message}`;
  return { error: { ...placed.error, message } };
}

function manualAssignment(state: ControllerState, topic: CreateTopicsRequestCreatableTopic): PartitionPlacement {
  const refused = (code: number, message: string) => ({ error: { code, message } });
  const { INVALID_REQUEST, INVALID_REPLICA_ASSIGNMENT } = errorCode;
  const specified = (what: string) => `A manual partition assignment was specified, but ${what} was not set to -1.`;
  if (topic.replicationFactor !== -1) return refused(INVALID_REQUEST, specified("replication factor"));
  if (topic.numPartitions !== -1) return refused(INVALID_REQUEST, specified("numPartitions"));
  const byIndex = new Map<number, readonly number[]>();
  let replicationFactor: number | undefined;
  const { cluster } = state.image;
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (byIndex.has(partitionIndex)) {
      const message = `Found multiple manual partition assignments for partition ${partitionIndex}`;
      return refused(INVALID_REPLICA_ASSIGNMENT, message);
    }
    const error =
      manualAssignmentError(cluster, brokerIds, replicationFactor) ??
      manualAssignmentLeaderError(cluster, brokerIds, partitionIndex);
    if (error !== undefined) return { error };
    replicationFactor = brokerIds.length;
    byIndex.set(partitionIndex, brokerIds);
  }
  const replicas = Array.from({ length: byIndex.size }, (_, index) => byIndex.get(index));
  if (replicas.every((each) => each !== undefined)) return { replicas };
  return refused(INVALID_REPLICA_ASSIGNMENT, "partitions should be a consecutive 0-based integer sequence");
}

function newTopicId(state: ControllerState): string {
  let topicId = randomUuid(state.random.bytes(16));
  while (state.image.topics.byId.has(topicId)) topicId = randomUuid(state.random.bytes(16));
  return topicId;
}
