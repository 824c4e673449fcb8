/**
 * The settings shared by the nodes of a cluster on this machine: `cluster.properties`, above their directories. The
 * file is written before any of these directories, so that an interrupted first start can be continued.
 */

import { StartError } from "@samsa/commands/calling";
import { parseProperties } from "@samsa/commands/properties";
import type { World } from "@samsa/env";
import { randomUuid } from "@samsa/protocol";
import type { InitialVoter } from "@samsa/raft";
import { formatInitialVoters, parseInitialVoters } from "../storage/initial-voters.ts";
import { clusterFileName } from "../storage/log-directories.ts";

export interface LocalCluster {
  readonly clusterId: string;
  /** The number of nodes; their ids begin with 1. */
  readonly brokers: number;
  /** The client port of the first node; the other nodes use the following ports. */
  readonly port: number;
  /** The initial controller quorum. */
  readonly voters: readonly InitialVoter[];
}

export interface LocalClusterRequest {
  readonly brokers: number;
  readonly port: number | undefined;
  /** The port of a new cluster if none is requested. */
  readonly fallbackPort?: number | undefined;
}

export const loopbackAddress = "127.0.0.1";
export const controllerListenerName = "CONTROLLER";
const defaultPort = 9092;
/** The offset of controller ports from client ports, which leaves room for more brokers. */
const controllerPorts = 1000;
const brokersMax = 100;
const portMax = 65_535;
/**
 * The number of voters with three or more nodes. Smaller clusters have one voter, because a quorum of two cannot lose
 * any.
 */
const targetVoterCount = 3;

/**
 * Returns the existing cluster, extended to the requested number of nodes, or a new one. Throws `StartError` if the
 * request contradicts the existing cluster.
 */
export function resolveLocalCluster(
  found: LocalCluster | undefined,
  request: LocalClusterRequest,
  newId: () => string,
): LocalCluster {
  const { brokers, port = found?.port ?? request.fallbackPort ?? defaultPort } = request;
  if (brokers < 1 || brokers > brokersMax) throw new StartError(`--brokers ${brokers}: expected 1 to ${brokersMax}`);
  if (port < 1 || controllerPort(port, brokers) > portMax)
    throw new StartError(`--port ${port}: expected 1 to ${portMax - controllerPorts - brokers + 1}`);
  if (found === undefined) {
    const ids = Array.from({ length: brokers < targetVoterCount ? 1 : targetVoterCount }, (_, index) => index + 1);
    const voters = ids.map((nodeId) => ({
      nodeId,
      directoryId: newId(),
      endpoints: [{ name: controllerListenerName, host: loopbackAddress, port: controllerPort(port, nodeId) }],
    }));
    return { clusterId: newId(), brokers, port, voters };
  }
  if (port !== found.port)
    throw new StartError(
      `This cluster was created with --port ${found.port}, which cannot be changed to ${port}. Use --port ${found.port}.`,
    );
  if (brokers < found.brokers)
    throw new StartError(
      `--brokers ${brokers} is too few. The cluster has ${found.brokers} nodes, all of which may have data: use --brokers ${found.brokers}.`,
    );
  return { ...found, brokers };
}

export function brokerPort(firstPort: number, nodeId: number): number {
  return firstPort + nodeId - 1;
}

export function controllerPort(firstPort: number, nodeId: number): number {
  return brokerPort(firstPort, nodeId) + controllerPorts;
}

/** Returns the port of a node's client listener; `index` counts them from 0. */
export function listenerPort(firstPort: number, nodeId: number, index: number): number {
  return index === 0 ? brokerPort(firstPort, nodeId) : controllerPort(firstPort, nodeId) + index * controllerPorts;
}

/** Returns undefined if there is no cluster yet. */
export async function readLocalClusterFile({ files }: World, directory: string): Promise<LocalCluster | undefined> {
  const path = `${directory}/${clusterFileName}`;
  if ((await files.status(path)) === undefined) return undefined;
  const values = parseProperties((await files.readWhole(path)).toString("latin1"));
  const [clusterId, voters] = [values.get("cluster.id"), values.get("initial.controllers")];
  const [brokers, port] = [Number(values.get("brokers")), Number(values.get("port"))];
  if (clusterId === undefined || voters === undefined || !Number.isInteger(brokers) || !Number.isInteger(port))
    throw new StartError(`${path} is corrupt: it must contain cluster.id, initial.controllers, brokers and port.`);
  return { clusterId, brokers, port, voters: parseInitialVoters(voters, controllerListenerName) };
}

export async function writeLocalClusterFile({ files }: World, directory: string, cluster: LocalCluster): Promise<void> {
  const { clusterId, brokers, port, voters } = cluster;
  const lines = [
    "# The cluster of samsa start --brokers; each node has a directory next to this file.",
    `cluster.id=${clusterId}`,
    `initial.controllers=${formatInitialVoters(voters)}`,
    `brokers=${brokers}`,
    `port=${port}`,
  ];
  await files.replace(`${directory}/${clusterFileName}`, `${lines.join("\n")}\n`);
}

export function newUuid({ random }: World): string {
  return randomUuid(random.bytes(16));
}
