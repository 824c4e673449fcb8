/**
 * Linux delivers a signal to a container's first process only if that has a handler for it. So handlers for the usual
 * stop signals are installed at the beginning, which exit as any process would; a node that starts replaces them
 * (commands/run-node.ts).
 */
import { constants } from "node:os";

const signals = ["SIGINT", "SIGTERM"] as const;

export function exitOnSignalsAsPid1(): void {
  if (process.pid !== 1) return;
  for (const signal of signals)
    process.on(signal, () => {
      // A command with its own handler stops by itself, as it does in any other process.
      if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
    });
}

export function restoreDefaultSignalHandling(): void {
  for (const signal of signals) process.removeAllListeners(signal);
}
