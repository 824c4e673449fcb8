/** How many replicas the topics get that the brokers create for themselves. */
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";

interface Context {
  readonly config: NodeConfig;
  readonly configuration: EffectiveConfiguration;
  readonly partitions: HostedPartitions;
}

export function internalReplicationFactor(key: string, context: Context): number {
  const { current } = context.configuration;
  return effectiveReplicationFactor({ value: current.number(key), isSet: current.isSet(key) }, context);
}

/**
 * The configured value, or more if new topics get a replica on each broker. The default is three, as in Kafka. But a
 * cluster whose only controller is also a broker takes at most as many as there are brokers: with a single node the
 * topic could never be created. Other clusters wait for their third broker, as in Kafka: a topic with fewer replicas
 * could be lost with one broker.
 */
export function effectiveReplicationFactor(
  setting: { readonly value: number; readonly isSet: boolean },
  { config, configuration, partitions }: Context,
): number {
  const { roles, quorumVoters, quorumBootstrapServers, topics } = config;
  const brokers = partitions.visible.cluster.brokers.size;
  const grows = !configuration.current.isSet("default.replication.factor");
  const factor = Math.max(setting.value, grows ? Math.min(topics.defaultReplicationFactorMax, brokers) : 1);
  const controllers = new Set([...quorumVoters, ...quorumBootstrapServers].map(({ host, port }) => `${host}:${port}`));
  const mayBeAlone = roles.length === 2 && controllers.size <= 1;
  if (setting.isSet || !mayBeAlone) return factor;
  return Math.max(1, Math.min(factor, brokers));
}
