/** Ends waits that may be for the caller itself. */
import type { Clock } from "@samsa/env";
import { isCallContextReliable } from "#callers";

/** Long enough for most records, and short enough for somebody who waits. */
const unknownCallerMsMax = 2000;

/**
 * Calls `release` if the work still waits after a while and its caller may be what it waits for. In Node that is always
 * known, so nothing happens.
 */
export function releaseIfDeadlocked(
  clock: Clock,
  work: Promise<unknown>,
  release: () => void,
  waitMs: number = unknownCallerMsMax,
): void {
  if (isCallContextReliable) return;
  const timer = clock.setTimer(waitMs, release, { background: true });
  const over = (): void => timer.cancel();
  work.then(over, over);
}
