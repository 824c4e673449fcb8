/** Chooses the value of `now()` for the next epoch. Time alone needs an epoch only when a view's rows would change. */

import type { ViewProgress } from "@samsa/client/internals";
import { clockSkewMsMax, type Epoch, isValidAt } from "../views/task/barriers.ts";

export interface ClockSample {
  readonly clockMs: number;
  readonly isDue: boolean;
  /** Infinite if no view waits for the clock. */
  readonly dueInMs: number;
}

export function sampleClock(
  nowMs: number,
  newest: Epoch | undefined,
  views: Iterable<{ readonly steps: readonly ViewProgress[] }>,
): ClockSample {
  const lastMs = newest?.clockMs ?? 0;
  const clockMs = nowMs < lastMs - clockSkewMsMax ? nowMs : Math.max(nowMs, lastMs);
  let dueInMs = Number.POSITIVE_INFINITY;
  for (const { steps } of views) {
    const step = steps.at(-1);
    // A view whose rows do not hold at the newest epoch already has an epoch to take. A paused view never takes that
    // epoch, and must not cause further epochs.
    if (step?.clock !== undefined && isValidAt(step, lastMs))
      dueInMs = Math.min(dueInMs, isValidAt(step, clockMs) ? step.clock[1] - clockMs : 0);
  }
  return { clockMs, isDue: dueInMs === 0, dueInMs };
}
