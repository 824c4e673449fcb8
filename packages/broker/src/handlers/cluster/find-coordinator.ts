/**
 * FindCoordinator (key 10): which broker coordinates a group, a transaction or a share group. Versions 0 to 6.
 *
 * 1: key types; 4: several keys (KIP-699); 5: transactions, part two; 6: share groups (KIP-932). The internal topic is
 * created at the first request. Kafka then responds at once that there is no coordinator, and clients retry; here the
 * response waits until the topic exists, so that a first consumer starts sooner.
 */
import { errorCode } from "@samsa/protocol";
import { type FindCoordinatorRequest, findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import {
  type FindCoordinatorResponse,
  findCoordinatorResponse,
} from "@samsa/protocol/messages/find-coordinator-response";
import { authorizationErrors, clusterResource, type RequiredPermission } from "../../authorization/authorizer.ts";
import type { CoordinatorTopic } from "../../coordinators/coordinator-topic.ts";
import { reachableBrokers } from "../../topics/topic-description.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const keyType = { group: 0, transaction: 1, share: 2 } as const;
const severalKeysVersion = 4;
const shareVersion = 6;
/** group:topic id:partition */
const shareKey = /^.+:[A-Za-z0-9_-]{22}:\d+$/;

interface Coordinator {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export const findCoordinatorHandler = defineHandler({
  name: "FIND_COORDINATOR",
  request: findCoordinatorRequest,
  response: findCoordinatorResponse,
  versions: { lowest: 0, highest: 6 },
  authorize: "each item",
  async handle(exchange, services) {
    const { request, version, connection } = exchange;
    const topic = topicOf(request.keyType, services);
    const keys = version < severalKeysVersion ? [request.key] : request.coordinatorKeys;
    const errors = new Map(keys.map((key) => [key, keyError(exchange, key)]));
    if ([...errors.values()].includes(errorCode.NONE)) await topic?.ensure();
    const find = (key: string): Coordinator => {
      const error = errors.get(key) ?? errorCode.NONE;
      return error === errorCode.NONE ? coordinatorOf(topic, key, connection.listenerName, services) : nowhere(error);
    };
    if (version < severalKeysVersion) exchange.respond(find(request.key));
    // With several keys the message is empty where there is no error, else null.
    else exchange.respond({ coordinators: request.coordinatorKeys.map((key) => ({ key, ...find(key) })) });
  },
});

/** Returns undefined for an unknown key type. */
function topicOf(type: number, services: NodeServices): CoordinatorTopic | undefined {
  switch (type) {
    case keyType.group:
      return services.groups.topic;
    case keyType.transaction:
      return services.transactions.topic;
    case keyType.share:
      return services.shareCoordinator.topic;
    default:
      return undefined;
  }
}

type FindCoordinatorExchange = RequestResponseExchange<FindCoordinatorRequest, FindCoordinatorResponse>;

function keyError({ request, version, connection }: FindCoordinatorExchange, key: string): number {
  const isShare = request.keyType === keyType.share;
  const need = needOf(request.keyType, key);
  if (need === undefined || (isShare && version < shareVersion)) return errorCode.INVALID_REQUEST;
  if (!connection.allows(need.operation, need.resource)) return authorizationErrors[need.resource.type].errorCode;
  return isShare && !shareKey.test(key) ? errorCode.INVALID_REQUEST : errorCode.NONE;
}

/** The permission that a client needs to look up the key's coordinator; undefined for an unknown key type. */
function needOf(type: number, name: string): RequiredPermission | undefined {
  switch (type) {
    case keyType.group:
      return { operation: "DESCRIBE", resource: { type: "GROUP", name } };
    case keyType.transaction:
      return { operation: "DESCRIBE", resource: { type: "TRANSACTIONAL_ID", name } };
    case keyType.share:
      return { operation: "CLUSTER_ACTION", resource: clusterResource };
    default:
      return undefined;
  }
}

function coordinatorOf(
  topic: CoordinatorTopic | undefined,
  key: string,
  listenerName: string,
  services: NodeServices,
): Coordinator {
  const partition = topic?.partitionOf(key);
  if (topic === undefined || partition === undefined) return nowhere(errorCode.COORDINATOR_NOT_AVAILABLE);
  const image = services.partitions.visible;
  const leader = image.topics.topic(topic.name)?.partitions.get(partition)?.leader;
  const broker = reachableBrokers(image, listenerName).find(({ nodeId }) => nodeId === leader);
  if (broker === undefined) return nowhere(errorCode.COORDINATOR_NOT_AVAILABLE);
  const { nodeId, host, port } = broker;
  return { errorCode: errorCode.NONE, errorMessage: "", nodeId, host, port };
}

function nowhere(error: number): Coordinator {
  return { errorCode: error, errorMessage: messages.get(error) ?? null, nodeId: -1, host: "", port: -1 };
}

const messages: ReadonlyMap<number, string> = new Map([
  [errorCode.COORDINATOR_NOT_AVAILABLE, "No coordinator is available."],
  [errorCode.INVALID_REQUEST, "The key type is unknown, or the key does not match it."],
  ...Object.values(authorizationErrors).map(({ errorCode: code, errorMessage }) => [code, errorMessage] as const),
]);
