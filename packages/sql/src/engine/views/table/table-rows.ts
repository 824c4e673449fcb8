/**
 * How a stored table's copy keeps its rows. One store is both the result that SELECTs read, and the state of
 * `latestRowsOperator`, which turns records into changes. That operator needs a key's *versions*: its last record in
 * each partition. So `TableRows` converts between versions and entries. Beside the indexes, the store has:
 *
 *     key                      value
 *     0, the key's columns     a `TableEntry`: the current row, and any older versions
 *     3, the key's columns     the versions of a key whose last version is a deletion
 *     4                        the number of bad values at each position of a row
 *     5, the key's columns     nothing: a version of this key keeps a field for a later column (`kept-fields.ts`)
 *
 * A *bad value* did not fit its column, and is stored as NULL.
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { DecodeValue } from "../../../storage/stores/lsm/entry.ts";
import type { OperatorStore, StoreEntry } from "../../../storage/stores/operator-store.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import type { StoreLayout } from "../../../storage/stores/store-layout.ts";
import type { Version, VersionStore } from "../../dataflow/operators/latest-rows.ts";
import { rowsPrefix } from "../task/result-indexes.ts";
import { badPositionsOf, keptFieldsOf, unsupportedMark } from "./row-layout.ts";

/** Like the entry of a view, it begins with the timestamp and ends with the row, which `row-layout.ts` describes. */
export type TableEntry = readonly [timestamp: number, partition: number, older: readonly Version[] | null, row: Row];

const deletionsPrefix = "\x03";
const badCountsKey = "\x04";
const keptPrefix = "\x05";
const unsupportedCountsKey = "\x06";

/** The number of bad values, or of those that are unsupported, by their position in the rows. */
export const badCountsIn = (
  store: Pick<OperatorStore, "get">,
  kind: "all" | "unsupported" = "all",
): readonly number[] => (store.get(kind === "all" ? badCountsKey : unsupportedCountsKey) ?? []) as readonly number[];

/**
 * Decodes only these positions and the notes, and no older versions. An entry is valid until the next call.
 */
export function decoderOfColumns(positions: readonly number[]): DecodeValue {
  const isRead = Array.from({ length: Math.max(0, ...positions) + 1 }, (_, at) => positions.includes(at));
  const entry = newRow(4);
  let row = newRow(0);
  return (reader) => {
    reader.enterArray();
    entry[0] = reader.value();
    entry[1] = reader.value();
    reader.skipValue();
    const length = reader.enterArray();
    if (row.length !== length) entry[3] = row = newRow(length);
    for (let at = 0; at < length; at++)
      if (at === length - 1 || (at < isRead.length && isRead[at])) row[at] = reader.value();
      else reader.skipValue();
    return entry;
  };
}

export class TableRows implements VersionStore {
  /** Reads need the order of the keys. */
  readonly layout: StoreLayout = { isPacked: true, keyOf: sortKey };
  readonly #store: OperatorStore;
  readonly #hasOnePartition: () => boolean;
  /** Without deletions, a new key needs no second search. */
  #hasDeletions: boolean;

  constructor(store: OperatorStore, hasOnePartition: () => boolean) {
    this.#store = store;
    this.#hasOnePartition = hasOnePartition;
    this.#hasDeletions = store.scan(deletionsPrefix).next().done !== true;
  }

  get(key: string): Row | undefined {
    const entry = this.#store.get(key);
    if (!key.startsWith(rowsPrefix)) return entry;
    if (entry !== undefined) return versionsOf(entry);
    return this.#hasDeletions ? this.#store.get(deletionKeyOf(key)) : undefined;
  }

  put(given: string, value: Row | undefined): void {
    const [store, key] = [this.#store, given.startsWith(rowsPrefix) ? given : rowsPrefix + given.slice(1)];
    const versions = (value ?? []) as readonly Version[];
    const [partition = 0, timestamp = 0, row = null] = versions.at(-1) ?? [];
    const old = store.get(key) as TableEntry | undefined;
    const older = versions.length > 1 ? versions.slice(0, -1) : null;
    if (old !== undefined) this.#countBadValues(old[3], -1);
    if (row !== null) this.#countBadValues(row, 1);
    const keepsFields = versions.some(hasKeptFields);
    if (keepsFields || (old !== undefined && versionsOf(old).some(hasKeptFields)))
      store.write(keptPrefix + key.slice(1), keepsFields ? [true] : undefined);
    if (old !== undefined || row !== null)
      store.put(key, row === null ? undefined : [timestamp, partition, older, row]);
    // Only a record of another partition can be older than a deletion, and arrive after it.
    if (row === null && value !== undefined && !this.#hasOnePartition()) {
      this.#hasDeletions = true;
      store.write(deletionKeyOf(key), value);
    } else if (old === undefined && this.#hasDeletions && store.get(deletionKeyOf(key)) !== undefined)
      store.write(deletionKeyOf(key), undefined);
  }

  write(key: string, value: Row | undefined): void {
    this.#store.write(key, value);
  }

  /** Yields the rows from this key on, and then the deletions under their own keys, which `put` also takes. */
  *scan(first: string): Generator<StoreEntry, void, undefined> {
    const isOfRow = first.startsWith(rowsPrefix);
    if (isOfRow) for (const [key, entry] of this.#store.scan(first, rowsPrefix)) yield [key, versionsOf(entry)];
    yield* this.#store.scan(isOfRow ? deletionsPrefix : first, deletionsPrefix);
  }

  /** Yields the keys from `first` on whose rows may keep a field. */
  *keysWithKeptFields(first: string): Generator<string, void, undefined> {
    for (const [key] of this.#store.scan(keptPrefix + first.slice(1), keptPrefix)) yield rowsPrefix + key.slice(1);
  }

  #countBadValues(row: Row, change: 1 | -1): void {
    const bad = badPositionsOf(row);
    if (!bad?.length) return;
    for (const key of bad.includes(unsupportedMark) ? [badCountsKey, unsupportedCountsKey] : [badCountsKey]) {
      const before = (this.#store.get(key) ?? []) as readonly number[];
      const length = Math.max(before.length, row.length);
      const counts = Array.from({ length }, (_, at) => (before[at] ?? 0) + (bad.includes(at) ? change : 0));
      this.#store.write(key, counts.some(Boolean) ? counts : undefined);
    }
  }
}

const hasKeptFields = ([, , row]: Version): boolean => row !== null && Boolean(keptFieldsOf(row)?.length);

const deletionKeyOf = (key: string): string => deletionsPrefix + key.slice(1);

function versionsOf(entry: Row): readonly Version[] {
  const [timestamp, partition, older, row] = entry as TableEntry;
  return older === null ? [[partition, timestamp, row]] : [...older, [partition, timestamp, row]];
}
