/**
 * A node with the id of a live one, or with another cluster's id, must not disturb the cluster: it is refused before it
 * takes part in anything. To find out whether an id is in use, this node connects to the address that the cluster has
 * for it.
 *
 * A node that does not respond in time does not prevent the start.
 */
import { ConnectionPool, KafkaError } from "@samsa/client/connections";
import type { World } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import {
  type DescribeClusterResponse,
  describeClusterResponse,
} from "@samsa/protocol/messages/describe-cluster-response";
import { isFormattedAsOnlyVoter } from "@samsa/raft";
import type { Endpoint, NodeConfig } from "../../configuration/node-config.ts";
import { NodeStartError } from "../../configuration/node-start-error.ts";
import { type ConnectionSecurity, interNodeConnectionOptions } from "../../other-nodes/connection-options.ts";
import { type InterNodeSecurity, plaintextSecurity } from "../../other-nodes/inter-node-security.ts";

const responseTimeoutMs = 1500;
const endpointType = { broker: 1, controller: 2 } as const;
const api = { request: describeClusterRequest, response: describeClusterResponse };

interface Identity {
  readonly config: NodeConfig;
  readonly clusterId: string;
  readonly interNodeSecurity?: InterNodeSecurity;
}

type BrokerIdentity = Pick<NodeConfig, "nodeId" | "interBrokerListenerName">;

/** How to query brokers or controllers. */
interface QueryOptions {
  readonly type: number;
  readonly security: ConnectionSecurity;
}

/**
 * Queries the controllers. Call it before this node listens, so that it cannot reach itself. Rejects with
 * `NodeStartError`.
 */
export async function checkControllerIdentity(
  world: World,
  { config, clusterId, interNodeSecurity = plaintextSecurity }: Identity,
): Promise<void> {
  const { nodeId, quorumVoters } = config;
  const type = endpointType.controller;
  const security = interNodeSecurity.atControllers;
  const addresses = otherControllers(config);
  if (addresses.length === 0) return;
  const known: DescribeClusterResponse["brokers"] = [];
  const requested = addresses.map(async (address) => {
    const cluster = await describeCluster(world, address, { type, security });
    // Without authorization there is no cluster id, and the node may belong to this cluster all the same.
    if (cluster === undefined || cluster.errorCode !== errorCode.NONE) return;
    if (cluster.clusterId !== clusterId)
      throw new NodeStartError(
        `The controller at ${shown(address)} belongs to the cluster ${cluster.clusterId}, but this node's directories belong to the cluster ${clusterId}`,
      );
    known.push(...cluster.brokers);
  });
  await Promise.all(requested);
  // Only a controller that has the cluster's metadata knows registered controllers.
  if (known.length > 0 && (await isFormattedAsOnlyVoter(world, config.metadataLogDirectory)))
    throw new NodeStartError(
      `${config.metadataLogDirectory} was formatted with --standalone, but the cluster ${clusterId} already has a controller quorum. Empty the directory, and format it with --no-initial-controllers`,
    );
  const others = known.filter(({ brokerId }) => brokerId !== nodeId);
  const own = [
    ...quorumVoters.filter((voter) => voter.nodeId === nodeId),
    ...known.filter(({ brokerId }) => brokerId === nodeId),
  ];
  await checkIdNotInUse(world, nodeId, { own, others, type, security });
}

/**
 * Queries the broker's address in the metadata, if it is not this node's. Call it before the registration. Rejects with
 * `NodeStartError`.
 */
export async function checkBrokerIdNotInUse(
  world: World,
  { nodeId, interBrokerListenerName }: BrokerIdentity,
  { cluster }: MetadataImage,
  advertised: readonly Endpoint[],
  security: ConnectionSecurity = {},
): Promise<void> {
  const registered = cluster.broker(nodeId);
  if (registered === undefined || registered.fenced) return;
  const others = [...cluster.brokers.values()].filter(({ id }) => id !== nodeId).flatMap(({ endPoints }) => endPoints);
  await checkIdNotInUse(world, nodeId, {
    own: registered.endPoints.filter(({ name }) => name === interBrokerListenerName),
    others: [...others, ...advertised],
    type: endpointType.broker,
    security,
  });
}

/** Returns whether every other unfenced broker responds. One that is still starting does not. */
export async function areOtherBrokersAlive(
  world: World,
  { nodeId, interBrokerListenerName }: BrokerIdentity,
  { cluster }: MetadataImage,
  security: ConnectionSecurity = {},
): Promise<boolean> {
  const responses = [...cluster.brokers.values()]
    .filter(({ id, fenced }) => id !== nodeId && !fenced)
    .flatMap(({ endPoints }) => endPoints.filter(({ name }) => name === interBrokerListenerName))
    .map((address) => describeCluster(world, address, { type: endpointType.broker, security }));
  return !(await Promise.all(responses)).includes(undefined);
}

/** `own`: the addresses that the cluster has for the id. Those that are also in `others` belong to another node now. */
async function checkIdNotInUse(
  world: World,
  nodeId: number,
  addresses: QueryOptions & { readonly own: readonly Endpoint[]; readonly others: readonly Endpoint[] },
): Promise<void> {
  const { own, others, ...connection } = addresses;
  const mayLive = own.filter((address) => address.port !== 0 && !others.some((other) => isSame(other, address)));
  const responses = mayLive.map(async (address) => {
    if ((await describeCluster(world, address, connection)) === undefined) return;
    throw new NodeStartError(
      `node.id=${nodeId} is already used by a running node of this cluster at ${shown(address)}; choose another id`,
    );
  });
  await Promise.all(responses);
}

/** Empty for the only voter of a quorum, and if the bootstrap servers are this node's own listener. */
function otherControllers({ nodeId, quorumVoters, quorumBootstrapServers, listeners }: NodeConfig): Endpoint[] {
  const voters = quorumVoters.filter((voter) => voter.nodeId !== nodeId);
  const servers = quorumBootstrapServers.filter((server) => !listeners.some((listener) => isSame(listener, server)));
  return [...voters, ...servers];
}

/** Returns undefined if no Kafka node responds in time. */
async function describeCluster(
  world: World,
  address: Endpoint,
  { type, security }: QueryOptions,
): Promise<DescribeClusterResponse | undefined> {
  const timeouts = { connectTimeoutMs: responseTimeoutMs, requestTimeoutMs: responseTimeoutMs };
  const connections = new ConnectionPool(world, interNodeConnectionOptions("identity-check", timeouts, security));
  try {
    const connection = await connections.to(address);
    return await connection.call(api, (version) => (version === 0 ? {} : { endpointType: type }));
  } catch (error) {
    if (KafkaError.is(error)) return undefined;
    throw error;
  } finally {
    void connections.close();
  }
}

function isSame(left: Endpoint, right: Endpoint): boolean {
  return left.host === right.host && left.port === right.port;
}

function shown({ host, port }: Endpoint): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
