/**
 * The brokers that pages can reach: those of the cluster, by their ids. A page never names a host or a port.
 *
 * Invariant: the cluster is asked at most once in `pauseMs`, whatever pages ask for.
 */
import type { Clock } from "@samsa/env";

export interface Place {
  readonly host: string;
  readonly port: number;
}

/** The addresses of the running brokers by id. */
export type FindBrokers = () => Promise<ReadonlyMap<number, Place>>;

const pauseMs = 1000;
/** Brokers rarely move, and one that cannot be reached is looked up again at once. */
const ageMsMax = 60_000;

export class KnownBrokers {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #find: FindBrokers;
  #places: ReadonlyMap<number, Place> = new Map();
  #askedMs = Number.NEGATIVE_INFINITY;
  #asking: Promise<void> | undefined;
  #isOutdated = false;
  #turn = 0;

  constructor(clock: Pick<Clock, "monotonicMs">, find: FindBrokers) {
    this.#clock = clock;
    this.#find = find;
  }

  get ids(): readonly number[] {
    return [...this.#places.keys()].sort((a, b) => a - b);
  }

  /** Returns the broker's address; without an id those of all brokers, each time another one first. */
  async placesOf(id: number | undefined): Promise<readonly Place[]> {
    const isKnown = id === undefined ? this.#places.size > 0 : this.#places.has(id);
    const ageMs = this.#clock.monotonicMs() - this.#askedMs;
    if (ageMs >= ageMsMax || ((!isKnown || this.#isOutdated) && ageMs >= pauseMs)) this.#ask();
    if (!isKnown) await this.#asking;
    if (id !== undefined) return [this.#places.get(id)].filter((place) => place !== undefined);
    const places = [...this.#places.values()];
    const first = places.length === 0 ? 0 : this.#turn++ % places.length;
    return [...places.slice(first), ...places.slice(0, first)];
  }

  /** A broker could not be reached, so it may have moved. */
  doubt(): void {
    this.#isOutdated = true;
  }

  #ask(): void {
    this.#askedMs = this.#clock.monotonicMs();
    this.#asking ??= this.#find()
      .then((places) => {
        this.#places = places;
        this.#isOutdated = false;
      })
      // The known addresses may still be right.
      .catch(() => {})
      .finally(() => {
        this.#asking = undefined;
      });
  }
}
