/**
 * Tells an operator which keys of its store it may delete once the watermark has passed their time. The index is in the
 * same store, with entries of the form `<prefix><time><key>`, so the keys that are due are one range.
 */
import { groupPrefix, type OperatorStore } from "./operator-store.ts";
import { sortKey } from "./sort-keys.ts";

/** The operator's own groups are named by encoded values, and no encoded value begins with "!". */
const prefix = groupPrefix("!");

export class ExpiryIndex {
  readonly #store: OperatorStore;
  /** No key expires earlier. */
  #earliestMs = Number.NEGATIVE_INFINITY;

  constructor(store: OperatorStore) {
    this.#store = store;
  }

  add(timeMs: number, key: string): void {
    this.#earliestMs = Math.min(this.#earliestMs, timeMs);
    this.#store.write(prefix + sortKey(timeMs) + key, [timeMs]);
  }

  remove(timeMs: number, key: string): void {
    this.#store.write(prefix + sortKey(timeMs) + key, undefined);
  }

  /** Yields and removes the keys whose time is before the watermark. */
  *takeBefore(watermarkMs: number): Generator<string, void, undefined> {
    if (watermarkMs <= this.#earliestMs) return;
    const first = prefix + sortKey(this.#earliestMs);
    for (const [key, [timeMs]] of this.#store.scan(first, prefix)) {
      this.#earliestMs = timeMs as number;
      if (this.#earliestMs >= watermarkMs) return;
      this.#store.write(key, undefined);
      yield key.slice(prefix.length + sortKey(timeMs as number).length);
    }
    this.#earliestMs = Number.POSITIVE_INFINITY;
  }
}
