/**
 * DescribeTopicPartitions (key 75): topics page by page, with eligible leader replicas (KIP-966). Version 0.
 *
 * Topics are sorted by name; a page ends at the smaller of the request's limit and `max.request.partition.size.limit`
 * partitions, and a cursor indicates where the next one begins.
 */
import type { MetadataImage, TopicImage } from "@samsa/metadata/image";
import { errorCode, zeroUuid } from "@samsa/protocol";
import {
  type DescribeTopicPartitionsRequest,
  describeTopicPartitionsRequest,
} from "@samsa/protocol/messages/describe-topic-partitions-request";
import {
  type DescribeTopicPartitionsResponseCursor,
  type DescribeTopicPartitionsResponseTopic,
  describeTopicPartitionsResponse,
} from "@samsa/protocol/messages/describe-topic-partitions-response";
import { authorizedOperationsOmitted, authorizedTopicOperations } from "../../authorization/authorized-operations.ts";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import {
  type DescribePartitionOptions,
  describePartition,
  reachableBrokerIds,
} from "../../topics/topic-description.ts";
import { unknownTopicErrorCode } from "../../topics/unknown-topic.ts";
import type { ClientConnection } from "../client-connection.ts";
import { defineHandler } from "../handler.ts";

export const describeTopicPartitionsHandler = defineHandler({
  name: "DESCRIBE_TOPIC_PARTITIONS",
  request: describeTopicPartitionsRequest,
  response: describeTopicPartitionsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: "each item",
  handle(exchange, services) {
    const { request, connection } = exchange;
    if (isMalformed(request)) {
      exchange.respond({ topics: request.topics.map(({ name }) => failed(name, errorCode.INVALID_REQUEST)) });
      return;
    }
    const limit = Math.max(1, Math.min(services.config.topics.describePartitionsMax, request.responsePartitionLimit));
    const image = services.partitions.visible;
    const options: DescribePartitionOptions = {
      image,
      reachable: reachableBrokerIds(image, connection.listenerName),
      leaveOutUnavailable: false,
      hasMissingListenerError: true,
    };
    const purpose = request.topics.length === 0 ? "choice" : "use";
    const { permitted, refused } = splitByPermission(requestedNames(request, image), (name) =>
      connection.allows("DESCRIBE", { type: "TOPIC", name }, purpose),
    );
    const { topics, nextCursor } = new Page(connection, options, limit).fill(permitted, request);
    // If a request is for all topics, the response leaves out those that the client may not describe.
    const named = request.topics.length === 0 ? [] : refused;
    exchange.respond({
      topics: [...topics, ...named.map((name) => failed(name, authorizationErrors.TOPIC.errorCode))],
      nextCursor,
    });
  },
});

function isMalformed({ topics, cursor }: DescribeTopicPartitionsRequest): boolean {
  if (cursor === null) return false;
  if (cursor.partitionIndex < 0) return true;
  return topics.length > 0 && !topics.some(({ name }) => name === cursor.topicName);
}

function failed(name: string, error: number): Partial<DescribeTopicPartitionsResponseTopic> {
  return {
    errorCode: error,
    name,
    topicId: zeroUuid,
    topicAuthorizedOperations: authorizedOperationsOmitted,
  };
}

/** Sorted by name, starting at the cursor's topic. */
function requestedNames({ topics, cursor }: DescribeTopicPartitionsRequest, image: MetadataImage): string[] {
  const names =
    topics.length === 0 ? [...image.topics.byName.keys()] : [...new Set(topics.map(({ name }) => name))].sort();
  return cursor === null ? names : names.filter((name) => name >= cursor.topicName);
}

class Page {
  readonly #topics: DescribeTopicPartitionsResponseTopic[] = [];
  readonly #connection: ClientConnection;
  readonly #options: DescribePartitionOptions;
  #remaining: number;
  #nextCursor: DescribeTopicPartitionsResponseCursor | null = null;

  constructor(connection: ClientConnection, options: DescribePartitionOptions, limit: number) {
    this.#connection = connection;
    this.#options = options;
    this.#remaining = limit;
  }

  fill(names: readonly string[], { cursor, topics }: DescribeTopicPartitionsRequest) {
    for (const topicName of names) {
      if (this.#nextCursor !== null) break;
      const topic = this.#options.image.topics.topic(topicName);
      if (this.#remaining === 0) this.#nextCursor = { topicName, partitionIndex: 0 };
      else if (topic !== undefined) this.#add(topic, topicName === cursor?.topicName ? cursor.partitionIndex : 0);
      else if (topics.length > 0) this.#topics.push(this.#unknown(topicName));
    }
    return { topics: this.#topics, nextCursor: this.#nextCursor };
  }

  #add(topic: TopicImage, from: number): void {
    const end = Math.min(topic.partitions.size, from + this.#remaining);
    const partitions = [];
    for (let index = from; index < end; index++) {
      const partition = topic.partitions.get(index);
      if (partition === undefined) continue;
      const described = describePartition(index, partition, this.#options);
      partitions.push({
        ...described,
        errorCode: errorCode.NONE,
        eligibleLeaderReplicas: [...partition.elr],
        lastKnownElr: [...partition.lastKnownElr],
      });
    }
    this.#topics.push({
      errorCode: errorCode.NONE,
      name: topic.name,
      topicId: topic.id,
      isInternal: isInternalTopic(topic.name),
      partitions,
      topicAuthorizedOperations: authorizedTopicOperations(this.#connection, topic.name),
    });
    this.#remaining -= partitions.length;
    if (end < topic.partitions.size) this.#nextCursor = { topicName: topic.name, partitionIndex: end };
  }

  #unknown(name: string): DescribeTopicPartitionsResponseTopic {
    return {
      errorCode: unknownTopicErrorCode(name),
      name,
      topicId: zeroUuid,
      isInternal: isInternalTopic(name),
      partitions: [],
      topicAuthorizedOperations: authorizedTopicOperations(this.#connection, name),
    };
  }
}
