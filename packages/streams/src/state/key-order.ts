/**
 * The keys of a table sorted by their bytes, both all together and by group. Keys are sorted only on request, and then
 * only the new ones.
 */

import { SortedKeys } from "../stores/memory/sorted-keys.ts";
import type { KeyPrefixLengthFunction, KeyRange } from "../stores/rows.ts";
import type { RowHashTable } from "./row-table.ts";

/** Keys are latin1 strings here. */
export class SortedKeyIndex {
  readonly #table: RowHashTable;
  readonly #groupBytes: KeyPrefixLengthFunction;
  readonly #groups = new Map<string, SortedKeys>();
  /** The number of the table's entries that are already in `#groups`. */
  #grouped = 0;
  #all = new SortedKeys();
  /** The number of the table's entries that are already in `#all`. */
  #sorted = 0;

  constructor(table: RowHashTable, groupBytes: KeyPrefixLengthFunction) {
    this.#table = table;
    this.#groupBytes = groupBytes;
  }

  /** Returns the keys in the group of the key `group`, without deleted ones: a busy group has mostly those. */
  inGroup(group: Buffer, range: KeyRange): Iterable<string> {
    return this.#groupOf(group)?.range(textsOf(range)) ?? [];
  }

  /** Like `inGroup`, for at most `countMax` keys in ascending order. */
  firstInGroup(first: Buffer, last: Buffer, countMax: number): string[] {
    return this.#groupOf(first)?.between(first.toString("latin1"), last.toString("latin1"), countMax) ?? [];
  }

  #groupOf(key: Buffer): SortedKeys | undefined {
    for (; this.#grouped < this.#table.count; this.#grouped++)
      if (!this.#table.isDeletion(this.#grouped)) this.#updateGroup(this.#grouped);
    return this.#groups.get(key.toString("latin1", 0, this.#groupBytes(key)));
  }

  /** Returns the keys of all groups. */
  range(range: KeyRange): Iterable<string> {
    for (; this.#sorted < this.#table.count; this.#sorted++)
      this.#all.add(this.#table.keyOf(this.#sorted).toString("latin1"));
    return this.#all.range(textsOf(range));
  }

  /** Must be called when an entry has lost or regained its row. */
  toggled(entry: number): void {
    if (entry < this.#grouped) this.#updateGroup(entry);
  }

  /** Must be called when keys were removed from the table. */
  forget(): void {
    this.#groups.clear();
    this.#grouped = 0;
    this.#all = new SortedKeys();
    this.#sorted = 0;
  }

  #updateGroup(entry: number): void {
    const key = this.#table.keyOf(entry);
    const id = key.toString("latin1");
    const name = id.slice(0, this.#groupBytes(key));
    let keys = this.#groups.get(name);
    if (keys === undefined) {
      keys = new SortedKeys();
      this.#groups.set(name, keys);
    }
    if (this.#table.isDeletion(entry)) keys.delete(id);
    else keys.add(id);
  }
}

function textsOf({ from, to, isReversed }: KeyRange) {
  return { from: from?.toString("latin1"), to: to?.toString("latin1"), isReversed };
}
