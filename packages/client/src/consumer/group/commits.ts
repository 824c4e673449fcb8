/**
 * The commits of a consumer: at regular intervals, on request, and before partitions are revoked.
 *
 * Invariants: an older position never replaces a committed one. Each try therefore reads the current positions, and
 * nothing is committed for a partition while a transaction commits its offsets. Unfinished records are not committed,
 * unless they are named. Without `autoCommit` no commit goes beyond what the application has named.
 */

import type { Logger, Timer } from "@samsa/env";
import { commitOffsets } from "#groups";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type {
  CommittableRecord,
  GroupIdentity,
  GroupOffsetCommit,
  OffsetToCommit,
  OffsetWithTopicId,
  OriginatingConsumer,
  TransactionalOffsets,
} from "../../offsets/group-identity.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";
import type { ConsumerSettings } from "../consumer-options.ts";
import type { NewPartitionDetector } from "../reading/new-partitions.ts";
import type { ConsumedPartitionState } from "../reading/partition-state.ts";
import type { PartitionProgress, ProcessedPosition } from "../reading/progress.ts";
import type { Membership } from "./membership.ts";

export interface OffsetCommitterOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ConsumerSettings;
  readonly membership: Membership;
  readonly timeoutMs: number;
  /** The consumer's current partitions by name. */
  readonly partitions: ReadonlyMap<string, ConsumedPartitionState>;
  readonly newPartitions: NewPartitionDetector | undefined;
}

export class OffsetCommitter implements OriginatingConsumer {
  readonly #options: OffsetCommitterOptions;
  #timer: Timer | undefined;
  #isOver = false;
  /** The last commit that the timer has started. It never rejects. */
  #byClock: Promise<void> = Promise.resolve();

  constructor(options: OffsetCommitterOptions) {
    this.#options = options;
  }

  get group(): GroupIdentity | undefined {
    return this.#options.membership.identity;
  }

