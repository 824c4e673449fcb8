/**
 * Callers that wait until an offset of a partition has reached theirs, ordered by offset. The offset is the high
 * watermark, or the lowest log start offset of all replicas.
 *
 * Invariants: each caller is notified exactly once, unless it was forgotten before. A caller that begins to wait while
 * others are notified is notified in its own turn.
 */
import { errorCode } from "@samsa/protocol";

/** `error`: 0, or why the offset can no longer be reached here. */
export type OffsetWaitCallback = (error: number) => void;

export interface OffsetWaiter {
  /** The offset that the caller waits for. */
  readonly offset: number;
  /** Undefined once the caller was notified or forgotten. */
  done: OffsetWaitCallback | undefined;
  /** `release` ends this wait. */
  isReleasable?: boolean;
}

export class OffsetWaiterQueue {
  readonly #waits: OffsetWaiter[] = [];

  get size(): number {
    return this.#waits.length;
  }

  add(offset: number, done: OffsetWaitCallback): OffsetWaiter {
    const wait: OffsetWaiter = { offset, done };
    let at = this.#waits.length;
    // Searches from the end, because appends complete in order and nearly all waits go there.
    while (at > 0 && (this.#waits[at - 1] as OffsetWaiter).offset > offset) at--;
    if (at === this.#waits.length) this.#waits.push(wait);
    else this.#waits.splice(at, 0, wait);
    return wait;
  }

  /** Idempotent. */
  forget(wait: OffsetWaiter): void {
    wait.done = undefined;
    const at = this.#waits.indexOf(wait);
    if (at >= 0) this.#waits.splice(at, 1);
  }

  /** The offset is now `offset`: notifies everyone who waited for it. */
  reached(offset: number): void {
    let count = 0;
    while (count < this.#waits.length && (this.#waits[count] as OffsetWaiter).offset <= offset) count++;
    if (count > 0) notify(this.#waits.splice(0, count), errorCode.NONE);
  }

  /** Notifies the callers of releasable waits, as if their offsets were reached. */
  release(): void {
    const released = this.#waits.filter(({ isReleasable }) => isReleasable);
    if (released.length === 0) return;
    for (const wait of this.#waits.splice(0)) if (!wait.isReleasable) this.#waits.push(wait);
    notify(released, errorCode.NONE);
  }

  /** Notifies everyone with an error, because nobody here will know any more whether their offsets are reached. */
  end(error: number): void {
    notify(this.#waits.splice(0), error);
  }
}

function notify(waits: readonly OffsetWaiter[], error: number): void {
  for (const wait of waits) {
    const { done } = wait;
    wait.done = undefined;
    done?.(error);
  }
}
