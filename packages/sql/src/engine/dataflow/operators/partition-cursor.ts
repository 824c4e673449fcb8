/**
 * Gives a window function the sorted rows of one PARTITION BY group, as they are after a list of changes. It merges the
 * stored rows with the changes, whose weights add up: 1 inserts a row, and -1 retracts it. Rows are read from the store
 * only when they are requested.
 *
 * Position 0 is where the first change is. With the stored rows a, c, d and an inserted b, `at(-1)` is a, `at(0)` is b,
 * and `at(1)` is c.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { Change } from "../../../storage/stores/change-set.ts";
import type { OperatorStore, StoreEntry } from "../../../storage/stores/operator-store.ts";

export interface KeyedChange extends Change {
  readonly key: string;
}

/**
 * `states` has the state of each window function at this row. It is null if the row is new, or beyond a top-N's limit.
 */
export type StoredEntry = readonly [weight: number, states: Row | null, row: Row];

export interface PartitionEntry {
  readonly key: string;
  readonly row: Row;
  /** Rows have a unique key, so a weight above 1 is the same row on two paths. It counts once. */
  readonly weight: number;
  states: Row | null;
  readonly stored: StoredEntry | undefined;
}

export class PartitionCursor {
  /** The last change that has been read. The position of a deleted row is that of the row after it. */
  lastChange: { readonly position: number; readonly row: Row };
  /** The rows that the changes so far have deleted. */
  readonly deleted: PartitionEntry[] = [];
  readonly #store: OperatorStore;
  readonly #prefix: string;
  readonly #firstKey: string;
  readonly #changes: KeyedChange[];
  readonly #scan: Iterator<StoreEntry, void>;
  #nextStored: StoreEntry | undefined;
  readonly #ahead: PartitionEntry[] = [];
  /** The rows before position 0, the nearest first. The list ends with undefined at the partition's start. */
  readonly #behind: (PartitionEntry | undefined)[] = [];

  /** `changes` are in descending order. The cursor removes from that array each change that it reads. */
  constructor(store: OperatorStore, prefix: string, changes: KeyedChange[]) {
    const { key, row } = changes.at(-1) as KeyedChange;
    this.lastChange = { position: 0, row };
    this.#store = store;
    this.#prefix = prefix;
    this.#firstKey = key;
    this.#changes = changes;
    this.#scan = store.scan(key, prefix);
    this.#takeStored();
  }

  get readCount(): number {
    return this.#ahead.length + this.#behind.length;
  }

  at(position: number): PartitionEntry | undefined {
    if (position < 0) return this.#before(-position - 1);
    while (position >= this.#ahead.length && (this.#changes.length > 0 || this.#nextStored !== undefined))
      this.#readAhead();
    return this.#ahead[position];
  }

  #before(index: number): PartitionEntry | undefined {
    const behind = this.#behind;
    while (index >= behind.length) {
      const key = behind.length === 0 ? this.#firstKey : behind.at(-1)?.key;
      if (key === undefined) break;
      const found = this.#store.lastBefore(this.#prefix, key);
      behind.push(found && unchangedEntry(found));
    }
    return behind[index];
  }

  #readAhead(): void {
    const change = this.#changes.at(-1);
    const storedKey = this.#nextStored?.[0];
    if (change === undefined || (storedKey !== undefined && storedKey < change.key)) {
      this.#ahead.push(unchangedEntry(this.#takeStored() as StoreEntry));
      return;
    }
    const { key, row } = change;
    const stored = storedKey === key ? (this.#takeStored()?.[1] as StoredEntry) : undefined;
    let weight = stored?.[0] ?? 0;
    while (this.#changes.at(-1)?.key === key) weight += (this.#changes.pop() as KeyedChange).weight;
    this.lastChange = { position: this.#ahead.length, row };
    (weight > 0 ? this.#ahead : this.deleted).push({ key, row, weight, states: null, stored });
  }

  #takeStored(): StoreEntry | undefined {
    const taken = this.#nextStored;
    this.#nextStored = this.#scan.next().value ?? undefined;
    return taken;
  }
}

function unchangedEntry([key, value]: StoreEntry): PartitionEntry {
  const stored = value as StoredEntry;
  return { key, weight: stored[0], states: stored[1], row: stored[2], stored };
}
