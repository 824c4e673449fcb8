/**
 * Tracks the promises of the tested code until they are settled: at the end none may be pending. When a process is
 * killed, its promises are dropped.
 */
interface Awaited {
  readonly what: string;
  readonly host: string;
}

export class PendingPromises {
  readonly #awaited = new Set<Awaited>();

  /** `host`: the host of the process that must settle the promise. */
  watch<T>(what: string, promise: Promise<T>, host: string): Promise<T> {
    const entry: Awaited = { what, host };
    this.#awaited.add(entry);
    const settled = (): void => void this.#awaited.delete(entry);
    promise.then(settled, settled);
    return promise;
  }

  forget(host: string): void {
    for (const entry of this.#awaited) if (entry.host === host) this.#awaited.delete(entry);
  }

  /** The promises that are still pending. */
  get left(): string[] {
    return Array.from(this.#awaited, ({ what }) => what);
  }
}
