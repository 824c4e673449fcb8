/**
 * The clock of a web page.
 *
 * Browsers slow down the timers of hidden pages: to one per second, and after some minutes to one per minute, if a timer
 * was set by another one. So `defer` uses messages, which are never slowed.
 */
import type { Clock, Timer } from "../clock.ts";

const timeoutMsMax = 2 ** 31 - 1;

export const browserClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  setTimer(delayMs, callback) {
    const dueMs = performance.now() + delayMs;
    let timeout: ReturnType<typeof setTimeout>;
    const sleep = (): void => {
      const leftMs = Math.ceil(dueMs - performance.now());
      timeout = setTimeout(leftMs > timeoutMsMax ? sleep : callback, Math.min(Math.max(0, leftMs), timeoutMsMax));
    };
    sleep();
    return { cancel: () => clearTimeout(timeout) } satisfies Timer;
  },
  defer,
};

let deferred: (() => void)[] = [];
const { port1, port2 } = new MessageChannel();
port1.onmessage = runDeferred;

function defer(callback: () => void): void {
  deferred.push(callback);
  if (deferred.length === 1) port2.postMessage(undefined);
}

function runDeferred(): void {
  const callbacks = deferred;
  deferred = [];
  for (const callback of callbacks) {
    try {
      callback();
    } catch (error) {
      // The others still run, and the page gets this error as an uncaught one.
      setTimeout(() => {
        throw error;
      });
    }
  }
}
