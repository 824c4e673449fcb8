/** Connects a node's replication to its other parts. */
import type { BufferPool, World } from "@samsa/env";
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import { type ConnectionSecurity, interNodeConnectionOptions } from "../other-nodes/connection-options.ts";
import { ReplicationService } from "./replication.ts";
import { poolLargeBuffersOnly } from "./response-buffers.ts";

/**
 * Called before the node's partitions are created, because they need it. Afterwards call `update` for each visible
 * image, `begin` when the broker is registered, and `close` when the broker has given up its leaderships and before the
 * logs close.
 */
export function openReplicationService(
  world: World,
  parts: {
    readonly config: NodeConfig;
    readonly configuration: EffectiveConfiguration;
    readonly pool: BufferPool;
    readonly security: ConnectionSecurity;
  },
): ReplicationService {
  const { config, configuration, pool, security } = parts;
  const { nodeId, interBrokerListenerName } = config;
  const requestTimeoutMs = configuration.current.number("replica.socket.timeout.ms");
  const timeouts = { connectTimeoutMs: requestTimeoutMs, requestTimeoutMs };
  return new ReplicationService({
    world,
    nodeId,
    listenerName: interBrokerListenerName,
    connectionSettings: {
      ...interNodeConnectionOptions(`broker-${nodeId}-fetcher`, timeouts, security),
      pool: poolLargeBuffersOnly(pool),
    },
    configuration: () => configuration.current,
  });
}
