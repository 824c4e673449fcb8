/**
 * Which seeds a test file runs: its default ones, a single one (SAMSA_SEED), or a number of them (SAMSA_SEEDS) from
 * SAMSA_FIRST_SEED on.
 */
import type { Logger } from "@samsa/env";

const one = process.env.SAMSA_SEED;
const many = process.env.SAMSA_SEEDS;
const first = Number(process.env.SAMSA_FIRST_SEED ?? 1);

export const isOneSeed = one !== undefined;

export function chosenSeeds(defaults: readonly number[]): readonly number[] {
  if (one !== undefined) return [Number(one)];
  return many === undefined ? defaults : Array.from({ length: Number(many) }, (_, index) => first + index);
}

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
