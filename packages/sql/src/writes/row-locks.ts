/**
 * The owner's locks on the rows that open transactions have written.
 *
 * A statement computes its rows first, and then locks them. If another transaction has released one of them since the
 * statement began, it may have read an old version. It then runs again, and keeps its locks.
 */

import type { Deadline } from "@samsa/client/internals";
import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";
import { conditionError } from "../parser/sql-state.ts";

export class RowLocks {
  readonly #owners = new Map<string, LockOwner>();
  /** For each running statement, the rows that were released since it began. */
  readonly #watchers = new Map<LockOwner, Set<string>>();

  /** Called when a statement begins. */
  watch(owner: LockOwner): void {
    this.#watchers.set(owner, new Set());
  }

  unwatch(owner: LockOwner): void {
    this.#watchers.delete(owner);
  }

  /** Returns false if the statement must run again. With sorted rows, single statements do not deadlock. */
  async lock(rows: readonly string[], owner: LockOwner, deadline: Deadline, clock: Clock): Promise<boolean> {
    const slice = new TimeSlice(clock, foregroundSliceMs);
    for (const row of rows) {
      await this.#lock(row, owner, deadline);
      if (slice.isOverAfterStep()) await slice.pause();
    }
    const released = this.#watchers.get(owner);
    return !rows.some((row) => released?.has(row));
  }

  /** Releases all but the first `kept` locks. */
  release(owner: LockOwner, kept: number): void {
    this.unwatch(owner);
    for (const row of owner.rows.splice(kept)) {
      this.#owners.delete(row);
      for (const released of this.#watchers.values()) released.add(row);
    }
    owner.release.resolve();
    owner.release = Promise.withResolvers();
  }

  async #lock(row: string, owner: LockOwner, deadline: Deadline): Promise<void> {
    for (let holder = this.#owners.get(row); holder !== undefined; holder = this.#owners.get(row)) {
      if (holder === owner) return;
      for (let other: LockOwner | undefined = holder; other?.awaited !== undefined; ) {
        other = this.#owners.get(other.awaited);
        if (other === owner)
          throw conditionError("deadlock_detected", "Deadlock: the transaction that has this row waits for this one.");
      }
      owner.awaited = row;
      try {
        await deadline.within(holder.release.promise, "waiting for a row");
      } catch (cause) {
        deadline.signal?.throwIfAborted();
        throw conditionError(
          "lock_not_available",
          "Another transaction has written the row, and has not ended within lock_timeout.",
          { cause },
        );
      } finally {
        owner.awaited = undefined;
      }
    }
    this.#owners.set(row, owner);
    owner.rows.push(row);
  }
}

export class LockOwner {
  readonly rows: string[] = [];
  awaited: string | undefined;
  /** Resolves when it next releases locks. */
  release: PromiseWithResolvers<void> = Promise.withResolvers();
}
