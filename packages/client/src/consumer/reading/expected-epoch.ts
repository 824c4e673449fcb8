/**
 * The leader epoch that the fetches of a partition expect (KIP-320). A broker that knows another one refuses them, so
 * that an outdated log does not decide whether a position is valid.
 */
import type { Cluster } from "../../cluster/cluster.ts";
import type { ClusterMetadata } from "../../cluster/cluster-metadata.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { listOffsetsTimestamps, sendListOffsets } from "../../offsets/list-offsets.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";

/**
 * About half a minute, with a metadata request after each refusal. Then the fetches expect no epoch, because a cluster
 * that was restored from a copy may never reach it.
 */
const refusalsMax = 25;
/** An ordinary election causes fewer refusals. */
const refusalsPerCheck = 3;
const responseMsMax = 5000;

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

  /** Ends the wait early if no replica knows the epoch, as with an offset from another cluster. Never rejects. */
  async countRefusal(cluster: Cluster, position: TopicPartition): Promise<void> {
    if (++this.#refusals % refusalsPerCheck !== 0) return;
    const replicas = cluster.metadata.topics.get(position.topic)?.partitions[position.partition]?.replicas;
    if (replicas === undefined) return;
    const deadline = new Deadline(cluster.world.clock, responseMsMax);
    const options = { isReadCommitted: false, deadline, currentLeaderEpoch: this.#epoch };
    const responses = await Promise.all(
      replicas.map((id) => sendListOffsets(cluster, id, [position], listOffsetsTimestamps.latest, options)),
    ).catch(() => undefined);
    const isUnknown = responses?.every(
      ([each]) => each !== undefined && "error" in each && each.error.code === "UNKNOWN_LEADER_EPOCH",
    );
    if (isUnknown === true && this.#epoch === options.currentLeaderEpoch) this.#refusals = refusalsMax;
  }
}
