/**
 * The slots of a worker, which its two consumers share: one for plain jobs, and one for the scheduler's passes.
 *
 * Both consumers fetch for all free slots, so together they can get more jobs than that. Such a job takes the next slot.
 * If none comes soon, the job goes back, since another worker may be idle. The jobs are slow then, so the consumers take
 * turns from there on, until one of them has no job for its turn.
 *
 * Invariant: at most `concurrency` jobs have a slot.
 */
import type { Clock, Timer } from "@samsa/env";

const waitMsMax = 2000;
const turnMsMax = 200;

export interface Fetching {
  /** Called when the consumer may fetch again. */
  wakeFetcher(): void;
}

export class JobSlots {
  readonly #clock: Clock;
  readonly #concurrency: number;
  readonly #waiting = new Set<() => void>();
  readonly #consumers: ReadonlySet<Fetching>;
  #used = 0;
  /** `starved`: a consumer was told to fetch nothing. */
  #state: "fed" | "starved" | "waking" = "fed";
  /** The timer runs while a slot is free. */
  #turn: { readonly consumer: Fetching; timer?: Timer } | undefined;

  constructor(clock: Clock, concurrency: number, consumers: ReadonlySet<Fetching>) {
    this.#consumers = consumers;
    this.#clock = clock;
    this.#concurrency = concurrency;
  }

  /** `heldMax` lowers the concurrency, `extra` jobs need no slot, and `jobsMax` limits the result. */
  wanted(consumer: Fetching, { heldMax, extra, jobsMax }: Record<"heldMax" | "extra" | "jobsMax", number>): number {
    const free = Math.min(this.#concurrency, heldMax) - this.#used - this.#waiting.size;
    const isOthersTurn = this.#turn !== undefined && this.#turn.consumer !== consumer;
    const wanted = Math.max(0, Math.min(free, isOthersTurn ? 0 : jobsMax) + extra);
    if (wanted === 0 && this.#state === "fed") this.#state = "starved";
    return wanted;
  }

  /** Returns true at once if a slot is free. Otherwise it resolves with whether the job has got one. */
  acquire(consumer: Fetching): true | Promise<boolean> {
    if (this.#used < this.#concurrency) {
      this.#used++;
      if (this.#turn?.consumer === consumer) this.#giveTurn([...this.#consumers].find((each) => each !== consumer));
      return true;
    }
    return new Promise((resolve) => {
      const grant = (): void => {
        timer?.cancel();
        resolve(true);
      };
      const giveUp = (): void => {
        this.#waiting.delete(grant);
        this.#giveTurn(consumer);
        resolve(false);
      };
      const timer = this.#consumers.size > 1 ? this.#clock.setTimer(waitMsMax, giveUp) : undefined;
      this.#waiting.add(grant);
    });
  }

  release(): void {
    const [next] = this.#waiting.size > 0 ? this.#waiting : [];
    if (next !== undefined) {
      this.#waiting.delete(next);
      next();
      return;
    }
    this.#used--;
    this.wake();
  }

  /** Handlers that end in this turn of the event loop free their slots first, so that one fetch fills them all. */
  wake(): void {
    if (this.#turn !== undefined && this.#used < this.#concurrency)
      this.#turn.timer ??= this.#clock.setTimer(turnMsMax, () => this.#giveTurn(undefined), { background: true });
    if (this.#state !== "starved") return;
    this.#state = "waking";
    this.#clock.defer(() => {
      this.#state = "fed";
      for (const consumer of this.#consumers) consumer.wakeFetcher();
    });
  }

  #giveTurn(consumer: Fetching | undefined): void {
    this.#turn?.timer?.cancel();
    this.#turn = consumer && { consumer };
    this.wake();
  }
}
