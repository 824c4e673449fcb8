/**
 * How this node's replica of the metadata log connects to the others: over connections of its own, so that an election
 * waits for nothing else.
 */
import { type BrokerConnection, ConnectionPool, type ConnectionPurpose, KafkaError } from "@samsa/client/connections";
import type { World } from "@samsa/env";
import type { QuorumNetwork } from "@samsa/raft";
import type { Endpoint, NodeConfig } from "../configuration/node-config.ts";
import { type ConnectionSecurity, interNodeConnectionOptions } from "../other-nodes/connection-options.ts";
import { isConnectionRefusedError } from "../other-nodes/refused-ports.ts";
import { RaftTrafficCounters } from "./raft-traffic-counters.ts";

export interface QuorumConnections extends QuorumNetwork {
  close(): Promise<void>;
}

export function connectToQuorum(
  world: World,
  { nodeId, quorum }: Pick<NodeConfig, "nodeId" | "quorum">,
  security: ConnectionSecurity,
  traffic = new RaftTrafficCounters(),
): QuorumConnections {
  const { requestTimeoutMs } = quorum;
  const timeouts = { connectTimeoutMs: requestTimeoutMs, requestTimeoutMs };
  const counted = { ...world, network: traffic.counting(world.network) };
  const connections = new ConnectionPool(counted, interNodeConnectionOptions(`raft-${nodeId}`, timeouts, security));
  /** The reason for the last refused connection, by address. */
  const refusals = new Map<string, string>();
  const connect = async (to: Endpoint, purpose: ConnectionPurpose): Promise<BrokerConnection> => {
    const address = `${to.host}:${to.port}`;
    try {
      const connection = await connections.to(to, purpose);
      refusals.delete(address);
      return connection;
    } catch (error) {
      // Temporary errors, such as a controller that has not started yet, are not refusals.
      if (
        KafkaError.is(error) &&
        !error.retriable &&
        error.code !== "CLOSED" &&
        refusals.get(address) !== error.message
      )
        world.logger.warn(`Cannot connect to the controller at ${address}: ${error.message}`);
      if (KafkaError.is(error) && !error.retriable) refusals.set(address, error.message);
      throw error;
    }
  };
  return {
    async call(to, purpose, api, message) {
      const connection = await connect(to, purpose === "fetches" ? "metadata log" : "requests");
      traffic.requests++;
      const response = await connection.call(api, () => message);
      traffic.responses++;
      return response;
    },
    isRefusal: (error) => KafkaError.is(error) && isConnectionRefusedError(error.cause),
    close: () => connections.close(),
  };
}
