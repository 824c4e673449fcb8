/**
 * StreamsGroupDescribe (key 89): streams groups with their topology, members and tasks (KIP-1071). Versions 0 and 1; 1:
 * the name of the assignor (KIP-1357), and a description of the topology, which is not stored here (KIP-1331).
 */
import { streamsGroupDescribe } from "@samsa/coordinator";
import { errorCode, type WithDescription, withDescriptionField } from "@samsa/protocol";
import { streamsGroupDescribeRequest } from "@samsa/protocol/messages/streams-group-describe-request";
import { streamsGroupDescribeResponse } from "@samsa/protocol/messages/streams-group-describe-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";
import { describeEachGroup } from "./describe-each-group.ts";

/** Values of `TopologyDescriptionStatus`. */
const descriptionNotRequested = 0;
const descriptionNotStored = 1;

export const streamsGroupDescribeHandler = defineHandler({
  name: "STREAMS_GROUP_DESCRIBE",
  request: streamsGroupDescribeRequest,
  response: withDescriptionField(streamsGroupDescribeResponse),
  versions: { lowest: 0, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const groups = await describeEachGroup(exchange, services, {
      name: "streams",
      async describe(groupId) {
        const group = await services.groups.run(
          groupId,
          streamsGroupDescribe,
          groupId,
          coordinatorRequestContext(exchange),
        );
        if (group.errorCode !== errorCode.NONE) return group;
        const status = exchange.request.includeTopologyDescription ? descriptionNotStored : descriptionNotRequested;
        return { ...group, topologyDescriptionStatus: status };
      },
      topicsOf: ({ topology }) =>
        (topology?.subtopologies ?? []).flatMap((subtopology) => [
          ...subtopology.sourceTopics,
          ...subtopology.repartitionSinkTopics,
          ...subtopology.repartitionSourceTopics.map(({ name }) => name),
          ...subtopology.stateChangelogTopics.map(({ name }) => name),
        ]),
      hiddenTopicMessage: "The described group uses topics that the client is not authorized to describe.",
    });
    const only: WithDescription<object> | undefined = groups.length === 1 ? groups[0] : undefined;
    exchange.respond({ groups, description: only?.description });
  },
});
