/**
 * ShareGroupDescribe (key 77): share groups with their members and assignments (KIP-932). Version 1.
 *
 * A client that may not describe one of a member's subscribed topics gets no description of the group at all; in Kafka
 * only once the member has partitions of the topic.
 */
import { shareGroupDescribe } from "@samsa/coordinator";
import { shareGroupDescribeRequest } from "@samsa/protocol/messages/share-group-describe-request";
import { shareGroupDescribeResponse } from "@samsa/protocol/messages/share-group-describe-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { describeEachGroup } from "../groups/describe-each-group.ts";
import { defineHandler } from "../handler.ts";

export const shareGroupDescribeHandler = defineHandler({
  name: "SHARE_GROUP_DESCRIBE",
  request: shareGroupDescribeRequest,
  response: shareGroupDescribeResponse,
  versions: { lowest: 1, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const groups = await describeEachGroup(exchange, services, {
      name: "share",
      describe: (groupId) =>
        services.groups.run(groupId, shareGroupDescribe, groupId, coordinatorRequestContext(exchange)),
      topicsOf: ({ members }) =>
        members.flatMap(({ subscribedTopicNames, assignment }) => [
          ...subscribedTopicNames,
          ...assignment.topicPartitions.map(({ topicName }) => topicName),
        ]),
      hiddenTopicMessage: "The group has described topic(s) that the client is not authorized to describe.",
    });
    exchange.respond({ groups });
  },
});
