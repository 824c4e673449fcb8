/**
 * Reads a stored table within a transaction, by merging three layers. The transaction's own (pending) records hide the
 * *tail*, which is the topic's records that the table's copy has not applied yet. Both hide the rows of the copy.
 *
 * A row's key has three forms: its values, its *id* (the record's key bytes as Latin-1 text), and its sort key in the
 * store.
 */

import { partitionByKey } from "@samsa/client/internals";
import { mapIncrementally, runInSlices } from "../../common/parser/incremental-work.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../common/values/value-bytes.ts";
import type { StoredRecord } from "../../engine/topics/topic-records.ts";
import { indexPrefix, rowsPrefix } from "../../engine/views/task/result-indexes.ts";
import type { RangeRequest } from "../../engine/views/task/result-snapshot.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import { columnsWithRole, type DataSource, sortedKeyOf } from "../../language/sources/source.ts";
import { type KeyRange, mergeRanges } from "../../storage/stores/key-ranges.ts";
import type { StoreEntry } from "../../storage/stores/operator-store.ts";
import { afterAllKeys, nonNullKeys, sortKey } from "../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../reads/access/store-reader.ts";
import { flatMapInBatches } from "../reads/pull/execute-node.ts";
import { decodeRecordsToRows } from "../reads/pull/record-rows.ts";
import { withEventLoopYields } from "../reads/pull/time-slices.ts";
import type { OwnStore } from "../reads/views/common-epoch.ts";
import { type CurrentCopy, type CurrentRowsOptions, openCurrentCopy, withCurrentCopy } from "./current-copy.ts";
import { encodeKey } from "./insert-values.ts";
import { NewerRows, overlay } from "./newer-rows.ts";
import { LayerIndexes, layersOf } from "./pending-layers.ts";
import { keyIdOfRow, type PendingRecord } from "./pending-writes.ts";
import { rowNameOf } from "./row-locks.ts";
import { counterOf, highestNumber, keyDecoderOf, keyIdentifier } from "./table-records.ts";
import type { TailState } from "./table-tail.ts";

const keysPerRead = 2000;

const storeKeyOf = (key: Row): string => key.map(sortKey).join("");
const recordKeyNamesOf = (source: DataSource): string[] => columnsWithRole(source, "key").map(({ name }) => name);

/** Returns a function that picks the values of the record's key from a row. */
export function keyPickerOf(source: DataSource): (row: Row) => Row {
  const names = rowLayoutOf(source);
  const keyAt = recordKeyNamesOf(source).map((name) => names.indexOf(name));
  return (row) => keyAt.map((at) => row[at] ?? null);
}

/** Returns a function from the values of a record's key to the store's key, whose columns can have another order. */
function storeKeyConverter(source: DataSource): (key: Row) => string {
  const names = recordKeyNamesOf(source);
  const positions = sortedKeyOf(source).map((name) => names.indexOf(name));
  return (key) => storeKeyOf(positions.map((at) => key[at] ?? null));
}

/** Looks up rows. `keys` has the keys' values by their ids. Returns undefined if the rows must come from the topic. */
export function readStoredKeys(
  source: DataSource,
  keys: ReadonlyMap<string, Row>,
  options: CurrentRowsOptions,
): Promise<Row[] | undefined> {
  // This loop is synchronous, so it sees all rows of another commit or none.
  const take = ({ records, ends }: TailState) => {
    const [newer, stored]: [StoredRecord[], Row[]] = [[], []];
    for (const [id, key] of keys) {
      const record = options.pending?.latest.get(rowNameOf(source, id)) ?? records.get(id);
      if (record === undefined) stored.push(key);
      else newer.push(record);
    }
    return { newer, stored, partitions: ends.length };
  };
  return withCurrentCopy(source, options, take, async ({ store, taken: { newer, stored, partitions } }) => {
    const rows = await decode(source, newer, partitions, options);
    const keep = partitionKeeper(source, partitions, options);
    const storeKeys = stored.map(storeKeyConverter(source));
    for await (const entries of readPrefixes(store, { prefixes: storeKeys }, options))
      for (const entry of entries) rows.push(keep(store.rowOf(entry)));
    return rows;
  });
}

