/**
 * A *lease* is what one transaction holds at the lock server: its row locks and the fences of its tables. A *fence*
 * keeps other servers from writing a table, unless it is a `SharedFence`, under which each commit checks for conflicts
 * instead. The lease also gives out serial numbers, and commits.
 *
 * A statement calls `begin`, reads and computes its rows, and calls `lock`. If `lock` returns false, the statement runs
 * again. `LocalLease` is the lease on the lock server itself, and `RemoteLease` forwards the same calls to it.
 */

import assert from "node:assert";
import { Deadline, fetchHighWatermarks, SharedFence, TopicFence } from "@samsa/client/internals";
import { isGuarded } from "../../language/sources/constraints.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { CommitScope, Commits, LargeCommit, WriteCredentials } from "./commits.ts";
import { randomSlot } from "./interleaved-numbers.ts";
import type { RetiredNumbers } from "./retired-numbers.ts";
import { LeaseLost } from "./retry-write.ts";
import { LockHolder, type RowLocks } from "./row-locks.ts";
import { ReadOffsets } from "./shared-writes.ts";
import type { TableCache } from "./table-cache.ts";
import { needsLease, type TableFence, type TableFences } from "./table-fences.ts";
import { highestNumber, type TableRecord } from "./table-records.ts";

export interface LeaseWait {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface SerialRequest {
  readonly column: string;
  readonly count: number;
  readonly above: bigint;
  /** Set if `above` already covers all rows, because the statement has read the table's copy under this lease. */
  readonly isAboveRows?: boolean | undefined;
  /** Set if no numbers are wanted. A row is about to lose the number `above`, and no other row may ever get it. */
  readonly isRetiring?: boolean | undefined;
}

/** The asynchronous methods reject with LeaseLost if the lease is no longer valid. */
export interface WriteLease {
  readonly lockCount: number;
  /**
   * Precedes the reads of a statement that writes the source. With `isLock` it only locks rows, so the commit must
   * check the table's fence although it has no record there.
   */
  begin(source: DataSource, wait: LeaseWait, isLock?: boolean): Promise<void>;
  /**
   * Precedes the reads and locks of a constraint in the table. Call it after `begin` of the tables that depend on them.
   */
  guard(source: DataSource, wait: LeaseWait): Promise<void>;
  /** Reserves consecutive serial numbers, and returns the first. */
  reserve(source: DataSource, request: SerialRequest, wait: LeaseWait): Promise<bigint>;
  /** Takes sorted rows. Returns false if another transaction has released one of them since `begin`. */
  lock(rows: readonly string[], wait: LeaseWait): Promise<boolean>;
  commit(records: readonly TableRecord[]): Promise<void>;
  /** Releases all but the first `kept` locks. */
  release(kept: number): void;
  close(): void;
}

export interface LockServerState {
  readonly locks: RowLocks;
  readonly fences: TableFences;
  readonly tables: TableCache;
  readonly commits: Commits;
  readonly retired: RetiredNumbers;
  /** For each shared table, the slot by which this server's serial numbers interleave with those of other servers. */
  readonly slots: WeakMap<SharedFence, number>;
}

export class LocalLease implements WriteLease {
  readonly #state: LockServerState;
  readonly #credentials: WriteCredentials;
  readonly #holder = new LockHolder();
  /** The fences that the transaction relies on, by topic. */
  readonly #fences = new Map<string, TableFence>();
  readonly #read = new ReadOffsets();
  /** The shared tables in which the transaction has reserved serial numbers. */
  readonly #numbered = new Set<SharedFence>();
  /** The topics of SELECT … FOR UPDATE. */
  readonly #locked = new Set<string>();

  constructor(state: LockServerState, credentials: WriteCredentials) {
    this.#state = state;
    this.#credentials = credentials;
  }

  get lockCount(): number {
    return this.#holder.rows.length;
  }

