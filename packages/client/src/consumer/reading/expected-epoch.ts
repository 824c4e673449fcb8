/**
 * The leader epoch that the fetches of a partition expect (KIP-320). A broker that knows another one refuses them, so
 * that an outdated log does not decide whether a position is valid.
 */
import type { ClusterMetadata } from "../../cluster/cluster-metadata.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";

/**
 * About half a minute, with a metadata request after each refusal. Then the fetches expect no epoch, because a cluster
 * that was restored from a copy may never reach it.
 */
const refusalsMax = 25;

export class ExpectedLeaderEpoch {
  /** Whether the leader of this epoch has confirmed that its log has the records before the position. */
  isValidated = false;
  #epoch = -1;
  #refusals = 0;

  /** The value of `currentLeaderEpoch` in a request; -1 for any epoch. */
  get value(): number {
    return this.#refusals < refusalsMax ? this.#epoch : -1;
  }

  /** The epoch of a committed offset can be newer than the metadata. */
  update({ brokers, topics }: ClusterMetadata, position: TopicPartition & { readonly fetchEpoch: number }): void {
    const known = topics.get(position.topic)?.partitions[position.partition];
    if (known === undefined) return;
    // A single broker cannot be behind another one.
    const isAlone = brokers.size === 1 && known.replicas.length === 1;
    const epoch = isAlone || known.leaderEpoch < 0 ? -1 : Math.max(known.leaderEpoch, position.fetchEpoch);
    if (epoch === this.#epoch) return;
    this.#epoch = epoch;
    this.#refusals = 0;
    this.isValidated = false;
  }

  countRefusal(): void {
    this.#refusals++;
  }
}
