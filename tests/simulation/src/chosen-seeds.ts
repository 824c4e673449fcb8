/** What a run does besides, depending on the seeds that were chosen. */
import type { Logger } from "@samsa/env";

/** Whether a seed runs a second time to check that it is deterministic. The first two seeds are enough for that. */
export const needsDeterminismCheck = (seed: number, seeds: readonly number[]): boolean => seeds.indexOf(seed) < 2;

/** Prints the node's log when a single seed is run. */
export const singleSeedLogger: Logger = {
  debug: (message, fields) => {
    if (process.env.SAMSA_DEBUG !== undefined) console.log(`      ${message}`, fields ?? "");
  },
  info: (message, fields) => console.log(`      ${message}`, fields ?? ""),
  warn: (message, fields) => console.log(`      ${message}`, fields ?? ""),
  error: (message, fields) => console.log(`      ${message}`, fields ?? ""),
  child: () => singleSeedLogger,
};
