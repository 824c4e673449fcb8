/** A partition that this consumer reads: its position, the prefetched records, and the progress in processing them. */

import { formatTopicPartition, type LogPosition, type TopicPartition } from "../../offsets/topic-partition.ts";
import type { FetchedRecords } from "../fetched-records.ts";
import type { RawRecord } from "./batches/raw-record.ts";
import type { DeletionWatch } from "./deletion-watch.ts";
import { ExpectedLeaderEpoch } from "./expected-epoch.ts";
import type { FetchSessionPartition } from "./fetch-session.ts";
import { type FetchState, type FetchStateEvent, nextFetchState } from "./fetch-state.ts";
import { PartitionProgress } from "./progress.ts";

export class ConsumedPartitionState implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  readonly name: string;
  #fetchState: FetchState = "initializing";
  #fetchOffset: number | undefined;
  /**
   * The leader epoch of the record before that offset; -1 if it is unknown. A later epoch of the same log is valid too:
   * the log must have the epoch if it still has the record.
   */
  fetchEpoch = -1;
  /** It stays the same while a follower is read, which therefore refuses the first fetch after an election. */
  readonly expectedEpoch = new ExpectedLeaderEpoch();
  progress = new PartitionProgress(0);
  /** The last values from the broker. With `read_committed`, reading stops at `lastStableOffset`. */
  highWatermark = -1;
  lastStableOffset = -1;
  logStartOffset = -1;
  /** Once set, it gets the last stable offset of each response that lacks records because of compaction. */
  compactedBefore: number | undefined;
  /** Set by a reader that keeps the rows of a compacted topic. */
  deletionWatch: DeletionWatch | undefined;
  /** Whether a response has begun with a batch of a transaction, as those of a view do. */
  hasTransactions = false;
  /** True while its prefetched records are being used up, so that no fetch of other partitions may wait long. */
  isDraining = false;
  /** The replica in the consumer's own rack that the leader has named; undefined to read from the leader. */
  replica: { readonly id: number; readonly untilMs: number } | undefined;
  /**
   * The id of the topic that the position belongs to. A topic that is created again with the same name has another id.
   */
  topicId: string | undefined;
  /** What was last requested for the partition in its fetch session. */
  requested: FetchSessionPartition | undefined;
  /** The number of the last response with records of this partition, as counted by the fetcher. */
  servedAt = 0;
  isPaused = false;
  /** True if the records of other partitions wait for those of this one, as in a merge by time. */
  isMerged = false;
  /** Called when the partition is revoked or lost. */
  onRevoked: (() => void) | undefined;
  /** True while `run` holds as many records of the partition as it may. */
  isFull = false;
  /** True if there may be a committed offset. It is requested before the starting point of the options is used. */
  mayBeCommitted = true;
  /** True if the current problem was already logged. */
  isLogged = false;
  /** A permanent error. It is thrown when it is this partition's turn; then everything is retried. */
  #failure: { readonly error: unknown } | undefined;
  /**
   * Changes whenever the position changes in another way than by reading, so that responses to older requests are
   * dropped.
   */
  seeks = 0;
  readonly #fetched: FetchedRecords[] = [];
  #next: RawRecord[] = [];
  #nextIndex = 0;

  constructor({ topic, partition }: TopicPartition) {
    this.topic = topic;
    this.partition = partition;
    this.name = formatTopicPartition(this);
  }

  get fetchState(): FetchState {
    return this.#fetchState;
  }

  transition(event: FetchStateEvent): void {
    this.#fetchState = nextFetchState(this.#fetchState, event, this.#fetchOffset !== undefined);
    if (event !== "revoked" && event !== "unassigned") return;
    this.onRevoked?.();
    this.drop();
  }

  /** The offset of the next fetch; undefined while it is unknown. */
  get fetchOffset(): number | undefined {
    return this.#fetchOffset;
  }

  /** Whether the revocation has begun or is complete. Responses for the partition are dropped. */
  get isRevoked(): boolean {
    return this.#fetchState === "pending revocation" || this.isUnassigned;
  }

  get isUnassigned(): boolean {
    return this.#fetchState === "unassigned";
  }

  /** Whether there is a position, and nothing that reading must wait for. */
  get isPositioned(): boolean {
    return this.#fetchState === "fetching" || this.#fetchState === "await validation";
  }

  get isFetchable(): boolean {
    if (this.isPaused || this.hasFailed) return false;
    return this.#fetchState === "fetching" || (this.#fetchState === "await validation" && this.bufferedBytes === 0);
  }

  /** Whether the starting position is still unknown. */
  get needsPosition(): boolean {
    return this.#fetchState === "initializing" && !this.hasFailed;
  }

  /** Whether the leader has to check the position before a follower may be read. */
  get needsValidation(): boolean {
    const { value, isValidated } = this.expectedEpoch;
    return !isValidated && value >= 0 && this.fetchEpoch >= 0 && this.replica === undefined;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** The size of the responses whose records are not all taken. */
  get bufferedBytes(): number {
    let bytes = 0;
    for (const { sizeInBytes } of this.#fetched) bytes += sizeInBytes;
    return bytes;
  }

  /** `leaderEpoch` is that of the record before the offset, if it is known. */
  seek(offset: number, leaderEpoch = -1): void {
    this.#goTo(offset);
    this.fetchEpoch = leaderEpoch;
    this.compactedBefore &&= 0;
    this.progress.abandon();
    this.progress = new PartitionProgress(offset, leaderEpoch);
  }

  /** Moves the position. All prefetched records and those in flight are invalid afterwards. */
  #goTo(offset: number): void {
    this.seeks++;
    this.drop();
    this.#setPosition(offset);
  }

  /** Continues after the records of a response. */
  advance({ offset, leaderEpoch }: LogPosition): void {
    this.fetchEpoch = leaderEpoch;
    this.#setPosition(offset);
  }

  /** The prefetched records stay. */
  clearPosition(): void {
    this.#setPosition(undefined);
  }

  #setPosition(offset: number | undefined): void {
    this.#fetchOffset = offset;
    this.transition("position changed");
  }

  /** Drops the prefetched records. */
  drop(): void {
    for (const fetched of this.#fetched.splice(0)) fetched.release();
    this.#next = [];
    this.#nextIndex = 0;
  }

  /** Drops the prefetched records, so that they are fetched again later. */
  putBack(): void {
    const offset = this.#next[this.#nextIndex]?.offset ?? this.#fetched[0]?.nextOffset;
    if (offset !== undefined) this.#goTo(offset);
  }

  add(fetched: FetchedRecords): void {
    this.#fetched.push(fetched);
  }

  /**
   * Returns the next fetched record, or undefined at the end of each response, so that other partitions have their
   * turn. Throws KafkaError for corrupted records, which are then fetched again. After the last record it throws the
   * partition's permanent error.
   */
  take(): RawRecord | undefined {
    if (this.#nextIndex >= this.#next.length) {
      const [first] = this.#fetched;
      if (first === undefined) this.#throwFailure();
      this.#next = first === undefined ? [] : this.#read(first);
      this.#nextIndex = 0;
      if (first !== undefined && this.#next.length === 0) {
        this.progress.skipTo(first.nextOffset, first.leaderEpoch);
        this.#fetched.shift();
        first.release();
      }
    }
    return this.#next[this.#nextIndex++];
  }

  /** Like `findOriginalBatchCrc`, in the response whose records are being taken. */
  findCurrentBatchCrc(offset: number): number | undefined {
    return this.#fetched[0]?.findBatchCrc(offset);
  }

  #read(fetched: FetchedRecords): RawRecord[] {
    try {
      return fetched.take();
    } catch (error) {
      this.#goTo(fetched.nextOffset);
      throw error;
    }
  }

  #throwFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  /** Whether there is neither a record nor an error to take. */
  get isEmpty(): boolean {
    return this.#nextIndex >= this.#next.length && this.#fetched.length === 0 && !this.hasFailed;
  }

  get hasReady(): boolean {
    return !this.isPaused && !this.isRevoked && !this.isFull && !this.isEmpty;
  }
}
