/**
 * Takes items from several sources as they come.
 *
 * Invariants: a source is queried for its next item only when its last one was taken; the first failure ends all.
 */
export class AsyncIteratorMerger<Item> {
  readonly #offered: { readonly item: Item; readonly taken: () => void }[] = [];
  #failure: { readonly error: unknown } | undefined;
  readonly #pulling: Promise<void>[] = [];
  #wake: (() => void) | undefined;

  add(source: AsyncIterable<Item>): void {
    this.#pulling.push(this.#pull(source).catch((error: unknown) => this.fail(error)));
  }

  /** Resolves when all sources have ended. Whoever calls it has stopped them. Items that were not taken are dropped. */
  async ended(): Promise<void> {
    this.fail(new Error("the source tasks are stopping"));
    for (const { taken } of this.#offered) taken();
    await Promise.all(this.#pulling);
  }

  /** Rejects `next`, also while a source is busy. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake?.();
  }

  async next(): Promise<Item> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure.error;
      if (this.#offered.length > 0) break;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const first = this.#offered.shift();
    first?.taken();
    return first?.item as Item;
  }

  async #pull(source: AsyncIterable<Item>): Promise<void> {
    for await (const item of source) {
      if (this.#failure !== undefined) return;
      await new Promise<void>((taken) => {
        this.#offered.push({ item, taken });
        this.#wake?.();
      });
    }
  }
}
