/**
 * The automatic `min.insync.replicas`: 2 for a partition with three or more replicas, and 1 for a smaller one, which
 * must stay writable while a replica is down. No single value of Kafka's setting says that.
 *
 * Invariant: the metadata log keeps Kafka's value of 1. So Apache Kafka's controller never assumes that a leader
 * requires more replicas than the leader does, which would make a replica eligible that lacks records.
 */
import type { BrokerConfig } from "../broker-config.ts";

export const minInSyncReplicasKey = "min.insync.replicas";
/** Cluster-wide. Formatting sets it, and a user's cluster-wide `min.insync.replicas` turns it off. */
export const minInSyncAutoKey = "samsa.min.insync.replicas.auto";

interface Replicas {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
}

export function isMinInSyncAutoEnabled(clusterWide: ReadonlyMap<string, string>): boolean {
  return clusterWide.get(minInSyncAutoKey)?.trim().toLowerCase() === "true";
}

/** Whether the automatic minimum applies to the topic that has these overrides. */
export function hasAutomaticMinInSync(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): boolean {
  return (
    isMinInSyncAutoEnabled(broker.layers.clusterWide) &&
    !overrides.has(minInSyncReplicasKey) &&
    broker.number(minInSyncReplicasKey) === 1
  );
}

/** Replicas that are still being copied do not count, so a growing partition accepts records during the copy. */
export function automaticMinInSyncReplicas({ replicas, addingReplicas }: Replicas): 1 | 2 {
  return replicas.length - addingReplicas.length >= 3 ? 2 : 1;
}

/** Returns undefined if the value is valid or not set. */
export function minInSyncAutoError(properties: ReadonlyMap<string, string>): string | undefined {
  const value = properties.get(minInSyncAutoKey);
  if (value === undefined || /^(true|false)$/i.test(value.trim())) return undefined;
  return `Invalid value ${value} for configuration ${minInSyncAutoKey}: expected true or false`;
}
