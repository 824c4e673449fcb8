/**
 * The locks on the rows that open transactions have written. They are in the memory of the lock server, of which a
 * service has one.
 *
 * A statement computes its rows first, and then locks them. If another transaction has released one of these rows since
 * the statement began, the statement may have read an old version. It then runs again, and keeps its locks.
 *
 * A lock is a text, which the code calls `row` whatever it locks:
 *
 *     orders KEY          a row of the topic `orders`
 *     orders value V      a value of a constraint
 *     orders value V∩     the same value, shared among several transactions
 *     orders value V∧     the same value, taken at the same moment as the next lock of the request
 *     orders ∀            the whole table, for a large COPY or a truncation
 *     ∀ KEY               an advisory lock
 *
 * The lock of a table waits for the transactions that have rows of the table, and further transactions wait for it.
 */

import assert from "node:assert";
import type { Deadline } from "@samsa/client/internals";
import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";
import { conditionError } from "../../common/parser/sql-state.ts";
import type { DataSource } from "../../language/sources/source.ts";

const sharedMark = "∩";
const joinedMark = "∧";

export class RowLocks {
  readonly #holders = new Map<string, LockHolder>();
  /** The holders of each shared lock, by the names from `sharedLockOf`. */
  readonly #sharers = new Map<string, Set<LockHolder>>();
  /** For each topic, how many of its locks each transaction has. */
  readonly #counts = new Map<string, Map<LockHolder, number>>();
  /** For each running statement, the rows that were released since it began. */
  readonly #watchers = new Map<LockHolder, Set<string>>();

  /** Called when a statement begins. */
  watch(transaction: LockHolder): void {
    this.#watchers.set(transaction, new Set());
  }

  unwatch(transaction: LockHolder): void {
    this.#watchers.delete(transaction);
  }

  /** Returns false if the statement must run again. With sorted rows, single statements do not deadlock. */
  async lock(rows: readonly string[], transaction: LockHolder, deadline: Deadline, clock: Clock): Promise<boolean> {
    const slice = new TimeSlice(clock, foregroundSliceMs);
    const group: string[] = [];
    for (const [at, row] of rows.entries()) {
      const isJoined = row.endsWith(joinedMark);
      group.push(isJoined ? row.slice(0, -1) : row);
      if (isJoined && at < rows.length - 1) continue;
      const table = tableLockOf(topicOfRow(row));
      await this.#lock(group.splice(0), table, transaction, deadline);
      if (row === table) await this.#awaitRows(table, transaction, deadline);
      if (slice.isOverAfterStep()) await slice.pause();
    }
    const released = this.#watchers.get(transaction);
    return !rows.some((row) => released?.size && (released.has(row) || released.has(tableLockOf(topicOfRow(row)))));
  }

