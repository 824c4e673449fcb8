/** The watermarks of one partition that apply as soon as it is processed up to their offsets. */

/** Beyond this number every second one is dropped, which only makes time advance in larger steps. */
const pendingMax = 1024;

export class PendingWatermarks {
  #pending: { readonly offset: number; readonly watermarkMs: number }[] = [];

  /** Infinite if there is none. */
  get nextOffset(): number {
    return this.#pending[0]?.offset ?? Number.POSITIVE_INFINITY;
  }

  add(offset: number, watermarkMs: number): void {
    if (watermarkMs <= (this.#pending.at(-1)?.watermarkMs ?? -1)) return;
    if (this.#pending.length === pendingMax) this.#pending = this.#pending.filter((_, index) => index % 2 === 0);
    this.#pending.push({ offset, watermarkMs });
  }

  /** Returns the last one that the offset has reached, or -1. */
  take(processedOffset: number): number {
    let watermarkMs = -1;
    while (this.nextOffset <= processedOffset) watermarkMs = this.#pending.shift()?.watermarkMs ?? -1;
    return watermarkMs;
  }
}
