/**
 * The bound on large requests that have only partly arrived, over all connections of a node. Such a request is in no
 * queue yet, so nothing else bounds the memory of thousands of clients that begin large requests and do not finish
 * them.
 *
 * Invariant: at most `bytesMax` are held. When a growing request would exceed that, the oldest partial requests are
 * refused first, so that a client that sends without a break gets through.
 */
export interface PartialRequestConnection {
  /** Closes the connection, which then calls `forget`. */
  refuse(reason: string): void;
}

export class PartialRequestLimiter {
  readonly #bytesMax: number;
  /** Oldest first. */
  readonly #held = new Map<PartialRequestConnection, number>();
  #bytes = 0;

  constructor(options: { bytesMax: number }) {
    this.#bytesMax = options.bytesMax;
  }

  /** The request of `owner` is about to hold `bytes` in all. Returns the reason if it is refused. */
  grow(owner: PartialRequestConnection, bytes: number): string | undefined {
    this.#bytes += bytes - (this.#held.get(owner) ?? 0);
    this.#held.set(owner, bytes);
    while (this.#bytes > this.#bytesMax) {
      const oldest = this.#held.keys().next().value;
      if (oldest === undefined || oldest === owner) {
        this.forget(owner);
        return tooMuch;
      }
      this.forget(oldest);
      oldest.refuse(tooMuch);
    }
    return undefined;
  }

  /** The request has arrived completely, or its connection has closed. */
  forget(owner: PartialRequestConnection): void {
    this.#bytes -= this.#held.get(owner) ?? 0;
    this.#held.delete(owner);
  }
}

const tooMuch = "an incomplete large request, because incomplete requests exceed their memory limit";
