/**
 * What a member has between two rebalances: its partitions, their offsets, and the commits of these.
 *
 * Invariants: commits are sent one after the other, and each reads the offsets when it is its turn, so a retry never
 * replaces a later commit. Each has the identity of this generation, so the group refuses it after the next rebalance.
 */
import type { GroupIdentity, OffsetToCommit, TopicPartition } from "@samsa/client";
import { ConsumedPartitionState, type NewPartitionDetector } from "@samsa/client/consumer-parts";
import { commitOffsets } from "@samsa/client/internals";
import type { TopicOffsets } from "../api/basics.ts";
import type { EventsOfConsumer } from "../api/events.ts";
import { checkArgument } from "../common/arguments.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import { parseOffsetsToCommit } from "../common/offsets.ts";
import type { ClientSession } from "../connection/session.ts";
import type { ConsumerRunSettings } from "./consumer-settings.ts";

export class AssignedPartition extends ConsumedPartitionState {
  /** The offset of the next record for the handler; undefined while it is unknown. */
  resolved: number | undefined;
  /** The group's offset, or else the start position. */
  committed: number | undefined;
  /** Whether the position is still the group's offset, because the partition was neither fetched nor moved. */
  followsCommits = true;
  /** The number of commits that must end before the partition is fetched. */
  pendingCommits = 0;

  moveTo(offset: number, leaderEpoch?: number): void {
    this.seek(offset, leaderEpoch);
    this.resolved = offset;
  }

  /**
   * Handlers also call this after they have returned, so the position may have to move. A partition that is being
   * fetched goes back only at its next fetch, because the handler may resolve the later records until then.
   */
  resolve(offset: number): void {
    this.resolved = offset;
    this.followsCommits = false;
    if (offset > (this.fetchOffset ?? -1) || (this.isPaused && offset !== this.fetchOffset)) this.seek(offset);
  }

  /** The partition starts again as `fromBeginning` specifies. */
  reset(): void {
    this.seek(0);
    this.clearPosition();
    this.resolved = this.committed = undefined;
    this.mayBeCommitted = false;
  }
}

export interface GroupGenerationOptions {
  readonly session: ClientSession;
  readonly events: InstrumentationEmitter<EventsOfConsumer>;
  readonly run: ConsumerRunSettings;
  readonly identity: GroupIdentity;
  readonly partitions: readonly TopicPartition[];
  readonly newPartitions: NewPartitionDetector | undefined;
  /** Called when a commit has ended that may have delayed the first fetch of a partition. */
  readonly commitEnded: () => void;
}

export class GroupGeneration {
  readonly identity: GroupIdentity;
  readonly partitions: readonly AssignedPartition[];
  /** `revoked` while the group waits for the running handlers; `lost` when it no longer does. */
  state: "active" | "revoked" | "lost" = "active";
  hasFailedCommit = false;
  readonly #options: GroupGenerationOptions;
  readonly #byName: ReadonlyMap<string, AssignedPartition>;
  #lastCommit: Promise<unknown> = Promise.resolve();
  #committedMs = performance.now();

  constructor(options: GroupGenerationOptions) {
    this.#options = options;
    this.identity = options.identity;
    this.#byName = new Map(
      options.partitions.map((each) => new AssignedPartition(each)).map((each) => [each.name, each]),
    );
    this.partitions = [...this.#byName.values()];
  }

  partition({ topic, partition }: TopicPartition): AssignedPartition | undefined {
    return this.#byName.get(`${topic}-${partition}`);
  }

  end(state: "revoked" | "lost"): void {
    this.state = state;
    for (const partition of this.partitions) partition.transition("revoked");
  }

  /** As in kafkajs, the partitions are strings, although their type says otherwise. */
  uncommitted(): TopicOffsets[] {
    const changed = this.partitions.filter(({ resolved = -1, committed }) => resolved >= 0 && resolved !== committed);
    return Array.from(
      Map.groupBy(changed, ({ topic }) => topic),
      ([topic, ofTopic]) => ({
        topic,
        partitions: ofTopic
          .sort((a, b) => a.partition - b.partition)
          .map(({ partition, resolved }) => ({ partition: String(partition) as never, offset: String(resolved) })),
      }),
    );
  }

