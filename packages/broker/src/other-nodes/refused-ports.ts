/** Detects that a node's process has ended while its machine runs: its ports refuse connections. */
import type { World } from "@samsa/env";
import type { ClusterImage } from "@samsa/metadata/image";
import type { Endpoint, NodeConfig } from "../configuration/node-config.ts";

const connectTimeoutMs = 1000;

/** Probes the node's inter-broker listener, and its controller listener if it has one. A timeout is no refusal. */
export async function nodeRefusesConnections(
  world: World,
  { interBrokerListenerName, controllerListenerNames }: NodeConfig,
  cluster: ClusterImage,
  nodeId: number,
): Promise<boolean> {
  const ofBroker = cluster.broker(nodeId)?.endPoints.find(({ name }) => name === interBrokerListenerName);
  if (ofBroker === undefined) return false;
  const ofController = cluster.controllers
    .get(nodeId)
    ?.endPoints.find(({ name }) => name === controllerListenerNames[0]);
  return (await isRefused(world, ofBroker)) && (ofController === undefined || isRefused(world, ofController));
}

export function isConnectionRefusedError(error: unknown): boolean {
  return typeof error === "object" && error !== null && "code" in error && error.code === "ECONNREFUSED";
}

function isRefused({ network, clock }: World, { host, port }: Endpoint): Promise<boolean> {
  return new Promise((resolve) => {
    const connection = network.connect(
      { host, port },
      {
        opened: (opened) => opened.end(),
        buffer: () => Buffer.alloc(1),
        received: () => connection.destroy(),
        closed(error) {
          timer.cancel();
          resolve(isConnectionRefusedError(error));
        },
      },
    );
    const timer = clock.setTimer(connectTimeoutMs, () => connection.destroy(), { background: true });
  });
}
