/**
 * Delays requests while a connection may send none: when the broker throttles the client, or while it reauthenticates.
 *
 * Invariant: requests are sent in the order in which they were added.
 */
export class DelayedRequestQueue {
  readonly #waiting: (() => void)[] = [];
  #holds = 0;

  get isHolding(): boolean {
    return this.#holds > 0 || this.#waiting.length > 0;
  }

  hold(): void {
    this.#holds++;
  }

  /** Ends one `hold`. After the last one all delayed requests are sent. */
  release(): void {
    this.#holds--;
    while (this.#holds === 0) {
      const send = this.#waiting.shift();
      if (send === undefined) return;
      send();
    }
  }

  /** Calls `send` after all earlier requests, and returns its result. */
  inTurn<Result>(send: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve) => void this.#waiting.push(() => resolve(send())));
  }

  /** The connection is closed, so everything that is delayed may fail now. */
  end(): void {
    for (const send of this.#waiting.splice(0)) send();
  }
}