  /** Whether `autoCommitInterval` or `autoCommitThreshold` is reached. */
  isCommitDue(nowMs: number): boolean {
    const { commitIntervalMs, commitThreshold } = this.#options.run;
    if (nowMs - this.#committedMs >= commitIntervalMs) return true;
    if (commitThreshold === Number.POSITIVE_INFINITY) return false;
    let count = 0;
    for (const { resolved, committed = 0 } of this.partitions)
      if (resolved !== undefined) count += resolved - committed;
    return count >= commitThreshold;
  }

  /** Commits the resolved offsets, unless `autoCommit` is false. */
  async autoCommit(): Promise<void> {
    if (this.#options.run.autoCommit && this.state !== "lost") await this.commit();
  }

  /** Commits the given offsets, or else the resolved ones. */
  async commit(given?: TopicOffsets[]): Promise<void> {
    const following = parseOffsetsToCommit(given ?? [])
      .flatMap((each) => this.partition(each) ?? [])
      .filter(({ followsCommits }) => followsCommits);
    for (const partition of following) partition.pendingCommits++;
    try {
      await this.#inTurn(() => this.#commit(given));
    } finally {
      for (const partition of following) partition.pendingCommits--;
      if (following.length > 0) this.#options.commitEnded();
    }
  }

  /** Moves the partition, and with `autoCommit` its committed offset. Negative offsets are treated as in kafkajs. */
  async seek(partition: AssignedPartition, offset: number): Promise<void> {
    if (!this.#options.run.autoCommit) {
      partition.moveTo(Math.max(0, offset));
      partition.followsCommits = false;
      return;
    }
    await this.#inTurn(async () => {
      await this.#send([{ topic: partition.topic, partition: partition.partition, offset }]);
      partition.committed = offset;
      if (offset < 0) partition.reset();
      else partition.moveTo(offset);
    });
  }

  /**
   * Replaces a committed offset that is not in the log, even without `autoCommit`. Otherwise it would become valid when
   * the log grows, and the next reader would skip the records before it.
   */
  replaceCommitted({ topic, partition }: TopicPartition, offset: number): Promise<void> {
    return this.#inTurn(() => this.#send([{ topic, partition, offset }]));
  }

  /** Commits where partitions without an offset start, unless the program has committed or sought meanwhile. */
  commitStarts(starts: readonly OffsetToCommit[]): Promise<void> {
    return this.#inTurn(async () => {
      const unchanged = starts.filter((start) => this.partition(start)?.committed === start.offset);
      if (unchanged.length > 0) await this.#send(unchanged);
    });
  }

  markCommitted(offsets: readonly OffsetToCommit[]): void {
    for (const each of offsets) {
      const partition = this.partition(each);
      if (partition === undefined) continue;
      partition.committed = each.offset;
      if (partition.followsCommits) partition.moveTo(each.offset);
    }
  }

  /** Resolves when the commits so far have ended. */
  async settled(): Promise<void> {
    await this.#lastCommit;
  }

  async #commit(given: TopicOffsets[] | undefined): Promise<void> {
    const topics = given ?? this.uncommitted();
    if (topics.length > 0) {
      if (given === undefined) this.hasFailedCommit = true;
      const offsets = parseOffsetsToCommit(topics);
      await this.#send(offsets);
      this.markCommitted(offsets);
      if (given === undefined) this.hasFailedCommit = false;
      const { groupId, memberId, generation: groupGenerationId } = this.identity;
      this.#options.events.emit("COMMIT_OFFSETS", () => ({ groupId, memberId, groupGenerationId, topics }));
    }
    this.#committedMs = performance.now();
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const working = this.#lastCommit.then(work);
    this.#lastCommit = working.catch(() => {});
    return working;
  }

  async #send(offsets: readonly OffsetToCommit[]): Promise<void> {
    // A late commit must not open connections that nobody closes.
    checkArgument(this.#options.session.client !== undefined, "the consumer is disconnected");
    const marked = this.#options.newPartitions?.ofGroup?.addTo(offsets) ?? offsets;
    const commit = { group: this.identity, offsets: marked, isAwaited: true };
    await this.#options.session.call((cluster, deadline) => commitOffsets(cluster, () => commit, deadline));
  }
}
