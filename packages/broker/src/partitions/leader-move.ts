/**
 * Whether a partition's leader steps aside, or a reassignment or the balancer is about to replace it. The next leader
 * lacks the records that are not replicated at that moment, so `acks=1` waits for the replicas until then.
 */
import { balancerBatchKey, parseBalancerMoveBatch } from "@samsa/metadata/balancing";
import type { ConfigurationsImage, MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { HostedPartition } from "./partition.ts";

/** The partitions of the balancer's batch, as `topic-partition`. */
const batches = new WeakMap<ConfigurationsImage, ReadonlySet<string>>();

export function isLeaderMoving(partition: HostedPartition, { configurations }: MetadataImage): boolean {
  if (partition.isSteppingAside) return true;
  // A move first changes the preferred leader.
  if (partition.isLedByPreferredReplica) return false;
  if (partition.isLeaderBeingRemoved) return true;
  let names = batches.get(configurations);
  if (names === undefined) {
    const batch = configurations.properties(configResourceType.broker, "").get(balancerBatchKey);
    names = new Set(parseBalancerMoveBatch(batch).moves.map((move) => `${move.topic}-${move.partition}`));
    batches.set(configurations, names);
  }
  return names.size > 0 && names.has(`${partition.topic}-${partition.index}`);
}
