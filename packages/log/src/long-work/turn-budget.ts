/**
 * Limits the long work in one turn of the event loop: the batches of large requests, decompressing, and parsing in
 * steps. When a turn has reached its limit, on any partition of the node, the rest continues in the next one, so that
 * other clients are served in between. It also limits the decompressed data in memory.
 *
 * Invariants: beside small requests, such work takes little more than `turnMsMax` of a turn; waiting work is passed by
 * at most as many bytes as its own request has; batches that are processed in steps use at most
 * `inflatedBytesInFlightMax`, unless a single one needs more.
 */
import { type Clock, scaledBudget } from "@samsa/env";
import { MemoryBudget } from "./memory-budget.ts";

/**
 * A turn ends at whichever limit is reached first. The bytes are what the fastest codec decompresses in that time; they
 * are the only limit of measured work if the clock stands still, as in simulations.
 */
const turnBytesMax = 4 * 1024 * 1024;
const turnMsMax = 1;
/** A request from this size on is part of a bulk load, or could be. */
export const largeRequestBytes = 32 * 1024;
/** What a batch costs besides its decompression, on a slow core: its checksum, its bookkeeping and its write. */
const batchMs = 0.005;
const batchBytesPerMs = 1024 * 1024;
/** A bulk load that is alone gets turns that are this much longer, because waiting costs it a twentieth of its CPU. */
const aloneFactor = 4;
/** It is alone if no small request has appended during this many bytes. */
const aloneAfterBytes = 256 * 1024 * 1024;
/** The most memory for a node's batches in progress, including their converted form. */
const inflatedBytesInFlightMax = 64 * 1024 * 1024;

interface WaitingWork {
  readonly resume: () => void;
  /** A value of `totalBytes`. */
  readonly dueAtBytes: number;
}

export class TurnBudget {
  /** The memory for batches that are processed in steps. */
  readonly memory: MemoryBudget;
  /** The bytes of all turns together. */
  totalBytes = 0;
  readonly #clock: Clock;
  #aloneFromBytes = 0;
  /** 1 is the whole budget. */
  #spentShare = 0;
  #isScheduled = false;
  /** Ordered by `dueAtBytes`. At most one for each partition, and one for each work in steps. */
  readonly #waiting: WaitingWork[] = [];
  /** Runs after all deferred callbacks of this turn. */
  readonly #behindDeferred = (): void => void Promise.resolve().then(this.#turn);
  readonly #turn = (): void => {
    this.#isScheduled = false;
    this.#spentShare = 0;
    for (let left = this.#waiting.length; left > 0 && !this.isSpent; left--) this.#waiting.shift()?.resume();
    if (this.#waiting.length > 0) this.#schedule();
  };

  constructor(clock: Clock, memoryScale?: number) {
    this.memory = new MemoryBudget(scaledBudget({ memoryScale }, inflatedBytesInFlightMax));
    this.#clock = clock;
  }

  get isSpent(): boolean {
    return this.#spentShare >= 1;
  }

  /** Small requests may use a second budget, so that large ones cannot keep them waiting. */
  get isOverspent(): boolean {
    return this.#spentShare >= 2;
  }

  /** Whether small requests have appended lately. */
  get isShared(): boolean {
    return this.totalBytes < this.#aloneFromBytes;
  }

  /** Counts the validation and the write of a batch, without its decompression. Those of a small request are free. */
  spendForAppend(batchBytes: number, requestBytes: number): void {
    if (requestBytes < largeRequestBytes) this.#aloneFromBytes = this.totalBytes + aloneAfterBytes;
    else this.spend(batchBytes, batchMs + batchBytes / batchBytesPerMs);
  }

  spend(bytes: number, ms: number): void {
    this.totalBytes += bytes;
    this.#spentShare += Math.max(bytes / turnBytesMax, ms / (this.isShared ? turnMsMax : aloneFactor * turnMsMax));
    this.#schedule();
  }

  /** For work in an async function. Returns a promise if it must continue in a later turn. */
  spendAndWait(bytes: number, ms: number): Promise<void> | undefined {
    this.spend(bytes, ms);
    return this.isSpent ? new Promise((resolve) => this.wait(resolve, bytes)) : undefined;
  }

  /** Calls `resume` once, in a turn that has time. The work of a smaller request passes that of a larger one. */
  wait(resume: () => void, requestBytes = turnBytesMax): void {
    const waiting = this.#waiting;
    const work = { resume, dueAtBytes: this.totalBytes + requestBytes };
    let low = 0;
    for (let high = waiting.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((waiting[middle] as WaitingWork).dueAtBytes <= work.dueAtBytes) low = middle + 1;
      else high = middle;
    }
    if (low === waiting.length) waiting.push(work);
    else waiting.splice(low, 0, work);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#behindDeferred);
  }
}
