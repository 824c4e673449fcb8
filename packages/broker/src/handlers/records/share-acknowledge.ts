/**
 * ShareAcknowledge (key 79): a member of a share group acknowledges records (KIP-932). Versions 1 and 2.
 *
 * 2: renewal of acquisition locks (KIP-1222).
 */
import { errorCode } from "@samsa/protocol";
import { shareAcknowledgeRequest } from "@samsa/protocol/messages/share-acknowledge-request";
import { shareAcknowledgeResponse } from "@samsa/protocol/messages/share-acknowledge-response";
import { acknowledgeSharePartitions } from "../../share-groups/acknowledge-partitions.ts";
import { shareRequestError } from "../../share-groups/share-request-error.ts";
import { specialShareSessionEpoch } from "../../share-groups/share-sessions.ts";
import { CurrentLeaderHints } from "../../topics/current-leaders.ts";
import { defineHandler } from "../handler.ts";

const renewVersion = 2;

export const shareAcknowledgeHandler = defineHandler({
  name: "SHARE_ACKNOWLEDGE",
  request: shareAcknowledgeRequest,
  response: shareAcknowledgeResponse,
  versions: { lowest: 1, highest: renewVersion },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId ?? "" } }],
  refuse: (_exchange, refusal) => refusal,
  async handle(exchange, services) {
    const { request, connection, version } = exchange;
    const { shareGroups } = services;
    const { groupId, memberId } = request;
    const refusal = shareRequestError(request, services);
    if (refusal !== undefined || groupId === null || memberId === null) {
      exchange.respond(refusal ?? { errorCode: errorCode.INVALID_REQUEST });
      return;
    }
    const epoch = request.shareSessionEpoch;
    const session =
      epoch === specialShareSessionEpoch.first
        ? errorCode.INVALID_SHARE_SESSION_EPOCH
        : shareGroups.sessions.use(groupId, memberId, epoch);
    if (typeof session === "number") {
      exchange.respond({ errorCode: session });
      return;
    }
    const acknowledged = await acknowledgeSharePartitions(
      {
        groupId,
        memberId,
        connection,
        topics: request.topics,
        highestType: version >= renewVersion ? 4 : 3,
        isRenewing: request.isRenewAck,
      },
      services,
    );
    if (epoch === specialShareSessionEpoch.last) {
      shareGroups.sessions.close(session);
      shareGroups.leave(session);
    }
    const leaders = new CurrentLeaderHints(services, connection.listenerName);
    const topics = Map.groupBy(acknowledged, ({ topicId }) => topicId);
    exchange.respond({
      acquisitionLockTimeoutMs: shareGroups.settingsOf(groupId).lockMs,
      responses: Array.from(topics, ([topicId, partitions]) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex, error, partition }) => ({
          partitionIndex,
          errorCode: error,
          ...leaders.forError(error, partition, { topicId, partition: partitionIndex }),
        })),
      })),
      nodeEndpoints: leaders.endpoints,
    });
  },
});
