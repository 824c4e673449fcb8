/** One loop over the changes of a table. It keeps only keys, so a slow loop gets the latest row of each. */
import type { HandlerPacer } from "../consumer/handler-pacer.ts";
import { KafkaError } from "../kafka-error.ts";
import { RowMap } from "./row-map.ts";

/** A changed or deleted row of a table. */
export interface TableChange<Key, Row> {
  readonly key: Key;
  /** Undefined if the row was deleted. */
  readonly row: Row | undefined;
}

/** The number of changed keys that may wait, beyond the largest number of rows. */
const deletedKeysMax = 100_000;

export class TableChanges<Key, Row> implements AsyncIterableIterator<TableChange<Key, Row>> {
  readonly #rows: ReadonlyMap<Key, Row>;
  readonly #pacer: HandlerPacer;
  readonly #ended: () => void;
  readonly #pending = new RowMap<Key, true>();
  /** It is never advanced to its end, so it also yields later keys. */
  readonly #keys = this.#pending.keys();
  #rowsMax = 0;
  #atOnceMax = 0;
  #change: PromiseWithResolvers<void> | undefined;
  #end: { readonly error: unknown } | undefined;

  constructor(rows: ReadonlyMap<Key, Row>, pacer: HandlerPacer, ended: () => void) {
    this.#pacer = pacer;
    this.#rows = rows;
    this.#ended = ended;
  }

  /** No loop can keep up with these changes, so they do not count as a backlog. */
  expectAtOnce(count: number): void {
    this.#atOnceMax = Math.max(this.#atOnceMax, count);
  }

  add(key: Key): void {
    this.#pending.set(key, true);
    this.#rowsMax = Math.max(this.#rowsMax, this.#rows.size);
    if (this.#pending.size > this.#rowsMax + this.#atOnceMax + deletedKeysMax)
      this.end(new KafkaError("CLOSED", `the loop over changes() is more than ${deletedKeysMax} deleted rows behind`));
    this.#change?.resolve();
    this.#change = undefined;
  }

  /** The loop throws the error, or ends if there is none. */
  end(error?: unknown): void {
    this.#end ??= { error };
    this.#pending.clear();
    this.#change?.resolve();
    this.#ended();
  }

  async next(): Promise<IteratorResult<TableChange<Key, Row>, undefined>> {
    for (;;) {
      for (let pause = this.#pacer.pause(); pause !== undefined; pause = this.#pacer.pause()) await pause;
      if (this.#pending.size > 0) break;
      if (this.#end?.error !== undefined) throw this.#end.error;
      if (this.#end !== undefined) return { done: true, value: undefined };
      this.#change ??= Promise.withResolvers();
      await this.#change.promise;
    }
    const key = this.#keys.next().value as Key;
    this.#pending.delete(key);
    return { done: false, value: { key, row: this.#rows.get(key) } };
  }

  async return(): Promise<IteratorReturnResult<undefined>> {
    this.end();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
