/** AlterShareGroupOffsets (key 91): changes the start offsets of a share group without members (KIP-932). Version 0. */
import { errorCode } from "@samsa/protocol";
import {
  type AlterShareGroupOffsetsRequest,
  alterShareGroupOffsetsRequest,
} from "@samsa/protocol/messages/alter-share-group-offsets-request";
import { alterShareGroupOffsetsResponse } from "@samsa/protocol/messages/alter-share-group-offsets-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";
import { shareOffsetChangeError } from "./share-offset-change-error.ts";

export const alterShareGroupOffsetsHandler = defineHandler({
  name: "ALTER_SHARE_GROUP_OFFSETS",
  request: alterShareGroupOffsetsRequest,
  response: alterShareGroupOffsetsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId } }],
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
    const response = await services.shareGroupRequests.alterOffsets(requested, coordinatorRequestContext(exchange));
    const isWhole = response.errorCode !== errorCode.NONE;
    exchange.respond(isWhole ? response : { responses: [...refused.map(refusedTopic), ...response.responses] });
  },
});

function refusedTopic({ topicName, partitions }: AlterShareGroupOffsetsRequest["topics"][number]) {
  const { errorCode: error } = authorizationErrors.TOPIC;
  return { topicName, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })) };
}
