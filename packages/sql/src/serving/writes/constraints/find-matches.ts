/**
 * Finds the rows of a table that have given values of a constraint's columns, including the transaction's uncommitted
 * (pending) rows. It reads by the primary key if the values contain it, else by an index, and else scans the table.
 */

import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { hasIrreproducibleKeyBytes } from "../../../engine/records/source-keys.ts";
import { indexPrefix } from "../../../engine/views/task/result-indexes.ts";
import { ViewTaskMoved } from "../../../engine/views/task/result-snapshot.ts";
import { keyOfColumns, type RowKey, termOfText } from "../../../language/postgresql/constraints/row-keys.ts";
import { isCitext } from "../../../language/postgresql/expressions/types.ts";
import { columnsWithRole, type DataSource, type IndexColumn, sortedKeyOf } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";
import { ascending, orderedKey } from "../../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../../reads/access/store-reader.ts";
import { hasCaselessKey, idFolderOf, idOfKey } from "../caseless-keys.ts";
import { type CurrentRowsOptions, hasCurrentCopy } from "../current-copy.ts";
import { readCurrentRows } from "../current-rows.ts";
import { ReadOutdated } from "../retry-write.ts";
import { rowNameOf } from "../row-locks.ts";
import { type KeyPrefixes, keyPickerOf, openCurrentStore, readPrefixes } from "../stored-rows.ts";
import { keyDecoderOf } from "../table-records.ts";
import { type KeyValues, type MatchesRequest, textOfRow } from "./claims.ts";
import { findPendingMatches } from "./pending-matches.ts";

export async function* findMatches({ key, values }: MatchesRequest, options: CurrentRowsOptions): AsyncGenerator<Row> {
  try {
    for await (const rows of values.size > 0 ? readCandidates(key, values, options) : [])
      for (const row of rows) if (values.has(textOfRow(key, row) ?? "")) yield row;
  } catch (error) {
    throw error instanceof ViewTaskMoved ? new ReadOutdated() : error;
  }
  // An aborted read ends early, without an error.
  options.signal.throwIfAborted();
}

async function* readCandidates(
  key: RowKey,
  values: KeyValues,
  options: CurrentRowsOptions,
): AsyncGenerator<readonly Row[]> {
  const { source } = key;
  const { pending } = options;
  const keys = primaryKeysOf(key, values);
  if (keys !== undefined) return yield* readCurrentRows(source, await withAllSpellings(source, keys, options), options);
  if (hasIrreproducibleKeyBytes(source)) return yield* readCurrentRows(source, undefined, options);
  // The transaction's rows are searched separately, because they have an index for each constraint.
  const own = pending?.sources.has(source.topic) ? pending : undefined;
  const pickKey = keyPickerOf(source);
  const isCurrent = (row: Row): boolean => !own?.latest.has(rowNameOf(source, idOfKey(pickKey(row), source)));
  if (own?.truncationOf(source.topic) === undefined)
    for await (const rows of readCommittedCandidates(key, values, { ...options, pending: undefined }))
      yield rows.filter((row) => values.has(textOfRow(key, row) ?? "") && isCurrent(row));
  if (own !== undefined) yield* findPendingMatches(key, values, own, options);
}

async function* readCommittedCandidates(
  key: RowKey,
  values: KeyValues,
  options: CurrentRowsOptions,
): AsyncGenerator<readonly Row[]> {
  const { source } = key;
  const store = hasCurrentCopy(source) ? await openCurrentStore(source, options) : undefined;
  if (store === undefined) return yield* readCurrentRows(source, undefined, options);
  try {
    const chosen = (await findByTerms(key, values, store, options)) ?? choosePrefixes(key, values, store);
    for await (const entries of readDistinct(store, chosen, options)) yield entries.map((entry) => store.rowOf(entry));
  } finally {
    store.close();
  }
}

