/**
 * The interface for time: the only source of time and of timers.
 *
 * Invariants: `monotonicMs` never decreases; a cancelled timer never fires; timers with the same due time fire in the
 * order they were set; no callback runs synchronously inside `setTimer` or `defer`.
 */
export interface Timer {
  /** Idempotent. Afterwards the callback is never called. */
  cancel(): void;
}

export interface Clock {
  /** Wall-clock time in whole milliseconds since the Unix epoch. It can step, so it measures no intervals. */
  nowMs(): number;
  /** The time of other processes, if `nowMs` follows a test's fake `Date`. */
  realNowMs?(): number;
  /** Milliseconds since an arbitrary fixed point; fractional, never decreasing. */
  monotonicMs(): number;
  /** Calls `callback` once, after at least `delayMs`. A `background` timer does not keep the process alive. */
  setTimer(delayMs: number, callback: () => void, options?: { background?: boolean }): Timer;
  /**
   * Calls `callback` once, after all events of this turn and the promises that they resolved. So everything that
   * arrives in one turn can be written together. Promises that a deferred callback resolves may continue only after all
   * other deferred callbacks.
   */
  defer(callback: () => void): void;
}
