/**
 * DescribeConfigs (key 32): the configuration of topics, brokers, groups and client metrics subscriptions, with sources
 * and synonyms. Versions 1 to 4.
 *
 * 3: types and documentation, in our own words; 4: flexible.
 */
import { effectiveNodeConfig, invalidTopicNameReason } from "@samsa/metadata";
import { isBalancerKey } from "@samsa/metadata/balancing";
import {
  type BrokerConfig,
  type ConfigScope,
  configDocumentation,
  type DescribedConfig,
  defaultReplicasMark,
  describeBrokerConfigs,
  describeClientMetricsConfigs,
  describeClusterWideBrokerConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  groupsClaimKey,
  groupsClaimOptionalKey,
  minInSyncAutoKey,
  waitForAllReplicasKey,
  withAutomaticMinInSync,
} from "@samsa/metadata/configuration";
import { configResourceType, errorCode } from "@samsa/protocol";
import {
  type DescribeConfigsRequest,
  type DescribeConfigsRequestDescribeConfigsResource,
  describeConfigsRequest,
} from "@samsa/protocol/messages/describe-configs-request";
import {
  type DescribeConfigsResponseDescribeConfigsResult,
  describeConfigsResponse,
} from "@samsa/protocol/messages/describe-configs-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { aclResourceOfConfig } from "../../authorization/configuration-access.ts";
import { unknownTopicErrorCode } from "../../topics/unknown-topic.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";
import { describeLoggerLevels } from "./logger-levels.ts";

export const describeConfigsHandler = defineHandler({
  name: "DESCRIBE_CONFIGS",
  request: describeConfigsRequest,
  response: describeConfigsResponse,
  versions: { lowest: 1, highest: 4 },
  authorize: "each item",
  handle(exchange, services) {
    const { request, connection } = exchange;
    const resources = oncePerResource(request.resources);
    const strange = resources.find((resource) => !knownTypes.has(resource.resourceType));
    const results = resources.map((resource) => {
      if (strange !== undefined) return failed(resource, unsupported(strange));
      const authorized = aclResourceOfConfig(resource);
      return connection.allows("DESCRIBE_CONFIGS", authorized)
        ? describeResource(resource, request, services)
        : failed(resource, authorizationErrors[authorized.type]);
    });
    exchange.respond({ results });
  },
});

/**
 * Duplicates are described once: otherwise a request of half a megabyte could name a broker a hundred thousand times,
 * whose id may have any number of leading zeros.
 */
function oncePerResource(resources: readonly Resource[]): Resource[] {
  const first = new Map<string, Resource>();
  for (const resource of resources) {
    const { resourceType: type, resourceName: name } = resource;
    const isBrokerId = type === configResourceType.broker && brokerIdForm.test(name);
    const key = `${type} ${isBrokerId ? Number(name) : name}`;
    if (!first.has(key)) first.set(key, resource);
  }
  return [...first.values()];
}

const brokerIdForm = /^[+-]?\d+$/;

/** One resource of an unknown type fails the whole request, as in Kafka. */
const knownTypes: ReadonlySet<number> = new Set(Object.values(configResourceType));

type Resource = DescribeConfigsRequestDescribeConfigsResource;
type Result = DescribeConfigsResponseDescribeConfigsResult;

type Extent = Pick<DescribeConfigsRequest, "includeSynonyms" | "includeDocumentation">;

function describeResource(
  resource: Resource,
  { includeSynonyms, includeDocumentation }: Extent,
  services: NodeServices,
): Result {
  const described = configsOf(resource, services);
  if ("errorCode" in described) return failed(resource, described);
  const { resourceType: type, resourceName } = resource;
  const keys = resource.configurationKeys ?? [];
  const scope = scopes.get(type);
  const requested = keys.length === 0 ? described.configs : described.configs.filter(({ name }) => keys.includes(name));
  return {
    errorCode: errorCode.NONE,
    errorMessage: "",
    resourceType: type,
    resourceName,
    configs: requested.map((config) => ({
      ...config,
      synonyms: includeSynonyms ? config.synonyms.map((synonym) => ({ ...synonym })) : [],
      documentation:
        includeDocumentation && scope !== undefined ? (configDocumentation(scope, config.name) ?? null) : null,
    })),
  };
}

const scopes: ReadonlyMap<number, ConfigScope> = new Map([
  [configResourceType.topic, "topic"],
  [configResourceType.broker, "broker"],
  [configResourceType.group, "group"],
  [configResourceType["client-metrics"], "client-metrics"],
]);

