/**
 * The log levels of a node's loggers as the resource BROKER_LOGGER: they are described and changed on that node alone,
 * and last until it stops.
 */
import { type LoggerLevel, loggerLevels, rootLoggerName } from "@samsa/env";
import { configSource, type DescribedConfig } from "@samsa/metadata/configuration";
import { configResourceType, errorCode } from "@samsa/protocol";
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsRequestAlterConfigsResource as Resource,
} from "@samsa/protocol/messages/incremental-alter-configs-request";
import type { IncrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { aclResourceOfConfig } from "../../authorization/configuration-access.ts";
import type { ClientConnection } from "../client-connection.ts";
import type { NodeServices } from "../node-services.ts";

type AlterResult = IncrementalAlterConfigsResponse["responses"][number];

/** Values in Kafka's protocol. */
const noType = 0;
const setOperation = 0;
const deleteOperation = 1;

const wholeNumber = /^[+-]?\d+$/;

interface Failure {
  readonly errorCode: number;
  readonly errorMessage: string;
}

export function describeLoggerLevels({ world: { logger } }: NodeServices): DescribedConfig[] {
  const { levels } = logger;
  if (levels === undefined) return [];
  return Array.from(levels.names, (name) => ({
    name,
    value: levels.levelOf(name),
    readOnly: false,
    configSource: configSource.dynamicLogger,
    isSensitive: false,
    synonyms: [],
    configType: noType,
  }));
}

/** Returns the error if the resource is not this node. */
function otherNode(name: string, { config: { nodeId } }: NodeServices): Failure | undefined {
  if (!wholeNumber.test(name)) return invalidRequest(`Node id must be an integer, but it is: ${name}`);
  if (Number(name) === nodeId) return undefined;
  return invalidRequest(`Unexpected node id. Expected ${nodeId}, but received ${Number(name)}`);
}

/** Changes log levels. Returns the results for these, and in `others` the remaining resources. */
export function alterLoggerLevels(
  { resources, validateOnly }: Pick<IncrementalAlterConfigsRequest, "resources" | "validateOnly">,
  connection: ClientConnection,
  services: NodeServices,
): { readonly results: readonly AlterResult[]; readonly others: Resource[] } {
  const isLogger = (resource: Resource) => resource.resourceType === configResourceType["broker-logger"];
  // As in Kafka, this needs CLUSTER_ACTION on a controller's listener, which only other nodes and super users have.
  const operation = connection.role === "controller" ? "CLUSTER_ACTION" : "ALTER_CONFIGS";
  const responses = resources.filter(isLogger).map((resource) => {
    const authorized = aclResourceOfConfig(resource);
    const failure = connection.allows(operation, authorized)
      ? (otherNode(resource.resourceName, services) ?? changeFailure(resource, services))
      : authorizationErrors[authorized.type];
    if (failure === undefined && !validateOnly) apply(resource, services);
    const { resourceType: type, resourceName } = resource;
    return { errorCode: errorCode.NONE, errorMessage: null, ...failure, resourceType: type, resourceName };
  });
  return { results: responses, others: resources.filter((resource) => !isLogger(resource)) };
}

/** Returns the error if the change is refused as a whole. */
function changeFailure({ configs }: Resource, { world: { logger } }: NodeServices): Failure | undefined {
  const names = new Set(logger.levels?.names);
  for (const { name, value, configOperation } of configs) {
    if (configOperation !== setOperation && configOperation !== deleteOperation)
      return invalidRequest("The level of a logger can only be set or deleted");
    if (!names.has(name)) return invalidConfig(`Logger ${name} does not exist!`);
    if (configOperation === deleteOperation && name === rootLoggerName)
      return invalidRequest(`The level of the ${rootLoggerName} logger cannot be deleted`);
    if (configOperation === setOperation && levelOf(value) === undefined)
      return invalidConfig(`Invalid level ${value} for logger ${name}; expected one of ${loggerLevels.join(", ")}`);
  }
  return undefined;
}

function apply({ configs }: Resource, { world: { logger } }: NodeServices): void {
  for (const { name, value, configOperation } of configs) {
    const level = configOperation === setOperation ? levelOf(value) : undefined;
    logger.levels?.set(name, level);
    logger.warn(`The level of logger ${name} is now ${logger.levels?.levelOf(name)}`);
  }
}

function levelOf(value: string | null): LoggerLevel | undefined {
  return loggerLevels.find((level) => level === value);
}

function invalidRequest(errorMessage: string): Failure {
  return { errorCode: errorCode.INVALID_REQUEST, errorMessage };
}

function invalidConfig(errorMessage: string): Failure {
  return { errorCode: errorCode.INVALID_CONFIG, errorMessage };
}
