/**
 * The seeds of all tests. They are fixed, so that a commit always gives the same result.
 *
 * `SAMSA_FIRST_SEED=900` moves them all, `SAMSA_SEEDS=500` sets their number, and `SAMSA_SEED=7` selects one.
 */
import { SeededPrng } from "../simulated/prng.ts";

const { SAMSA_SEED: one, SAMSA_SEEDS: many, SAMSA_FIRST_SEED: first } = process.env;

export const isOneSeed: boolean = one !== undefined;

/** For a test with a single seed. */
export const testSeed: number = Number(one ?? first ?? 1);

/** `defaults` is the number of seeds, or a list of seeds that are known to reach something. */
export function seedsOf(defaults: number | readonly number[]): readonly number[] {
  if (isOneSeed) return [testSeed];
  if (typeof defaults !== "number" && many === undefined && first === undefined) return defaults;
  const length = Number(many ?? (typeof defaults === "number" ? defaults : defaults.length));
  return Array.from({ length }, (_, index) => testSeed + index);
}

const prng = new SeededPrng(testSeed);

/** Like `randomInt` of `node:crypto`, for tests of real processes. The seed repeats the choices, but not their timing. */
export function randomInt(...bounds: [end: number] | [start: number, end: number]): number {
  const [start, end] = bounds.length === 1 ? [0, bounds[0]] : bounds;
  return start + prng.integer(end - start);
}