interface Failure {
  readonly errorCode: number;
  readonly errorMessage: string;
}

function failed({ resourceType: type, resourceName }: Resource, failure: Failure): Result {
  return { ...failure, resourceType: type, resourceName, configs: [] };
}

function invalid(errorMessage: string): Failure {
  return { errorCode: errorCode.INVALID_REQUEST, errorMessage };
}

function unsupported({ resourceType: type }: Resource): Failure {
  return invalid(`Unsupported resource type: ${type}`);
}

type Described = Failure | { readonly configs: readonly DescribedConfig[] };

function configsOf(resource: Resource, services: NodeServices): Described {
  const { configurations } = services.partitions.visible;
  const broker = effectiveNodeConfig(configurations, {
    nodeId: services.config.nodeId,
    staticProperties: services.config.properties,
  });
  switch (resource.resourceType) {
    case configResourceType.topic:
      return topicConfigs(resource, broker, services);
    case configResourceType.broker:
      return brokerConfigs(resource.resourceName, broker, services.config);
    case configResourceType.group:
      return resource.resourceName === ""
        ? invalid("Group name must not be empty")
        : { configs: describeGroupConfigs(overridesOf(resource, services), broker) };
    case configResourceType["client-metrics"]:
      return resource.resourceName === ""
        ? invalid("Client metrics subscription name must not be empty")
        : { configs: describeClientMetricsConfigs(overridesOf(resource, services)) };
    case configResourceType["broker-logger"]:
      return loggerConfigs(resource.resourceName, services);
    default:
      return unsupported(resource);
  }
}

function overridesOf({ resourceType: type, resourceName: name }: Resource, { partitions }: NodeServices) {
  return partitions.visible.configurations.properties(type, name);
}

function topicConfigs(resource: Resource, broker: BrokerConfig, services: NodeServices): Described {
  const { resourceName: topic, configurationKeys } = resource;
  const image = services.partitions.visible.topics.topic(topic);
  if (image === undefined) {
    return { errorCode: unknownTopicErrorCode(topic), errorMessage: invalidTopicNameReason(topic) ?? "" };
  }
  const overrides = overridesOf(resource, services);
  const rows = describeTopicConfigs(overrides, broker, configurationKeys ?? []);
  if (image.hasDefaultReplicas && configurationKeys?.includes(defaultReplicasMark.name)) rows.push(defaultReplicasMark);
  return { configs: withAutomaticMinInSync(rows, overrides, broker, image.partitions.values()) };
}

function loggerConfigs(name: string, services: NodeServices): Described {
  const { nodeId } = services.config;
  if (name === "") return invalid("Broker id must not be empty");
  if (!brokerIdForm.test(name)) return invalid(`Broker id must be an integer, but it is: ${name}`);
  if (Number(name) !== nodeId) return invalid(`Unexpected broker id, expected ${nodeId} but received ${name}`);
  return { configs: describeLoggerLevels(services) };
}

function brokerConfigs(
  name: string,
  broker: BrokerConfig,
  { nodeId, tablesFolder }: NodeServices["config"],
): Described {
  const withClusterValue = (config: DescribedConfig): DescribedConfig => {
    const isPublic =
      isBalancerKey(config.name) || config.name === waitForAllReplicasKey || config.name === minInSyncAutoKey;
    const value = isPublic ? broker.layers.clusterWide.get(config.name) : undefined;
    return value === undefined ? config : { ...config, value, isSensitive: false, readOnly: false };
  };
  if (name === "") return { configs: describeClusterWideBrokerConfigs(broker).map(withClusterValue) };
  if (!brokerIdForm.test(name)) return invalid(`Broker id must be an integer, but it is: ${name}`);
  if (Number(name) !== nodeId) {
    return invalid(`Unexpected broker id, expected ${nodeId} or empty string, but received ${name}`);
  }
  // Keys that Kafka does not know are hidden otherwise: the address of a catalog may have a password.
  const publicValues = new Map([
    ["samsa.tables.location", tablesFolder],
    [waitForAllReplicasKey, broker.layers.fixed.get(waitForAllReplicasKey)],
    [groupsClaimKey, broker.layers.fixed.get(groupsClaimKey)],
    [groupsClaimOptionalKey, broker.layers.fixed.get(groupsClaimOptionalKey)],
  ]);
  const withPublicValue = (config: DescribedConfig): DescribedConfig => {
    const value = publicValues.get(config.name);
    return value === undefined ? config : { ...config, value, isSensitive: false };
  };
  return { configs: describeBrokerConfigs(broker).map(withPublicValue).map(withClusterValue) };
}