/** For a `citext` key, returns the keys in every spelling that a committed or pending row can have. */
export async function withAllSpellings(
  source: DataSource,
  keys: readonly Row[],
  options: CurrentRowsOptions,
): Promise<readonly Row[]> {
  if (!hasCaselessKey(source)) return keys;
  const { pending, tables } = options;
  const [read, fold, pickKey] = [keyDecoderOf(source), idFolderOf(source), keyPickerOf(source)];
  const folded = new Set(keys.map((key) => fold(idOfKey(key, source))));
  const ids = new Set([...folded, ...(isUncommitted(source) ? [] : await tables.spellings(source, folded, options))]);
  if (pending?.sources.has(source.topic)) {
    const names = columnsWithRole(source, "key").map(({ name }) => name);
    const key = keyOfColumns(source, names);
    const values = new Map(keys.map((each) => [key.textOf(each), each]));
    for await (const rows of findPendingMatches(key, values, pending, options))
      for (const row of rows) ids.add(idOfKey(pickKey(row), source));
  }
  return Array.from(ids, (id) => read(id));
}

/** Reads each entry once, even if several values have the same prefix. */
async function* readDistinct(
  store: StoreReader,
  { index, prefixes }: KeyPrefixes,
  options: CurrentRowsOptions,
): AsyncGenerator<readonly StoreEntry[]> {
  for await (const entries of readPrefixes(store, { index, prefixes: [...new Set(prefixes)].sort() }, options)) {
    options.signal.throwIfAborted();
    yield entries;
  }
}

/**
 * Returns the keys of the candidate rows, or undefined unless the store has an index of this constraint's
 * *terms*. A term encodes a row's values of the constraint, and an entry's key is the index's prefix, the term and the
 * row's key.
 */
async function findByTerms(
  key: RowKey,
  values: KeyValues,
  store: StoreReader,
  options: CurrentRowsOptions,
): Promise<KeyPrefixes | undefined> {
  const index = store.indexes.find(({ term }) => term?.keyId === key.id);
  if (index === undefined) return undefined;
  const rowKeys = [...(store.unindexedKeys?.() ?? [])];
  const terms = { index: index.id, prefixes: Array.from(values.keys(), termOfText) };
  const start = indexPrefix(index.id).length;
  // A term ends with its only zero byte, and the row's key follows.
  for await (const entries of readDistinct(store, terms, options))
    for (const [entryKey] of entries) rowKeys.push(entryKey.slice(entryKey.indexOf("\0", start) + 1));
  return { prefixes: rowKeys };
}

/** Undefined unless the values give the whole PRIMARY KEY. */
function primaryKeysOf({ source, parts }: RowKey, values: KeyValues): Row[] | undefined {
  const columns = columnsWithRole(source, "key");
  const isFound = ({ isExact, type }: RowKey["parts"][number]): boolean =>
    isExact || (hasCaselessKey(source) && isCitext(type));
  const positions = columns.map((column) => parts.findIndex((part) => part.column === column && isFound(part)));
  if (positions.includes(-1)) return undefined;
  // The other side of a foreign key can have a wider integer.
  const fit = (value: SqlValue, at: number): SqlValue =>
    typeof value === "bigint" && columns[at]?.type.kind === "INT" ? Number(value) : value;
  return Array.from(values.values(), (each) => positions.map((position, at) => fit(each[position] ?? null, at)));
}

/** Chooses the key or index that begins with most of the constraint's columns. If none does, all rows are read. */
function choosePrefixes({ source, parts }: RowKey, values: KeyValues, { indexes }: StoreReader): KeyPrefixes {
  const positionOf = ({ name }: IndexColumn): number =>
    parts.findIndex((part) => part.isExact && part.column?.name === name);
  const ofKey = { id: undefined, columns: sortedKeyOf(source).map((name) => ({ name, ...ascending })) };
  const { id, columns } = [
    ofKey,
    ...indexes.filter(({ search, columns }) => !search && !columns.some((each) => each.collation?.isLoose)),
  ]
    .map((each) => {
      const end = each.columns.findIndex((column) => positionOf(column) < 0);
      return { id: each.id, columns: end < 0 ? each.columns : each.columns.slice(0, end) };
    })
    .reduce((best, each) => (each.columns.length > best.columns.length ? each : best));
  const startOf = (each: Row): string =>
    columns.map((column) => orderedKey(each[positionOf(column)] ?? null, column)).join("");
  return { index: id, prefixes: Array.from(values.values(), startOf) };
}
