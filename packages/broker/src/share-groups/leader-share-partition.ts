/**
 * A share partition at its partition's leader: loads the state, lets one fetch at a time read for it, stores
 * acknowledgements, and releases records when their acquisition lock expires.
 *
 * Invariants: one write is in progress, and changes that arrive meanwhile are combined in the next; after `end` no more
 * records are acquired, and waiting fetches are notified.
 */
import type { SharePartitionKey, ShareStateStore } from "@samsa/coordinator";
import type { Clock, Logger, Timer } from "@samsa/env";
import type { ReadRequest } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import type { HostedPartition } from "../partitions/partition.ts";
import { WaiterList } from "../partitions/waiter-list.ts";
import type { DeadLetterQueueWriter } from "./dead-letters/dead-letters.ts";
import { findShareStartOffset } from "./first-offset.ts";
import type { AcquiredRecords } from "./partition-state/acquired-records.ts";
import { shareRecordState } from "./partition-state/record-state-ranges.ts";
import {
  type Acknowledgement,
  type AcquireRecordsRequest,
  type RecordStateChange,
  SharePartition,
} from "./partition-state/share-partition.ts";
import type { ShareGroupSettings } from "./share-settings.ts";
import { SizedReads, type WantedRecords } from "./sized-reads.ts";

export interface SharePartitionWaiter {
  shareChanged(): void;
}

export interface LeaderSharePartitionContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly store: ShareStateStore;
  readonly deadLetters: DeadLetterQueueWriter;
  /** Called when this node is no longer the leader; removes the state. */
  ended(share: LeaderSharePartition): void;
}

