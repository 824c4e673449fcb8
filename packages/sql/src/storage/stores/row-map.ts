/**
 * A map whose key is some columns of a row, which needs no key string for each row. It is a tree: each fork tests one
 * column in which its entries differ, and the entry at the end is compared in all columns. For (1, a), (1, b) and (2,
 * a), added in this order, the root tests the second column, and its branch for "a" tests the first.
 */
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { rowText, sortKey } from "./sort-keys.ts";

/** Returns a key for a `Map`, among the values of one type. */
export type ValueId = (value: SqlValue) => unknown;

/** Returns the same id for values that are equal in SQL. */
export const equalityId: ValueId = (value) => (typeof value === "object" && value !== null ? sortKey(value) : value);

/** Also tells apart what is only written differently, such as 0 and -0. */
export const identityId: ValueId = (value) =>
  (typeof value === "object" && value !== null) || Object.is(value, -0) ? rowText([value]) : value;

class Fork<Entry> {
  readonly column: number;
  readonly children = new Map<unknown, Entry | Fork<Entry>>();

  constructor(column: number) {
    this.column = column;
  }
}

export class RowMap<Entry extends { readonly row: Row }> {
  readonly #columns: readonly number[];
  readonly #create: (row: Row) => Entry;
  readonly #idOf: ValueId;
  #root: Entry | Fork<Entry> | undefined;
  #entries: Entry[] = [];

  constructor(columns: readonly number[], create: (row: Row) => Entry, idOf: ValueId = equalityId) {
    this.#columns = columns;
    this.#create = create;
    this.#idOf = idOf;
  }

  /** Creates the entry if it is new. */
  entryOf(row: Row): Entry {
    let parent: Fork<Entry> | undefined;
    let node = this.#root;
    while (node instanceof Fork) {
      parent = node;
      node = node.children.get(this.#idOf(row[node.column] ?? null));
    }
    if (node !== undefined) {
      const column = this.#differentColumn(node.row, row);
      if (column === undefined) return node;
      const fork = new Fork<Entry>(column);
      this.#link(parent, row, fork);
      this.#link(fork, node.row, node);
      parent = fork;
    }
    const entry = this.#create(row);
    this.#link(parent, row, entry);
    this.#entries.push(entry);
    return entry;
  }

  /** Returns and removes the entries, the oldest first. */
  take(): Entry[] {
    const entries = this.#entries;
    this.#entries = [];
    this.#root = undefined;
    return entries;
  }

  #link(parent: Fork<Entry> | undefined, row: Row, node: Entry | Fork<Entry>): void {
    if (parent === undefined) this.#root = node;
    else parent.children.set(this.#idOf(row[parent.column] ?? null), node);
  }

  #differentColumn(one: Row, other: Row): number | undefined {
    for (const column of this.#columns) {
      const own = one[column] ?? null;
      const given = other[column] ?? null;
      if (!Object.is(own, given) && this.#idOf(own) !== this.#idOf(given)) return column;
    }
    return undefined;
  }
}

/** Whether the values are written the same. */
export function isIdentical(one: SqlValue, other: SqlValue): boolean {
  if (Object.is(one, other)) return true;
  if (one === null || other === null) return false;
  if (!Array.isArray(one) || !Array.isArray(other))
    return typeof one === "object" && identityId(one) === identityId(other);
  for (let index = 0; index < one.length; index++)
    if (!isIdentical(one[index] ?? null, other[index] ?? null)) return false;
  return one.length === other.length;
}
