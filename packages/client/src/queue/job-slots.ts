/**
 * The slots of a worker, which its two consumers share: one for plain jobs, and one for the scheduler's passes.
 *
 * Both consumers fetch for all free slots, so together they can get more jobs than that. Such a job takes the next slot.
 * If none comes soon, the job goes back, since another worker may be idle. The jobs are slow then, so the consumers take
 * turns from there on, until one of them has no job for its turn.
 *
 * An urgent job gives its consumer precedence if more jobs may wait behind it. Then only that consumer fetches, until it
 * gets another kind of job or fewer jobs than it has asked for. Its fetches do not wait, so no slot stays idle.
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

type TurnKind = "once" | "precedence";

export class JobSlots {
  readonly #clock: Clock;
  readonly #concurrency: number;
  readonly #waiting = new Set<() => void>();
  readonly #consumers: ReadonlySet<Fetching>;
  #used = 0;
  /** `starved`: a consumer was told to fetch nothing. */
  #state: "fed" | "starved" | "waking" = "fed";
  /** The timer runs while the turn keeps the other consumer from fetching. */
  #turn: { readonly consumer: Fetching; readonly kind: TurnKind; timer?: Timer } | undefined;
  /** The consumers whose last fetch got all that it asked for. */
  readonly #backlogged = new WeakSet<Fetching>();

  constructor(clock: Clock, concurrency: number, consumers: ReadonlySet<Fetching>) {
    this.#consumers = consumers;
    this.#clock = clock;
    this.#concurrency = concurrency;
  }

  /** `heldMax` lowers the concurrency, `extra` jobs need no slot, and `jobsMax` limits the result. */
  wanted(consumer: Fetching, { heldMax, extra, jobsMax }: Record<"heldMax" | "extra" | "jobsMax", number>): number {
    const free = Math.min(this.#concurrency, heldMax) - this.#used - this.#waiting.size;
    const turn = this.#turn?.consumer === consumer ? undefined : this.#turn;
    if (turn !== undefined && Math.min(free, jobsMax) > 0)
      turn.timer ??= this.#clock.setTimer(turnMsMax, () => this.#giveTurn(undefined), { background: true });
    const wanted = Math.max(0, Math.min(free, turn === undefined ? jobsMax : 0) + extra);
    if (wanted === 0 && this.#state === "fed") this.#state = "starved";
    return wanted;
  }

  hasPrecedence(consumer: Fetching): boolean {
    return this.#turn?.consumer === consumer && this.#turn.kind === "precedence";
  }

  /** `isFull`: the consumer's fetch got all that it asked for. */
  responded(consumer: Fetching, isFull: boolean): void {
    this.#backlogged[isFull ? "add" : "delete"](consumer);
    if (!isFull && this.hasPrecedence(consumer)) this.#giveTurn(undefined);
  }

  /** Returns true at once if a slot is free. Otherwise it resolves with whether the job has got one. */
  acquire(consumer: Fetching, isUrgent: boolean): true | Promise<boolean> {
    if (isUrgent && this.#backlogged.has(consumer)) this.#giveTurn(consumer, "precedence");
    else if (this.hasPrecedence(consumer)) this.#giveTurn(undefined);
    if (this.#used < this.#concurrency) {
      this.#used++;
      if (this.#turn?.consumer === consumer && this.#turn.kind === "once")
        this.#giveTurn([...this.#consumers].find((each) => each !== consumer));
      return true;
    }
    return new Promise((resolve) => {
      const grant = (): void => {
        timer?.cancel();
        resolve(true);
      };
      const giveUp = (): void => {
        this.#waiting.delete(grant);
        if (this.#turn?.kind !== "precedence") this.#giveTurn(consumer);
        else this.wake();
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
    if (this.#state !== "starved") return;
    this.#state = "waking";
    this.#clock.defer(() => {
      this.#state = "fed";
      for (const consumer of this.#consumers) consumer.wakeFetcher();
    });
  }

  #giveTurn(consumer: Fetching | undefined, kind: TurnKind = "once"): void {
    this.#turn?.timer?.cancel();
    this.#turn = consumer && { consumer, kind };
    this.wake();
  }
}
