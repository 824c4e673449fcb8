/** The steps that can await a promise of the application, for as long as another service takes to respond. */
import type { OperatorFactory } from "./operator.ts";

const waiting = new WeakSet<object>();

export function withWaiting<Key, Value>(create: OperatorFactory<Key, Value>): OperatorFactory<Key, Value> {
  waiting.add(create);
  return create;
}

/** Only a call shows whether a function returns a promise. Until its first record, a step counts as one that waits. */
export class WaitingSteps {
  readonly #uncalled: Set<string>;
  #hasWaited = false;

  /** `operators` are those of a topology, by step. */
  constructor(operators: ReadonlyMap<string, OperatorFactory>) {
    this.#uncalled = new Set([...operators].flatMap(([step, create]) => (waiting.has(create) ? step : [])));
  }

  get mayWait(): boolean {
    return this.#hasWaited || this.#uncalled.size > 0;
  }

  note(step: string, waits: boolean): void {
    if (waits) this.#hasWaited = true;
    else if (this.#uncalled.size > 0) this.#uncalled.delete(step);
  }
}
