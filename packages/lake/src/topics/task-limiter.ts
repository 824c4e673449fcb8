/**
 * Limits how many tasks run at once. The others wait in the order of their arrival, so each gets its turn.
 *
 * Invariant: an owner has at most one task at a time.
 */
export class TaskLimiter {
  #free: number;
  readonly #waiting = new Map<object, () => void>();
  /** The number of exemptions of each owner. */
  readonly #exempt = new Map<object, number>();

  constructor(slots: number) {
    this.#free = slots;
  }

  async run<Result>(owner: object, work: () => Promise<Result>): Promise<Result> {
    if (this.#free > 0 || this.#exempt.has(owner)) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.set(owner, resolve));
    try {
      return await work();
    } finally {
      const [next] = this.#waiting.keys();
      if (++this.#free > 0 && next !== undefined) this.#start(next);
    }
  }

  /** The owner's tasks do not wait until the result is disposed, because a user waits for them. */
  exempt(owner: object): Disposable {
    this.#exempt.set(owner, (this.#exempt.get(owner) ?? 0) + 1);
    this.#start(owner);
    return {
      [Symbol.dispose]: () => {
        const left = (this.#exempt.get(owner) ?? 0) - 1;
        if (left > 0) this.#exempt.set(owner, left);
        else this.#exempt.delete(owner);
      },
    };
  }

  #start(owner: object): void {
    const start = this.#waiting.get(owner);
    if (start === undefined) return;
    this.#waiting.delete(owner);
    this.#free--;
    start();
  }
}
