/**
 * Sends consumers to a replica in their own rack (KIP-392), if `replica.selector.class` names Kafka's rack-aware
 * selector: to the in-sync replica with the highest end offset. The leader is preferred if it is in that rack, or if no
 * replica is.
 */
import type { NodeServices } from "../handlers/node-services.ts";
import type { HostedPartition } from "../partitions/partition.ts";

const rackAwareSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
const noReplica = -1;

interface Reader {
  readonly offset: number;
  readonly rack: string;
  readonly listenerName: string;
}

/** Returns the broker's id; -1 for the leader. */
export function selectPreferredReadReplica(
  partition: HostedPartition,
  { offset, rack, listenerName }: Reader,
  { configuration, partitions, config }: NodeServices,
): number {
  if (configuration.current.stringOrNull("replica.selector.class") !== rackAwareSelector) return noReplica;
  const { cluster } = partitions.visible;
  if (cluster.broker(config.nodeId)?.rack === rack) return noReplica;
  const near = partition.readersOf(offset).filter(({ id }) => {
    const broker = cluster.broker(id);
    const isReached = broker?.fenced === false && broker.endPoints.some(({ name }) => name === listenerName);
    return isReached && broker.rack === rack;
  });
  near.sort((a, b) => b.endOffset - a.endOffset || a.behindMs - b.behindMs || b.id - a.id);
  return near[0]?.id ?? noReplica;
}