/** Beginnings of keys in an index of a store, or without `index` in its rows. */
export interface KeyPrefixes {
  readonly index?: number | undefined;
  readonly prefixes: readonly string[];
}

/** Yields the entries whose keys begin with one of the prefixes. */
export async function* readPrefixes(
  store: StoreReader,
  { index, prefixes }: KeyPrefixes,
  options: CurrentRowsOptions,
): AsyncGenerator<readonly StoreEntry[]> {
  const start = index === undefined ? rowsPrefix : indexPrefix(index);
  for (let first = 0; first < prefixes.length; first += keysPerRead) {
    const keys = prefixes.slice(first, first + keysPerRead).map((prefix) => start + prefix);
    yield* entriesOf(store, { index, ranges: mergeRanges(keys.map((key) => [key, key + afterAllKeys])) }, options);
  }
}

/** Opens the merged layers as a store. The cost grows with the tail, but not with the table or the transaction. */
export async function openCurrentStore(source: DataSource, options: CurrentRowsOptions): Promise<OwnStore | undefined> {
  const copy = await openCurrentCopy(source, options, ({ records, ends }) => ({ records: new Map(records), ends }));
  try {
    return copy && { ...(await withNewerRows(source, copy, options)), close: copy.close };
  } catch (error) {
    copy?.close();
    throw error;
  }
}

/** Closes the store afterwards. */
export async function* readAllRows(
  store: OwnStore,
  options: CurrentRowsOptions,
): AsyncGenerator<Row[], void, undefined> {
  try {
    for await (const entries of entriesOf(store, { ranges: [[rowsPrefix, rowsPrefix + afterAllKeys]] }, options)) {
      options.signal.throwIfAborted();
      yield entries.map((entry) => store.rowOf(entry));
    }
  } finally {
    store.close();
  }
}

/** The rows of a transaction's layers. */
const ownRows = new LayerIndexes<NewerRows>();

async function withNewerRows(
  source: DataSource,
  { store, taken }: CurrentCopy<{ readonly records: Map<string, StoredRecord>; readonly ends: readonly number[] }>,
  options: CurrentRowsOptions,
): Promise<StoreReader> {
  const { pending, kafka, signal } = options;
  const names = rowLayoutOf(source);
  const keyAt = sortedKeyOf(source).map((name) => names.indexOf(name));
  const keyOf = (row: Row): string => storeKeyOf(keyAt.map((at) => row[at] ?? null));
  const rowsOf = async (ids: Iterable<string>, records: readonly StoredRecord[]): Promise<NewerRows> => {
    const keys = await runInSlices(mapIncrementally(ids, storeKeyReader(source)), kafka.cluster.world.clock);
    const rows = await decode(source, records, taken.ends.length, options);
    // An aborted read ends early, without an error.
    signal.throwIfAborted();
    return new NewerRows(new Set(keys), rows, names, keyOf);
  };
  const isTruncated = pending?.truncationOf(source.topic) !== undefined;
  const layers: NewerRows[] = [];
  for (const layer of layersOf(source, pending)) {
    const { records } = layer;
    const idOf = ({ row }: PendingRecord): string => keyIdOfRow(row as string);
    layers.push(await ownRows.get(layer, source, "rows", () => rowsOf(records.map(idOf), records)));
  }
  if (!isTruncated) layers.push(await rowsOf(taken.records.keys(), [...taken.records.values()]));
  const keep = partitionKeeper(source, taken.ends.length, options);
  return overlay(layers, { store, isHidden: isTruncated, keyOf, keep });
}

/**
 * Returns the highest value of a serial column, including the numbers of deleted rows that this server has seen.
 * Returns undefined if the rows must come from the topic.
 */
