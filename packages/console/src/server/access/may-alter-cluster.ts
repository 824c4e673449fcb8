/** The permission for operations that the console executes itself, so that no broker checks them. */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import { describeClusterResponse } from "@samsa/protocol/messages/describe-cluster-response";

const api = { request: describeClusterRequest, response: describeClusterResponse, highestVersion: 0 };
/** Kafka's number of the operation. */
const alter = 7;
const timeoutMs = 10_000;

/** Whether the user of this client has ALTER on the cluster. */
export async function mayAlterCluster({ cluster }: Kafka): Promise<boolean> {
  const deadline = new Deadline(cluster.world.clock, timeoutMs);
  const response = await cluster.send("any", api, () => ({ includeClusterAuthorizedOperations: true }), { deadline });
  return (response.clusterAuthorizedOperations & (1 << alter)) !== 0;
}