/** The store has no offset. */
const noOffset = -1;
/** These errors of the store mean that there is another leader, or that the group or the topic was deleted. */
const endingErrors: ReadonlySet<number> = new Set([
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.FENCED_STATE_EPOCH,
  errorCode.GROUP_ID_NOT_FOUND,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

export class LeaderSharePartition {
  readonly key: SharePartitionKey;
  readonly partition: HostedPartition;
  readonly settings: () => ShareGroupSettings;
  readonly waiters: WaiterList<SharePartitionWaiter> = new WaiterList();
  readonly #context: LeaderSharePartitionContext;
  readonly #reads: SizedReads;
  #leaderEpoch: number;
  #stateEpoch = 0;
  #state: SharePartition | undefined;
  #loading: Promise<number> | undefined;
  #isReading = false;
  /** Another fetch has tried to read meanwhile. */
  #isReadingAwaited = false;
  #isOver = false;
  #toStore: RecordStateChange[] = [];
  #lastWrite: Promise<number> = Promise.resolve(errorCode.NONE);
  #nextWrite: Promise<number> | undefined;
  #lockTimer: Timer | undefined;
  #lockTimerDueMs = Number.POSITIVE_INFINITY;

  constructor(
    key: SharePartitionKey,
    partition: HostedPartition,
    settings: () => ShareGroupSettings,
    context: LeaderSharePartitionContext,
  ) {
    this.key = key;
    this.partition = partition;
    this.settings = settings;
    this.#context = context;
    this.#reads = new SizedReads(partition);
    this.#leaderEpoch = partition.leaderEpoch;
  }

  /**
   * Whether the state here is still valid. If the epoch has increased by more than one, there may have been another
   * leader in between.
   */
  isCurrent(): boolean {
    const { leaderEpoch, isLeader } = this.partition;
    if (this.#isOver || !isLeader || leaderEpoch > this.#leaderEpoch + 1) return false;
    this.#leaderEpoch = leaderEpoch;
    return true;
  }

  get isLoaded(): boolean {
    return this.#state !== undefined;
  }

  /** The number of records that members are working on. */
  get acquiredCount(): number {
    return this.#state?.acquiredCount ?? 0;
  }

  /** Resolves with an error code. */
  load(): Promise<number> {
    this.#loading ??= this.#read();
    return this.#loading;
  }

  async #read(): Promise<number> {
    const { store, logger, clock } = this.#context;
    const stored = await store.read(this.key, this.#leaderEpoch);
    let error = stored.errorCode;
    if (error === errorCode.NONE) {
      const isNew = stored.startOffset === noOffset;
      const first = isNew
        ? await findShareStartOffset(this.partition, this.settings().beginsAt, clock.nowMs())
        : { error: errorCode.NONE, offset: stored.startOffset };
      error = first.error;
      if (error === errorCode.NONE) {
        this.#stateEpoch = stored.stateEpoch;
        this.#state = new SharePartition(this.settings, first.offset, stored.batches);
        // Stores the start offset: otherwise the next leader might start at another one, and skip records.
        if (isNew) void this.#write([]);
        this.#writeDeadLetters(this.#state.archiving());
      }
    }
    if (error !== errorCode.NONE) {
      logger.debug("The state of a share group cannot be loaded", { ...this.key, error });
      this.end();
      return clientError(error);
    }
    this.#wake();
    return errorCode.NONE;
  }

  /**
   * Returns the offset at which to read; undefined while another fetch reads, or if no records are available. Otherwise
   * `doneReading` must follow.
   */
  beginReading(bound: number): number | undefined {
    if (this.#isReading) this.#isReadingAwaited = true;
    if (this.#isReading || this.#state === undefined || !this.isCurrent()) return undefined;
    this.#state.dropBefore(this.partition.log.logStartOffset);
    const offset = this.#state.nextFetchOffset();
    if (offset === undefined || offset >= bound) return undefined;
    this.#isReading = true;
    return offset;
  }

  /** After `beginReading`. Records that were delivered before can lie far apart, so their read is not shortened. */
  read(request: ReadRequest, wanted: WantedRecords, done: Parameters<SizedReads["read"]>[2]): void {
    const isFresh = request.offset === this.#state?.end;
    this.#reads.read(request, isFresh ? wanted : { ...wanted, recordsMax: Number.POSITIVE_INFINITY }, done);
  }

  /** Wakes only fetches that could not read meanwhile: others would find the same as before, and wake this one again. */
  doneReading(): void {
    this.#isReading = false;
    if (!this.#isReadingAwaited) return;
    this.#isReadingAwaited = false;
    this.#wake();
  }

  acquire(request: AcquireRecordsRequest): AcquiredRecords[] {
    if (this.#state === undefined || this.#isOver) return [];
    const acquired = this.#state.acquire(request);
    if (acquired.length > 0) this.#setLockTimer(request.nowMs + this.settings().lockMs);
    return acquired;
  }

  /** Resolves with an error code, when the acknowledgements are stored. */
  async acknowledge(member: string, acknowledgements: readonly Acknowledgement[]): Promise<number> {
    if (this.#state === undefined || !this.isCurrent()) return errorCode.NOT_LEADER_OR_FOLLOWER;
    const changed = this.#state.acknowledge(member, acknowledgements, this.#context.clock.monotonicMs());
    return typeof changed === "number" ? changed : this.#change(changed);
  }

  /** The member has left. */
  async release(member: string): Promise<void> {
    if (this.#state !== undefined && this.isCurrent()) await this.#change(this.#state.release(member));
  }

  async #change(changed: readonly RecordStateChange[]): Promise<number> {
    if (changed.length === 0) return errorCode.NONE;
    const error = await this.#write(changed);
    this.#state?.finish(changed, error === errorCode.NONE);
    // The records belong to their member again, whose lock may have expired meanwhile.
    if (error !== errorCode.NONE) this.#setLockTimer(this.#state?.nextLockEndMs() ?? Number.POSITIVE_INFINITY);
    else this.#writeDeadLetters(changed);
    this.#wake();
    return clientError(error);
  }

  /** Copies records that could not be processed to the dead letter topic; they are archived even if that fails. */
  #writeDeadLetters(changed: readonly RecordStateChange[]): void {
    // The next load writes the letters.
    if (this.#isOver) return;
    const { deadLetters } = this.settings();
    for (const batch of changed) {
      if (batch.state !== shareRecordState.archiving) continue;
      const letter = deadLetters === undefined ? undefined : { ...this.key, ...batch, ...deadLetters };
      const written =
        letter === undefined
          ? Promise.resolve(true)
          : this.#context.deadLetters.write(letter, this.partition, () => this.isCurrent());
      void written.then((isDone) => {
        if (!isDone) return;
        const archived = this.#state?.archived(batch) ?? [];
        if (archived.length > 0) void this.#write(archived);
        this.#wake();
      });
    }
  }

  /** Changes that arrive during a write are combined in the next one. */
  #write(changed: readonly RecordStateChange[]): Promise<number> {
    this.#toStore.push(...changed);
    if (this.#nextWrite === undefined) {
      this.#nextWrite = this.#lastWrite.then(() => this.#writeAll());
      this.#lastWrite = this.#nextWrite;
    }
    return this.#nextWrite;
  }

  async #writeAll(): Promise<number> {
    const batches = this.#toStore;
    this.#toStore = [];
    this.#nextWrite = undefined;
    const state = this.#state;
    const stateEpoch = this.#stateEpoch;
    if (state === undefined || !this.isCurrent()) return errorCode.FENCED_LEADER_EPOCH;
    const error = await this.#context.store.write(this.key, {
      stateEpoch,
      leaderEpoch: this.#leaderEpoch,
      startOffset: state.start,
      finishedCount: state.finishedCount,
      batches,
    });
    if (endingErrors.has(error)) this.end();
    return error;
  }

  #setLockTimer(dueMs: number): void {
    if (this.#isOver || dueMs >= this.#lockTimerDueMs) return;
    this.#lockTimer?.cancel();
    this.#lockTimerDueMs = dueMs;
    const delayMs = Math.max(0, dueMs - this.#context.clock.monotonicMs());
    this.#lockTimer = this.#context.clock.setTimer(delayMs, () => this.#endLocks(), { background: true });
  }

  #endLocks(): void {
    this.#lockTimerDueMs = Number.POSITIVE_INFINITY;
    if (this.#state === undefined) return;
    if (!this.isCurrent()) {
      this.end();
      return;
    }
    const changed = this.#state.endLocks(this.#context.clock.monotonicMs());
    if (changed.length > 0) void this.#write(changed).then(() => this.#writeDeadLetters(changed));
    this.#setLockTimer(this.#state.nextLockEndMs() ?? Number.POSITIVE_INFINITY);
    this.#wake();
  }

  /** Resolves when all changes so far are stored, or have failed. */
  async settled(): Promise<void> {
    await (this.#nextWrite ?? this.#lastWrite);
  }

  /** Idempotent. */
  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#lockTimer?.cancel();
    this.#context.ended(this);
    this.#wake();
  }

  #wake(): void {
    if (this.waiters.size > 0) this.waiters.notifyEach((waiter) => waiter.shareChanged());
  }
}

/** Converts an error of the store to one that makes clients retry where that helps. */
function clientError(error: number): number {
  switch (error) {
    case errorCode.NOT_COORDINATOR:
    case errorCode.COORDINATOR_LOAD_IN_PROGRESS:
      return errorCode.COORDINATOR_NOT_AVAILABLE;
    case errorCode.FENCED_LEADER_EPOCH:
    case errorCode.FENCED_STATE_EPOCH:
      return errorCode.NOT_LEADER_OR_FOLLOWER;
    case errorCode.NONE:
    case errorCode.COORDINATOR_NOT_AVAILABLE:
    case errorCode.GROUP_ID_NOT_FOUND:
    case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case errorCode.OFFSET_NOT_AVAILABLE:
    case errorCode.KAFKA_STORAGE_ERROR:
      return error;
    default:
      return errorCode.UNKNOWN_SERVER_ERROR;
  }
}
