/** Connects a node's remote storage to its other parts. */
import type { World } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { QuorumAdministration } from "../controller-channel/quorum-administration.ts";
import type { MetadataImageWaiter } from "../node/joining/metadata-image-waiter.ts";
import type { ConnectionSecurity } from "../other-nodes/connection-options.ts";
import { InterBrokerClient } from "../other-nodes/inter-broker-client.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import { internalMinInSyncConfig, remoteLogMetadataReplicationFactor } from "../topics/internal-replication-factor.ts";
import { InternalTopicLeaderClient } from "./internal-topic-leader-client.ts";
import { RemoteStorage } from "./remote-storage.ts";
import { waitForCommittedMetadata } from "./wait-for-committed-metadata.ts";

export interface RemoteStorageDependencies {
  readonly clusterId: string;
  readonly config: NodeConfig;
  readonly configuration: EffectiveConfiguration;
  readonly controller: ControllerRequests;
  readonly quorum: QuorumAdministration;
  readonly partitions: HostedPartitions;
  /** Gets each visible image. */
  readonly watch: MetadataImageWaiter;
  readonly security: ConnectionSecurity;
  readonly brokerEpoch: () => number;
}

/**
 * Returns undefined if the node has no remote storage. Otherwise call `update` for each visible image, `begin` when the
 * broker is registered, and `close` before the logs close.
 */
export function openRemoteStorage(world: World, parts: RemoteStorageDependencies): RemoteStorage | undefined {
  const { config, clusterId, configuration, controller, partitions, security, brokerEpoch } = parts;
  const { remoteStorage, nodeId, requestTimeoutMs } = config;
  if (remoteStorage === undefined) return undefined;
  const number = (key: string): number => configuration.current.number(key);
  const brokers = new InterBrokerClient(world, config, {
    subject: "remote-storage",
    image: () => partitions.visible,
    security,
  });
  const { topic } = remoteStorage;
  const store = remoteStorage.open(world);
  world.threads.shares.addFolder(store.location);
  return new RemoteStorage({
    world,
    nodeId,
    clusterId,
    requestTimeoutMs,
    controller,
    partitions,
    brokerEpoch,
    logger: world.logger.child("RemoteStorage"),
    leaders: new InternalTopicLeaderClient(world.clock, brokers),
    store,
    quotas: {
      copies: () => number("remote.log.manager.copy.max.bytes.per.second"),
      reads: () => number("remote.log.manager.fetch.max.bytes.per.second"),
    },
    prefix: remoteStorage.prefix,
    decryption: remoteStorage.decryption,
    topic: () => {
      const replicationFactor = remoteLogMetadataReplicationFactor(parts);
      const minimum = { configured: topic.minInSyncReplicas, fallback: replicationFactor > 2 ? 2 : 1 };
      const configs = internalMinInSyncConfig(minimum, replicationFactor, parts.config);
      return { partitions: topic.partitions, replicationFactor, configs };
    },
    taskIntervalMs: number("remote.log.manager.task.interval.ms"),
    tasksMax: () => number("remote.log.manager.copier.thread.pool.size"),
    metadataCaughtUp: () => waitForCommittedMetadata(parts),
  });
}
