/**
 * Fetches that wait until there are enough records, or until their deadline.
 *
 * A partition notifies the fetches that wait for it of each change. Those that have enough are woken together, in a
 * deferred callback, so that many appends of one turn of the event loop cause one read.
 *
 * Invariants: at most `delayedFetchesMax` wait, with `delayedFetchPartitionsMax` partitions together; each is woken or
 * cancelled exactly once; a waiting fetch holds no record bytes and no frame.
 */
import type { Clock } from "@samsa/env";
import { delayedFetchesMax, delayedFetchPartitionsMax, fetchMinBytesPerPartitionMax } from "../limits.ts";
import type { HostedPartition, PartitionWaiter } from "../partitions/partition.ts";
import type { WaiterListEntry } from "../partitions/waiter-list.ts";
import { DeadlineQueue, type DeadlineQueueEntry } from "./deadline-queue.ts";
import { fetchOffsetLimit } from "./fetch-read.ts";
import type { FetchIsolation } from "./fetch-reader.ts";
import type { DelayedFetchPartition, FetchSession, FetchSessionWaiter } from "./sessions/fetch-session.ts";

export interface DelayedFetchOptions {
  readonly waitedFor: readonly DelayedFetchPartition[];
  /** The number of failed partitions of the same fetch. They are kept for its response, so they count too. */
  readonly failedCount: number;
  /** If given, any other change of the session wakes the fetch as well. */
  readonly session: FetchSession | undefined;
  /** `session.changes` before the read that found too little. */
  readonly changesSeen: number;
  readonly isolation: FetchIsolation;
  readonly bytesMin: number;
  /** `Clock.monotonicMs`. */
  readonly dueMs: number;
  /** Called once, never synchronously. `timeUp`: the deadline has passed, so the response has whatever is there. */
  readonly wake: (timeUp: boolean) => void;
}

export interface DelayedFetch {
  /** Removes the fetch without waking it. Idempotent. */
  cancel(): void;
}

export class DelayedFetches {
  readonly #clock: Clock;
  readonly #parked: DeadlineQueue<Parked>;
  #woken: Parked[] = [];
  readonly #partitionsMax: number;
  #partitions = 0;
  #stopped = false;

  constructor(clock: Clock, partitionsMax = delayedFetchPartitionsMax) {
    this.#clock = clock;
    this.#partitionsMax = partitionsMax;
    this.#parked = new DeadlineQueue(clock, (parked) => parked.wake(true));
  }

  get size(): number {
    return this.#parked.size;
  }

  /** Returns undefined if there is no room: the fetch then returns what was read. */
  park(options: DelayedFetchOptions): DelayedFetch | undefined {
    const partitions = options.waitedFor.length + options.failedCount;
    const isFull = this.#parked.size >= delayedFetchesMax || this.#partitions + partitions > this.#partitionsMax;
    if (this.#stopped || isFull) return undefined;
    this.#partitions += partitions;
    const parked = new Parked(this, options);
    parked.begin(this.#parked.add(parked, options.dueMs));
    return parked;
  }

  /** Wakes every fetch; from now on none can be parked. */
  stop(): void {
    this.#stopped = true;
    this.#parked.notifyAll();
  }

  forget(deadline: DeadlineQueueEntry<Parked>, { waitedFor, failedCount }: DelayedFetchOptions): void {
    this.#parked.remove(deadline);
    this.#partitions -= waitedFor.length + failedCount;
  }

  /** `parked` has enough to read: it is woken in the deferred callback. */
  ready(parked: Parked): void {
    if (this.#woken.length > 0) {
      this.#woken.push(parked);
      return;
    }
    this.#woken = [parked];
    this.#clock.defer(() => {
      const woken = this.#woken;
      this.#woken = [];
      for (const each of woken) each.wake(false);
    });
  }
}

