/**
 * The input that an operator buffers until its next flush. The weights of identical rows add up, so an insertion and
 * its retraction cancel out.
 */
import type { Row } from "../../common/values/sql-value.ts";
import { estimateBytes } from "../../common/values/value-bytes.ts";
import { sortIncrementally } from "./incremental-sort.ts";
import { groupPrefix } from "./operator-store.ts";
import { identityId, isIdentical, RowMap } from "./row-map.ts";
import { keyOfColumns } from "./sort-keys.ts";

/** A positive weight inserts the row that many times, and a negative one retracts it. */
export interface Change {
  readonly row: Row;
  weight: number;
}

export interface ChangeGroup {
  /** Any row of the group. */
  readonly row: Row;
  /** Where the group is in a store. */
  readonly key: string;
  changes: Change[];
}

/** Up to this many changes are compared with each other, which costs less than a map. */
const fewChanges = 8;
const changesPerYield = 256;

export class ChangeSet {
  #changes: Change[] = [];

  get size(): number {
    return this.#changes.length;
  }

  /** Returns an operator's input, which adds each change to this set. `buffer` counts the memory of the changes. */
  input({ buffer }: { readonly buffer: (bytes: number) => void }): (row: Row, weight: number) => void {
    return (row, weight) => {
      this.#changes.push({ row, weight });
      buffer(estimateBytes(row));
    };
  }

  /** Returns and removes the changes. Without retractions, a row may occur several times. */
  take(): Change[] {
    const changes = this.#changes;
    this.#changes = [];
    return withoutCancelled(changes);
  }

  /**
   * Like `take`, but grouped by `columns`. The groups are in the order of a store's keys, so each page is visited once.
   */
  *takeGroups(
    columns: readonly number[],
    keyOf = (row: Row): string => groupPrefix(keyOfColumns(row, columns)),
  ): Generator<void, ChangeGroup[], undefined> {
    const byColumns = new RowMap<ChangeGroup>(columns, (row) => ({ row, key: keyOf(row), changes: [] }));
    const all = this.#changes;
    this.#changes = [];
    let hasRetractions = false;
    for (let index = 0; index < all.length; index++) {
      const change = all[index] as Change;
      hasRetractions ||= change.weight < 0;
      if ((index + 1) % changesPerYield === 0) yield;
      const group = byColumns.entryOf(change.row);
      // Most groups have one change, and `push` would reserve memory for 17.
      if (group.changes.length === 0) group.changes = [change];
      else group.changes.push(change);
    }
    const groups = yield* sortIncrementally(byColumns.take(), (group) => {
      if (hasRetractions) group.changes = withoutCancelled(group.changes);
      return group;
    });
    return hasRetractions ? groups.filter(({ changes }) => changes.length > 0) : groups;
  }

  /** Like `takeGroups`, for input in which most groups have one or two changes. Sorting then beats a hash table. */
  *takeSmallGroups(keyOf: (row: Row) => string): Generator<void, ChangeGroup[], undefined> {
    const all = this.#changes;
    this.#changes = [];
    const sorted = yield* sortIncrementally(
      all,
      (one): ChangeGroup => ({ row: one.row, key: keyOf(one.row), changes: [one] }),
    );
    const groups: ChangeGroup[] = [];
    for (let index = 0; index < sorted.length;) {
      const group = sorted[index++] as ChangeGroup;
      while (index < sorted.length && (sorted[index] as ChangeGroup).key === group.key)
        group.changes.push((sorted[index++] as ChangeGroup).changes[0] as Change);
      if (group.changes.length > 1) group.changes = withoutCancelled(group.changes);
      if (group.changes.length > 0 && groups.push(group) % changesPerYield === 0) yield;
    }
    return groups;
  }
}

function withoutCancelled(changes: Change[]): Change[] {
  return changes.some(({ weight }) => weight < 0) ? consolidate(changes) : changes;
}

/** Returns one change for each row whose weights do not cancel out. */
export function consolidate(changes: Change[]): Change[] {
  if (changes.length < 2) return changes;
  return (changes.length <= fewChanges ? sumsOfFew(changes) : sumsOfMany(changes)).filter(({ weight }) => weight !== 0);
}

function sumsOfFew(changes: readonly Change[]): Change[] {
  const sums: Change[] = [];
  for (const { row, weight } of changes) {
    const known = sums.find((sum) => isIdentical(sum.row, row));
    if (known === undefined) sums.push({ row, weight });
    else known.weight += weight;
  }
  return sums;
}

function sumsOfMany(changes: readonly Change[]): Change[] {
  const sums = new RowMap<Change>([...(changes[0] as Change).row.keys()], (row) => ({ row, weight: 0 }), identityId);
  for (const { row, weight } of changes) sums.entryOf(row).weight += weight;
  return sums.take();
}
