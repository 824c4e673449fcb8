/** The current rows of a stream or table, from all its records. */
import { messageOf } from "@samsa/env";
import { toBufferView } from "@samsa/values";
import type { SerializedKey } from "../../graph/flow.ts";
import type { ProcessingLog } from "../../graph/graph-context.ts";
import { loadRecordSchemas, type RecordHeader, serializedKeyType } from "../../graph/row-reader.ts";
import {
  isRowDeletedByTruncate,
  keylessRowWarning,
  type PartitionAndTimestamp,
  type RowChange,
  SourceChangeDecoder,
} from "../../graph/source-changes.ts";
import { createKeyNormalizer, hasIrreproducibleKeyBytes } from "../../graph/source-keys.ts";
import type { ReadStep } from "../../plan/steps.ts";
import type { DataSource } from "../../sources/source.ts";
import type { Row } from "../../values/sql-value.ts";
import { bufferedRowsMax, type RowBatches } from "./execute-step.ts";

export interface StoredRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly timestamp: number;
  readonly headers: { readonly headers: readonly RecordHeader[] } | undefined;
  readonly partition: number;
  readonly offset: number;
}

type Batches = AsyncIterable<readonly StoredRecord[]> | Iterable<readonly StoredRecord[]>;

/** Called before the rows are returned, if one has taken an unchanged large value from its previous row. */
type CompactionCheck = (topic: string) => Promise<void>;

/** Rows that are returned in one batch. */
const batchMax = 500;

/** For a table, returns only the latest row of each key, without deleted ones. */
export async function* decodeRecordsToRows(
  step: ReadStep,
  records: Batches,
  log: ProcessingLog,
  check?: CompactionCheck,
): RowBatches {
  const { source } = step;
  if (source.kind === "TABLE" && hasIrreproducibleKeyBytes(source)) {
    yield* inBatches(await latestRows(step, records, log, check));
    return;
  }
  const changesOf = changeReader(step, log);
  // Only the latest record of each key is decoded.
  for await (const batch of source.kind === "TABLE" ? inBatches(await latestRecords(source, records, log)) : records) {
    const rows: Row[] = [];
    await changesOf(batch, (change) => {
      if (change !== "truncate" && change.row !== null) rows.push(change.row);
    });
    yield rows;
  }
}

function changeReader(
  step: ReadStep,
  log: ProcessingLog,
  previous?: (key: SerializedKey) => Row | undefined,
): (
  batch: readonly StoredRecord[],
  apply: (change: RowChange, position: PartitionAndTimestamp) => void,
) => Promise<void> {
  // `latestRecords` has checked the keys of a table.
  const changes = new SourceChangeDecoder(step, log, step.source.kind === "TABLE");
  const keys = serializedKeyType(step.source.window);
  return async (batch, apply) => {
    for (const stored of batch) {
      const { value, timestamp } = stored;
      const headers = stored.headers?.headers ?? [];
      const preparing = loadRecordSchemas(step.source, { key: stored.key, value, headers });
      if (preparing !== undefined) await preparing;
      let key: SerializedKey | null;
      try {
        key = stored.key === null ? null : keys.decode(stored.key);
      } catch (error) {
        log({ doing: `reading a record of ${step.source.topic}`, reason: messageOf(error) });
        continue;
      }
      const timeMs = changes.timeOf({ key, value, timestamp, headers });
      const change =
        timeMs < 0
          ? undefined
          : changes.changeOf({ key, value, timestamp: step.time ? timeMs : timestamp, headers }, stored, previous);
      if (change !== undefined) apply(change, stored);
    }
  };
}

/** Such keys are only known after decoding, and a row may depend on the one before it. */
async function latestRows(
  step: ReadStep,
  records: Batches,
  log: ProcessingLog,
  check?: CompactionCheck,
): Promise<Row[]> {
  const latest = new Map<string, PartitionAndTimestamp & { readonly row: Row }>();
  const keys = serializedKeyType(step.source.window);
  const textOf = (key: SerializedKey): string => latin1(keys.encode(key));
  let usesPreviousRow = false;
  const changesOf = changeReader(step, log, (key) => {
    const previous = latest.get(textOf(key))?.row;
    usesPreviousRow ||= previous !== undefined;
    return previous;
  });
  const truncate = (position: PartitionAndTimestamp): void => {
    for (const [key, each] of latest) if (isRowDeletedByTruncate(each, position)) latest.delete(key);
    if (latest.size === 0) return;
    const reason = `The table was truncated. Rows of other partitions with the same timestamp remain: ${latest.size}.`;
    log({ doing: `reading a record of ${step.source.topic}`, reason });
  };
  for await (const batch of records)
    await changesOf(batch, (change, { partition, timestamp }) => {
      if (change === "truncate") truncate({ partition, timestamp });
      else if (change.key !== null)
        update(latest, textOf(change.key), change.row && { row: change.row, partition, timestamp }, step.source);
    });
  if (usesPreviousRow) await check?.(step.source.topic);
  return Array.from(latest.values(), ({ row }) => row);
}

async function latestRecords(source: DataSource, records: Batches, log: ProcessingLog): Promise<StoredRecord[]> {
  const latest = new Map<string, StoredRecord>();
  // Equal keys get the same bytes, however they were serialized.
  const [keys, normalize] = [serializedKeyType(source.window), createKeyNormalizer(source)];
  const report = (reason: string): void => log({ doing: `reading a record of ${source.topic}`, reason });
  const textOf = (bytes: Buffer, { headers }: StoredRecord): string => {
    const key = keys.decode(bytes);
    return latin1(keys.encode(normalize?.(key, headers?.headers ?? [], report) ?? key));
  };
  for await (const batch of records)
    for (const record of batch)
      if (record.key !== null)
        update(latest, textOf(record.key, record), record.value === null ? null : record, source);
      else if (record.value !== null) report(keylessRowWarning);
  return [...latest.values()];
}

const latin1 = (bytes: string | Uint8Array): string => toBufferView(bytes as Uint8Array).toString("latin1");

function update<Item>(latest: Map<string, Item>, key: string, item: Item | null, { name }: DataSource): void {
  // Deleting the key first keeps the rows in the order of their latest update.
  latest.delete(key);
  if (item !== null) latest.set(key, item);
  if (latest.size > bufferedRowsMax)
    throw new Error(
      `${name} has more than ${bufferedRowsMax} rows, which is the limit for a pull query that scans the whole table.`,
    );
}

function* inBatches<Item>(items: readonly Item[]): Generator<readonly Item[], void, undefined> {
  for (let from = 0; from < items.length; from += batchMax) yield items.slice(from, from + batchMax);
}
