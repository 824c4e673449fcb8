/**
 * The highest timestamp that a step has seen. It is committed with the offsets, so that late records are still late
 * after a restart.
 */
import type { OperatorContext } from "./operator.ts";

/** Kafka Streams stores another time under the store's own name. Store names cannot contain a colon. */
const ending = ":time";

export class ObservedStreamTime {
  readonly #times: OperatorContext["processorTimesMs"];
  readonly #name: string;

  /** `store` is one of the step's stores. Steps that share it share the time. */
  constructor({ processorTimesMs }: Pick<OperatorContext, "processorTimesMs">, store: string) {
    this.#times = processorTimesMs;
    this.#name = store + ending;
  }

  /** -1 before the first record. */
  get latestMs(): number {
    return this.#times.get(this.#name) ?? -1;
  }

  /** Returns the latest time. */
  observe(timeMs: number): number {
    const { latestMs } = this;
    if (timeMs <= latestMs) return latestMs;
    this.#times.set(this.#name, timeMs);
    return timeMs;
  }
}

/** Whether the committed time of this name comes from an `ObservedStreamTime`. */
export function isObservedStreamTimeName(name: string): boolean {
  return name.endsWith(ending);
}
