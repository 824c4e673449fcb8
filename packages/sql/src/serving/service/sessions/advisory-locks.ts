/**
 * The advisory locks of a session (`pg_advisory_lock`), with which migration tools keep out of each other's way.
 *
 * One server, the *lock server*, keeps all locks in its memory. Each advisory lock is held there through a *lease* of
 * its own, so it outlasts transactions. If another server becomes the lock server, the lock is lost, and the session's
 * next statement fails.
 */

import { conditionError, conditionOf } from "../../../common/parser/sql-state.ts";
import { RemoteLease } from "../../writes/remote-lease.ts";
import { retryWrite } from "../../writes/retry-write.ts";
import { advisoryLockOf } from "../../writes/row-locks.ts";
import type { LeaseWait, WriteLease } from "../../writes/write-lease.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";

interface HeldLock {
  readonly lease: WriteLease;
  readonly isLost: () => boolean;
  /** Each `lock` needs its own `unlock`. */
  count: number;
}

const locksMax = 100;

export class AdvisoryLocks {
  readonly #held = new Map<string, HeldLock>();

  async lock(key: string, context: SqlServiceDependencies, wait: LeaseWait): Promise<void> {
    const held = this.#held.get(key);
    if (held !== undefined) return void held.count++;
    const { writer, world } = context;
    if (!writer.hasEndpoint) throw conditionError("feature_not_supported", "An advisory lock needs a SQL server.");
    if (this.#held.size >= locksMax)
      throw conditionError("program_limit_exceeded", `A session can have at most ${locksMax} advisory locks.`);
    await retryWrite(world, wait.timeoutMs, async () => {
      const lease = await writer.openLease(context);
      const { lockServerId } = writer;
      try {
        await lease.lock([advisoryLockOf(key)], wait);
        wait.signal.throwIfAborted();
      } catch (cause) {
        lease.close();
        if (conditionOf(cause) !== "lock_not_available") throw cause;
        throw conditionError("lock_not_available", `Another session still has the advisory lock ${key}.`, { cause });
      }
      const isLost = (): boolean =>
        writer.lockServerId !== lockServerId || (lease instanceof RemoteLease && lease.hasEnded);
      this.#held.set(key, { lease, isLost, count: 1 });
    });
    this.requireHeld();
  }

  /** Returns false if the session does not have the lock. */
  unlock(key: string): boolean {
    const held = this.#held.get(key);
    if (held !== undefined && --held.count === 0) this.#release(key);
    return held !== undefined;
  }

  unlockAll(): void {
    for (const key of this.#held.keys()) this.#release(key);
  }

  /** Throws once for each lost lock, because a pool may use the connection again. */
  requireHeld(): void {
    for (const [key, { isLost }] of this.#held) {
      if (!isLost()) continue;
      this.#release(key);
      throw conditionError(
        "object_not_in_prerequisite_state",
        `The session has lost the advisory lock ${key}, because the owner of the writes has changed. Take it again.`,
      );
    }
  }

  #release(key: string): void {
    this.#held.get(key)?.lease.close();
    this.#held.delete(key);
  }
}
