/**
 * The first rows of a live query in their order, with some spare ones that replace those which leave.
 *
 *     | offset | limit | spare |  rows that are only in the view
 *                              ^ boundary
 *
 * No row of the window sorts after the boundary, and no other row of the query before it.
 */
import { compareKeys } from "../../storage/stores/sort-keys.ts";

export interface WindowRow<Item> {
  /** The view's key. */
  readonly key: string;
  /** The sort key of ORDER BY. */
  readonly order: string;
  readonly item: Item;
}

const spareRowsMin = 10;

/** The rows to load for the first `needed` ones. */
export const capacityFor = (needed: number): number => needed + Math.max(spareRowsMin, Math.ceil(needed / 4));

export class RowWindow<Item> {
  readonly #needed: number;
  readonly #onChange: (row: WindowRow<Item>, weight: 1 | -1) => void;
  readonly #rows = new Map<string, WindowRow<Item>>();
  /** The rows in nearly sorted order, which makes a sort linear. Replaced rows stay in the list until the next sort. */
  #list: WindowRow<Item>[] = [];
  /** Undefined if the window has all rows of the query. */
  #boundary: string | undefined;

  /** `needed` is infinite without a limit. */
  constructor(needed: number, onChange: (row: WindowRow<Item>, weight: 1 | -1) => void) {
    this.#needed = needed;
    this.#onChange = onChange;
  }

  /** Replaces all rows with the first ones of the query, in their order and up to the capacity. */
  load(rows: readonly WindowRow<Item>[]): void {
    for (const key of this.#rows.keys()) this.set(key, undefined);
    this.#boundary = rows.length < capacityFor(this.#needed) ? undefined : rows.at(-1)?.order;
    this.#list = [];
    for (const row of rows) this.set(row.key, row);
  }

  /** Returns whether the window has changed. */
  set(key: string, row: WindowRow<Item> | undefined): boolean {
    const old = this.#rows.get(key);
    if (old !== undefined) {
      this.#rows.delete(key);
      this.#onChange(old, -1);
    }
    if (row === undefined || (this.#boundary !== undefined && row.order > this.#boundary)) return old !== undefined;
    this.#rows.set(key, row);
    this.#onChange(row, 1);
    if (this.#list.push(row) > 2 * capacityFor(Math.min(this.#needed, this.#rows.size))) this.#sort();
    return true;
  }

  /** Returns the needed rows; undefined if so many have left that the window must be loaded again. */
  first(): Item[] | undefined {
    this.#sort();
    if (this.#boundary !== undefined && this.#list.length < this.#needed) return undefined;
    return this.#list.slice(0, this.#needed).map(({ item }) => item);
  }

  #sort(): void {
    this.#list = this.#list
      .filter((row) => this.#rows.get(row.key) === row)
      .sort((one, other) => compareKeys(one.order, other.order) || compareKeys(one.key, other.key));
    const surplus = this.#list.splice(capacityFor(this.#needed));
    for (const { key } of surplus) this.set(key, undefined);
    if (surplus.length > 0) this.#boundary = this.#list.at(-1)?.order;
  }
}
