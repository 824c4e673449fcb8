/**
 * ShareFetch (key 78): a member of a share group acquires records, and acknowledges earlier ones (KIP-932). Versions 1
 * and 2.
 *
 * 2: whether whole batches or the number of records limit what is acquired (KIP-1206); renewal of acquisition locks
 * (KIP-1222).
 *
 * Departure from Kafka: a throttled client gets no records, where Kafka locks records that it does not send.
 */
import { errorCode } from "@samsa/protocol";
import { type ShareFetchRequest, shareFetchRequest } from "@samsa/protocol/messages/share-fetch-request";
import { shareFetchResponse } from "@samsa/protocol/messages/share-fetch-response";
import { ShareFetchExchange } from "../../share-groups/share-fetch-exchange.ts";
import { shareRequestError } from "../../share-groups/share-request-error.ts";
import {
  type ShareSession,
  type ShareSessions,
  specialShareSessionEpoch,
  type TopicIdPartition,
} from "../../share-groups/share-sessions.ts";
import type { ClientConnection } from "../client-connection.ts";
import { defineHandler } from "../handler.ts";

export const shareFetchHandler = defineHandler({
  name: "SHARE_FETCH",
  request: shareFetchRequest,
  response: shareFetchResponse,
  versions: { lowest: 1, highest: 2 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId ?? "" } }],
  refuse: (_exchange, refusal) => refusal,
  handle(exchange, services) {
    const { request, connection } = exchange;
    const refusal = shareRequestError(request, services) ?? renewError(request);
    if (refusal !== undefined) {
      exchange.respond(refusal);
      return;
    }
    const session = sessionOf(request, connection, services.shareGroups.sessions);
    if (session === errorCode.SHARE_SESSION_LIMIT_REACHED) {
      // Delayed, because the client would retry at once, and so would all others without a session.
      services.world.clock.setTimer(request.maxWaitMs, () => exchange.respond({ errorCode: session }));
      return;
    }
    if (typeof session === "number") exchange.respond({ errorCode: session });
    else return new ShareFetchExchange(exchange, services, session).run();
  },
});

/** A request that renews locks must not fetch records or wait for them. */
function renewError(request: ShareFetchRequest) {
  if (!request.isRenewAck) return undefined;
  const wrong = (["maxBytes", "minBytes", "maxRecords", "maxWaitMs"] as const).filter((name) => request[name] !== 0);
  if (wrong.length === 0) return undefined;
  const errorMessage = `${wrong.map((name) => `${name} must be set to 0, `).join("")}if isRenewAck is true.`;
  return { errorCode: errorCode.INVALID_REQUEST, errorMessage };
}

function sessionOf(
  request: ShareFetchRequest,
  connection: ClientConnection,
  sessions: ShareSessions,
): ShareSession | number {
  const { shareSessionEpoch: epoch, topics } = request;
  const [groupId, memberId] = [request.groupId ?? "", request.memberId ?? ""];
  const requested: TopicIdPartition[] = [];
  for (const { topicId, partitions } of topics)
    for (const { partitionIndex } of partitions) requested.push({ topicId, partition: partitionIndex });
  if (epoch === specialShareSessionEpoch.first) {
    const hasAcknowledgements = topics.some(({ partitions }) =>
      partitions.some((each) => each.acknowledgementBatches.length > 0),
    );
    return hasAcknowledgements ? errorCode.INVALID_REQUEST : sessions.open(groupId, memberId, requested, connection);
  }
  const session = sessions.use(groupId, memberId, epoch);
  if (typeof session === "number" || epoch === specialShareSessionEpoch.last) return session;
  session.add(requested);
  for (const { topicId, partitions } of request.forgottenTopicsData)
    session.forget(partitions.map((partition) => ({ topicId, partition })));
  if (sessions.hasRoomFor(session)) return session;
  sessions.close(session);
  return errorCode.SHARE_SESSION_NOT_FOUND;
}