class Parked implements PartitionWaiter, FetchSessionWaiter, DelayedFetch {
  readonly #fetches: DelayedFetches;
  readonly #options: DelayedFetchOptions;
  #deadline: DeadlineQueueEntry<Parked> | undefined;
  /** The partitions from the options, and those of the session that have changed since. */
  readonly #waitedFor: DelayedFetchPartition[];
  /** Entries in the partitions' waiter lists, in the order of `waitedFor`. */
  readonly #waits: (WaiterListEntry<PartitionWaiter> | undefined)[] = [];
  #sessionWait: WaiterListEntry<FetchSessionWaiter> | undefined;
  #isReady = false;
  #isOver = false;

  constructor(fetches: DelayedFetches, options: DelayedFetchOptions) {
    this.#fetches = fetches;
    this.#options = options;
    this.#waitedFor = [...options.waitedFor];
  }

  begin(deadline: DeadlineQueueEntry<Parked>): void {
    this.#deadline = deadline;
    for (const { partition } of this.#waitedFor) this.#waits.push(partition?.addWaiter(this));
    const { session, changesSeen } = this.#options;
    this.#sessionWait = session?.addWaiter(this);
    // Nobody was notified of changes between the read and this moment.
    const isLate =
      (session !== undefined && session.changes !== changesSeen) ||
      this.#waitedFor.some(({ partition }) => partition !== undefined && partition.checkReplica(-1) !== 0) ||
      this.#enoughBytes();
    if (isLate) this.#becomeReady();
  }

  /** From now on its bytes count. */
  sessionChanged(before: DelayedFetchPartition): void {
    const { partition } = before;
    if (this.#isReady || this.#isOver || partition === undefined) return;
    this.#waitedFor.push(before);
    this.#waits.push(partition.addWaiter(this));
    this.partitionChanged(partition);
  }

  sessionOver(): void {
    if (!this.#isReady && !this.#isOver) this.#becomeReady();
  }

  partitionChanged(partition: HostedPartition): void {
    if (this.#isReady || this.#isOver) return;
    if (partition.checkReplica(-1) !== 0 || this.#enoughBytes()) this.#becomeReady();
  }

  #becomeReady(): void {
    this.#isReady = true;
    this.#fetches.ready(this);
  }

  wake(timeUp: boolean): void {
    if (!this.#endWait()) return;
    // Wakes the fetch before the cleanup, because its client waits for nothing else.
    try {
      this.#options.wake(timeUp);
    } finally {
      this.#removeFromLists();
    }
  }

  cancel(): void {
    if (this.#endWait()) this.#removeFromLists();
  }

  /** Returns false if the wait was over already. Its room is free at once, before its response causes anything else. */
  #endWait(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    if (this.#deadline !== undefined) this.#fetches.forget(this.#deadline, this.#options);
    return true;
  }

  #removeFromLists(): void {
    for (const [at, { partition }] of this.#waitedFor.entries()) {
      const wait = this.#waits[at];
      if (wait !== undefined) partition?.removeWaiter(wait);
    }
    if (this.#sessionWait !== undefined) this.#options.session?.removeWaiter(this.#sessionWait);
  }

  #enoughBytes(): boolean {
    const { isolation, bytesMin, session } = this.#options;
    let bytes = 0;
    for (const waited of this.#waitedFor) {
      const { partition, upTo, appendedBytes, bytesThere, target } = waited;
      if (partition === undefined) continue;
      // In another epoch, the next read decides whether the partition can still be read here.
      if (partition.leaderEpoch !== waited.leaderEpoch) return true;
      if (session?.owesHighWatermark(waited) === true) return true;
      const { remoteArrivals = -1 } = waited;
      if (remoteArrivals >= 0 && remoteArrivals !== partition.remoteArrivals) return true;
      const moved = fetchOffsetLimit(partition, isolation) > upTo;
      // An open transaction has ended, or replicas have caught up with what was there: only a read can show how many
      // bytes that is.
      if (moved && upTo < waited.logEndOffset) return true;
      const more = moved ? partition.appendedBytes - appendedBytes : 0;
      const there = Math.min(target.maxBytes, bytesThere + more);
      if (more > 0 && there >= fetchMinBytesPerPartitionMax) return true;
      bytes += there;
    }
    return bytes >= bytesMin;
  }
}
