/**
 * ListConfigResources (key 74): the resources that can have configuration, by type. Versions 0 and 1.
 *
 * 0: client metrics subscriptions; 1: every type (KIP-1142). Topics and brokers are listed even if nothing is set for
 * them.
 */
import { configResourceType, errorCode } from "@samsa/protocol";
import { listConfigResourcesRequest } from "@samsa/protocol/messages/list-config-resources-request";
import { listConfigResourcesResponse } from "@samsa/protocol/messages/list-config-resources-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { reachableBrokers } from "../../topics/topic-description.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const everyKindVersion = 1;

export const listConfigResourcesHandler = defineHandler({
  name: "LIST_CONFIG_RESOURCES",
  request: listConfigResourcesRequest,
  response: listConfigResourcesResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: () => [{ operation: "DESCRIBE_CONFIGS", resource: clusterResource }],
  refuse: (_exchange, refusal) => ({ errorCode: refusal.errorCode }),
  handle(exchange, services) {
    const { request, version, connection } = exchange;
    const known =
      version >= everyKindVersion ? Object.values(configResourceType) : [configResourceType["client-metrics"]];
    const requested = new Set<number>(request.resourceTypes.length === 0 ? known : request.resourceTypes);
    if ([...requested].some((type) => !known.some((each) => each === type))) {
      exchange.respond({ errorCode: errorCode.UNSUPPORTED_VERSION });
      return;
    }
    const configResources = [...requested].flatMap((type) =>
      namesOf(type, connection.listenerName, services).map((resourceName) => ({ resourceName, resourceType: type })),
    );
    exchange.respond({ configResources });
  },
});

function namesOf(type: number, listenerName: string, { partitions }: NodeServices): string[] {
  const image = partitions.visible;
  switch (type) {
    case configResourceType.topic:
      return [...image.topics.byName.keys()];
    case configResourceType.broker:
    case configResourceType["broker-logger"]:
      return reachableBrokers(image, listenerName).map(({ nodeId }) => String(nodeId));
    default:
      return [...image.configurations.resources()].flatMap((resource) =>
        resource.resourceType === type ? resource.resourceName : [],
      );
  }
}
