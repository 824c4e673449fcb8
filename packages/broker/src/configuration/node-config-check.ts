/** Checks whether a node can run with its configuration, and derives the advertised listeners. */

import type { ListenerConfig, NodeConfig, QuorumVoter, RegisteredListener } from "./node-config.ts";
import { NodeStartError } from "./node-start-error.ts";

/**
 * Throws `NodeStartError` for a node that nobody could reach, and for controllers that could never elect a leader.
 */
export function validateNodeConfig(config: NodeConfig): void {
  const { roles, quorumVoters } = config;
  const isListening = (requested: boolean) =>
    config.listeners.some(({ name }) => isControllerListener(config, name) === requested);
  if (roles.includes("controller") && !isListening(true)) {
    throw new NodeStartError("listeners contains no listener from controller.listener.names");
  }
  if (roles.includes("broker") && !isListening(false))
    throw new NodeStartError(
      "listeners contains no listener for clients: add one that is not in controller.listener.names",
    );
  const reason = quorumError(quorumVoters);
  if (reason !== undefined) {
    throw new NodeStartError(`The controllers in controller.quorum.voters could never elect a leader: ${reason}`);
  }
}

function quorumError(voters: readonly QuorumVoter[]): string | undefined {
  const addresses = new Map<string, number>();
  const ids = new Set<number>();
  for (const { nodeId, host, port } of voters) {
    const address = `${host}:${port}`;
    const other = addresses.get(address);
    if (ids.has(nodeId)) return `node ${nodeId} is specified twice`;
    if (port === 0 && voters.length > 1) return `other nodes cannot connect to port 0 of node ${nodeId}`;
    if (other !== undefined) return `nodes ${other} and ${nodeId} have the same address ${address}`;
    ids.add(nodeId);
    addresses.set(address, nodeId);
  }
  return undefined;
}

export function isControllerListener(config: NodeConfig, name: string): boolean {
  return config.controllerListenerNames.includes(name);
}

const protocolNumbers = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const;
const anyAddress: ReadonlySet<string> = new Set(["", "0.0.0.0", "::"]);

/** The address that each listener advertises once its port is bound. Wildcard addresses are advertised as localhost. */
export function advertisedListeners(config: NodeConfig, bound: readonly ListenerConfig[]): RegisteredListener[] {
  return bound.map(({ name, host, port, securityProtocol }) => {
    const advertised = config.advertisedListeners.find((listener) => listener.name === name);
    const shownHost = advertised?.host ?? host;
    return {
      name,
      host: anyAddress.has(shownHost) ? "localhost" : shownHost,
      port: advertised === undefined || advertised.port === 0 ? port : advertised.port,
      securityProtocol: protocolNumbers[securityProtocol],
    };
  });
}
