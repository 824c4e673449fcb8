/**
 * ConsumerGroupHeartbeat (key 68): a member of a consumer group reports its state and gets its assignment (KIP-848).
 * Versions 0 and 1.
 *
 * 1: topics by regular expression, and member ids chosen by the client.
 */
import { consumerGroupHeartbeat as heartbeat } from "@samsa/coordinator";
import { consumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { consumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import type { AuthorizedResource, RequiredPermission } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const consumerGroupHeartbeatHandler = defineHandler({
  name: "CONSUMER_GROUP_HEARTBEAT",
  request: consumerGroupHeartbeatRequest,
  response: consumerGroupHeartbeatResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: ({ request }) => [
    { operation: "READ", resource: { type: "GROUP", name: request.groupId } },
    ...(request.subscribedTopicNames ?? []).map(
      (name): RequiredPermission => ({ operation: "DESCRIBE", resource: topic(name) }),
    ),
  ],
  refuse: (_exchange, refusal) => refusal,
  async handle(exchange, services) {
    if (!isGroupProtocolEnabled(services, "consumer")) {
      exchange.respond(groupProtocolDisabledError);
      return;
    }
    const { request, connection } = exchange;
    const mayDescribe = (name: string): boolean => connection.allows("DESCRIBE", topic(name), "choice");
    const context = { ...coordinatorRequestContext(exchange), mayDescribe };
    exchange.respond(await services.groups.run(request.groupId, heartbeat, request, context));
  },
});

function topic(name: string): AuthorizedResource {
  return { type: "TOPIC", name };
}
