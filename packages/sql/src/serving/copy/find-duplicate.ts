/**
 * Checks the PRIMARY KEY of a large COPY, whose records wait in a temporary file: finds a key that the records repeat,
 * or that the table has already. Keys are compared by their *id*, which is their bytes as a Latin-1 text. A *caseless*
 * key (`citext`) is first *folded* to one spelling.
 *
 * Existing keys are looked up in the table's copy if it has a current one. Otherwise the topic is read in *passes*,
 * each for as many keys as fit in memory.
 */

import type { Row } from "../../common/values/sql-value.ts";
import { createKeyReader } from "../../engine/records/key-writer.ts";
import { sourceKeyFormatAndColumns } from "../../engine/records/source-keys.ts";
import type { StoredRecord } from "../../engine/topics/topic-records.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { HashRange } from "../reads/pull/hash-range.ts";
import { LatestByKey } from "../reads/pull/latest-records.ts";
import { hasCaselessKey, idFolderOf, idOfKey } from "../writes/caseless-keys.ts";
import { withAllSpellings } from "../writes/constraints/find-matches.ts";
import { type CurrentRowsOptions, hasCurrentCopy } from "../writes/current-copy.ts";
import { visitRecords } from "../writes/current-keys.ts";
import { keptPartitionsInTopic } from "../writes/current-rows.ts";
import type { KeptPartitions } from "../writes/pending-writes.ts";
import { keyPickerOf, readStoredKeys } from "../writes/stored-rows.ts";
import { fetchStableEnds, keyDecoderOf } from "../writes/table-records.ts";
import type { RecordSpool, SpooledRecord } from "./record-spool.ts";

export interface DuplicateKey {
  readonly key: Row;
  readonly line: number;
  /** Undefined if the table has the key. */
  readonly earlierLine?: number;
}

export interface KeySearch {
  readonly duplicate: DuplicateKey | undefined;
  /** The partitions of earlier rows with these keys. A new row must go there too, wherever its key's hash points. */
  readonly keptPartitions: KeptPartitions;
}

/** Each call gets a new deadline and its own memory. */
type WithRows = <Result>(work: (options: CurrentRowsOptions) => Promise<Result>) => Promise<Result>;

/** Finds a key that two of the records have. The keys are Samsa's own, so equal ones have equal bytes. */
export async function findRepeatedKey(
  records: RecordSpool,
  source: DataSource,
  signal: AbortSignal,
): Promise<DuplicateKey | undefined> {
  const fold = idFolderOf(source);
  const withFoldedKey = (record: SpooledRecord): SpooledRecord => keyRecordOf(fold(idOf(record)), record.line);
  await using folded = hasCaselessKey(source)
    ? await records.map(async (batch) => batch.map(withFoldedKey))
    : undefined;
  const compared = folded ?? records;
  for await (const hashes of (await compared.index()).repeatedHashes()) {
    const lines = new Map<string, number>();
    for await (const batch of compared.withHashes(hashes)) {
      signal.throwIfAborted();
      for (const record of batch) {
        const id = idOf(record);
        const earlierLine = lines.get(id);
        if (earlierLine !== undefined) return { key: keyDecoderOf(source)(id), line: record.line, earlierLine };
        lines.set(id, record.line);
      }
    }
  }
  return undefined;
}

/** Finds a key of the records that a row of the table has. */
export async function findExistingKey(
  records: RecordSpool,
  source: DataSource,
  withRows: WithRows,
): Promise<KeySearch> {
  if (!hasCaselessKey(source)) return findSameBytes(records, source, withRows);
  const [readKey, fold] = [keyReaderOf(source), idFolderOf(source)];
  await using spelled = await records.map(async (batch) => {
    const lines = new Map(batch.map((record) => [fold(idOf(record)), record.line]));
    const keys = batch.map(({ key }) => readKey(key as Buffer));
    const all = await withRows((options) => withAllSpellings(source, keys, options));
    return all.map((key) => idOfKey(key, source)).map((id) => keyRecordOf(id, lines.get(fold(id)) ?? 1));
  });
  return await findSameBytes(spelled, source, withRows);
}

const idOf = ({ key }: Pick<SpooledRecord, "key">): string => key?.toString("latin1") ?? "";
const keyReaderOf = (source: DataSource) => createKeyReader(sourceKeyFormatAndColumns(source));

function keyRecordOf(id: string, line: number): SpooledRecord {
  return { key: Buffer.from(id, "latin1"), value: null, line, timestamp: undefined };
}

async function findSameBytes(records: RecordSpool, source: DataSource, withRows: WithRows): Promise<KeySearch> {
  const { isEmpty, isTruncated } = await withRows(async (options) => {
    const { pending } = options;
    // This waits for the open commits of the former owner.
    const { ends } = await fetchStableEnds(source.topic, options);
    const isEmpty = !pending?.sources.has(source.topic) && ends.every((end) => end === 0);
    return { isEmpty, isTruncated: pending?.truncationOf(source.topic) !== undefined };
  });
  if (isEmpty) return { duplicate: undefined, keptPartitions: new Map() };
  const inCopy = hasCurrentCopy(source) && !isTruncated ? await searchCopy(records, source, withRows) : undefined;
  return (
    inCopy ??
    withRows(async (options) => ({
      keptPartitions: isTruncated ? new Map() : await keptPartitionsInTopic(source, options),
      duplicate: await findExistingInPasses(records, source, options),
    }))
  );
}

/** Returns undefined if the rows must come from the topic. */
async function searchCopy(
  records: RecordSpool,
  source: DataSource,
  withRows: WithRows,
): Promise<KeySearch | undefined> {
  const [readKey, pickKey] = [keyReaderOf(source), keyPickerOf(source)];
  const keptPartitions = new Map<string, number>();
  for await (const batch of records.batches()) {
    const keys = new Map(batch.map((record) => [idOf(record), readKey(record.key as Buffer)]));
    const existing = await withRows(async (options) => {
      const rows = await readStoredKeys(source, keys, { ...options, keptPartitions });
      if (rows === undefined) return undefined;
      const ids = new Set(rows.map((row) => idOfKey(pickKey(row), source)));
      for await (const loaded of options.pending?.loadedRecordsOf(source, keys) ?? [])
        for (const record of loaded) ids.add(idOf(record));
      return ids;
    });
    if (existing === undefined) return undefined;
    const found = existing.size > 0 ? batch.find((record) => existing.has(idOf(record))) : undefined;
    if (found) return { duplicate: { key: readKey(found.key as Buffer), line: found.line }, keptPartitions };
  }
  return { duplicate: undefined, keptPartitions };
}

async function findExistingInPasses(
  records: RecordSpool,
  source: DataSource,
  options: CurrentRowsOptions,
): Promise<DuplicateKey | undefined> {
  const { memory, passBytesMax = Number.POSITIVE_INFINITY } = options;
  const share = new HashRange(passBytesMax);
  do {
    try {
      const lines = new LatestByKey<number>(source.name, memory, () => 0, share);
      for await (const batch of records.batches()) for (const record of batch) lines.set(idOf(record), record.line);
      // A negative line marks a key that has a row, which needs no further memory.
      const mark = (id: string, { value }: StoredRecord): void => {
        const line = lines.items.get(id);
        if (line !== undefined) lines.items.set(id, value === null ? Math.abs(line) : -Math.abs(line));
      };
      await visitRecords(source, options, mark, lines.items);
      for (const [id, line] of lines.items) if (line < 0) return { key: keyDecoderOf(source)(id), line: -line };
    } finally {
      memory.close();
    }
  } while (share.advance());
  return undefined;
}
