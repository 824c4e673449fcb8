/** A limit on concurrent tasks, with callbacks or with promises. */
type Start = (leave: () => void) => void;

/** The number of started entries at the front of the queue after which they are removed. */
const begunMax = 1024;

/**
 * Limits how many tasks run at the same time; further ones wait in order. The callers limit how many there are.
 * Started entries are cleared at once, so that their buffers can be freed even if the queue never becomes empty.
 */
export class ConcurrencyLimit {
  readonly slots: number;
  #free: number;
  #waiting: (Start | undefined)[] = [];
  /** The number of entries of `#waiting` that have started. */
  #begun = 0;
  #isStarting = false;
  readonly #leave = (): void => {
    this.#free++;
    // Tasks that leave at once must not deepen the stack.
    if (this.#isStarting) return;
    this.#isStarting = true;
    try {
      while (this.#free > 0 && this.#begun < this.#waiting.length) this.#startNext();
    } finally {
      this.#isStarting = false;
    }
  };

  constructor(slots: number) {
    this.slots = Math.max(1, Math.floor(slots));
    this.#free = this.slots;
  }

  /** The length of the queue, including started entries that are not removed yet. */
  get queued(): number {
    return this.#waiting.length;
  }

  /** Calls `start` as soon as there is a free slot, possibly synchronously. `start` must call `leave` once. */
  enter(start: Start): void {
    if (!this.#isOpen) {
      this.#waiting.push(start);
      return;
    }
    this.#free--;
    start(this.#leave);
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isOpen) this.#free--;
    else await new Promise((resolve) => this.#waiting.push(resolve));
    try {
      return await work();
    } finally {
      this.#leave();
    }
  }

  get #isOpen(): boolean {
    return this.#free > 0 && this.#begun === this.#waiting.length;
  }

  #startNext(): void {
    const next = this.#waiting[this.#begun];
    this.#waiting[this.#begun++] = undefined;
    if (this.#begun === this.#waiting.length || this.#begun >= begunMax) {
      this.#waiting = this.#waiting.slice(this.#begun);
      this.#begun = 0;
    }
    this.#free--;
    next?.(this.#leave);
  }
}
