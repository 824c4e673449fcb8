/** Decodes the records of a topic into the current rows of its stream or table, for a SELECT without a store. */

import { messageOf } from "@samsa/env";
import { toBufferView } from "@samsa/values";
import { isSameValue } from "../../../common/values/comparing.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import type { SerializedKey } from "../../../engine/records/flow.ts";
import type { ProcessingLog } from "../../../engine/records/graph-context.ts";
import { createKeyReader } from "../../../engine/records/key-writer.ts";
import { observeScales } from "../../../engine/records/record-scales.ts";
import { RowFailures } from "../../../engine/records/row-failures.ts";
import { keyWithoutWindow, loadRecordSchemas, serializedKeyType } from "../../../engine/records/row-reader.ts";
import {
  isRowDeletedByTruncate,
  keylessRowWarning,
  type PartitionAndTimestamp,
  type RowChange,
  SourceChangeDecoder,
  unreadableRecordError,
} from "../../../engine/records/source-changes.ts";
import {
  createKeyNormalizer,
  hasIrreproducibleKeyBytes,
  sourceKeyFormatAndColumns,
} from "../../../engine/records/source-keys.ts";
import type { StoredRecord } from "../../../engine/topics/topic-records.ts";
import type { ReadNode } from "../../../language/planning/plan-nodes.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { flatMapInBatches, type RowBatches } from "./execute-node.ts";
import type { HashRange } from "./hash-range.ts";
import type { NeededKeys } from "./key-lookup.ts";
import { LatestByKey, type PackedRecord, packedBytes, packRecord, unpackRecord } from "./latest-records.ts";

type Batches = AsyncIterable<readonly StoredRecord[]> | Iterable<readonly StoredRecord[]>;

export interface RecordRowsOptions {
  readonly log: ProcessingLog;
  readonly memory: MemoryAccount;
  /** The keys that the query needs; undefined for all. A table's other rows need no memory. */
  readonly keys?: NeededKeys;
  /** Only the rows of these keys are returned. */
  readonly share?: HashRange;
  /** Called before the rows are returned, if a row has taken an unchanged large value from its previous version. */
  readonly checkCompaction?: (topic: string) => Promise<void>;
}

type PositionedRow = PartitionAndTimestamp & { readonly row: Row };

/**
 * For a table, returns only the latest row of each key, unless the key is deleted. Each row ends with the scales of
 * `scaledColumnsOf`.
 */
export async function* decodeRecordsToRows(node: ReadNode, records: Batches, options: RecordRowsOptions): RowBatches {
  const { source } = node;
  if (source.kind === "TABLE" && hasIrreproducibleKeyBytes(source)) {
    yield* flatMapInBatches(await latestRows(node, records, options), ({ row }) => [row]);
    return;
  }
  const changesOf = changeReader(node, options.log);
  // Only the latest record of each key is decoded.
  const batches =
    source.kind === "TABLE"
      ? flatMapInBatches((await collectLatestRecords(source, records, options)).take(), (packed) => [
          unpackRecord(packed),
        ])
      : records;
  for await (const batch of batches) {
    const rows: Row[] = [];
    await changesOf(batch, (change) => {
      if (change !== "truncate" && change.row !== null) rows.push(change.row);
    });
    yield rows;
  }
}

function changeReader(
  node: ReadNode,
  log: ProcessingLog,
  previous?: (key: SerializedKey) => Row | undefined,
  failures?: RowFailures,
): (
  batch: readonly StoredRecord[],
  apply: (change: RowChange, position: PartitionAndTimestamp) => void,
) => Promise<void> {
  const { source, scales, begin } = observeScales(node.source);
  // `collectLatestRecords` has checked the keys of a table.
  const changes = new SourceChangeDecoder(
    { ...node, source, salvages: node.mayNeedRow !== undefined },
    log,
    node.source.kind === "TABLE",
  );
  const keys = serializedKeyType(node.source.window);
  return async (batch, apply) => {
    for (const stored of batch) {
      const { value, timestamp } = stored;
      const headers = stored.headers?.headers ?? [];
      const preparing = loadRecordSchemas(node.source, { key: stored.key, value, headers });
      if (preparing !== undefined) await preparing;
      failures?.nextRecord(node.source, { key: stored.key, value, headers });
      let key: SerializedKey | null;
      try {
        key = stored.key === null ? null : keys.decode(stored.key);
      } catch (error) {
        log(unreadableRecordError(node.source.topic, messageOf(error), stored));
        continue;
      }
      const timeMs = changes.timeOf({ key, value, timestamp, headers });
      begin(value);
      const change =
        timeMs < 0
          ? undefined
          : changes.changeOf({ key, value, timestamp: node.time ? timeMs : timestamp, headers }, stored, previous);
      if (scales.length > 0 && typeof change === "object" && change.row !== null)
        apply({ key: change.key, row: [...change.row, ...scales] }, stored);
      else if (change !== undefined) apply(change, stored);
    }
  };
}

