/**
 * Metadata (key 3): brokers, and topics by name, by id, or all. Versions 0 to 13.
 *
 * 1: controller, rack, all topics if null; 2: cluster id; 4: auto-creation can be refused; 5: offline replicas; 7:
 * leader epochs; 8: authorized operations (KIP-430); 9: flexible; 10: topic ids; 12: by topic id; 13: a top-level error
 * (KIP-1102).
 *
 * Responses about all topics are cached, if the client may describe them all and does not request authorized
 * operations. They are valid as long as the image's topics and brokers are unchanged: if a hundred clients start
 * together, only the first one's response is encoded.
 */

import { BoundedMap } from "@samsa/env";
import type { ClusterImage, TopicImage, TopicsImage } from "@samsa/metadata/image";
import { encodeMessage, errorCode, zeroUuid } from "@samsa/protocol";
import { type MetadataRequest, metadataRequest } from "@samsa/protocol/messages/metadata-request";
import {
  type MetadataResponse,
  type MetadataResponseTopic,
  metadataResponse,
} from "@samsa/protocol/messages/metadata-response";
import {
  authorizedClusterOperations,
  authorizedOperationsOmitted,
  authorizedTopicOperations,
} from "../../authorization/authorized-operations.ts";
import { authorizationErrors, clusterResource } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import {
  type DescribePartitionOptions,
  describePartition,
  reachableBrokerIds,
  reachableBrokers,
} from "../../topics/topic-description.ts";
import { unknownTopicErrorCode } from "../../topics/unknown-topic.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

/** The first version that may name topics by id alone. */
const byTopicIdVersion = 12;
const clusterOperationsVersions = { lowest: 8, highest: 10 };
const missingListenerVersion = 6;
/** The number of cached responses about all topics: one for each version, listener and whatever else they depend on. */
const cachedResponsesMax = 4;

export const metadataHandler = defineHandler({
  name: "METADATA",
  request: metadataRequest,
  response: metadataResponse,
  versions: { lowest: 0, highest: 13 },
  authorize: "each item",
  handle(exchange, services) {
    if (isMalformed(exchange)) exchange.respond(refusal(exchange.request));
    else if (isCacheable(exchange, services)) exchange.respondEncoded(() => respondWithAllTopics(exchange, services));
    else exchange.respond(describe(exchange, services, services.randomAliveBrokerId()));
  },
});

type MetadataExchange = RequestResponseExchange<MetadataRequest, MetadataResponse>;

function isMalformed({ request, version }: MetadataExchange): boolean {
  if (version >= byTopicIdVersion || request.topics === null) return false;
  return request.topics.some(({ name, topicId }) => name === null || topicId !== zeroUuid);
}

/** Returns the error for every topic of the request. */
function refusal(request: MetadataRequest) {
  const error = errorCode.INVALID_REQUEST;
  const topics = (request.topics ?? []).map(({ name, topicId }) => ({
    errorCode: error,
    name: name ?? "",
    topicId,
    topicAuthorizedOperations: authorizedOperationsOmitted,
  }));
  return { errorCode: error, topics, controllerId: -1, clusterAuthorizedOperations: authorizedOperationsOmitted };
}

function requestsAllTopics({ request, version }: MetadataExchange): boolean {
  return request.topics === null || (version === 0 && request.topics.length === 0);
}

/** Whether the response is the same for every client. */
function isCacheable(exchange: MetadataExchange, services: NodeServices): boolean {
  const { request } = exchange;
  if (!requestsAllTopics(exchange)) return false;
  if (request.includeClusterAuthorizedOperations || request.includeTopicAuthorizedOperations) return false;
  return [...services.partitions.visible.topics.byName.keys()].every((name) => maySee(exchange, name));
}

/** A client that requests all topics, or its own operations, makes a list. What the list omits is no denial. */
function maySee(exchange: MetadataExchange, name: string): boolean {
  const isList = requestsAllTopics(exchange) || exchange.request.includeTopicAuthorizedOperations;
  return exchange.connection.allows("DESCRIBE", { type: "TOPIC", name }, isList ? "choice" : "use");
}

interface CachedResponses {
  readonly cluster: ClusterImage;
  readonly bodies: Map<string, Buffer>;
}

const allTopicsResponses = new WeakMap<TopicsImage, CachedResponses>();

function respondWithAllTopics(exchange: MetadataExchange, services: NodeServices): Buffer {
  const { topics, cluster } = services.partitions.visible;
  const { version, connection } = exchange;
  const controllerId = services.randomAliveBrokerId();
  const key = `${version} ${controllerId} ${services.clusterId} ${connection.listenerName}`;
  let kept = allTopicsResponses.get(topics);
  if (kept?.cluster !== cluster) {
    kept = { cluster, bodies: new BoundedMap(cachedResponsesMax) };
    allTopicsResponses.set(topics, kept);
  }
  const known = kept.bodies.get(key);
  if (known !== undefined) return known;
  const body = encodeMessage(metadataResponse, version, describe(exchange, services, controllerId));
  kept.bodies.set(key, body);
  return body;
}

