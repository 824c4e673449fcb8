/**
 * The only source of randomness in a simulation: xoshiro128**, seeded with splitmix32. It uses integer arithmetic only,
 * so that all JavaScript engines produce the same numbers.
 */
import assert from "node:assert";

export class SeededPrng {
  #a: number;
  #b: number;
  #c: number;
  #d: number;

  constructor(seed: number) {
    assert(Number.isSafeInteger(seed), "the seed must be an integer");
    let state = (seed ^ Math.floor(seed / 2 ** 32)) | 0;
    const spread = (): number => {
      state = (state + 0x9e3779b9) | 0;
      let mixed = state ^ (state >>> 16);
      mixed = Math.imul(mixed, 0x21f0aaad);
      mixed ^= mixed >>> 15;
      mixed = Math.imul(mixed, 0x735a2d97);
      return mixed ^ (mixed >>> 15);
    };
    this.#a = spread();
    this.#b = spread();
    this.#c = spread();
    this.#d = spread() | 1; // not all zero
  }

  /** Returns 32 random bits as an unsigned number. */
  bits(): number {
    const scaled = Math.imul(this.#b, 5);
    const result = Math.imul((scaled << 7) | (scaled >>> 25), 9);
    const shifted = this.#b << 9;
    this.#c ^= this.#a;
    this.#d ^= this.#b;
    this.#b ^= this.#c;
    this.#a ^= this.#d;
    this.#c ^= shifted;
    this.#d = (this.#d << 11) | (this.#d >>> 21);
    return result >>> 0;
  }

  /** The current state, for the trace. */
  get state(): number {
    return this.#a;
  }

  /** Returns a number in [0, 1) with 53 random bits. */
  fraction(): number {
    const high = this.bits() >>> 5;
    return (high * 2 ** 26 + (this.bits() >>> 6)) / 2 ** 53;
  }

  /** Returns an integer in [0, bound). */
  integer(bound: number): number {
    assert(bound >= 1 && bound <= 2 ** 48);
    return Math.floor(this.fraction() * bound);
  }

  /** Returns an integer from `range.min` to `range.max`, inclusive. */
  within(range: IntegerRange): number {
    return range.min + this.integer(range.max - range.min + 1);
  }

  /** Returns true with this probability. Draws no number if it is 0 or 1. */
  chance(probability: number): boolean {
    return probability > 0 && (probability >= 1 || this.fraction() < probability);
  }

  bytes(length: number): Buffer {
    const bytes = Buffer.alloc(length);
    for (let index = 0; index < length; index++) bytes[index] = this.bits() >>> 24;
    return bytes;
  }
}

/** Integers, both ends inclusive. */
export interface IntegerRange {
  readonly min: number;
  readonly max: number;
}
