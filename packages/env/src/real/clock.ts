/**
 * The clock of the process: wall clock, monotonic clock and timers.
 *
 * Node's timers have a resolution of one millisecond, so they can fire up to a millisecond early, and a delay over 2^31
 * ms fires at once. This clock corrects both: a timer that fires too early waits for the rest.
 */

import assert from "node:assert";
import { performance } from "node:perf_hooks";
import type { Clock, Timer } from "../clock.ts";
import { clearTimeout, setImmediate, setTimeout } from "./timers.ts";

const timeoutMsMax = 2 ** 31 - 1;

export const realClock: Clock = {
  // A test's fake `Date` sets the timestamps of records. Timeouts use the monotonic clock.
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  setTimer: (delayMs, callback, options) => new RealTimer(delayMs, callback, options?.background ?? false),
  defer,
};

/** How many times in a row deferred callbacks may defer further ones before the event loop polls for I/O. */
const roundsMax = 4;
let deferred: (() => void)[] = [];
let isScheduled = false;

/**
 * All callbacks deferred in a turn share one `setImmediate`. Otherwise the write of an append, its response and sending
 * that would take three iterations of the event loop.
 */
function defer(callback: () => void): void {
  deferred.push(callback);
  schedule();
}

function schedule(): void {
  if (isScheduled) return;
  isScheduled = true;
  setImmediate(runDeferred);
}

function runDeferred(): void {
  let callbacks: (() => void)[] = [];
  let next = 0;
  try {
    for (let round = 0; round < roundsMax && deferred.length > 0; round++) {
      callbacks = deferred;
      deferred = [];
      next = 0;
      while (next < callbacks.length) callbacks[next++]?.();
    }
  } finally {
    // After an exception the remaining callbacks still run.
    if (next < callbacks.length) deferred = [...callbacks.slice(next), ...deferred];
    isScheduled = false;
    if (deferred.length > 0) schedule();
  }
}

/** The timers that woke and wait again, by delay and in order. Later ones with the same delay must not pass them. */
const postponed = new Map<number, Set<RealTimer>>();

class RealTimer implements Timer {
  readonly #delayMs: number;
  readonly #dueMs: number;
  readonly #callback: () => void;
  readonly #background: boolean;
  #timeout: NodeJS.Timeout | undefined;

  constructor(delayMs: number, callback: () => void, background: boolean) {
    assert(!Number.isNaN(delayMs), "the timer delay must be a number");
    this.#delayMs = delayMs;
    this.#dueMs = performance.now() + delayMs;
    this.#callback = callback;
    this.#background = background;
    this.#sleep(delayMs);
  }

  #sleep(delayMs: number): void {
    this.#timeout = setTimeout(() => this.#wake(), Math.min(Math.ceil(delayMs), timeoutMsMax));
    if (this.#background) this.#timeout.unref();
  }

  #wake(): void {
    const leftMs = this.#dueMs - performance.now();
    const waiting = postponed.get(this.#delayMs);
    if (leftMs > 0 || (waiting !== undefined && waiting.values().next().value !== this)) {
      postponed.set(this.#delayMs, (waiting ?? new Set<RealTimer>()).add(this));
      this.#sleep(Math.max(1, leftMs));
      return;
    }
    this.#forget();
    this.#callback();
  }

  #forget(): void {
    const waiting = postponed.get(this.#delayMs);
    if (waiting?.delete(this) && waiting.size === 0) postponed.delete(this.#delayMs);
  }

  cancel(): void {
    clearTimeout(this.#timeout);
    this.#forget();
  }
}