  get hasSharedFence(): boolean {
    return [...this.#fences.values()].some((fence) => fence instanceof SharedFence);
  }

  async begin(source: DataSource, wait: LeaseWait, isLock = false): Promise<void> {
    const { topic } = source;
    const deadline = this.#deadline(wait);
    const held = this.#fences.get(topic);
    if (held?.isLost) throw new LeaseLost();
    // The servers that share a table know only of each other's records.
    const acquire = () => this.#state.fences.acquire(source, deadline, isLock ? "exclusive" : "any");
    if ((isLock || isGuarded(source)) && held instanceof SharedFence)
      return acquire().then(() => Promise.reject(new LeaseLost()));
    const fence = held ?? (await acquire());
    this.#fences.set(topic, fence);
    if (isLock && fence instanceof TopicFence) {
      await this.#state.commits.awaitFormerHolders(topic, fence);
      this.#locked.add(topic);
    }
    this.#state.locks.watch(this.#holder);
    if (!(fence instanceof SharedFence)) return;
    const written = await fetchHighWatermarks(this.#credentials.kafka.cluster, [topic], deadline);
    this.#read.begin(topic, written.get(topic) ?? []);
  }

  async guard(source: DataSource, wait: LeaseWait): Promise<void> {
    const [{ fences }, deadline] = [this.#state, this.#deadline(wait)];
    const held = this.#fences.get(source.topic);
    const fence = held instanceof TopicFence ? held : await fences.acquire(source, deadline, "exclusive");
    if (
      held instanceof SharedFence ||
      (fence instanceof TopicFence && !(await fences.confirm(source.topic, fence, deadline)))
    )
      throw new LeaseLost();
    this.#fences.set(source.topic, fence);
  }

  async reserve(source: DataSource, given: SerialRequest, wait: LeaseWait): Promise<bigint> {
    const options = { kafka: this.#credentials.kafka, signal: wait.signal, deadline: this.#deadline(wait) };
    const { tables, slots, retired } = this.#state;
    const fence = this.#fences.get(source.topic);
    const bound = await retired.highest(source, given.column, fence, options.deadline);
    const request = { ...given, above: highestNumber([given.above, bound]) };
    if (request.isRetiring) {
      // The bound covers all numbers given out so far, so deleting other existing rows needs no further entry.
      const number = highestNumber([request.above, tables.lastNumber(source, request.column)]);
      if (given.above > bound) retired.raise(source, request.column, number);
      await retired.stored(options.deadline);
      return number;
    }
    // A large TRUNCATE on another server has taken the fence, and a refused commit would use up the first numbers.
    if (fence !== undefined && tables.isRestarted(source, request.column)) {
      const checking =
        fence instanceof TopicFence ? fence.verify([0], options.deadline) : fence.verify(options.deadline);
      // The commit reports a refusal.
      if (!(await checking.catch(() => true))) throw new LeaseLost();
    }
    if (!(fence instanceof SharedFence)) return tables.reserve(source, request, options);
    this.#numbered.add(fence);
    return tables.reserve(source, request, options, slots.get(fence));
  }

  /** `hasMore` is true if further rows of the statement follow. */
  async lock(rows: readonly string[], wait: LeaseWait, hasMore = false): Promise<boolean> {
    const { clock } = this.#credentials.kafka.cluster.world;
    const isCurrent = await this.#state.locks.lock(rows, this.#holder, this.#deadline(wait), clock);
    if (!hasMore) this.#state.locks.unwatch(this.#holder);
    if (isCurrent) this.#read.lock(rows);
    return isCurrent;
  }

  async commit(records: readonly TableRecord[]): Promise<void> {
    for (const { source } of records)
      assert(!needsLease(source) || this.#fences.has(source.topic), "a table is fenced before its commit");
    try {
      await this.#state.commits.write(records, this.#scope);
    } catch (error) {
      const { random } = this.#credentials.kafka.cluster.world;
      if (error instanceof LeaseLost)
        for (const fence of this.#numbered) this.#state.slots.set(fence, randomSlot(random));
      throw error;
    }
  }

  /** Like `begin`, but first asks whether the fence is still held, because a load would only learn that at its end. */
  async beginLoad(source: DataSource, wait: LeaseWait): Promise<void> {
    const deadline = this.#deadline(wait);
    const fence = await this.#state.fences.acquire(source, deadline, "exclusive");
    // The commit reports a refusal.
    if (fence instanceof TopicFence) await fence.verify([0], deadline).catch(() => {});
    this.#fences.set(source.topic, await this.#state.fences.acquire(source, deadline, "exclusive"));
  }

  load(commit: LargeCommit): Promise<void> {
    assert(!this.hasSharedFence, "a load has its tables alone");
    return this.#state.commits.writeSeveral(commit, this.#scope);
  }

  release(kept: number): void {
    this.#state.locks.release(this.#holder, kept);
  }

  /** The locks stay, so that other transactions of this server do not overtake this one. */
  forgetFences(): void {
    this.#fences.clear();
    this.#read.clear();
    this.#numbered.clear();
    this.#locked.clear();
  }

  close(): void {
    this.release(0);
  }

  get #scope(): CommitScope {
    return { fences: this.#fences, locked: this.#locked, read: this.#read, credentials: this.#credentials };
  }

  #deadline({ timeoutMs, signal }: LeaseWait): Deadline {
    return new Deadline(this.#credentials.kafka.cluster.world.clock, timeoutMs, signal);
  }
}
