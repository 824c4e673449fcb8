/**
 * Turns the records of a table's topic into changes: a record retracts the previous row of its key (weight -1), and
 * inserts its own row (weight 1).
 *
 * Producers with different partitioners write one key to several partitions. So the store keeps a key's last record
 * from each partition, as a *version*. The version with the greatest timestamp is the current row, in whatever order
 * the partitions are read. A TRUNCATE removes all versions of its own partition, and the older versions of the others.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { Backlog } from "../../../storage/stores/backlog.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { groupPrefix, type OperatorStore } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import type { ChangeContext, ChangeOperator, Emit, Work } from "./operator.ts";

/** A record without a key is a TRUNCATE, and one without a row a deletion. `unchanged` columns keep their values. */
export type TableRecord = readonly [
  key: Row | null,
  partition: number,
  timestamp: number,
  row: Row | null,
  unchanged: readonly number[],
];

export type Version = readonly [partition: number, timestamp: number, row: Row | null];

/** The value of a key is its versions, the oldest first. */
export type VersionStore = Pick<OperatorStore, "layout" | "get" | "put" | "write" | "scan">;

export interface LatestRowsOptions {
  readonly table: string;
  /** False if each key has one partition, so that no older record can follow its deletion. */
  readonly keepsDeletions: boolean;
  /** Stores the rest of a TRUNCATE that does not fit into one transaction. */
  readonly backlog?: Backlog | undefined;
  /** Takes the `unchanged` values from the previous row. A negative number among them stands for no column. */
  readonly withUnchanged?: (row: Row, unchanged: readonly number[], previous: Row | null) => Row;
}

/** The rows before `firstKey` are done. */
type Truncation = readonly [partition: number, timestamp: number, firstKey: string];

/** All rows are one group, so that TRUNCATE finds them. */
const rowsPrefix = groupPrefix("");
export const truncateKey: string = groupPrefix("truncate");
/**
 * What a truncated row costs of the transaction's budget. Removing it also changes the indexes and the undo log, while
 * the other stored tables of the task wait.
 */
const resultsPerTruncatedRow = 25;

export function latestRowsOperator(
  { table, keepsDeletions, backlog, withUnchanged = withSamePositions }: LatestRowsOptions,
  context: Omit<ChangeContext, "store"> & { readonly store: VersionStore },
): ChangeOperator {
  const { emit, origin, store, report } = context;
  const { layout } = store;
  const records = new ChangeSet();

  function keyOf(values: Row): string {
    if (!layout.isPacked) return rowsPrefix + sortKey(values);
    let key = rowsPrefix;
    for (const value of values) key += layout.keyOf(value);
    return key;
  }

  function replace(key: string, before: readonly Version[], after: readonly Version[]): void {
    const [old, row] = [currentRow(before), currentRow(after)];
    store.put(key, after.length > 0 && (row !== null || keepsDeletions) ? after : undefined);
    if (isIdentical(old, row)) return;
    if (old !== null) emit(old, -1);
    if (row === null) return;
    origin.timestamp = (after.at(-1) as Version)[1];
    emit(row, 1);
    origin.timestamp = -1;
  }

  function completed(row: Row, unchanged: readonly number[], previous: Row | null): Row {
    if (previous === null && unchanged.some((index) => index >= 0))
      report(
        `reading ${table}`,
        "A change event omits an unchanged large value that no earlier row has, so it is NULL.",
        1,
      );
    return withUnchanged(row, unchanged, previous);
  }

  /** Returns the rest if the transaction is full. */
  function* truncate(job: Row): Generator<void, Truncation | undefined, undefined> {
    const [partition, timestamp, firstKey] = job as Truncation;
    for (const [key, value] of store.scan(firstKey, rowsPrefix)) {
      if (backlog?.mustDefer) return [partition, timestamp, key];
      backlog?.countResults(resultsPerTruncatedRow);
      const versions = value as readonly Version[];
      replace(
        key,
        versions,
        versions.filter((version) => version[0] !== partition && version[1] >= timestamp),
      );
      yield;
    }
    return undefined;
  }

  /** The sort is stable, so the records of one key keep their order. */
  function* apply(batch: readonly TableRecord[]): Work {
    const withKey = (record: TableRecord) => ({ key: keyOf(record[0] as Row), record });
    for (const { key, record } of layout.isPacked ? yield* sortIncrementally(batch, withKey) : batch.map(withKey)) {
      const [, partition, timestamp, given, unchanged] = record;
      const before = (store.get(key) ?? []) as readonly Version[];
      const row = given === null || unchanged.length === 0 ? given : completed(given, unchanged, currentRow(before));
      const after: Version[] = [[partition, timestamp, row]];
      for (const version of before) if (version[0] !== partition) after.push(version);
      if (after.length > 1) after.sort((one, other) => one[1] - other[1] || one[0] - other[0]);
      yield replace(key, before, after);
    }
  }
  const buffer = records.input(context);
  const add: Emit = (record, weight) => {
    buffer(record, weight);
    // The task flushes before it reads on, so no record overtakes the backlog.
    if (backlog !== undefined && record[0] === null) context.buffer(Number.POSITIVE_INFINITY);
  };
  return {
    inputs: [add],
    *flush() {
      if (backlog !== undefined) yield* backlog.resume(truncate);
      const [changes, batch] = [records.take(), [] as TableRecord[]];
      if (changes.length === 0) return;
      let truncated = store.get(truncateKey) as Version | undefined;
      for (const { row } of changes) {
        const [values, partition, timestamp] = row as TableRecord;
        if (values === null) {
          yield* apply(batch.splice(0));
          if (truncated === undefined || timestamp > truncated[1]) truncated = [partition, timestamp, null];
          store.write(truncateKey, truncated);
          const rest = yield* truncate([partition, timestamp, rowsPrefix] satisfies Truncation);
          if (rest !== undefined) backlog?.add(rest);
        } else if (truncated === undefined || partition === truncated[0] || timestamp >= truncated[1])
          batch.push(row as TableRecord);
      }
      yield* apply(batch);
    },
  };
}

function withSamePositions(row: Row, unchanged: readonly number[], previous: Row | null): Row {
  return row.map((value, index) => (unchanged.includes(index) ? (previous?.[index] ?? null) : value));
}

function currentRow(versions: readonly Version[]): Row | null {
  return versions.at(-1)?.[2] ?? null;
}
