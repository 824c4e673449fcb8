/** Fetches the committed offsets of assigned partitions, and with them how many partitions the group knows. */
import type { Cluster } from "../../cluster/cluster.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import type { GroupIdentity, OffsetToCommit } from "../../offsets/group-identity.ts";
import { type CommittedOffsetResults, sendOffsetFetch } from "../../offsets/group-offsets.ts";
import { advanceKnownPartitions, formatKnownPartitions } from "../../offsets/known-partitions.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";
import type { NewPartitionDetector } from "../reading/new-partitions.ts";

/** With a detector, the result also has the other partitions of the same topics. */
export async function fetchStartOffsets(
  cluster: Cluster,
  group: GroupIdentity,
  assigned: readonly TopicPartition[],
  deadline: Deadline,
  detector: NewPartitionDetector | undefined,
): Promise<CommittedOffsetResults> {
  if (detector === undefined) return sendOffsetFetch(cluster, group, assigned, deadline);
  const topics = Map.groupBy(assigned, ({ topic }) => topic);
  const all = [...topics].flatMap(([topic, own]) => {
    const length =
      cluster.metadata.topics.get(topic)?.partitions.length ?? countAtSubscription(cluster, detector, topic) ?? 0;
    const listed = Array.from({ length }, (_, partition) => ({ topic, partition }));
    return [...listed, ...own.filter(({ partition }) => partition >= length)];
  });
  const stable = await sendOffsetFetch(cluster, group, all, deadline);
  // An open transaction hides the last commit of a partition, and its count with it.
  const isHidden = stable.refused.some(({ error }) => error.code === "UNSTABLE_OFFSET_COMMIT");
  const { committed, knownPartitions } = isHidden
    ? await sendOffsetFetch(cluster, group, all, deadline, false)
    : stable;
  const byTopic = Map.groupBy(committed, ({ topic }) => topic);
  detector.ofGroup ??= new KnownPartitions(cluster);
  for (const topic of topics.keys()) {
    const count = knownPartitions.get(topic) ?? countAtSubscription(cluster, detector, topic);
    if (count !== undefined) detector.ofGroup.set(topic, advanceKnownPartitions(count, byTopic.get(topic) ?? []));
  }
  return stable;
}

/** Returns 0 for a topic that was created later, and undefined if there is no snapshot of the topic. */
function countAtSubscription(cluster: Cluster, { last }: NewPartitionDetector, topic: string): number | undefined {
  if (!last?.covers(topic)) return undefined;
  const before = last.topics.get(topic);
  if (before === undefined) return 0;
  return (cluster.metadata.topics.get(topic) ?? before).id === before.id ? before.partitions.length : 0;
}

/** How many partitions of each topic the group knew at the last assignment; see `offsets/known-partitions.ts`. */
export class KnownPartitions {
  readonly #cluster: Cluster;
  readonly #byTopic = new Map<string, { readonly id: string | undefined; readonly count: number }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  set(topic: string, count: number): void {
    this.#byTopic.set(topic, { id: this.#cluster.metadata.topics.get(topic)?.id, count });
  }

  isNew(topic: string, partition: number): boolean {
    return partition >= (this.#count(topic) ?? Number.POSITIVE_INFINITY);
  }

  /** Adds the count to the offsets that have no metadata. */
  addTo(offsets: readonly OffsetToCommit[]): OffsetToCommit[] {
    return [...Map.groupBy(offsets, ({ topic }) => topic)].flatMap(([topic, ofTopic]) => {
      const count = this.#count(topic);
      if (count === undefined) return ofTopic;
      const metadata = formatKnownPartitions(advanceKnownPartitions(count, ofTopic));
      return ofTopic.map((offset) => (offset.metadata ? offset : { ...offset, metadata }));
    });
  }

  /** The count of a deleted topic does not apply to its successor. */
  #count(topic: string): number | undefined {
    const known = this.#byTopic.get(topic);
    const id = this.#cluster.metadata.topics.get(topic)?.id;
    return (known?.id ?? id) === id ? known?.count : undefined;
  }
}
