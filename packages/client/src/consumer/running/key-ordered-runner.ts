/**
 * Processes several records concurrently, but records with the same key in order.
 *
 * Invariants: at most `concurrency` records are in progress, including those that wait for another one with their key.
 * After a failure no new work starts.
 */
export class KeyOrderedRunner {
  readonly #concurrency: number;
  readonly #failed: () => void;
  readonly #last = new Map<string, Promise<void>>();
  #inHand = 0;
  #failure: { readonly error: unknown } | undefined;
  #waiting: (() => void)[] = [];

  constructor(concurrency: number, failed: () => void) {
    this.#concurrency = Math.max(1, concurrency);
    this.#failed = failed;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** Resolves when another record can be added. */
  async add(key: string | undefined, work: () => Promise<void>): Promise<void> {
    this.#inHand++;
    const before = key === undefined ? undefined : this.#last.get(key);
    const running = this.#run(before, work);
    if (key !== undefined) {
      this.#last.set(key, running);
      void running.then(() => this.#last.get(key) === running && this.#last.delete(key));
    }
    while (this.#inHand >= this.#concurrency) await this.#next();
  }

  /** Resolves when all work is done. Rejects with the first failure. */
  async idle(): Promise<void> {
    while (this.#inHand > 0) await this.#next();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Never rejects. */
  async #run(before: Promise<void> | undefined, work: () => Promise<void>): Promise<void> {
    await before;
    try {
      if (!this.hasFailed) await work();
    } catch (error) {
      this.#failure ??= { error };
      this.#failed();
    }
    this.#inHand--;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #next(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}