function describe(exchange: MetadataExchange, services: NodeServices, controllerId: number) {
  const { request, version, connection } = exchange;
  const image = services.partitions.visible;
  const brokers = reachableBrokers(image, connection.listenerName);
  const { lowest, highest } = clusterOperationsVersions;
  const requested = request.includeClusterAuthorizedOperations && version >= lowest && version <= highest;
  return {
    brokers,
    clusterId: services.clusterId,
    controllerId,
    topics: describeTopics(exchange, services),
    clusterAuthorizedOperations: requested ? authorizedClusterOperations(connection) : authorizedOperationsOmitted,
  };
}

function describeTopics(exchange: MetadataExchange, services: NodeServices): MetadataResponseTopic[] {
  const { request, version, connection } = exchange;
  const image = services.partitions.visible;
  const options: DescribePartitionOptions = {
    image,
    reachable: reachableBrokerIds(image, connection.listenerName),
    leaveOutUnavailable: version === 0,
    hasMissingListenerError: version >= missingListenerVersion,
  };
  const described = (topic: TopicImage) => describeTopic(topic, operationsOn(topic.name, exchange), options);
  if (request.topics === null || requestsAllTopics(exchange)) {
    return [...image.topics.byName.values()].filter(({ name }) => maySee(exchange, name)).map(described);
  }
  const ids = new Set(request.topics.map(({ topicId }) => topicId).filter((id) => id !== zeroUuid));
  if (ids.size > 0) return topicsById(exchange, image.topics, ids, described);
  const names = new Set(request.topics.flatMap(({ name }) => name ?? []));
  return topicsByName(exchange, services, names, described);
}

function operationsOn(topic: string, { request, connection }: MetadataExchange): number {
  return request.includeTopicAuthorizedOperations
    ? authorizedTopicOperations(connection, topic)
    : authorizedOperationsOmitted;
}

type Describe = (topic: TopicImage) => MetadataResponseTopic;

function topicsById(exchange: MetadataExchange, topics: TopicsImage, ids: ReadonlySet<string>, described: Describe) {
  const unknown = [...ids].filter((id) => topics.topicById(id) === undefined);
  const known = [...ids].flatMap((id) => topics.topicById(id) ?? []);
  const { permitted, refused } = splitByPermission(known, ({ name }) => maySee(exchange, name));
  return [
    ...unknown.map((id) => withoutTopic(errorCode.UNKNOWN_TOPIC_ID, null, id)),
    ...permitted.map(described),
    ...refused.map(({ id }) => withoutTopic(authorizationErrors.TOPIC.errorCode, null, id)),
  ];
}

function topicsByName(
  exchange: MetadataExchange,
  services: NodeServices,
  names: ReadonlySet<string>,
  described: Describe,
) {
  const { topics } = services.partitions.visible;
  const { permitted, refused } = splitByPermission([...names], (name) => maySee(exchange, name));
  const known = permitted.flatMap((name) => topics.topic(name) ?? []);
  const unknown = permitted.filter((name) => topics.topic(name) === undefined);
  const missing = createMissing(unknown, exchange, services);
  return [
    ...known.map(described),
    ...missing.permitted.map((name) => unknownTopic(name, operationsOn(name, exchange))),
    ...[...missing.refused, ...refused].map((name) =>
      withoutTopic(authorizationErrors.TOPIC.errorCode, name, zeroUuid),
    ),
  ];
}

/**
 * Starts the creation of missing topics if the broker and the client allow it; topics that the client may not create
 * are refused.
 */
function createMissing(names: readonly string[], exchange: MetadataExchange, services: NodeServices) {
  const { request, connection, context } = exchange;
  const isRequested = request.allowAutoTopicCreation && services.config.topics.autoCreateEnable;
  if (!isRequested || names.length === 0) return { permitted: names, refused: [] };
  const mayCreateAll = connection.allows("CREATE", clusterResource, "choice");
  const sorted = splitByPermission(
    names,
    (name) => mayCreateAll || connection.allows("CREATE", { type: "TOPIC", name }),
  );
  services.autoCreation.create(sorted.permitted, context);
  return sorted;
}

function describeTopic(
  topic: TopicImage,
  operations: number,
  options: DescribePartitionOptions,
): MetadataResponseTopic {
  return {
    errorCode: errorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: [...topic.partitions].map(([index, partition]) => describePartition(index, partition, options)),
    topicAuthorizedOperations: operations,
  };
}

function unknownTopic(name: string, operations: number): MetadataResponseTopic {
  return {
    errorCode: unknownTopicErrorCode(name),
    name,
    topicId: zeroUuid,
    isInternal: isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: operations,
  };
}

/** A topic with only an error, and the name or id from the request. */
function withoutTopic(error: number, name: string | null, topicId: string): MetadataResponseTopic {
  return {
    errorCode: error,
    name,
    topicId,
    isInternal: false,
    partitions: [],
    topicAuthorizedOperations: authorizedOperationsOmitted,
  };
}
