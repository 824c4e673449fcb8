/**
 * Fetches records from all brokers that lead partitions of a share consumer. It fetches only while somebody waits for a
 * record, because prefetched records are locked for all other members.
 */
import type { Logger } from "@samsa/env";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { type PartitionWithTopicId, topicIdPartitionKey } from "../consumer/group/epochs/partitions-by-id.ts";
import {
  currentPartitionLeaderId,
  type PartitionInBackoff,
  PartitionsInBackoff,
} from "../consumer/reading/partitions-in-backoff.ts";
import { isRetriablePartitionError } from "../offsets/retriable-errors.ts";
import { formatTopicPartition } from "../offsets/topic-partition.ts";
import type { LockedRecords, RecordInProgress } from "./locked-records.ts";
import type { ShareConsumerSettings } from "./share-consumer-options.ts";
import { ShareLeaderFetcher, type ShareLeaderFetcherOptions } from "./share-leader.ts";

export interface ShareFetcherOptions
  extends Pick<
    ShareLeaderFetcherOptions,
    "memberId" | "recordsWanted" | "mayWait" | "responded" | "acknowledgementFailed" | "overdue"
  > {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ShareConsumerSettings;
  /** Called when records have arrived. */
  readonly arrived: () => void;
  /** Called when a partition cannot be read and a retry would not help. The others are still read. */
  readonly failed: (error: unknown) => void;
}

interface ReadPartition extends PartitionWithTopicId, PartitionInBackoff {
  hasFailed: boolean;
}

export class ShareFetcher {
  readonly #options: ShareFetcherOptions;
  readonly #refused: PartitionsInBackoff;
  readonly #partitions = new Map<string, ReadPartition>();
  readonly #leaders = new Map<number, ShareLeaderFetcher>();
  readonly #ready: LockedRecords[] = [];
  /** The only broker that may be asked for records now, if their number is limited. */
  #turn: number | undefined;
  #isHungry = false;
  #isResting = false;

  constructor(options: ShareFetcherOptions) {
    this.#options = options;
    this.#refused = new PartitionsInBackoff({ ...options, freed: () => this.wake() });
  }

  add(partitions: readonly PartitionWithTopicId[]): void {
    for (const partition of partitions) {
      this.#options.cluster.trackTopic(partition.topic);
      const state = { ...partition, name: formatTopicPartition(partition), isLogged: false, hasFailed: false };
      this.#partitions.set(topicIdPartitionKey(partition), state);
    }
    this.wake();
  }

  remove(partitions: readonly PartitionWithTopicId[]): void {
    for (const partition of partitions) this.#partitions.delete(topicIdPartitionKey(partition));
  }

