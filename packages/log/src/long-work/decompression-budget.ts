/**
 * Limits how much is decompressed and parsed in one turn of the event loop, and how much decompressed data may be in
 * memory. When a turn has reached its limit, on any partition of the node, the rest continues in the next one, so that
 * other clients are served in between.
 *
 * Invariants: a turn decompresses and parses for little more than `turnMsMax`; batches that are processed in steps use
 * at most `inflatedBytesInFlightMax`, unless a single one needs more.
 */
import { type Clock, scaledBudget } from "@samsa/env";
import { MemoryBudget } from "./memory-budget.ts";

/**
 * A turn ends at whichever limit is reached first. The bytes are what the fastest codec decompresses in that time; they
 * are the only limit if the clock stands still, as in simulations.
 */
const inflatedBytesPerTurnMax = 4 * 1024 * 1024;
const turnMsMax = 1;
/** The most memory for a node's batches in progress, including their converted form. */
const inflatedBytesInFlightMax = 64 * 1024 * 1024;

/** Limits how much a node decompresses in one turn of the event loop. */
export class DecompressionBudget {
  /** The memory for batches that are processed in steps. */
  readonly memory: MemoryBudget;
  readonly #clock: Clock;
  #spentBytes = 0;
  #spentMs = 0;
  #isScheduled = false;
  /** At most one for each partition. */
  #waiting: (() => void)[] = [];
  /** Runs after all deferred callbacks of this turn. */
  readonly #behindDeferred = (): void => void Promise.resolve().then(this.#turn);
  readonly #turn = (): void => {
    this.#isScheduled = false;
    this.#spentBytes = 0;
    this.#spentMs = 0;
    const waiting = this.#waiting;
    this.#waiting = [];
    let next = 0;
    while (next < waiting.length && !this.isSpent) waiting[next++]?.();
    if (next === waiting.length) return;
    this.#waiting = waiting.slice(next).concat(this.#waiting);
    this.#schedule();
  };

  constructor(clock: Clock, memoryScale?: number) {
    this.memory = new MemoryBudget(scaledBudget({ memoryScale }, inflatedBytesInFlightMax));
    this.#clock = clock;
  }

  get isSpent(): boolean {
    return this.#spentBytes >= inflatedBytesPerTurnMax || this.#spentMs >= turnMsMax;
  }

  spend(inflatedBytes: number, ms: number): void {
    this.#spentBytes += inflatedBytes;
    this.#spentMs += ms;
    this.#schedule();
  }

  /** Calls `resume` once, in a turn that may still decompress. */
  wait(resume: () => void): void {
    this.#waiting.push(resume);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#behindDeferred);
  }
}
