/**
 * OffsetDelete (key 47): deletes a group's offsets in topics to which it is no longer subscribed (KIP-496). Version 0.
 */
import { offsetDelete as deleteOffsets } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { offsetDeleteRequest } from "@samsa/protocol/messages/offset-delete-request";
import { offsetDeleteResponse } from "@samsa/protocol/messages/offset-delete-response";
import { mergeTopicResponses, validateOffsetTopics } from "../../coordinators/known-topics.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const offsetDeleteHandler = defineHandler({
  name: "OFFSET_DELETE",
  request: offsetDeleteRequest,
  response: offsetDeleteResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: ({ request }) => [{ operation: "DELETE", resource: { type: "GROUP", name: request.groupId } }],
  refuse: (_exchange, refusal) => ({ errorCode: refusal.errorCode }),
  async handle(exchange, services) {
    const { request, connection } = exchange;
    const { known, refused } = validateOffsetTopics(request.topics, services, { connection, usesTopicIds: false });
    // Runs even if no topic is left: the response must report if the group does not exist.
    const requested = { ...request, topics: known };
    const { errorCode: error, topics } = await services.groups.runNamed(
      request.groupId,
      deleteOffsets,
      requested,
      coordinatorRequestContext(exchange),
    );
    exchange.respond(
      error === errorCode.NONE ? { topics: mergeTopicResponses(refused, topics) } : { errorCode: error },
    );
  },
});
