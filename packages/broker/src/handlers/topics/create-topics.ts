/**
 * CreateTopics (key 19): Versions 2 to 7. 4: defaults by -1 (KIP-464); 5: configuration in the response (KIP-525),
 * flexible; 7: topic ids.
 *
 * The response to a small request is sent when the partitions can be used. With many partitions it is sent when they
 * are committed, as Kafka always does: clients that get UNKNOWN_TOPIC_OR_PARTITION for a moment retry.
 */
import { errorCode } from "@samsa/protocol";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import {
  type CreateTopicsResponseCreatableTopicResult,
  createTopicsResponse,
} from "@samsa/protocol/messages/create-topics-response";
import { authorizationErrors, clusterResource } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { defineHandler } from "../handler.ts";

/** Opening this many partitions takes a few milliseconds each. */
const awaitedPartitionsMax = 100;

export const createTopicsHandler = defineHandler({
  name: "CREATE_TOPICS",
  request: createTopicsRequest,
  response: createTopicsResponse,
  versions: { lowest: 2, highest: 7 },
  authorize: "each item",
  async handle(exchange, { controller, partitions }) {
    const { request, context, connection } = exchange;
    const mayCreateAll = connection.allows("CREATE", clusterResource, "choice");
    const { permitted, refused } = splitByPermission(
      request.topics,
      ({ name }) => mayCreateAll || connection.allows("CREATE", { type: "TOPIC", name }),
    );
    const { topics, throttleTimeMs } = await controller.createTopics({ ...request, topics: permitted }, context);
    const created = topics.reduce((sum, { numPartitions }) => sum + Math.max(0, numPartitions), 0);
    if (created <= awaitedPartitionsMax) await partitions.settled();
    const mayDescribe = (name: string) => connection.allows("DESCRIBE_CONFIGS", { type: "TOPIC", name }, "choice");
    exchange.respond({
      throttleTimeMs,
      topics: [
        ...topics.map((topic) =>
          topic.errorCode !== errorCode.NONE || mayDescribe(topic.name) ? topic : withoutConfigs(topic),
        ),
        ...refused.map(({ name }) => ({ name, ...authorizationErrors.TOPIC })),
      ],
    });
  },
});

/**
 * A client that may not describe the configuration of the topic that it has created does not get its number of
 * partitions either.
 */
function withoutConfigs({ name, topicId }: CreateTopicsResponseCreatableTopicResult) {
  return { name, topicId, errorMessage: null, topicConfigErrorCode: authorizationErrors.TOPIC.errorCode };
}
