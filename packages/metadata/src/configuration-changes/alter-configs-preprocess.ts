/**
 * The checks that a broker makes before it forwards IncrementalAlterConfigs to the controller: the form of each
 * resource, and changes to its own configuration, which only the broker itself can validate. It creates the responses
 * for the resources that fail.
 */
import { configResourceType, errorCode } from "@samsa/protocol";
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsRequestAlterConfigsResource,
} from "@samsa/protocol/messages/incremental-alter-configs-request";
import type { IncrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { BrokerConfig } from "../configuration/broker-config.ts";
import { dynamicBrokerConfigError } from "../configuration/dynamic-broker-config.ts";
import type { ConfigurationsImage } from "../image/configurations-image.ts";
import type { ApiError } from "../operation/control-operation.ts";
import { findDuplicates } from "../operation/duplicates.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import {
  alterConfigOp,
  alterConfigsResourceResponse,
  applyAlterConfigOperations,
  applyConfigChanges,
} from "./configuration-operations.ts";

type Resource = IncrementalAlterConfigsRequestAlterConfigsResource;

export interface PreprocessedAlterConfigs {
  /** The resources to forward to the controller; empty if all were refused. */
  readonly request: IncrementalAlterConfigsRequest;
  /** This node's configuration after the requested change; undefined if the request does not change it. */
  readonly changed: BrokerConfig | undefined;
  /** Merges the controller's response with the refused resources. */
  merge(response: IncrementalAlterConfigsResponse): IncrementalAlterConfigsResponse;
}

export function preprocessIncrementalAlterConfigs(
  request: IncrementalAlterConfigsRequest,
  configurations: ConfigurationsImage,
  node: { readonly nodeId: number; readonly staticProperties: ReadonlyMap<string, string> },
): PreprocessedAlterConfigs {
  const refused: { resource: Resource; error: ApiError }[] = [];
  let changed: BrokerConfig | undefined;
  const again = findDuplicates(request.resources.map(keyOf));
  const resources = request.resources.filter((resource) => {
    const error =
      repetitionError(again, resource) ?? validationError(resource) ?? ownBrokerError(resource, configurations, node);
    if (error === undefined && resource.resourceType === configResourceType.broker && resource.resourceName !== "")
      changed = afterChange(resource, configurations, node);
    if (error !== undefined) refused.push({ resource, error });
    return error === undefined;
  });
  return {
    request: { ...request, resources },
    changed,
    merge: (response) => ({
      ...response,
      responses: [
        ...response.responses,
        ...refused.map(({ resource, error }) => alterConfigsResourceResponse(resource, error)),
      ],
    }),
  };
}

function afterChange(
  { resourceName, configs }: Resource,
  configurations: ConfigurationsImage,
  node: { readonly nodeId: number; readonly staticProperties: ReadonlyMap<string, string> },
): BrokerConfig | undefined {
  const existing = configurations.properties(configResourceType.broker, resourceName);
  const { changes, error } = applyAlterConfigOperations(configResourceType.broker, existing, configs);
  if (error !== undefined) return undefined;
  const { layers } = effectiveNodeConfig(configurations, node);
  return new BrokerConfig({ ...layers, perBroker: applyConfigChanges(existing, changes) });
}

const invalid = (message: string): ApiError => ({ code: errorCode.INVALID_REQUEST, message });

/**
 * A resource that appears twice in a request is refused both times, even if a broker id is written in two ways: each
 * one costs a check of the broker's whole configuration.
 */
function repetitionError(again: ReadonlySet<string>, resource: Resource): ApiError | undefined {
  return again.has(keyOf(resource)) ? invalid("Each resource must appear at most once.") : undefined;
}

const keyOf = ({ resourceType: type, resourceName: name }: Resource) =>
  type === configResourceType.broker && wholeNumber.test(name) ? `${type} ${Number(name)}` : `${type} ${name}`;

const wholeNumber = /^[+-]?\d+$/;

function validationError({ configs }: Resource): ApiError | undefined {
  const names = configs.map((config) => config.name);
  if (new Set(names).size !== names.length) return invalid("Error due to duplicate config keys");
  const withoutValue = configs.filter(
    (config) => config.configOperation !== alterConfigOp.delete && config.value === null,
  );
  if (withoutValue.length === 0) return undefined;
  return invalid(`Null value not supported for : ${withoutValue.map((config) => config.name).join(",")}`);
}

function ownBrokerError(
  resource: Resource,
  configurations: ConfigurationsImage,
  node: { readonly nodeId: number; readonly staticProperties: ReadonlyMap<string, string> },
): ApiError | undefined {
  const { resourceName: name } = resource;
  if (resource.resourceType !== configResourceType.broker) return undefined;
  if (name !== "" && !wholeNumber.test(name)) return invalid(`Node id must be an integer, but it is: ${name}`);
  if (name !== "" && Number(name) !== node.nodeId) {
    return invalid(`Unexpected broker id, expected ${node.nodeId}, but received ${name}`);
  }
  const existing = configurations.properties(configResourceType.broker, name);
  const altered = applyAlterConfigOperations(configResourceType.broker, existing, resource.configs);
  if (altered.error !== undefined) return altered.error;
  const message = dynamicBrokerConfigError(
    applyConfigChanges(existing, altered.changes),
    name === "" ? "cluster-wide" : "per-broker",
    effectiveNodeConfig(configurations, node).layers,
  );
  return message === undefined ? undefined : invalid(message);
}
