/** Tells a client that is cut off from the cluster from one that waits for a single broker. */
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import type { Cluster } from "./cluster.ts";
import type { Deadline } from "./deadline.ts";

const api = { request: metadataRequest, response: metadataResponse, lowestVersion: 4 };

/** Asks all known brokers at once, and resolves at the first response. */
export function reachesAnyBroker(cluster: Cluster, deadline: Deadline): Promise<boolean> {
  const responses = Array.from(cluster.metadata.brokers.keys(), (broker) =>
    cluster.send({ broker }, api, () => ({ topics: [], allowAutoTopicCreation: false }), { deadline }),
  );
  return deadline.within(Promise.any(responses), "No broker has responded").then(
    () => true,
    () => false,
  );
}
