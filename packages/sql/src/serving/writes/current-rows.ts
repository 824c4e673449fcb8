/**
 * Reads the rows of a stream or table as a transaction sees them: the committed rows, overlaid with the transaction's
 * own pending records and *loads* (a large COPY or a truncation). The committed rows come from the table's copy, from
 * the server's cache of the topic, or else from the topic. With `keys`, only these rows are looked up.
 */

import { coversEnds } from "@samsa/client/internals";
import { mapIncrementally, runInSlices } from "../../common/parser/incremental-work.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { hasIrreproducibleKeyBytes } from "../../engine/records/source-keys.ts";
import { readTopicRecords, type StoredRecord } from "../../engine/topics/topic-records.ts";
import type { ReadNode } from "../../language/planning/plan-nodes.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { isUncommitted } from "../../language/sources/uncommitted-tables.ts";
import { flatMapInBatches, type RowBatches } from "../reads/pull/execute-node.ts";
import { type PackedRecord, unpackRecord } from "../reads/pull/latest-records.ts";
import { decodeRecordsToRows } from "../reads/pull/record-rows.ts";
import { withEventLoopYields } from "../reads/pull/time-slices.ts";
import { type CurrentRowsOptions, hasCurrentCopy } from "./current-copy.ts";
import { encodeKey } from "./insert-values.ts";
import { type KeptPartitions, keyIdOfRow, type PendingWrites } from "./pending-writes.ts";
import { rowNameOf } from "./row-locks.ts";
import { openCurrentStore, readAllRows, readStoredKeys } from "./stored-rows.ts";
import { keyIdentifier } from "./table-records.ts";

export async function* readCurrentRows(
  source: DataSource,
  keys: readonly Row[] | undefined,
  options: CurrentRowsOptions,
): RowBatches {
  const { kafka, pending } = options;
  const { clock } = kafka.cluster.world;
  const ids = new Map<string, Row>();
  if (source.kind === "TABLE" && keys !== undefined && !hasIrreproducibleKeyBytes(source)) {
    const idOf = keyIdentifier(source);
    const encoding = mapIncrementally(keys, (values) => {
      const key = encodeKey(values, source);
      if (key !== null) ids.set(idOf(key), values);
    });
    await runInSlices(encoding, clock);
  }
  const isLookup = keys !== undefined;
  // In a table that owns its topic, a load cannot have the key of an existing row, so its rows are streamed separately.
  const readsLoadsApart =
    source.kind === "TABLE" && !hasIrreproducibleKeyBytes(source) && (isLookup || source.ownsTopic);
  if (readsLoadsApart && pending?.loadsOf(source.topic).length)
    yield* readLoads(source, pending, isLookup ? ids : undefined, options);
  const truncation = pending?.truncationOf(source.topic);
  const hasCopy = truncation === undefined && hasCurrentCopy(source);
  const stored = isLookup && hasCopy ? await readStoredKeys(source, ids, options) : undefined;
  if (stored !== undefined) return yield* flatMapInBatches(stored, (row) => [row]);
  const isAfterLoad = !isLookup && readsLoadsApart && pending?.loadsOf(source.topic).length;
  const store = isAfterLoad && hasCopy ? await openCurrentStore(source, options) : undefined;
  if (store !== undefined) return yield* readAllRows(store, options);
  const ends = options.ownEnds?.get(source.topic);
  const isEmptied = truncation !== undefined || isUncommitted(source);
  const cached = isEmptied ? new Map<string, PackedRecord>() : await readCachedRecords(source, options);
  const ranges = ends && new Map(ends.map((end, partition) => [partition, { start: 0, end }]));
  const positions = new Map([[source.topic, { last: Number.POSITIVE_INFINITY, ranges }]]);
  const node: ReadNode = { type: "read", source };
  if (cached !== undefined && isLookup && !hasIrreproducibleKeyBytes(source)) {
    // This loop is synchronous, so it sees all rows of another commit or none.
    const found = Array.from(ids.keys(), (id) => pending?.latest.get(rowNameOf(source, id)) ?? cached.get(id));
    const batches = flatMapInBatches(found, (record) =>
      record === undefined ? [] : ["source" in record ? record : unpackRecord(record)],
    );
    return yield* decodeRecordsToRows(node, withEventLoopYields(batches, clock), options);
  }
  async function* records(): AsyncGenerator<readonly StoredRecord[]> {
    if (cached !== undefined) yield* flatMapInBatches([...cached.values()], (packed) => [unpackRecord(packed)]);
    else yield* readTopicRecords(kafka, positions, { ...options, endsWithLast: true });
    if (pending === undefined) return;
    if (readsLoadsApart) yield [...pending.currentRecordsOf(source.topic)];
    else yield* pending.recordsOf(source.topic);
  }
  yield* decodeRecordsToRows(node, withEventLoopYields(records(), clock), {
    ...options,
    keys: (readsLoadsApart && isLookup ? [...ids.values()] : keys)?.map((values) => ({ values, condition: "" })),
  });
}

/** The latest committed record of each key. Undefined if they must come from the topic. */
async function readCachedRecords(
  source: DataSource,
  options: CurrentRowsOptions,
): Promise<ReadonlyMap<string, PackedRecord> | undefined> {
  const table = source.kind === "TABLE" ? await options.tables.current(source, options) : undefined;
  const ends = options.ownEnds?.get(source.topic);
  return ends === undefined || coversEnds(ends, table?.ends) ? table?.latest?.items : undefined;
}

/** Returns the partitions of rows that are not where their key's hash points. The first call reads the whole topic. */
export async function keptPartitionsInTopic(source: DataSource, options: CurrentRowsOptions): Promise<KeptPartitions> {
  const byId = (await options.tables.current(source, options)).keptPartitions?.items;
  return { size: byId?.size ?? 0, get: (row) => byId?.get(keyIdOfRow(row)) };
}

/** Yields the rows of the transaction's loads, and removes the keys that it has found from `ids`. */
async function* readLoads(
  source: DataSource,
  pending: PendingWrites,
  ids: Map<string, Row> | undefined,
  options: CurrentRowsOptions,
): RowBatches {
  const found: string[] = [];
  async function* records(): AsyncGenerator<readonly StoredRecord[]> {
    for await (const batch of pending.loadedRecordsOf(source, ids)) {
      options.signal.throwIfAborted();
      for (const { key } of ids ? batch : []) found.push(key?.toString("latin1") ?? "");
      yield batch;
    }
  }
  // Without `ids` the table is decoded as a stream, whose rows are not collected by their keys.
  yield* decodeRecordsToRows(
    { type: "read", source: ids ? source : { ...source, kind: "STREAM" } },
    records(),
    options,
  );
  for (const id of found) ids?.delete(id);
}
