/**
 * Processes several records concurrently, but records with the same key in order.
 *
 * Invariants: at most `concurrency` records have a slot. A record that waits for its key has none, so the caller limits
 * those. After a failure no new work starts.
 */
export class KeyOrderedRunner {
  readonly #concurrency: number;
  readonly #failed: () => void;
  readonly #last = new Map<string, Promise<void>>();
  #unfinished = 0;
  #slotsUsed = 0;
  readonly #waitingForSlot: (() => void)[] = [];
  #failure: { readonly error: unknown } | undefined;
  #waiting: (() => void)[] = [];

  constructor(concurrency: number, failed: () => void) {
    this.#concurrency = Math.max(1, Math.ceil(concurrency));
    this.#failed = failed;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get freeSlots(): number {
    return this.#concurrency - this.#slotsUsed;
  }

  /** Resolves when a slot is free. `work` is told whether it has waited for its key. */
  async add(key: string | undefined, work: (hasWaited: boolean) => Promise<void>): Promise<void> {
    this.#unfinished++;
    const before = key === undefined ? undefined : this.#last.get(key);
    const running = this.#run(before, work);
    if (key !== undefined) {
      this.#last.set(key, running);
      void running.then(() => this.#last.get(key) === running && this.#last.delete(key));
    }
    while (this.freeSlots <= 0) await this.nextChange();
  }

  /** Called by work that has a slot. Others use the slot until `waiting` resolves. */
  async withoutSlot(waiting: Promise<unknown>): Promise<void> {
    this.#releaseSlot();
    await waiting;
    await this.#acquireSlot();
  }

  /** Resolves when all work is done. Rejects with the first failure. */
  async idle(): Promise<void> {
    while (this.#unfinished > 0) await this.nextChange();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Resolves when the next slot is released. */
  nextChange(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Never rejects. */
  async #run(before: Promise<void> | undefined, work: (hasWaited: boolean) => Promise<void>): Promise<void> {
    if (before !== undefined) await before;
    await this.#acquireSlot();
    try {
      if (!this.hasFailed) await work(before !== undefined);
    } catch (error) {
      this.#failure ??= { error };
      this.#failed();
    }
    this.#unfinished--;
    this.#releaseSlot();
  }

  #acquireSlot(): Promise<void> | undefined {
    if (this.freeSlots <= 0) return new Promise((resolve) => this.#waitingForSlot.push(resolve));
    this.#slotsUsed++;
    return undefined;
  }

  #releaseSlot(): void {
    const next = this.#waitingForSlot.shift();
    if (next === undefined) this.#slotsUsed--;
    else next();
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