export function readHighestNumber(
  source: DataSource,
  column: string,
  options: CurrentRowsOptions,
): Promise<bigint | undefined> {
  const { isReset } = counterOf(source, column);
  const take = ({ highest, counted, records, ends }: TailState) => {
    // After the counter's restart only the present rows count, but the tail and the copy can still have deleted rows.
    if (!isReset || counted.has(column)) return { highest, counted, newer: undefined };
    highest.set(column, 0n);
    return { highest, counted, newer: { records: new Map(records), ends } };
  };
  return withCurrentCopy(source, options, take, async (copy) => {
    const { highest, counted, newer } = copy.taken;
    if (newer === undefined && counted.has(column)) return highest.get(column);
    const committed = { ...options, pending: undefined };
    const store = newer ? await withNewerRows(source, { ...copy, taken: newer }, committed) : copy.store;
    const isKey = sortedKeyOf(source)[0] === column;
    const [first, end] = isKey ? nonNullKeys : ["", afterAllKeys];
    const request = { ranges: [[rowsPrefix + first, rowsPrefix + end] as const], isBackward: true };
    const at = rowLayoutOf(source).indexOf(column);
    for await (const entries of entriesOf(store, { ...request, count: isKey && !newer ? 1 : undefined }, options)) {
      highest.set(column, highestNumber([highest.get(column), ...entries.map((entry) => store.rowOf(entry)[at])]));
      if (isKey && entries.length > 0) break;
    }
    counted.add(column);
    return highest.get(column);
  });
}

function entriesOf(
  store: StoreReader,
  request: Partial<RangeRequest> & { readonly ranges: readonly KeyRange[] },
  { kafka }: CurrentRowsOptions,
): AsyncIterable<readonly StoreEntry[]> {
  const entries = store.read({ index: undefined, isBackward: false, count: undefined, ...request });
  return withEventLoopYields(entries, kafka.cluster.world.clock);
}

/** Decodes records to rows, and skips tombstones. Notes the rows that are not where their key's hash points. */
async function decode(
  source: DataSource,
  records: readonly StoredRecord[],
  partitions: number,
  options: CurrentRowsOptions,
): Promise<Row[]> {
  const idOf = keyIdentifier(source);
  const batches = flatMapInBatches(records, (record) => {
    const { key, partition, headers } = record;
    if (key !== null && partition >= 0 && partitionByKey(key, partitions) !== partition)
      options.keptPartitions?.set(rowNameOf(source, idOf(key, headers?.headers)), partition);
    return [record];
  });
  const paused = withEventLoopYields(batches, options.kafka.cluster.world.clock);
  const all: Row[] = [];
  for await (const rows of decodeRecordsToRows({ type: "read", source }, paused, options)) {
    options.memory.add(rows.length * entryBytes + estimateBytes(rows));
    all.push(...rows);
  }
  return all;
}

/** Returns a function that passes a row through, and notes its partition if that is not where its key's hash points. */
function partitionKeeper(
  source: DataSource,
  partitions: number,
  { keptPartitions }: CurrentRowsOptions,
): (row: Row) => Row {
  if (keptPartitions === undefined || partitions === 1) return (row) => row;
  const names = rowLayoutOf(source);
  const [pickKey, idOf] = [keyPickerOf(source), keyIdentifier(source)];
  return (row) => {
    const [key, partition] = [encodeKey(pickKey(row), source), row[names.indexOf("ROWPARTITION")] as number];
    if (key !== null && partitionByKey(key, partitions) !== partition)
      keptPartitions.set(rowNameOf(source, idOf(key)), partition);
    return row;
  };
}

/** Returns a function from a key's id to the store's key. An id that cannot be decoded gives a key of no row. */
export function storeKeyReader(source: DataSource): (id: string) => string {
  const read = keyDecoderOf(source);
  const convert = storeKeyConverter(source);
  return (id) => {
    try {
      return convert(read(id));
    } catch {
      return afterAllKeys;
    }
  };
}
