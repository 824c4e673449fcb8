/**
 * ConsumerGroupDescribe (key 69): consumer groups with their members and assignments (KIP-848). Versions 0 and 1; 1: the
 * protocol of each member.
 */
import { consumerGroupDescribe } from "@samsa/coordinator";
import { consumerGroupDescribeRequest } from "@samsa/protocol/messages/consumer-group-describe-request";
import { consumerGroupDescribeResponse } from "@samsa/protocol/messages/consumer-group-describe-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";
import { describeEachGroup } from "./describe-each-group.ts";

export const consumerGroupDescribeHandler = defineHandler({
  name: "CONSUMER_GROUP_DESCRIBE",
  request: consumerGroupDescribeRequest,
  response: consumerGroupDescribeResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const groups = await describeEachGroup(exchange, services, {
      name: "consumer",
      describe: (groupId) =>
        services.groups.run(groupId, consumerGroupDescribe, groupId, coordinatorRequestContext(exchange)),
      topicsOf: ({ members }) =>
        members.flatMap(({ assignment, targetAssignment }) =>
          [...assignment.topicPartitions, ...targetAssignment.topicPartitions].map(({ topicName }) => topicName),
        ),
      hiddenTopicMessage: "The group has described topic(s) that the client is not authorized to describe.",
    });
    exchange.respond({ groups });
  },
});
