/**
 * The time up to which a step has closed its windows: its watermark, or else the highest timestamp that it has seen. It
 * is committed with the offsets, so they stay closed after a restart, even if watermarks were turned on or off.
 */
import type { OperatorContext } from "./operator.ts";

/** Kafka Streams stores another time under the store's own name. Store names cannot contain a colon. */
const ending = ":time";

type TimeContext = Pick<OperatorContext, "processorTimesMs" | "hasWatermarks" | "inputTimeMs">;

export class ObservedStreamTime {
  readonly #times: OperatorContext["processorTimesMs"];
  readonly #context: TimeContext;
  readonly #name: string;

  /** `store` is one of the step's stores. Steps that share it share the time. */
  constructor(context: TimeContext, store: string) {
    this.#times = context.processorTimesMs;
    this.#context = context;
    this.#name = store + ending;
  }

  /** -1 before the first record. */
  get latestMs(): number {
    return this.#times.get(this.#name) ?? -1;
  }

  /** Returns the time by which the current record is late. With watermarks, a record closes nothing. */
  observe(timestamp: number): number {
    const context = this.#context;
    return context.hasWatermarks ? Math.max(this.latestMs, context.inputTimeMs) : this.advance(timestamp);
  }

  /** Returns the latest time. */
  advance(timeMs: number): number {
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
