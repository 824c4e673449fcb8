/**
 * Finds the partitions that were created after the consumer or its group subscribed. All of their records are later
 * than the subscription, so `latest` starts at the first one.
 */
import { errorCode } from "@samsa/protocol";
import type { Cluster } from "../../cluster/cluster.ts";
import type { TopicInfo } from "../../cluster/cluster-metadata.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";
import type { KnownPartitions } from "../group/start-offsets.ts";

/** The topics of a subscription, as they were when each became a part of it. */
interface Snapshot {
  readonly topics: ReadonlyMap<string, TopicInfo | undefined>;
  /** Whether a name without a topic stands for a topic that did not exist. */
  readonly covers: (name: string) => boolean;
}

export interface NewPartitionDetectorOptions {
  readonly cluster: Cluster;
  /** The current subscription. A pattern must match whole names. */
  readonly subscription: () => readonly string[] | RegExp;
}

const missingCodes: readonly number[] = [errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.LEADER_NOT_AVAILABLE];

export class NewPartitionDetector {
  readonly #options: NewPartitionDetectorOptions;
  /** Set by `fetchStartOffsets`, so that web pages without a group do not load its code. */
  ofGroup: KnownPartitions | undefined;
  /** The last snapshot that has succeeded. */
  last: Snapshot | undefined;
  /** Undefined after a failure, so that the next use repeats the request. */
  #current: Promise<Snapshot> | undefined;

  constructor(options: NewPartitionDetectorOptions) {
    this.#options = options;
  }

  /** Must be called at the start, and when the subscription has changed. The caller need not await it. */
  takeSnapshot(deadline: Deadline): Promise<Snapshot> {
    const taking = this.#request(deadline);
    this.#current = taking;
    taking.then(
      (snapshot) => {
        if (this.#current === taking) this.last = snapshot;
      },
      () => {
        if (this.#current === taking) this.#current = undefined;
      },
    );
    return taking;
  }

  async among<Partition extends TopicPartition>(
    partitions: readonly Partition[],
    deadline: Deadline,
  ): Promise<Set<Partition>> {
    const { topics, covers } = await (this.#current ?? this.takeSnapshot(deadline));
    const { metadata } = this.#options.cluster;
    const isNew = ({ topic, partition }: TopicPartition): boolean => {
      if (this.ofGroup?.isNew(topic, partition)) return true;
      const before = topics.get(topic);
      if (before === undefined) return covers(topic);
      return partition >= before.partitions.length || (metadata.topics.get(topic) ?? before).id !== before.id;
    };
    return new Set(partitions.filter(isNew));
  }

  async #request(deadline: Deadline): Promise<Snapshot> {
    const subscription = this.#options.subscription();
    const isPattern = "source" in subscription;
    if (!isPattern && subscription.length === 0) return { topics: new Map(), covers: () => false };
    const { topics, errors } = await this.#options.cluster.uncachedMetadata(isPattern ? null : subscription, deadline);
    // A topic that the consumer may not describe can be old.
    const covers = (name: string): boolean =>
      isPattern ? subscription.test(name) : topics.has(name) || missingCodes.includes(errors.get(name) ?? 0);
    const last = this.last;
    const subscribed = [...topics].filter(([name]) => covers(name));
    return {
      topics: new Map(subscribed.map(([name, now]) => [name, last?.covers(name) ? last.topics.get(name) : now])),
      covers,
    };
  }
}
