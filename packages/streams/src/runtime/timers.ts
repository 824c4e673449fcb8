/**
 * The timers of one task's processors, either by stream time or by the clock.
 *
 * They behave like those of Kafka Streams: each receives the current time, not the time at which it was due. A timer
 * that has missed several intervals runs once, and then again at a multiple of its interval. Timers that are due
 * together run in the order of Java's priority queue. Unlike those, they keep running after the clock was set back.
 */
import type { Timer } from "@samsa/env";
import { PriorityQueue } from "@samsa/protocol";
import type { TimerOptions } from "../operators/operator.ts";

interface Schedule {
  readonly everyMs: number;
  /** Undefined if the calls are not aligned to a time. */
  readonly firstMs: number | undefined;
  readonly run: (timeMs: number) => void;
  dueMs: number;
  isCancelled: boolean;
}

export class ProcessorTimers {
  readonly #schedules = new PriorityQueue<Schedule>((one, other) => one.dueMs < other.dueMs);
  /** The time to which the schedules refer. */
  #latestMs = Number.NEGATIVE_INFINITY;

  set({ everyMs, by, firstMs, run }: TimerOptions, nowMs: number): Timer {
    this.#latestMs = Math.max(this.#latestMs, nowMs);
    const dueMs = firstMs ?? (by === "clock" ? this.#latestMs + everyMs : 0);
    const schedule: Schedule = { everyMs, firstMs, run, dueMs, isCancelled: false };
    if (firstMs !== undefined && firstMs < nowMs) schedule.dueMs = nextDueMs(schedule, nowMs);
    this.#schedules.add(schedule);
    return {
      cancel() {
        schedule.isCancelled = true;
      },
    };
  }

  /** When the next timer is due. */
  get nextMs(): number | undefined {
    return this.#schedules.first?.dueMs;
  }

  /** Runs the timers that are due. If one throws, all of them stay set. */
  run(nowMs: number): void {
    if (nowMs < this.#latestMs) this.#stepBack(this.#latestMs - nowMs);
    this.#latestMs = nowMs;
    const due = this.#schedules;
    for (let schedule = due.first; schedule !== undefined && schedule.dueMs <= nowMs; schedule = due.first) {
      due.takeFirst();
      if (schedule.isCancelled) continue;
      try {
        schedule.run(nowMs);
      } finally {
        if (!schedule.isCancelled) {
          schedule.dueMs = nextDueMs(schedule, nowMs);
          this.#schedules.add(schedule);
        }
      }
    }
  }

  /** An aligned timer keeps its first time, and afterwards moves by whole intervals. */
  #stepBack(stepMs: number): void {
    const all: Schedule[] = [];
    for (let each = this.#schedules.takeFirst(); each !== undefined; each = this.#schedules.takeFirst()) all.push(each);
    for (const schedule of all) {
      if (schedule.firstMs === undefined) schedule.dueMs -= stepMs;
      else if (schedule.dueMs > schedule.firstMs) schedule.dueMs -= stepMs - (stepMs % schedule.everyMs);
      this.#schedules.add(schedule);
    }
  }
}

function nextDueMs({ dueMs, everyMs }: Schedule, nowMs: number): number {
  const missed = Math.max(0, Math.floor((nowMs - dueMs) / everyMs));
  return dueMs + (missed + 1) * everyMs;
}
