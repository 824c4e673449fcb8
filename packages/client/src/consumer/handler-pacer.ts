/**
 * Lets the event loop run between handlers. While fetched records remain, an `await` only runs microtasks, so no timer
 * would fire and no socket would be read: no heartbeat, no commit and no renewal of a lock.
 *
 * Invariants: all consumers, queues and tables of a process share one time slice, and no handler starts after its end.
 * Timers and sockets are handled before the next slice. Those that wait get a slice each, in turn.
 */
import { type Clock, foregroundSliceMs, sleep } from "@samsa/env";

/**
 * A heartbeat or a renewal can take several round trips, which must not wait for a long handler each. So the loop stays
 * free for a share of the time for which it was blocked.
 */
const rest = { share: 1 / 50, msMin: 2, msMax: 250 };
/**
 * A handler may await results that are ready before it computes, and others would start meanwhile. So the first
 * handlers of a slice get a head start. For all handlers that would cost more than the fast ones take.
 */
const headStart = { handlers: 16, microtasks: 32 };

const slicesByClock = new WeakMap<Clock, SharedSlices>();

/** Each consumer has its own, so that its handlers start in order. */
export class HandlerPacer {
  readonly #slices: SharedSlices;
  #pause: Promise<void> | undefined;

  constructor(clock: Clock) {
    this.#slices = slicesByClock.get(clock) ?? new SharedSlices(clock);
    slicesByClock.set(clock, this.#slices);
  }

  /** Returns undefined if a handler may start now. Otherwise the caller awaits the result, and asks again. */
  pause(): Promise<void> | undefined {
    if (this.#pause !== undefined) return this.#pause;
    this.#pause = this.#slices.waitIfOver() ?? this.#slices.startHandler();
    // The callers that wait continue right after this, so no later one passes them.
    void this.#pause?.then(() => {
      this.#pause = undefined;
    });
    return this.#pause;
  }

  /** Like `pause`, for a handler that cannot await anything. */
  pauseSynchronous(): Promise<void> | undefined {
    return this.#slices.waitIfOver();
  }
}

class SharedSlices {
  readonly #clock: Clock;
  readonly #waiting: (() => void)[] = [];
  /** Undefined between two slices. */
  #endMs: number | undefined;
  #handlers = 0;
  /** The number of this slice's handlers that have had their head start. */
  #handlersAhead = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  waitIfOver(): Promise<void> | undefined {
    if (this.#endMs === undefined) void this.#runSlice();
    else if (this.#clock.monotonicMs() >= this.#endMs) return new Promise((resolve) => this.#waiting.push(resolve));
    return undefined;
  }

  /** Returns a promise instead if the previous handler needs its head start. */
  startHandler(): Promise<void> | undefined {
    if (this.#handlersAhead < this.#handlers && this.#handlers <= headStart.handlers) return this.#giveHeadStart();
    this.#handlers++;
    return undefined;
  }

  async #giveHeadStart(): Promise<void> {
    const handlers = this.#handlers;
    for (let count = 0; count < headStart.microtasks; count++) await undefined;
    this.#handlersAhead = handlers;
  }

  /** A slice ends with its turn of the event loop at the latest. */
  async #runSlice(): Promise<void> {
    const clock = this.#clock;
    const startMs = clock.monotonicMs();
    this.#endMs = startMs + foregroundSliceMs;
    this.#handlers = 0;
    this.#handlersAhead = 0;
    await this.#endOfTurn();
    const blockedMs = clock.monotonicMs() - startMs;
    const restMs = Math.min(blockedMs * rest.share, rest.msMax);
    if (restMs >= rest.msMin) await sleep(clock, restMs);
    // A turn can end before its timers have fired, so a whole one follows.
    if (blockedMs >= foregroundSliceMs) await this.#endOfTurn();
    this.#endMs = undefined;
    const next = this.#waiting.shift();
    if (next === undefined) return;
    void this.#runSlice();
    next();
  }

  #endOfTurn(): Promise<void> {
    return new Promise((resolve) => this.#clock.defer(resolve));
  }
}