  /** Releases all but the first `kept` locks. */
  release(transaction: LockHolder, kept: number): void {
    this.unwatch(transaction);
    for (const row of transaction.rows.splice(kept)) {
      this.#count(row, transaction, -1);
      const sharers = this.#sharers.get(row);
      if (sharers?.delete(transaction)) {
        if (sharers.size === 0) this.#sharers.delete(row);
        continue;
      }
      assert(this.#holders.get(row) === transaction, "a lock is released by its holder");
      this.#holders.delete(row);
      for (const released of this.#watchers.values()) released.add(row);
    }
    transaction.release.resolve();
    transaction.release = Promise.withResolvers();
  }

  /** Takes none of the locks until all of them are free. */
  async #lock(group: readonly string[], table: string, transaction: LockHolder, deadline: Deadline): Promise<void> {
    const missing = group.filter(
      (row) => this.#holders.get(row) !== transaction && !this.#sharers.get(row)?.has(transaction),
    );
    while (missing.length > 0) {
      const blocked = missing.find((row) => this.#blockersOf(row, transaction).length > 0);
      if (blocked !== undefined) await this.#awaitRelease(blocked, transaction, deadline);
      else if (this.#isKeptOut(table, transaction)) await this.#awaitRelease(table, transaction, deadline);
      else break;
    }
    for (const row of new Set(missing)) {
      if (row.endsWith(sharedMark)) this.#sharers.set(row, (this.#sharers.get(row) ?? new Set()).add(transaction));
      else this.#holders.set(row, transaction);
      transaction.rows.push(row);
      this.#count(row, transaction, 1);
    }
  }

  #count(row: string, transaction: LockHolder, change: 1 | -1): void {
    const topic = topicOfRow(row);
    const counts = this.#counts.get(topic) ?? new Map<LockHolder, number>();
    const count = (counts.get(transaction) ?? 0) + change;
    if (count > 0) counts.set(transaction, count);
    else counts.delete(transaction);
    if (counts.size > 0) this.#counts.set(topic, counts);
    else this.#counts.delete(topic);
  }

  /** The other transactions that keep this one from the lock. */
  #blockersOf(row: string, transaction: LockHolder): LockHolder[] {
    const isShared = row.endsWith(sharedMark);
    const holder = this.#holders.get(isShared ? row.slice(0, -1) : row);
    const sharers = isShared || this.#sharers.size === 0 ? undefined : this.#sharers.get(sharedLockOf(row));
    return [...(holder ? [holder] : []), ...(sharers ?? [])].filter((each) => each !== transaction);
  }

  /**
   * Whether another transaction's lock on the table blocks this one. Not if it has rows there, which that lock awaits.
   */
  #isKeptOut(table: string, transaction: LockHolder): boolean {
    if ((this.#holders.get(table) ?? transaction) === transaction) return false;
    return !this.#counts.get(topicOfRow(table))?.has(transaction);
  }

  /** Resolves when no other transaction has a lock in the table. */
  async #awaitRows(table: string, transaction: LockHolder, deadline: Deadline): Promise<void> {
    const topic = topicOfRow(table);
    for (;;) {
      const other = [...(this.#counts.get(topic)?.keys() ?? [])].find((each) => each !== transaction);
      const row = other?.rows.find((each) => topicOfRow(each) === topic);
      if (row === undefined) return;
      await this.#awaitRelease(row.endsWith(sharedMark) ? row.slice(0, -1) : row, transaction, deadline);
    }
  }

  /** Resolves when a holder of the lock has released any of its locks. */
  async #awaitRelease(row: string, transaction: LockHolder, deadline: Deadline): Promise<void> {
    const awaited = new Set(this.#blockersOf(row, transaction));
    const [holder] = awaited;
    assert(holder !== undefined, "only the lock of another transaction is awaited");
    for (const other of awaited)
      for (const next of other.awaited === undefined ? [] : this.#blockersOf(other.awaited, other)) awaited.add(next);
    if (awaited.has(transaction))
      throw conditionError("deadlock_detected", "Deadlock: the transaction that has this row waits for this one.");
    transaction.awaited = row;
    try {
      await deadline.within(holder.release.promise, "waiting for a row");
    } catch (cause) {
      deadline.signal?.throwIfAborted();
      const isTable = row === tableLockOf(topicOfRow(row));
      const what = isTable ? "Another transaction has locked the table" : "Another transaction has written the row";
      throw conditionError("lock_not_available", `${what}, and has not ended within lock_timeout.`, { cause });
    } finally {
      transaction.awaited = undefined;
    }
  }
}

/** A transaction, with the locks that it holds and the lock that it awaits. */
export class LockHolder {
  readonly rows: string[] = [];
  awaited: string | undefined;
  /** Resolves when the transaction next releases locks. */
  release: PromiseWithResolvers<void> = Promise.withResolvers();
}

export const rowNameOf = ({ topic }: DataSource, keyId: string): string => `${topic} ${keyId}`;

export const topicOfRow = (row: string): string => row.slice(0, row.indexOf(" "));

/** The name of the lock on all rows. No row has it, because the ids of keys are in Latin-1. */
export const tableLockOf = (topic: string): string => `${topic} ∀`;

/** `value` is in Latin-1, so it can be sorted with rows. A row that happens to have the same name only costs a wait. */
export const valueLockOf = (topic: string, value: string): string => `${topic} value ${value}`;

/** Stands for the topic in the names of advisory locks. No real topic has this name. */
export const advisoryTopic = "∀";

export const advisoryLockOf = (key: string): string => `${advisoryTopic} ${key}`;

/** The shared form of a lock. It conflicts with the exclusive form, but not with other sharers. */
export const sharedLockOf = (lock: string): string => lock + sharedMark;

/**
 * FOR UPDATE takes a row and its referenced values together. If it held one while it waited for the other, it would
 * deadlock with each transaction that both updates the row and adds a child.
 */
export const joinedLockOf = (lock: string): string => lock + joinedMark;
