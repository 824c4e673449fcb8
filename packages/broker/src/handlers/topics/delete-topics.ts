/**
 * DeleteTopics (key 20): by name, from version 6 by id too (KIP-516). Versions 1 to 6; 4: flexible; 5: error messages.
 */
import type { TopicsImage } from "@samsa/metadata/image";
import { type Encodable, errorCode, zeroUuid } from "@samsa/protocol";
import { type DeleteTopicsRequest, deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import {
  type DeleteTopicsResponseDeletableTopicResult,
  deleteTopicsResponse,
} from "@samsa/protocol/messages/delete-topics-response";
import { authorizationErrors, clusterResource } from "../../authorization/authorizer.ts";
import type { ClientConnection } from "../client-connection.ts";
import { defineHandler } from "../handler.ts";

export const deleteTopicsHandler = defineHandler({
  name: "DELETE_TOPICS",
  request: deleteTopicsRequest,
  response: deleteTopicsResponse,
  versions: { lowest: 1, highest: 6 },
  authorize: "each item",
  async handle(exchange, { controller, partitions }) {
    const { context, connection } = exchange;
    const { request, refused } = connection.allows("DELETE", clusterResource, "choice")
      ? { request: exchange.request, refused: [] }
      : withoutRefused(exchange.request, connection, partitions.visible.topics);
    const { responses, throttleTimeMs } = await controller.deleteTopics(request, context);
    await partitions.settled();
    exchange.respond({ throttleTimeMs, responses: [...responses, ...refused] });
  },
});

/** A topic as the request identifies it: either by name or by id. */
interface Named {
  readonly name: string | null;
  readonly topicId: string;
}

function withoutRefused(request: DeleteTopicsRequest, connection: ClientConnection, topics: TopicsImage) {
  const refused: Encodable<DeleteTopicsResponseDeletableTopicResult>[] = [];
  const isPermitted = (named: Named) => {
    const refusal = refusalOf(named, connection, topics);
    if (refusal !== undefined) refused.push(refusal);
    return refusal === undefined;
  };
  const topicNames = request.topicNames.filter((name) => isPermitted({ name, topicId: zeroUuid }));
  return { request: { ...request, topicNames, topics: request.topics.filter(isPermitted) }, refused };
}

/** A client that may not describe a topic learns neither whether the topic exists nor which name an id has. */
function refusalOf({ name, topicId }: Named, connection: ClientConnection, topics: TopicsImage) {
  // Neither or both: the controller refuses that for every client.
  if ((name === null) === (topicId === zeroUuid)) return undefined;
  const topic = name === null ? topics.topicById(topicId) : topics.topic(name);
  const knownName = name ?? topic?.name;
  if (knownName === undefined) return { name, topicId, errorCode: errorCode.UNKNOWN_TOPIC_ID };
  const resource = { type: "TOPIC", name: knownName } as const;
  const isShown = connection.allows("DESCRIBE", resource);
  if (connection.allows("DELETE", resource) && (isShown || name === null)) return undefined;
  if (isShown && topic === undefined) return { name, topicId, errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
  return { name: isShown ? knownName : name, topicId, ...authorizationErrors.TOPIC };
}
