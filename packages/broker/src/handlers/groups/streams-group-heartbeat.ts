/**
 * StreamsGroupHeartbeat (key 88): a thread of a Kafka Streams application reports its state and gets its tasks
 * (KIP-1071). Versions 0 and 1; 1: the acceptable recovery lag as a long (KIP-1331).
 *
 * The internal topics of the application are created here, with the client's permissions.
 */
import { streamsGroupHeartbeat as heartbeat, type StreamsHeartbeatResponse, streamsStatus } from "@samsa/coordinator";
import { invalidTopicNameReason } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import {
  type StreamsGroupHeartbeatRequest,
  streamsGroupHeartbeatRequest,
} from "@samsa/protocol/messages/streams-group-heartbeat-request";
import {
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatResponse,
} from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { clusterResource, type RequiredPermission } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import type { StreamsInternalTopicCreator } from "../../topics/streams-internal-topic-creator.ts";
import type { ClientConnection } from "../client-connection.ts";
import { defineHandler } from "../handler.ts";

export const streamsGroupHeartbeatHandler = defineHandler({
  name: "STREAMS_GROUP_HEARTBEAT",
  request: streamsGroupHeartbeatRequest,
  response: streamsGroupHeartbeatResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: ({ request }) => [
    { operation: "READ", resource: { type: "GROUP", name: request.groupId } },
    ...topicsOf(request).map(
      (name): RequiredPermission => ({ operation: "DESCRIBE", resource: { type: "TOPIC", name } }),
    ),
  ],
  refuse: (_exchange, refusal) => refusal,
  async handle(exchange, services) {
    if (!isGroupProtocolEnabled(services, "streams")) {
      exchange.respond(groupProtocolDisabledError);
      return;
    }
    const { request, connection } = exchange;
    const topicError = topicNameError(topicsOf(request));
    if (topicError !== undefined) {
      exchange.respond({ errorCode: errorCode.STREAMS_INVALID_TOPOLOGY, errorMessage: topicError });
      return;
    }
    const response = await services.groups.run(
      request.groupId,
      heartbeat,
      request,
      coordinatorRequestContext(exchange),
    );
    exchange.respond(withTopics(response, connection, services.applicationTopics));
  },
});

function topicsOf({ topology }: StreamsGroupHeartbeatRequest): string[] {
  const topics = (topology?.subtopologies ?? []).flatMap((subtopology) => [
    ...subtopology.sourceTopics,
    ...subtopology.repartitionSinkTopics,
    ...subtopology.repartitionSourceTopics.map(({ name }) => name),
    ...subtopology.stateChangelogTopics.map(({ name }) => name),
  ]);
  return [...new Set(topics)];
}

function topicNameError(topics: readonly string[]): string | undefined {
  const internal = topics.filter(isInternalTopic);
  if (internal.length > 0) {
    return `Use of Kafka internal topics ${internal.join(",")} in a Kafka Streams topology is prohibited.`;
  }
  const invalid = topics.filter((name) => invalidTopicNameReason(name) !== undefined);
  return invalid.length > 0 ? `Topic names ${invalid.join(",")} are not valid topic names.` : undefined;
}

/** The number of topics whose errors a status includes. */
const errorsShownMax = 3;

/** Starts the creation of missing topics. Errors of earlier attempts are added to the status for missing topics. */
function withTopics(
  { response, topicsToCreate }: StreamsHeartbeatResponse,
  connection: ClientConnection,
  applicationTopics: StreamsInternalTopicCreator,
): StreamsGroupHeartbeatResponse {
  if (topicsToCreate.length === 0) return response;
  const mayCreateAll = connection.allows("CREATE", clusterResource, "choice");
  const mayCreate = (name: string) => mayCreateAll || connection.allows("CREATE", { type: "TOPIC", name });
  const refused = topicsToCreate.map(({ name }) => name).filter((name) => !mayCreate(name));
  if (refused.length > 0) return withDetail(response, `Unauthorized to CREATE on topics ${refused.join(", ")}.`);
  // Errors are kept for two heartbeats, so that each client sees them at least once.
  applicationTopics.create(topicsToCreate, 2 * response.heartbeatIntervalMs);
  const errors = topicsToCreate.flatMap(({ name }) => {
    const error = applicationTopics.errorOf(name);
    return error === undefined ? [] : [`${name} (${error})`];
  });
  if (errors.length === 0) return response;
  const others = errors.length > errorsShownMax ? ` and ${errors.length - errorsShownMax} more` : "";
  return withDetail(response, `Creation failed: ${errors.slice(0, errorsShownMax).join(", ")}${others}.`);
}

function withDetail(response: StreamsGroupHeartbeatResponse, detail: string): StreamsGroupHeartbeatResponse {
  const status = (response.status ?? []).map((each) =>
    each.statusCode === streamsStatus.MISSING_INTERNAL_TOPICS
      ? { ...each, statusDetail: `${each.statusDetail}; ${detail}` }
      : each,
  );
  return { ...response, status };
}