  /** Starts the commits at regular intervals, if the options require them. */
  start(): void {
    const { cluster, settings, logger, timeoutMs, partitions } = this.#options;
    if (settings.group === undefined || settings.commitIntervalMs <= 0) return;
    this.#timer = cluster.world.clock.setTimer(settings.commitIntervalMs, () => {
      this.#byClock = this.commitDone(() => partitions.values(), new Deadline(cluster.world.clock, timeoutMs))
        .catch((error: unknown) => logger.debug("An offset commit failed and will be retried", { error }))
        .finally(() => {
          if (!this.#isOver) this.start();
        });
    });
  }

  stop(): void {
    this.#isOver = true;
    this.#timer?.cancel();
  }

  /**
   * Commits the finished records, for every commit that the application has not requested. It reads the positions again
   * for each try. A partition that the consumer has lost in the meantime is left out, because its next reader has
   * already started.
   */
  async commitDone(partitions: () => Iterable<ConsumedPartitionState>, deadline: Deadline): Promise<void> {
    if (this.#options.settings.autoCommit) await this.#commit(() => this.#doneOffsetsOf(partitions()), deadline);
  }

  /**
   * Commits the finished records and the given ones; without `autoCommit` only the given ones and those before them.
   * Rejects if the consumer no longer has one of their partitions.
   */
  async commit(records: readonly CommittableRecord[] | undefined, deadline: Deadline): Promise<void> {
    const { partitions } = this.#options;
    const claims = this.#ofCurrentTopics(records ?? []).map((record) => ({
      state: this.#stateOf(record),
      claim: (progress: PartitionProgress) => progress.commit(record.offset, record.leaderEpoch),
    }));
    // Without an argument, the application commits everything that is finished now.
    if (records === undefined)
      for (const { progress } of partitions.values()) progress.commit(progress.doneOffset - 1, progress.leaderEpoch);
    await this.#commitClaims(claims, () => this.#doneOffsetsOf(partitions.values()), deadline);
  }

  /**
   * Commits offsets that the application has chosen. Everything below such an offset counts as finished. The offsets
   * may also be for partitions that this consumer does not have.
   */
  async commitOffsets(offsets: readonly OffsetToCommit[], deadline: Deadline): Promise<void> {
    const claims = offsets.flatMap(({ topic, partition, offset, leaderEpoch = -1, metadata }) => {
      const state = this.#options.partitions.get(`${topic}-${partition}`);
      const claim = (progress: PartitionProgress) => progress.commitBefore(offset, leaderEpoch, metadata);
      return state === undefined ? [] : [{ state, claim }];
    });
    await this.#commitClaims(claims, () => offsets, deadline);
  }

  /** The records count as finished for every other commit in the meantime, so that none of them reverts this one. */
  async #commitClaims(
    claims: readonly {
      readonly state: ConsumedPartitionState;
      readonly claim: (progress: PartitionProgress) => void;
    }[],
    offsets: () => readonly OffsetToCommit[],
    deadline: Deadline,
  ): Promise<void> {
    const settles = claims.map(({ state, claim }) => state.progress.claim(claim));
    let isCommitted = false;
    try {
      const now = () => {
        for (const { state } of claims) if (state.isUnassigned) throw goneError(state);
        return offsets();
      };
      await this.#commit(now, deadline);
      isCommitted = true;
    } finally {
      for (const settle of settles) settle(isCommitted);
    }
  }

  async leave(records: readonly CommittableRecord[]): Promise<TransactionalOffsets> {
    const left = lastOfPartitions(this.#ofCurrentTopics(records)).map((record) => {
      const state = this.#stateOf(record);
      return { record, state, progress: state.progress };
    });
    for (const { progress } of left) progress.transactions++;
    await this.#byClock;
    const offsets = () =>
      left.flatMap(({ state, record }) => {
        if (state.isUnassigned) throw goneError(state);
        const { topic, topicId = state.topicId, partition, offset, leaderEpoch } = record;
        if (this.#isOfDeletedTopic({ topic, topicId })) return [];
        return { topic, topicId, partition, offset: offset + 1, leaderEpoch };
      });
    return {
      now: () => this.#now(offsets),
      ended: (isCommitted) => {
        for (const { record, progress } of left) {
          progress.transactions--;
          if (isCommitted) progress.commit(record.offset, record.leaderEpoch);
        }
      },
    };
  }

  /** Leaves out the records of a deleted topic, whose successor this consumer may already read. */
  #ofCurrentTopics(records: readonly CommittableRecord[]): CommittableRecord[] {
    return records.filter((record) => !this.#isOfDeletedTopic(record));
  }

  #stateOf(record: TopicPartition): ConsumedPartitionState {
    const state = this.#options.partitions.get(`${record.topic}-${record.partition}`);
    if (state === undefined) throw goneError(record);
    return state;
  }

  #now(offsets: () => readonly OffsetToCommit[]): GroupOffsetCommit {
    const { group } = this;
    if (group === undefined)
      throw new KafkaError("INVALID_GROUP_ID", "offsets can only be committed by a consumer with the option `group`");
    const isAwaited = [...this.#options.partitions.values()].some(({ isRevoked }) => isRevoked);
    const current = offsets();
    return { group, offsets: this.#options.newPartitions?.ofGroup?.addTo(current) ?? current, isAwaited };
  }

  /**
   * Returns the positions of the partitions, except those that the consumer has lost and those whose offsets a
   * transaction commits. A position in a deleted topic does not count for the topic that has its name now.
   */
  #doneOffsetsOf(states: Iterable<ConsumedPartitionState>): OffsetWithTopicId[] {
    const offsets: OffsetWithTopicId[] = [];
    for (const state of states) {
      const { topic, topicId, partition, isUnassigned, progress } = state;
      const position = this.#positionOf(state);
      if (position === undefined || isUnassigned || progress.transactions > 0 || this.#isOfDeletedTopic(state))
        continue;
      const { doneOffset: offset, leaderEpoch } = position;
      // The application's metadata stays until the offset moves.
      const { doneOffset, metadata } = progress.withClaims.byHand ?? {};
      const own = doneOffset === offset && metadata !== undefined ? { metadata } : {};
      offsets.push({ topic, topicId, partition, offset, leaderEpoch, ...own });
    }
    return offsets;
  }

  /** Returns undefined if there is nothing to commit yet. */
  #positionOf({ fetchOffset, progress }: ConsumedPartitionState): ProcessedPosition | undefined {
    if (!this.#options.settings.autoCommit) return progress.doneByHand;
    return fetchOffset === undefined ? undefined : progress.withClaims;
  }

  /** Whether another topic has the name now. */
  #isOfDeletedTopic({ topic, topicId }: Pick<CommittableRecord, "topic" | "topicId">): boolean {
    const id = this.#options.cluster.metadata.topics.get(topic)?.id;
    return id !== undefined && topicId !== undefined && id !== topicId;
  }

  #commit(offsets: () => readonly OffsetToCommit[], deadline: Deadline): Promise<void> {
    return commitOffsets(this.#options.cluster, () => this.#now(offsets), deadline);
  }
}

function goneError({ topic, partition }: TopicPartition): KafkaError {
  const message = `${topic}-${partition} is no longer assigned to this member, so its records are processed again`;
  return new KafkaError("REBALANCE_IN_PROGRESS", message);
}

function lastOfPartitions(records: readonly CommittableRecord[]): CommittableRecord[] {
  const last = new Map<string, CommittableRecord>();
  for (const record of records) {
    const key = `${record.topic}-${record.partition}`;
    if (record.offset >= (last.get(key)?.offset ?? 0)) last.set(key, record);
  }
  return [...last.values()];
}