/** For keys that are only known after decoding. A row may also depend on its previous version. */
async function latestRows(
  node: ReadNode,
  records: Batches,
  { log, memory, keys: neededKeys, share, checkCompaction }: RecordRowsOptions,
): Promise<Iterable<PositionedRow>> {
  const latest = new LatestByKey<PositionedRow>(
    node.source.name,
    memory,
    ({ row }) => entryBytes + estimateBytes(row),
    share,
  );
  const isNeeded = keyFilterOf(node.source, neededKeys);
  const keys = serializedKeyType(node.source.window);
  const textOf = (key: SerializedKey): string => latin1(keys.encode(key));
  let usesPreviousRow = false;
  const previousRowOf = (key: SerializedKey): Row | undefined => {
    const previous = latest.items.get(textOf(key))?.row;
    usesPreviousRow ||= previous !== undefined;
    return previous;
  };
  const failures = new RowFailures(log);
  const changesOf = changeReader(node, failures.note, previousRowOf, failures);
  const truncate = (position: PartitionAndTimestamp): void => {
    for (const [key, each] of latest.items) if (isRowDeletedByTruncate(each, position)) latest.set(key, null);
    if (latest.items.size === 0) return;
    const reason = `The table was truncated. Rows of other partitions with the same timestamp remain: ${latest.items.size}.`;
    log({ doing: `reading a record of ${node.source.topic}`, reason });
  };
  for await (const batch of records)
    await changesOf(batch, (change, { partition, timestamp }) => {
      if (change === "truncate") truncate({ partition, timestamp });
      else if (change.key !== null && isNeeded(change.key))
        latest.set(textOf(change.key), change.row && { row: change.row, partition, timestamp });
    });
  failures.report();
  if (usesPreviousRow) await checkCompaction?.(node.source.topic);
  return latest.take();
}

export async function collectLatestRecords(
  source: DataSource,
  records: Batches,
  { log, memory, keys: neededKeys, share }: RecordRowsOptions,
  latest: LatestByKey<PackedRecord> = new LatestByKey(source.name, memory, packedBytes, share),
): Promise<LatestByKey<PackedRecord>> {
  const isNeeded = keyFilterOf(source, neededKeys);
  // Equal keys get the same bytes, however they were serialized.
  const [keys, normalize] = [serializedKeyType(source.window), createKeyNormalizer(source)];
  const report = (reason: string): void => log({ doing: `reading a record of ${source.topic}`, reason });
  const update = (record: StoredRecord, bytes: Buffer): void => {
    const given = keys.decode(bytes);
    const key = normalize?.(given, record.headers?.headers ?? [], report) ?? given;
    if (isNeeded(key)) latest.set(latin1(keys.encode(key)), record.value && packRecord(record, bytes, record.value));
  };
  for await (const batch of records)
    for (const record of batch)
      if (record.key !== null) update(record, record.key);
      else if (record.value !== null) log(unreadableRecordError(source.topic, keylessRowWarning, record));
  return latest;
}

const latin1 = (bytes: string | Uint8Array): string => toBufferView(bytes as Uint8Array).toString("latin1");

/** A key that cannot be read passes, because the reader of its row reports the reason. */
function keyFilterOf(source: DataSource, keys: NeededKeys): (key: SerializedKey) => boolean {
  if (keys === undefined || keys.some(({ isAmbiguous }) => isAmbiguous)) return () => true;
  const read = createKeyReader(sourceKeyFormatAndColumns(source));
  const byFirstValue = Map.groupBy(keys, ({ values }) => values[0]);
  return (key) => {
    try {
      const values = read(keyWithoutWindow(key));
      const candidates = typeof values[0] === "object" ? keys : byFirstValue.get(values[0]);
      return candidates?.some((each) => isSameValue(each.values, values)) === true;
    } catch {
      return true;
    }
  };
}
