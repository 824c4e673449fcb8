/**
 * The bound on records that were read for fetches and not yet received by the clients, over all connections of a node.
 * While there is no room, a fetch gets only its first batch, and clients that read nothing are disconnected.
 *
 * Invariant: what was held is released exactly once, by the read's `release`.
 */
import type { Clock } from "@samsa/env";
import type { ReadResult } from "@samsa/log";
import { stalledConsumerTimeoutMs } from "../limits.ts";

/**
 * Stalled readers are looked for this many times within the stall limit: the first check records when a reader stopped.
 */
const checksPerStall = 4;

export interface StalledConsumerCloser {
  /**
   * Closes connections that have read nothing for `stalledMs`, until `bytes` are released; returns how many were
   * closed.
   */
  closeStalled(stalledMs: number, bytes: number): number;
}

export class UnsentFetchBytes {
  /** The bytes of records that Fetch responses have sent, by their path to the socket. */
  readonly sent = { sendfile: 0, copy: 0 };
  readonly #clock: Clock;
  readonly #readers: readonly StalledConsumerCloser[];
  readonly #bytesMax: number;
  #bytes = 0;
  #lookedMs = Number.NEGATIVE_INFINITY;

  constructor(options: { clock: Clock; readers: readonly StalledConsumerCloser[]; bytesMax: number }) {
    this.#clock = options.clock;
    this.#readers = options.readers;
    this.#bytesMax = options.bytesMax;
  }

  get held(): number {
    return this.#bytes;
  }

  get room(): number {
    return Math.max(0, this.#bytesMax - this.#bytes);
  }

  /** Returns the result with a `release` that updates the count. */
  hold(read: ReadResult): ReadResult {
    const { sizeInBytes } = read;
    if (sizeInBytes === 0) return read;
    this.#bytes += sizeInBytes;
    if (this.#bytes > this.#bytesMax) this.#closeStalled();
    const { error, parts, range, cutShort, abortedTransactions } = read;
    const release = (): void => {
      this.#bytes -= sizeInBytes;
      read.release();
    };
    return { error, parts, range, sizeInBytes, cutShort, abortedTransactions, release };
  }

  /** Counts the records of a response when it has left. */
  countSent({ sizeInBytes, range }: ReadResult): void {
    const zeroCopyBytes = range?.zeroCopyBytes ?? 0;
    this.sent.sendfile += zeroCopyBytes;
    this.sent.copy += sizeInBytes - zeroCopyBytes;
  }

  #closeStalled(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#lookedMs < stalledConsumerTimeoutMs / checksPerStall) return;
    this.#lookedMs = nowMs;
    let over = this.#bytes - this.#bytesMax;
    for (const readers of this.#readers) over -= over > 0 ? readers.closeStalled(stalledConsumerTimeoutMs, over) : 0;
  }
}
