/**
 * Finds the live queries (subscribers) that a changed row of a view concerns. The row may enter the result of a
 * subscriber whose equalities, such as `team = 7`, match its new values. It may leave the result of a subscriber that
 * holds its key. Holders are tracked by key because a record does not have the row's old values.
 */

import type { Row } from "../../common/values/sql-value.ts";
import { keyOfColumns } from "../../storage/stores/sort-keys.ts";
import type { Equalities } from "./live-plan.ts";

/** Most keys have one item, which needs no set. */
class MultiMap<Item> {
  readonly #items = new Map<string, Item | Set<Item>>();

  get isEmpty(): boolean {
    return this.#items.size === 0;
  }

  add(key: string, item: Item): void {
    const known = this.#items.get(key);
    if (known instanceof Set) known.add(item);
    else this.#items.set(key, known === undefined ? item : new Set([known, item]));
  }

  delete(key: string, item: Item): void {
    const known = this.#items.get(key);
    if (known === item || (known instanceof Set && known.delete(item) && known.size === 0)) this.#items.delete(key);
  }

  collect(key: string, found: Set<Item>): void {
    const known = this.#items.get(key);
    if (known instanceof Set) for (const item of known) found.add(item);
    else if (known !== undefined) found.add(known);
  }
}

export class RowRouter<Subscriber> {
  /** The subscribers, by the keys of the rows that they hold. */
  readonly holders: MultiMap<Subscriber> = new MultiMap();
  /** The subscribers that are loading. They get all changes, because their rows are not known yet. */
  readonly loading: Set<Subscriber> = new Set();
  /** One index for each set of columns that subscribers compare. */
  readonly #indexes = new Map<string, { columns: readonly number[]; byKey: MultiMap<Subscriber> }>();

  add(subscriber: Subscriber, { columns, keys }: Equalities): void {
    const index = this.#indexes.get(columns.join()) ?? { columns, byKey: new MultiMap() };
    this.#indexes.set(columns.join(), index);
    for (const key of keys) index.byKey.add(key, subscriber);
  }

  delete(subscriber: Subscriber, { columns, keys }: Equalities): void {
    const index = this.#indexes.get(columns.join());
    for (const key of keys) index?.byKey.delete(key, subscriber);
    if (index?.byKey.isEmpty) this.#indexes.delete(columns.join());
    this.loading.delete(subscriber);
  }

  /** `row` is null for a deletion. */
  find(key: string, row: Row | null): Set<Subscriber> {
    const found = new Set(this.loading);
    this.holders.collect(key, found);
    if (row !== null)
      for (const { columns, byKey } of this.#indexes.values()) byKey.collect(keyOfColumns(row, columns), found);
    return found;
  }
}
