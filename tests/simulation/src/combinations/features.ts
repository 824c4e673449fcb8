/** The features that one seed combines. */
import type { Random } from "@samsa/env";

export interface Features {
  /** The table has only the latest row of each key. */
  readonly latest: boolean;
  readonly tiering: boolean;
  /** With tiering, the topic is compacted first and tiered later, because it cannot be both. */
  readonly compaction: boolean;
  readonly transactions: boolean;
  /** Retention deletes whatever it may. */
  readonly retention: boolean;
  /** All disks are lost, and the topic is recovered from remote storage. */
  readonly recovery: boolean;
  /** A new broker gets the partitions. */
  readonly joining: boolean;
  /** The topic is deleted and created again while the writers run, or while they are stopped. */
  readonly recreation: "none" | "running" | "stopped";
}

export function randomFeatures(random: Random): Features {
  const maybe = (): boolean => random.integer(2) === 0;
  const tiering = random.integer(3) > 0;
  const recovery = tiering && maybe();
  return {
    ...{ tiering, recovery },
    latest: maybe(),
    compaction: maybe(),
    transactions: maybe(),
    // Otherwise there would be nothing to recover.
    retention: !recovery && maybe(),
    joining: maybe(),
    recreation: (["none", "none", "running", "stopped"] as const)[random.integer(4)] ?? "none",
  };
}

export function topicConfigs(
  features: Features,
  { isCompacted }: { readonly isCompacted: boolean },
): Record<string, string> {
  const compacted = { "cleanup.policy": features.retention ? "compact,delete" : "compact" };
  const tiered = { "remote.storage.enable": "true", "local.retention.bytes": "1" };
  return {
    "samsa.table.name": "orders",
    "samsa.table.latest": String(features.latest),
    "internal.segment.bytes": "1024",
    "retention.ms": "-1",
    "retention.bytes": features.retention ? "1500" : "-1",
    "min.cleanable.dirty.ratio": "0.01",
    "delete.retention.ms": "1000",
    "cleanup.policy": "delete",
    ...(isCompacted ? compacted : features.tiering && tiered),
  };
}