  /** Retries what has failed permanently. */
  startOver(): void {
    for (const partition of this.#partitions.values()) partition.hasFailed = false;
  }

  get assignment(): readonly PartitionWithTopicId[] {
    return [...this.#partitions.values()];
  }

  /** Returns the next prefetched record. If there is none, it starts to fetch until some have arrived. */
  take(): RecordInProgress | undefined {
    const taken = this.takeReady();
    if (taken !== undefined) return taken;
    this.#isHungry = true;
    this.wake();
    return undefined;
  }

  /** Returns the next prefetched record, and starts no fetch. */
  takeReady(): RecordInProgress | undefined {
    this.#isResting = false;
    const nowMs = this.#options.cluster.world.clock.monotonicMs();
    for (let [first] = this.#ready; first !== undefined; [first] = this.#ready) {
      // The lock has expired, so the broker may have delivered them to other members.
      if (first.lockedUntilMs <= nowMs) first.drop();
      const taken = first.take(nowMs);
      if (taken !== undefined) return taken;
      this.#ready.shift();
    }
    return undefined;
  }

  /** Whether acquired offsets are left. They may all be transaction markers. */
  get hasReady(): boolean {
    return this.#ready.some(({ hasUndelivered }) => hasUndelivered);
  }

  /** Starts no further fetch until the next call of `take`. Resolves when those in flight have completed. */
  async stopFetching(): Promise<void> {
    this.#isHungry = false;
    await Promise.all(Array.from(this.#leaders.values(), (leader) => leader.responded()));
  }

  /** Called when nobody takes records until the next call of `take`. */
  rest(): void {
    this.#isHungry = false;
    this.#isResting = true;
  }

  /** Releases all prefetched records. */
  release(): void {
    this.#isHungry = false;
    for (const locked of this.#ready.splice(0)) locked.release();
  }

  /** Resolves when the brokers have responded to all acknowledgements. */
  async flush(): Promise<void> {
    await Promise.all(Array.from(this.#leaders.values(), (leader) => leader.flush()));
  }

  /** Closes the sessions, so that the brokers release all locked records. It never rejects. */
  async close(deadline: Deadline): Promise<void> {
    this.#isHungry = false;
    await Promise.all(Array.from(this.#leaders.values(), (leader) => leader.close(deadline)));
  }

  /** Called when there may be something to fetch. */
  wake(): void {
    if (!this.#isHungry) return;
    const readable = this.#readable();
    if (this.#turn === undefined || !readable.has(this.#turn)) [this.#turn] = readable.keys();
    for (const broker of readable.keys()) {
      const leader = this.#leaders.get(broker) ?? this.#meet(broker);
      leader.wake();
    }
  }

  #meet(broker: number): ShareLeaderFetcher {
    const leader = new ShareLeaderFetcher({
      ...this.#options,
      broker,
      partitionsToFetch: () => this.#partitionsToFetch(broker),
      isResting: () => this.#isResting,
      arrived: (records) => {
        this.#isHungry = false;
        this.#ready.push(records);
        this.#options.arrived();
      },
      fetched: () => this.#passTurn(broker),
      refused: (partition, error) => this.#refuse(partition, error),
    });
    this.#leaders.set(broker, leader);
    return leader;
  }

  #partitionsToFetch(broker: number): readonly PartitionWithTopicId[] {
    const isItsTurn = this.#options.settings.acquireMode === "batch_optimized" || this.#turn === broker;
    if (!this.#isHungry || !isItsTurn || this.#options.recordsWanted() === 0) return [];
    return this.#readable().get(broker) ?? [];
  }

  #passTurn(broker: number): void {
    const brokers = [...this.#readable().keys()];
    this.#turn = brokers[(brokers.indexOf(broker) + 1) % brokers.length];
    this.wake();
  }

  /** The partitions that can be read now, by their leaders. */
  #readable(): Map<number, ReadPartition[]> {
    const { cluster } = this.#options;
    const byLeader = new Map<number, ReadPartition[]>();
    for (const partition of this.#partitions.values()) {
      if (partition.hasFailed || this.#refused.has(partition)) continue;
      const leader = this.#leaderOf(partition);
      if (leader < 0 || cluster.isOld) this.#refused.requestLeaders();
      if (leader < 0) continue;
      const led = byLeader.get(leader);
      if (led === undefined) byLeader.set(leader, [partition]);
      else led.push(partition);
    }
    return byLeader;
  }

  /** Returns -1 if there is no leader. */
  #leaderOf(partition: ReadPartition): number {
    const { cluster } = this.#options;
    try {
      const leader = currentPartitionLeaderId(cluster, partition);
      // The name may belong to another topic now, whose partitions the group assigns later.
      return cluster.metadata.topics.get(partition.topic)?.id === partition.topicId ? leader : -1;
    } catch (error) {
      this.#refuse(partition, error);
      return -1;
    }
  }

  #refuse({ topicId, partition }: PartitionWithTopicId, error: unknown): void {
    const state = this.#partitions.get(topicIdPartitionKey({ topicId, partition }));
    if (state === undefined) return;
    if (isRetriablePartitionError(error))
      this.#refused.add(state, error.message, { shouldLog: error.code !== "NOT_LEADER_OR_FOLLOWER" });
    else {
      state.hasFailed = true;
      this.#options.failed(error);
    }
  }
}
