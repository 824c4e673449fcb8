/**
 * Changes to dynamic configuration: validates them and makes the ConfigRecords. Brokers apply the values. What only a
 * broker can validate about itself was checked before (alter-configs-preprocess.ts).
 */

import { configResourceType, errorCode } from "@samsa/protocol";
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsRequestAlterConfigsResource,
} from "@samsa/protocol/messages/incremental-alter-configs-request";
import type { IncrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { firstDynamicConfigKeyError } from "../configuration/dynamic-broker-config.ts";
import {
  isMinInSyncAutoEnabled,
  minInSyncAutoKey,
  minInSyncReplicasKey,
} from "../configuration/keys/min-insync-keys.ts";
import { topicConfigsError } from "../configuration/topic-config.ts";
import { elrFeature } from "../features/feature-levels.ts";
import { hasStrictKeys } from "../features/strict-keys.ts";
import { configRecord } from "../image/configurations-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  type RequestContext,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import { invalidTopicNameReason } from "../operation/topic-name.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { clientMetricsConfigError } from "./client-metrics-config.ts";
import {
  alterConfigsResourceResponse,
  applyAlterConfigOperations,
  applyConfigChanges,
  type ConfigChanges,
} from "./configuration-operations.ts";
import { cordonedDirectoriesError } from "./cordoned-directories.ts";
import { groupConfigError } from "./group-config.ts";

const valueLengthMax = 32_767;

export const incrementalAlterConfigs: ControllerOperation<
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse
> = {
  handle(state, request, context) {
    const records: MetadataRecord[] = [];
    const responses = request.resources.map((resource) => {
      const altered = alterResource(state, resource, context);
      // Not `push(...records)`: a call cannot take a hundred thousand arguments.
      for (const record of altered.records ?? []) records.push(record);
      return alterConfigsResourceResponse(resource, altered.error);
    });
    if (records.length > recordsPerRequestMax) {
      return { records: [], response: refuse(request, recordsTooLargeError) };
    }
    return {
      records: request.validateOnly ? [] : [...records, ...clearElrRecords(state, records)],
      response: { throttleTimeMs: 0, responses },
    };
  },
  refuse,
};

function refuse(request: IncrementalAlterConfigsRequest, error: ApiError): IncrementalAlterConfigsResponse {
  return {
    throttleTimeMs: 0,
    responses: request.resources.map((resource) => alterConfigsResourceResponse(resource, error)),
  };
}

type Altered =
  | { readonly records: readonly MetadataRecord[]; readonly error?: undefined }
  | { readonly records?: undefined; readonly error: ApiError };

function alterResource(
  state: ControllerState,
  resource: IncrementalAlterConfigsRequestAlterConfigsResource,
  context: RequestContext,
): Altered {
  const { resourceType: type, resourceName: name } = resource;
  const nameError = resourceNameError(type, name);
  if (nameError !== undefined) return { error: nameError };
  const existing = state.image.configurations.properties(type, name);
  const { changes, error: operationError } = applyAlterConfigOperations(type, existing, resource.configs);
  if (operationError !== undefined) return { error: operationError };
  const error =
    cordonedDirectoriesError(state.image.features, { type, existing, changes }, context) ??
    changesError(state, { type, name, existing, changes }) ??
    existenceError(state, type, name) ??
    strictKeysError({ type, name, existing, changes });
  if (error !== undefined) return { error };
  const records = changeRecords(type, name, changes);
  // The user's own minimum replaces the automatic one, also if it is 1.
  const setsOwnMinimum = type === configResourceType.broker && typeof changes.get(minInSyncReplicasKey) === "string";
  if (setsOwnMinimum && isMinInSyncAutoEnabled(existing) && !changes.has(minInSyncAutoKey))
    records.push(configRecord(type, name, minInSyncAutoKey, "false"));
  return { records };
}

/** Returns the ConfigRecords of a new topic, or the error if its configuration is invalid (INVALID_CONFIG). */
export function newTopicConfigRecords(
  state: ControllerState,
  topicName: string,
  configs: ReadonlyMap<string, string>,
): Altered {
  const changes: ConfigChanges = new Map([...configs].sort(([a], [b]) => (a < b ? -1 : 1)));
  const change = { type: configResourceType.topic, name: topicName, existing: new Map<string, string>(), changes };
  const error = changesError(state, change);
  if (error !== undefined) return { error };
  const records = changeRecords(configResourceType.topic, topicName, changes);
  return { records: [...records, ...clearElrRecords(state, records)] };
}

function changeRecords(type: number, name: string, changes: ConfigChanges): MetadataRecord[] {
  return [...changes].map(([key, value]) => configRecord(type, name, key, value));
}

function resourceNameError(type: number, name: string): ApiError | undefined {
  const invalid = (message: string) => ({ code: errorCode.INVALID_REQUEST, message });
  switch (type) {
    case configResourceType.topic: {
      if (name === "") return invalid("Default topic resources are not allowed.");
      const message = invalidTopicNameReason(name);
      return message === undefined ? undefined : { code: errorCode.INVALID_TOPIC_EXCEPTION, message };
    }
    case configResourceType.broker:
      if (name === "") return undefined;
      if (!/^[+-]?\d+$/.test(name)) return invalid("Unable to parse broker name as a base 10 number.");
      return Number(name) < 0 ? invalid("Invalid negative broker ID.") : undefined;
    case configResourceType.group:
      return name === "" ? invalid("Default group resources are not allowed.") : undefined;
    case configResourceType["client-metrics"]:
      return name === "" ? invalid("Subscription name can't be empty") : undefined;
    default:
      return invalid(`Unknown resource type ${type}`);
  }
}

interface ResourceChange {
  readonly type: number;
  readonly name: string;
  readonly existing: ReadonlyMap<string, string>;
  readonly changes: ConfigChanges;
}

function changesError(state: ControllerState, change: ResourceChange): ApiError | undefined {
  for (const value of change.changes.values()) {
    if (value === null || value.length <= valueLengthMax) continue;
    const message = `The configuration value cannot be added because it exceeds the maximum value size of ${valueLengthMax} bytes.`;
    return { code: errorCode.INVALID_CONFIG, message };
  }
  return minInSyncReplicasError(state, change) ?? valuesError(state, change);
}

/** With eligible leader replicas (KIP-966) all brokers use the same value, which must always be in the log. */
function minInSyncReplicasError(state: ControllerState, { type, name, changes }: ResourceChange): ApiError | undefined {
  if (type !== configResourceType.broker || !changes.has(minInSyncReplicasKey)) return undefined;
  if (state.image.features.level(elrFeature) === 0) return undefined;
  const invalid = (message: string) => ({ code: errorCode.INVALID_CONFIG, message });
  if (name !== "") return invalid("Broker-level min.insync.replicas cannot be altered while ELR is enabled.");
  if (changes.get(minInSyncReplicasKey) !== null) return undefined;
  return invalid("Cluster-level min.insync.replicas cannot be removed while ELR is enabled.");
}

function valuesError(state: ControllerState, change: ResourceChange): ApiError | undefined {
  const { type, existing } = change;
  const altered = applyConfigChanges(existing, change.changes);
  const own = effectiveNodeConfig(state.image.configurations, state.config);
  switch (type) {
    case configResourceType.topic:
      return withCode(errorCode.INVALID_CONFIG, topicConfigsError(altered, existing, own));
    case configResourceType.broker:
      return withCode(
        errorCode.INVALID_REQUEST,
        firstDynamicConfigKeyError(altered, change.name === "" ? "cluster-wide" : "per-broker"),
      );
    case configResourceType["client-metrics"]:
      return clientMetricsConfigError(altered);
    default:
      return withCode(errorCode.INVALID_CONFIG, groupConfigError(altered, own));
  }
}

function strictKeysError({ type, existing, changes }: ResourceChange): ApiError | undefined {
  if (type !== configResourceType.topic || hasStrictKeys(existing)) return undefined;
  if (!hasStrictKeys(applyConfigChanges(existing, changes))) return undefined;
  const message =
    "Only a new topic can have samsa.key.index=strict, because existing records may be in any partition. Use samsa.key.index=on.";
  return { code: errorCode.INVALID_CONFIG, message };
}

function withCode(code: number, message: string | undefined): ApiError | undefined {
  return message === undefined ? undefined : { code, message };
}

function existenceError(state: ControllerState, type: number, name: string): ApiError | undefined {
  if (type === configResourceType.topic && state.image.topics.topic(name) === undefined) {
    return { code: errorCode.UNKNOWN_TOPIC_OR_PARTITION, message: `The topic '${name}' does not exist.` };
  }
  if (type !== configResourceType.broker || name === "") return undefined;
  const { brokers, controllers } = state.image.cluster;
  if (brokers.has(Number(name)) || controllers.has(Number(name))) return undefined;
  return { code: errorCode.BROKER_ID_NOT_REGISTERED, message: `No node with id ${Number(name)} found.` };
}

/** A replica that was eligible to lead under the old minimum may not be under the new one. */
function clearElrRecords(state: ControllerState, records: readonly MetadataRecord[]): MetadataRecord[] {
  if (state.image.features.level(elrFeature) === 0) return [];
  const topics = new Set<string>();
  for (const record of records) {
    if (record.type !== "ConfigRecord" || ![minInSyncReplicasKey, minInSyncAutoKey].includes(record.message.name))
      continue;
    topics.add(record.message.resourceType === configResourceType.topic ? record.message.resourceName : "");
  }
  const names = topics.has("") ? [""] : [...topics];
  return names.map((topicName) => ({ type: "ClearElrRecord", version: 0, message: { topicName } }));
}
