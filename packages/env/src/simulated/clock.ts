/** Virtual time. It does not advance while code runs, and jumps to the next event. */
import assert from "node:assert";
import type { Clock, Timer } from "../clock.ts";
import type { CostCounter } from "./costs.ts";
import type { HostProcess, SimulationTimeline } from "./timeline.ts";

/** Virtual time starts at 2026-01-01T00:00:00Z, for realistic timestamps. */
const epochMs = 1_767_225_600_000;

const noopTimer: Timer = { cancel() {} };

/** The error of a host's wall clock. */
export interface ClockSkew {
  aheadMs: number;
}

export class SimulatedClock implements Clock {
  readonly #timeline: SimulationTimeline;
  readonly #process: HostProcess;
  readonly #error: ClockSkew;

  constructor(timeline: SimulationTimeline, process: HostProcess, error: ClockSkew) {
    this.#timeline = timeline;
    this.#process = process;
    this.#error = error;
  }

  /** Lets a bucket, which knows only the clock of a host, count that host's costs. */
  get counter(): CostCounter {
    return this.#process.counter;
  }

  nowMs(): number {
    return epochMs + this.#error.aheadMs + Math.floor(this.#timeline.nowUs / 1000);
  }

  monotonicMs(): number {
    return this.#timeline.nowUs / 1000;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    assert(!Number.isNaN(delayMs), "the timer delay must be a number");
    if (delayMs === Number.POSITIVE_INFINITY || !this.#process.alive) return noopTimer;
    // At least one millisecond: a timer that sets itself again must not stop time.
    return this.#timeline.schedule(this.#process, "timer", Math.max(1, delayMs * 1000), callback);
  }

  /** A turn consists of everything that happens at the same virtual time. */
  defer(callback: () => void): void {
    if (this.#process.alive) this.#timeline.schedule(this.#process, "defer", 0, callback);
  }
}
