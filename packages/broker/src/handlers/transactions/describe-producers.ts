/**
 * DescribeProducers (key 61): the active idempotent and transactional producers of partitions (KIP-664). Version 0.
 *
 * A duplicate partition is described once: each may have many thousands of producers. Samsa's client can select
 * producers with a tagged field.
 */
import { selectProducersRequest } from "@samsa/client/connections";
import type { ProducerSelection } from "@samsa/log";
import { invalidTopicNameReason } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import type { DescribeProducersRequest } from "@samsa/protocol/messages/describe-producers-request";
import { describeProducersResponse } from "@samsa/protocol/messages/describe-producers-response";
import { type AuthorizationError, authorizationErrors } from "../../authorization/authorizer.ts";
import { missingPartitionErrorCode } from "../../topics/missing-partition.ts";
import type { ClientConnection } from "../client-connection.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

export const describeProducersHandler = defineHandler({
  name: "DESCRIBE_PRODUCERS",
  request: selectProducersRequest,
  response: describeProducersResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: "each item",
  handle(exchange, services) {
    const { onlyOpenTransactions, producerIds } = exchange.request;
    const selection = { onlyOpenTransactions, producerIds: producerIds && new Set(producerIds) };
    exchange.respond({
      topics: Array.from(oncePerPartition(exchange.request), ([name, partitionIndexes]) => {
        const problem = topicProblem(services, exchange.connection, name);
        return {
          name,
          partitions: Array.from(partitionIndexes, (index) =>
            problem === undefined
              ? producersOf(services, name, index, selection)
              : { partitionIndex: index, ...problem },
          ),
        };
      }),
    });
  },
});

function oncePerPartition({ topics }: DescribeProducersRequest): Map<string, Set<number>> {
  const byTopic = new Map<string, Set<number>>();
  for (const { name, partitionIndexes } of topics) {
    const indexes = byTopic.get(name) ?? new Set<number>();
    byTopic.set(name, indexes);
    for (const index of partitionIndexes) indexes.add(index);
  }
  return byTopic;
}

function topicProblem(
  services: NodeServices,
  connection: ClientConnection,
  name: string,
): AuthorizationError | undefined {
  const invalid = invalidTopicNameReason(name);
  if (invalid !== undefined) return { errorCode: errorCode.INVALID_TOPIC_EXCEPTION, errorMessage: invalid };
  if (!connection.allows("READ", { type: "TOPIC", name })) return authorizationErrors.TOPIC;
  if (services.partitions.visible.topics.topic(name) !== undefined) return undefined;
  const errorMessage = "This server does not host this topic-partition.";
  return { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage };
}

function producersOf(services: NodeServices, topic: string, index: number, selection: ProducerSelection) {
  const partition = services.partitions.get(topic, index);
  if (partition === undefined) {
    const error = missingPartitionErrorCode(services, { topic, partition: index, usesTopicIds: false });
    return { partitionIndex: index, errorCode: error, errorMessage: null };
  }
  const activeProducers = partition.log.selectProducers(selection);
  return { partitionIndex: index, errorCode: errorCode.NONE, errorMessage: null, activeProducers };
}
