/**
 * How the share coordinator responds to other brokers (KIP-932): each partition individually, in the order of the
 * request.
 *
 * As in Kafka, a request without a group, or with a topic without partitions, gets an empty response.
 */
import type { SharePartitionKey } from "@samsa/coordinator";
import { clusterResource } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import type {
  ShareGroupStateRequest,
  SharePartitionStateRequest,
  SharePartitionStateResponse,
  ShareStateApi,
} from "../../coordinators/share-states/share-state-apis.ts";
import { defineHandler, type RequestHandler } from "../handler.ts";

/** What the five APIs have in common. */
type AnyApi = ShareStateApi<SharePartitionKey, unknown, SharePartitionStateRequest, SharePartitionStateResponse>;

export function defineShareStateHandler<
  Request extends SharePartitionKey,
  Response,
  RequestItem extends SharePartitionStateRequest,
  ResponseItem extends SharePartitionStateResponse,
>(name: string, api: ShareStateApi<Request, Response, RequestItem, ResponseItem>): RequestHandler {
  const { operation, request: codec, response, fromPartitionRequest, toPartitionResponse } = api as unknown as AnyApi;
  return defineHandler({
    name,
    request: codec,
    response,
    versions: { lowest: codec.lowestVersion, highest: codec.highestVersion },
    authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
    refuse: ({ request }, refusal) => ({ results: refused(request, refusal) }),
    async handle(exchange, { shareCoordinator }) {
      const { groupId, topics } = exchange.request;
      const context = coordinatorRequestContext(exchange);
      const isComplete = groupId !== "" && topics.every(({ partitions }) => partitions.length > 0);
      const results = (isComplete ? topics : []).map(async ({ topicId, partitions }) => {
        const responses = partitions.map(async (requested) => {
          const { partition } = requested;
          const request = { groupId, topicId, partition, ...fromPartitionRequest(requested) };
          return { ...toPartitionResponse(await shareCoordinator.run(operation, request, context)), partition };
        });
        return { topicId, partitions: await Promise.all(responses) };
      });
      exchange.respond({ results: await Promise.all(results) });
    },
  });
}

function refused({ topics }: ShareGroupStateRequest<SharePartitionStateRequest>, refusal: object) {
  return topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partition }) => ({ partition, ...refusal })),
  }));
}
