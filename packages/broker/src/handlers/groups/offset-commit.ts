/**
 * OffsetCommit (key 8): commits a group's offsets. Versions 2 to 10.
 *
 * 2 to 4: a retention time from the client; 6: leader epochs; 7: static members; 8: flexible; 9: members of consumer
 * groups (KIP-848); 10: topic ids.
 */
import { offsetCommit as commit, topicErrorResponses } from "@samsa/coordinator";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { mergeTopicResponses, validateOffsetTopics } from "../../coordinators/known-topics.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

const topicIdVersion = 10;

export const offsetCommitHandler = defineHandler({
  name: "OFFSET_COMMIT",
  request: offsetCommitRequest,
  response: offsetCommitResponse,
  versions: { lowest: 2, highest: 10 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId } }],
  refuse: ({ request }, { errorCode }) => ({ topics: topicErrorResponses(request.topics, errorCode) }),
  async handle(exchange, services) {
    const { request, version, connection } = exchange;
    const requester = { connection, usesTopicIds: version >= topicIdVersion };
    const { known, refused } = validateOffsetTopics(request.topics, services, requester);
    if (known.length === 0) {
      exchange.respond({ topics: refused });
      return;
    }
    const requested = { ...request, topics: known };
    const result = await services.groups.run(request.groupId, commit, requested, coordinatorRequestContext(exchange));
    exchange.respond({ topics: mergeTopicResponses(refused, result) });
  },
});
