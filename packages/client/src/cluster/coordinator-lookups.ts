/**
 * Finds coordinators. Several parts of a client may need the same coordinator at the same time, and each retries until
 * there is one. Only a few of these tries send a request; the others get the last error.
 */
import type { Clock } from "@samsa/env";
import { KafkaError } from "../kafka-error.ts";

/** The limit for each coordinator. */
const lookupsPerSecondMax = 4;

interface Search {
  /** The times of the latest requests. */
  readonly sentMs: number[];
  refusal: KafkaError | undefined;
}

export class CoordinatorLookups {
  readonly #clock: Clock;
  /** The searches for coordinators that were not found yet, by the coordinator's name. */
  readonly #searches = new Map<string, Search>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async find<Found>(coordinator: string, send: () => Promise<Found>): Promise<Found> {
    const nowMs = this.#clock.monotonicMs();
    const search = this.#searches.get(coordinator) ?? { sentMs: [], refusal: undefined };
    const { sentMs, refusal } = search;
    while ((sentMs[0] ?? nowMs) <= nowMs - 1000) sentMs.shift();
    if (refusal !== undefined && sentMs.length >= lookupsPerSecondMax) throw refusal;
    this.#searches.set(coordinator, search);
    sentMs.push(nowMs);
    try {
      const found = await send();
      this.#searches.delete(coordinator);
      return found;
    } catch (error) {
      if (KafkaError.is(error) && error.retriable) search.refusal = error;
      else this.#searches.delete(coordinator);
      throw error;
    }
  }
}
