/** Helpers with which writes read a table's topic: the ids of keys, ranges of offsets, and serial numbers. */

import type { Kafka } from "@samsa/client";
import { type Deadline, fetchHighWatermarks, type TopicEnds } from "@samsa/client/internals";
import { toBufferView } from "@samsa/values";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { entryBytes } from "../../common/values/value-bytes.ts";
import { createKeyReader } from "../../engine/records/key-writer.ts";
import { keyWithoutWindow, type RecordHeader } from "../../engine/records/row-reader.ts";
import {
  createKeyNormalizer,
  hasIrreproducibleKeyBytes,
  sourceKeyFormatAndColumns,
} from "../../engine/records/source-keys.ts";
import {
  partitionRangesOf,
  readTopicRecords,
  type StoredRecord,
  type TopicReadOptions,
} from "../../engine/topics/topic-records.ts";
import { fieldsOfRow } from "../../language/postgresql/binding/row-expressions.ts";
import type { DataSource, SerialCounter } from "../../language/sources/source.ts";
import { isUncommitted } from "../../language/sources/uncommitted-tables.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import { decodeRecordsToRows } from "../reads/pull/record-rows.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import { awaitStable } from "../reads/views/fresh-reads.ts";

export interface TableReadOptions {
  readonly kafka: Kafka;
  readonly signal: AbortSignal;
  readonly deadline: Deadline;
  /** The offsets at which a statement that reads several rows stops. Without them the table is read to its end. */
  readonly ownEnds?: TopicEnds | undefined;
}

/**
 * Returns a function that gives a key's *id*: Latin-1 text that is equal for equal keys, however they were serialized.
 */
export function keyIdentifier(source: DataSource): (key: Uint8Array, headers?: readonly RecordHeader[]) => string {
  const normalize = hasIrreproducibleKeyBytes(source) ? undefined : createKeyNormalizer(source);
  return (key, headers = []) =>
    toBufferView(keyWithoutWindow(normalize?.(key, headers, () => {}) ?? key)).toString("latin1");
}

/** Returns a function from a key's id to its values. The function throws if the id cannot be decoded. */
export function keyDecoderOf(source: DataSource): (id: string) => Row {
  const read = createKeyReader(sourceKeyFormatAndColumns(source));
  return (id) => read(Buffer.from(id, "latin1"));
}

/** `ends` are after everything that was committed before the call, and no transaction is open before them. */
export async function fetchStableEnds(
  topic: string,
  { kafka, deadline }: TableReadOptions,
): Promise<{ readonly partitions: Awaited<ReturnType<typeof partitionRangesOf>>; readonly ends: readonly number[] }> {
  if (isUncommitted({ topic })) return { partitions: [], ends: [] };
  const [partitions, written] = await Promise.all([
    partitionRangesOf(kafka, new Map([[topic, "earliest"]])),
    fetchHighWatermarks(kafka.cluster, [topic], deadline),
  ]);
  const ends = written.get(topic) ?? [];
  if (partitions.some(({ partition, endOffset }) => endOffset < (ends[partition] ?? 0)))
    await awaitStable(written, kafka, deadline, "The statement");
  return { partitions, ends };
}

/** Reads the records between these offsets of each partition. An abort ends it early, without an error. */
export function readBetween(
  topic: string,
  starts: readonly number[],
  ends: readonly number[],
  { kafka, ...options }: { readonly kafka: Kafka } & Omit<TopicReadOptions, "endsWithLast">,
): ReturnType<typeof readTopicRecords> {
  const ranges = new Map(ends.map((end, partition) => [partition, { start: starts[partition] ?? 0, end }]));
  const positions = new Map([[topic, { last: Number.POSITIVE_INFINITY, ranges }]]);
  return readTopicRecords(kafka, positions, { ...options, endsWithLast: true });
}

export function counterOf(
  { columns, counters }: DataSource,
  column: string,
): SerialCounter & { readonly field: string } {
  const field = fieldNameOf(columns.find(({ name }) => name === column) ?? { name: column });
  return { field, since: 0, isReset: false, ...counters?.get(field) };
}

/** Returns zero for each serial column, by the column's name. */
export function serialColumnsOf({ columns }: DataSource): Map<string, bigint> {
  return new Map(columns.filter((column) => column.default === "identity").map(({ name }) => [name, 0n]));
}

export async function raiseNumbers(
  highest: Map<string, bigint>,
  table: DataSource,
  records: readonly StoredRecord[],
  memory: MemoryAccount,
): Promise<void> {
  if (highest.size === 0) return;
  const source: DataSource = { ...table, kind: "STREAM" };
  const names = fieldsOfRow(source).map(({ name }) => name);
  for await (const rows of decodeRecordsToRows({ type: "read", source }, [records], { log() {}, memory }))
    for (const [name, number] of highest)
      highest.set(name, highestNumber([number, ...rows.map((row) => row[names.indexOf(name)])]));
}

/** Returns the greatest value, and at least zero. */
export function highestNumber(values: readonly (SqlValue | undefined)[]): bigint {
  return values
    .map((value) => BigInt((value ?? 0) as number | bigint))
    .reduce((one, other) => (other > one ? other : one), 0n);
}

export function headerBytesOf(headers: StoredRecord["headers"]): number {
  return headers?.headers.reduce((sum, { key, value }) => sum + entryBytes + key.length + (value?.length ?? 0), 0) ?? 0;
}

export interface TableRecord extends Omit<StoredRecord, "partition" | "offset"> {
  readonly source: DataSource;
  /** Set if the row is not in the partition of its key's hash. Compaction needs all its records in one partition. */
  readonly keptPartition?: number | undefined;
}
