/**
 * The locks that one broker has on records for this member. They are renewed, so that a record may take longer than its
 * lock. But a record that takes too long is released.
 */
import type { Clock, Timer } from "@samsa/env";
import type { LockedRecords, RecordInProgress } from "./locked-records.ts";

/** Locks are renewed when half of their duration has passed. */
const renewedShare = 1 / 2;
/** How often the locks are checked during half of a lock's duration, and during the timeout of a handler. */
const looks = 4;

export interface AcquisitionLocksOptions {
  readonly clock: Clock;
  /** The maximum time for processing a record; 0 for no limit. */
  readonly handlerTimeoutMs: number;
  /** Called when locks must be renewed. */
  readonly aged: () => void;
  /** Called with records whose lock has expired, although it should have been renewed. */
  readonly expired: (locked: LockedRecords) => void;
  /** Called with records whose processing takes too long. */
  readonly overdue: (records: readonly RecordInProgress[]) => void;
}

export class AcquisitionLocks {
  readonly #options: AcquisitionLocksOptions;
  readonly #locked = new Set<LockedRecords>();
  #ofLostSession: LockedRecords[] = [];
  #timer: Timer | undefined;
  /** The duration of a lock. Until the broker reports it, this is Kafka's default. */
  lockMs = 30_000;

  constructor(options: AcquisitionLocksOptions) {
    this.#options = options;
  }

  /** Whether the broker still locks these records for this member, as far as is known. */
  has(locked: LockedRecords): boolean {
    return this.#locked.has(locked);
  }

  /** Whether any locked records are not acknowledged yet. */
  get hasOpen(): boolean {
    return [...this.#locked].some(({ isDone }) => !isDone);
  }

  add(locked: LockedRecords): void {
    this.#locked.add(locked);
    this.#watch();
  }

  /** Returns the records whose locks must be renewed now. */
  aging(): LockedRecords[] {
    const limitMs = this.#options.clock.monotonicMs() + this.lockMs * renewedShare;
    for (const locked of this.#locked) if (locked.isDone) this.#locked.delete(locked);
    return [...this.#locked].filter(({ isRenewable, lockedUntilMs }) => isRenewable && lockedUntilMs <= limitMs);
  }

  /**
   * Returns when a lock expires that the broker has granted by this time. A handler that blocks the event loop delays
   * the response. But the request may have been late instead, so such a lock is renewed and not given up.
   */
  expiryOf(grantedMs: number): number {
    const nowMs = this.#options.clock.monotonicMs();
    return Math.max(Math.min(grantedMs, nowMs) + this.lockMs, nowMs + this.lockMs * renewedShare);
  }

  renewed(locked: LockedRecords): void {
    locked.lockedUntilMs = this.#options.clock.monotonicMs() + this.lockMs;
  }

  /** Removes locks that were lost. Other members may receive the records from now on. */
  drop(isLost: (locked: LockedRecords) => boolean = () => true): void {
    for (const locked of [...this.#locked].filter(isLost)) {
      this.#locked.delete(locked);
      locked.drop();
    }
  }

  /** A broker that has not noticed the end of the session's connection still has the locks, until they expire. */
  dropWithSession(): void {
    this.#ofLostSession = [...this.takeOfLostSession(), ...this.#locked];
    this.drop();
  }

  /** Returns the locks that a new session may be able to renew, once. */
  takeOfLostSession(): LockedRecords[] {
    const nowMs = this.#options.clock.monotonicMs();
    return this.#ofLostSession.splice(0).filter(({ isDone, lockedUntilMs }) => !isDone && lockedUntilMs > nowMs);
  }

  regain(locked: LockedRecords): void {
    locked.regain();
    this.renewed(locked);
    this.add(locked);
  }

  /** Reports an expired lock once. Its acknowledgements are still sent, because the broker decides. */
  checkExpiry(locked: LockedRecords): void {
    if (locked.isLost || locked.lockedUntilMs > this.#options.clock.monotonicMs()) return;
    if (locked.isRenewable) this.#options.expired(locked);
    locked.isRenewable = false;
    locked.drop();
  }

  close(): void {
    this.#timer?.cancel();
  }

  #watch(): void {
    const { clock, handlerTimeoutMs, aged, overdue } = this.#options;
    if (this.#timer !== undefined) return;
    const look = (): void => {
      this.#timer = undefined;
      for (const locked of this.#locked) if (!locked.isDone) this.checkExpiry(locked);
      const limitMs = clock.monotonicMs() - handlerTimeoutMs;
      const late = handlerTimeoutMs === 0 ? [] : [...this.#locked].flatMap((locked) => locked.takenBefore(limitMs));
      if (late.length > 0) overdue(late);
      if (this.aging().length > 0) aged();
      if (this.#locked.size > 0) this.#watch();
    };
    const intervalMs = Math.min(this.lockMs * renewedShare, handlerTimeoutMs || Number.POSITIVE_INFINITY) / looks;
    this.#timer = clock.setTimer(intervalMs, look, { background: true });
  }
}
