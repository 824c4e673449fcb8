/** The watermarks of one partition that apply as soon as it is processed up to their offsets. */

/** Beyond this number every second one is dropped, which only makes time advance in larger steps. */
const pendingMax = 1024;

export interface PendingWatermark {
  readonly offset: number;
  readonly watermarkMs: number;
  /** How far the expiry time is behind it; as far as it may be by default. */
  readonly pauseMs?: number;
}

export class PendingWatermarks {
  #pending: PendingWatermark[] = [];

  /** Infinite if there is none. */
  get nextOffset(): number {
    return this.#pending[0]?.offset ?? Number.POSITIVE_INFINITY;
  }

  add(added: PendingWatermark): void {
    if (added.watermarkMs <= (this.#pending.at(-1)?.watermarkMs ?? -1)) return;
    if (this.#pending.length === pendingMax) this.#pending = this.#pending.filter((_, index) => index % 2 === 0);
    this.#pending.push(added);
  }

  /** Returns the last one that the offset has reached. */
  take(processedOffset: number): PendingWatermark | undefined {
    let reached: PendingWatermark | undefined;
    while (this.nextOffset <= processedOffset) reached = this.#pending.shift();
    return reached;
  }
}
