/**
 * DeleteShareGroupOffsets (key 92): deletes the offsets of topics from a share group without members (KIP-932). Version
 * 0.
 */
import { errorCode } from "@samsa/protocol";
import { deleteShareGroupOffsetsRequest } from "@samsa/protocol/messages/delete-share-group-offsets-request";
import { deleteShareGroupOffsetsResponse } from "@samsa/protocol/messages/delete-share-group-offsets-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";
import { shareOffsetChangeError } from "./share-offset-change-error.ts";

export const deleteShareGroupOffsetsHandler = defineHandler({
  name: "DELETE_SHARE_GROUP_OFFSETS",
  request: deleteShareGroupOffsetsRequest,
  response: deleteShareGroupOffsetsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: ({ request }) => [{ operation: "DELETE", resource: { type: "GROUP", name: request.groupId } }],
  refuse: (_exchange, refusal) => refusal,
  async handle(exchange, services) {
    const { request, connection } = exchange;
    const error = shareOffsetChangeError(request.groupId, services);
    if (error !== undefined) {
      exchange.respond(error);
      return;
    }
    const { permitted: topics, refused } = splitByPermission(request.topics, ({ topicName: name }) =>
      connection.allows("READ", { type: "TOPIC", name }),
    );
    const requested = { ...request, topics };
    const response = await services.shareGroupRequests.deleteOffsets(requested, coordinatorRequestContext(exchange));
    const secret = refused.map(({ topicName }) => ({ topicName, errorCode: authorizationErrors.TOPIC.errorCode }));
    const isWhole = response.errorCode !== errorCode.NONE;
    exchange.respond(isWhole ? response : { responses: [...secret, ...response.responses] });
  },
});
