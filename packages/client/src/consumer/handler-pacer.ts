/**
 * Lets the event loop run between handlers. While fetched records remain, an `await` only runs microtasks, so no timer
 * would fire and no socket would be read: no heartbeat, no commit and no renewal of a lock.
 *
 * Invariants: all consumers, queues and tables of a process share one time slice, and no handler starts after its end.
 * Timers and sockets are handled before the next slice. Those that wait get it in turn, each until it awaits I/O.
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
/**
 * A consumer that starts no handler during so many microtasks awaits I/O. Watching for that slows fast handlers down, so
 * it ends after so many of them.
 */
const handOver = { microtasks: 128, handlersMax: 256 };

const slicesByClock = new WeakMap<Clock, SharedSlices>();

/** Each consumer has its own, so that its handlers start in order. */
export class HandlerPacer {
  readonly #slices: SharedSlices;
  /** The callers that wait, in order. They are resumed one at a time, because most would only wait again. */
  readonly #waiters: PromiseWithResolvers<void>[] = [];
  /** `first's turn`: the next call comes from the waiter that was resumed. */
  #state: "open" | "queueing" | "first's turn" = "open";
  /** What the first waiter waits for. */
  #pause: Promise<void> | undefined;

  constructor(clock: Clock) {
    this.#slices = slicesByClock.get(clock) ?? new SharedSlices(clock);
    slicesByClock.set(clock, this.#slices);
  }

  /** Returns undefined if a handler may start now. Otherwise the caller awaits the result, and asks again. */
  pause(): Promise<void> | undefined {
    if (this.#state === "queueing") return this.#enqueue("push");
    const wasOpen = this.#state === "open";
    this.#pause = this.#slices.waitIfOver() ?? this.#slices.startHandler();
    if (wasOpen && this.#pause === undefined) return undefined;
    this.#state = "queueing";
    const turn = this.#pause && this.#enqueue("unshift");
    if (wasOpen) void this.#resumeInTurn();
    return turn;
  }

  #enqueue(end: "push" | "unshift"): Promise<void> {
    const waiter = Promise.withResolvers<void>();
    this.#waiters[end](waiter);
    // The caller continues right after this, so no later one passes it.
    void waiter.promise.then(() => {
      this.#state = "first's turn";
    });
    return waiter.promise;
  }

  async #resumeInTurn(): Promise<void> {
    for (let first = this.#waiters.shift(); first !== undefined; first = this.#waiters.shift()) {
      if (this.#pause !== undefined) await this.#pause;
      first.resolve();
      // This continues right after the caller, which may not have asked again.
      await first.promise;
      this.#state = "queueing";
    }
    this.#state = "open";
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
    else if (this.#isOver) return new Promise((resolve) => this.#waiting.push(resolve));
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
    await awaitMicrotasks(headStart.microtasks);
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
    if (this.#waiting.length === 0) return;
    void this.#runSlice();
    await this.#resumeWaiting();
  }

  /** The rest of a slice goes to the next in turn. Otherwise a busy process would start one handler in each slice. */
  async #resumeWaiting(): Promise<void> {
    let handlers = 0;
    do {
      if (this.#handlers === handlers) this.#waiting.shift()?.();
      handlers = this.#handlers;
      await awaitMicrotasks(handOver.microtasks);
    } while (this.#waiting.length > 0 && this.#handlers <= handOver.handlersMax && !this.#isOver);
  }

  get #isOver(): boolean {
    return this.#endMs !== undefined && this.#clock.monotonicMs() >= this.#endMs;
  }

  #endOfTurn(): Promise<void> {
    return new Promise((resolve) => this.#clock.defer(resolve));
  }
}

async function awaitMicrotasks(count: number): Promise<void> {
  for (let done = 0; done < count; done++) await undefined;
}
