/** Yields to the event loop during long work: awaiting microtasks alone would block timers and sockets. */
import type { Clock } from "@samsa/env";

/** How long a query may work before it yields. */
const sliceMs = 5;

export class EventLoopYielder {
  readonly #clock: Clock;
  #endMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#endMs = clock.monotonicMs() + sliceMs;
  }

  get isOver(): boolean {
    return this.#clock.monotonicMs() >= this.#endMs;
  }

  /** Resolves after other tasks have run. */
  async next(): Promise<void> {
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
    this.#endMs = this.#clock.monotonicMs() + sliceMs;
  }
}

/** For items that each take little time, such as arrays of some hundred rows. */
export async function* withEventLoopYields<Item>(
  items: AsyncIterable<Item>,
  clock: Clock,
): AsyncGenerator<Item, void, undefined> {
  const timeSlice = new EventLoopYielder(clock);
  for await (const item of items) {
    yield item;
    if (timeSlice.isOver) await timeSlice.next();
  }
}
