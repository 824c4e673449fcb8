/**
 * The process's own timers and wall clock, which the fake timers of Jest, Vitest and `node:test` do not replace. A node
 * in a test must keep running while the test's timers stand still.
 */

// Copied now, because `node:test` and Vitest also replace the module's functions later.
const timers: typeof import("node:timers") = process.getBuiltinModule("node:timers");
export const setTimeout: typeof timers.setTimeout = timers.setTimeout;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const setImmediate: typeof timers.setImmediate = timers.setImmediate;

/** Jest can install its fake `Date` before any module is loaded. A new context has a real one. */
export const realNowMs: () => number = String(Date.now).includes("[native code]")
  ? Date.now
  : process.getBuiltinModule("node:vm").runInNewContext("Date.now");

/** Two readings of the real time differ by at most this. */
const sameTimeMs = 2;

/** Returns a wall clock that follows a fake `Date`, but keeps running: groups wait for intervals of the wall clock. */
export function wallClockUnderFakeTimers(): () => number {
  let fakeSinceMs: number | undefined;
  return () => {
    const [dateMs, realMs] = [Date.now(), realNowMs()];
    fakeSinceMs = Math.abs(realMs - dateMs) <= sameTimeMs ? undefined : (fakeSinceMs ?? realMs);
    return dateMs + realMs - (fakeSinceMs ?? realMs);
  };
}
