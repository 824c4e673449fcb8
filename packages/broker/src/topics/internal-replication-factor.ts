/** How many replicas a topic gets whose creator has chosen no number, such as the brokers' own topics. */

import type { TopicImage } from "@samsa/metadata/image";
import { coreOfBroker, countNodes, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";

export interface ReplicationContext {
  readonly config: NodeConfig;
  readonly configuration: EffectiveConfiguration;
  readonly partitions: HostedPartitions;
}

const replicationFactorKeys: ReadonlyMap<string, string> = new Map([
  ["__consumer_offsets", "offsets.topic.replication.factor"],
  ["__transaction_state", "transaction.state.log.replication.factor"],
  ["__share_group_state", "share.coordinator.state.topic.replication.factor"],
]);
/** Kafka's default of `remote.log.metadata.topic.replication.factor`. */
const remoteLogMetadataReplicas = 3;

/** The replicas that the topic would get if it were created now. Undefined if its creator has chosen the number. */
export function currentDefaultReplicationFactor(topic: TopicImage, context: ReplicationContext): number | undefined {
  const key = replicationFactorKeys.get(topic.name);
  if (key !== undefined) return internalReplicationFactor(key, context);
  if (topic.name === "__remote_log_metadata") return remoteLogMetadataReplicationFactor(context);
  return topic.hasDefaultReplicas ? context.config.topics.defaultReplicationFactorMax : undefined;
}

/**
 * The `min.insync.replicas` of a new internal topic. Without a `configured` value, a topic that will get more replicas
 * follows the cluster's minimum, because no fixed value would suit both two and three replicas.
 */
export function internalMinInSyncConfig(
  { configured, fallback }: { readonly configured: number | undefined; readonly fallback: number },
  replicationFactor: number,
  { topics }: NodeConfig,
): Readonly<Record<string, string>> {
  if (configured === undefined && replicationFactor < topics.defaultReplicationFactorMax) return {};
  return { "min.insync.replicas": String(configured ?? fallback) };
}

/** The replicas and the minimum of a coordinator's topic, from the broker's settings that begin with `prefix`. */
export function coordinatorTopicReplication(
  prefix: string,
  context: ReplicationContext,
): { readonly replicationFactor: number; readonly configs: Readonly<Record<string, string>> } {
  const { current } = context.configuration;
  const replicationFactor = internalReplicationFactor(`${prefix}.replication.factor`, context);
  const fallback = current.number(`${prefix}.min.isr`);
  const configured = current.isSet(`${prefix}.min.isr`) ? fallback : undefined;
  return {
    replicationFactor,
    configs: internalMinInSyncConfig({ configured, fallback }, replicationFactor, context.config),
  };
}

export function remoteLogMetadataReplicationFactor(context: ReplicationContext): number {
  const value = context.config.remoteStorage?.topic.replicationFactor;
  return effectiveReplicationFactor({ value: value ?? remoteLogMetadataReplicas, isSet: value !== undefined }, context);
}

export function internalReplicationFactor(key: string, context: ReplicationContext): number {
  const { current } = context.configuration;
  return effectiveReplicationFactor({ value: current.number(key), isSet: current.isSet(key) }, context);
}

/**
 * The configured value, or more if new topics get a replica on each node. The default is three, as in Kafka. But a
 * cluster whose only controller is also a broker takes at most as many as there are nodes: with a single node the
 * topic could never be created. Other clusters wait for their third node, as in Kafka: a topic with fewer replicas
 * could be lost with one node.
 */
function effectiveReplicationFactor(
  setting: { readonly value: number; readonly isSet: boolean },
  { config, configuration, partitions }: ReplicationContext,
): number {
  const { nodeId, roles, quorumVoters, quorumBootstrapServers, topics } = config;
  const { cluster } = partitions.visible;
  const nodes = countNodes(cluster.brokers.values());
  const grows = !configuration.current.isSet("default.replication.factor");
  const factor = Math.max(setting.value, grows ? Math.min(topics.defaultReplicationFactorMax, nodes) : 1);
  // Both settings name the same quorum, perhaps with other spellings of a host.
  const controllers = Math.max(quorumVoters.length, quorumBootstrapServers.length);
  const isOnController =
    roles.length === 2 || (coreOfBroker(nodeId) > 1 && cluster.controllers.has(nodeOfBroker(nodeId)));
  const mayBeAlone = isOnController && controllers <= 1;
  if (setting.isSet || !mayBeAlone) return factor;
  return Math.max(1, Math.min(factor, nodes));
}
