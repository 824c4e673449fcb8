/**
 * The backoff between retries. It doubles after each failure, and is random, so that clients do not all retry at the
 * same time.
 */
import type { World } from "../world.ts";

const jitterShareDefault = 0.2;
const jitterSteps = 1000;

export interface BackoffBounds {
  readonly min: number;
  readonly max: number;
  /** By which part of itself a pause may be longer or shorter; 0.2 by default. */
  readonly jitterShare?: number;
}

/** The delay before a retry, without jitter. The first retry is number 0. */
export const backoffMs = ({ min, max }: BackoffBounds, retries: number): number => Math.min(max, min * 2 ** retries);

export class Backoff {
  readonly #world: World;
  readonly #bounds: BackoffBounds;
  /** Ends the current pauses. */
  readonly #pauses = new Set<() => void>();
  #failures = 0;
  #notBeforeMs = 0;

  constructor(world: World, bounds: BackoffBounds) {
    this.#world = world;
    this.#bounds = bounds;
  }

  succeeded(): void {
    this.#failures = 0;
  }

  /** Ends the current pauses, so that the retries start now. */
  expedite(): void {
    this.succeeded();
    for (const end of [...this.#pauses]) end();
  }

  failed(): void {
    const { jitterShare = jitterShareDefault } = this.#bounds;
    const { clock, random } = this.#world;
    const pauseMs = backoffMs(this.#bounds, this.#failures++);
    const jitter = 1 + jitterShare * ((2 * random.integer(jitterSteps)) / jitterSteps - 1);
    this.#notBeforeMs = clock.monotonicMs() + pauseMs * jitter;
  }

  /** The time until the next retry. */
  get leftMs(): number {
    return this.#failures === 0 ? 0 : Math.max(0, this.#notBeforeMs - this.#world.clock.monotonicMs());
  }

  /** Resolves at the time of the next retry, or immediately if nothing has failed. */
  async pause(): Promise<void> {
    const { leftMs } = this;
    if (leftMs <= 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#world.clock.setTimer(leftMs, resolve);
    this.#pauses.add(resolve);
    await promise;
    this.#pauses.delete(resolve);
    timer.cancel();
  }
}
