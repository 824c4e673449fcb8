/**
 * Finds the records in a fetch response that match a query. A batch without the text is skipped as a whole, so most
 * records are never decoded.
 */

import { KafkaError } from "@samsa/client";
import {
  type BatchLocation,
  copyHeaderBytes,
  FetchedRecords,
  iterateCompleteBatches,
  type RawRecord,
} from "@samsa/client/internals";
import type { TimeSlice } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import {
  type RecordView,
  recordBatch,
  recordBatchHeaderBytes,
  timestampType,
  visitRecords,
} from "@samsa/protocol/records";
import type { FetchResult } from "../records/random-access-reader.ts";
import { decodeRecordToJson, prefetchRecordSchemas, prefetchSearchSchemas } from "../records/record-schemas.ts";
import { decompressBatchRecords } from "./inflate-batch.ts";
import type { SearchQuery, TextSearchQuery } from "./query.ts";
import type { TextPattern } from "./text-pattern.ts";

export interface SearchOffsetRange {
  readonly partition: number;
  readonly from: number;
  /** Exclusive. */
  readonly end: number;
}

/** Bytes that are searched in one turn. */
const windowBytes = 1024 * 1024;
const recordsAtOnce = 200;

/** `readable`: the record with JSON in place of what names a schema. */
type Take = (record: RawRecord, readable?: RawRecord) => void;

interface Candidate {
  readonly record: RawRecord;
  /** Whether its texts still have to be searched, as JSON. */
  readonly namesSchema: boolean;
}

/** Calls back with each match in the range, in order. Throws KafkaError for corrupt records. */
export async function findMatchesInBatches(
  { bytes, aborted, from: readFrom }: FetchResult,
  { partition, from, end }: SearchOffsetRange,
  query: SearchQuery,
  turns: TimeSlice,
  found: (record: RawRecord) => void,
): Promise<void> {
  const take: Take = (record, readable = record) => {
    if (record.offset < from || record.offset >= end) return;
    if (meetsConditions(query, partition, readable)) found(record);
  };
  try {
    for (const bounds of iterateCompleteBatches(bytes, aborted)) {
      if (turns.isOver) await turns.pause();
      if (bounds.lastOffset < from) continue;
      if (bounds.isMessage) findInMessage(bytes, bounds, query, take);
      else if (bounds.isReadable) await findInBatch(bytes, bounds, query, turns, take);
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const where = `between the offsets ${readFrom} and ${end} of partition ${partition}`;
    throw new KafkaError("CORRUPT_MESSAGE", `There are corrupt records ${where} (${error.message}).`);
  }
}

/** The same for the records that the key index has returned. */
export async function findMatchesInRecords(
  records: readonly RawRecord[],
  partition: number,
  query: SearchQuery,
): Promise<RawRecord[]> {
  const found: RawRecord[] = [];
  const candidates = records.map((record) => ({ record, namesSchema: true }));
  await takeMatches(candidates, query, (record, readable = record) => {
    if (meetsConditions(query, partition, readable)) found.push(record);
  });
  return found;
}

function meetsConditions({ sinceMs, matches }: SearchQuery, partition: number, record: RawRecord): boolean {
  return (sinceMs === undefined || record.timestamp >= sinceMs) && matches?.(partition, record) !== false;
}

async function findInBatch(
  batches: Buffer,
  { at, end }: BatchLocation,
  query: SearchQuery,
  turns: TimeSlice,
  found: Take,
): Promise<void> {
  const stored = batches.subarray(at + recordBatchHeaderBytes, end);
  const bytes = await decompressBatchRecords(recordBatch.compression(batches, at), stored);
  const hasSchemas = query.context?.schemas !== undefined;
  let hasTexts = true;
  for (const { pattern } of query.texts) hasTexts &&= await isSomewhereIn(bytes, pattern, turns);
  if (!hasTexts && !hasSchemas) return;
  const isAppendTime = recordBatch.timestampType(batches, at) === timestampType.LOG_APPEND_TIME;
  const cursor = { at: 0, index: 0 };
  const candidates: Candidate[] = [];
  const visit = (view: RecordView): void => {
    const namesSchema = hasSchemas && mayNameSchema(view);
    if (namesSchema || (hasTexts && query.texts.every((text) => isIn(view, text))))
      candidates.push({ record: recordOf(view, isAppendTime), namesSchema });
  };
  for (let isOver = false; !isOver;) {
    isOver = visitRecords(batches, at, bytes, bytes.length, cursor, recordsAtOnce, visit);
    await takeMatches(candidates.splice(0), query, found);
    if (!isOver && turns.isOver) await turns.pause();
  }
}

async function takeMatches(candidates: readonly Candidate[], query: SearchQuery, found: Take): Promise<void> {
  const { context, texts, matches, numberFallback } = query;
  const isDecoded = texts.length > 0 || matches !== undefined;
  const named = candidates.filter(({ namesSchema }) => namesSchema).map(({ record }) => record);
  if (context !== undefined && named.length > 0)
    await (isDecoded ? prefetchSearchSchemas(context, named, numberFallback) : prefetchRecordSchemas(context, named));
  for (const { record, namesSchema } of candidates) {
    const readable = namesSchema && isDecoded ? decodeRecordToJson(record, context?.schemas) : record;
    if (!namesSchema || texts.every((text) => isInRecord(record, text) || isInRecord(readable, text)))
      found(record, readable);
  }
}

const schemaHeaderLengths: ReadonlySet<number> = new Set(["__key_schema_id".length, "__value_schema_id".length]);

/** A quick check, because most records name no schema and need not be decoded for it. */
function mayNameSchema(view: RecordView): boolean {
  const { bytes, keyStart, keyLength, valueStart, valueLength, headerCount } = view;
  const mayBegin = (start: number, length: number): boolean => length > 0 && (bytes[start] ?? 2) <= 1;
  let mayNameIt = mayBegin(keyStart, keyLength) || mayBegin(valueStart, valueLength);
  if (headerCount > 0 && !mayNameIt)
    view.forEachHeader((_, nameLength) => {
      mayNameIt ||= schemaHeaderLengths.has(nameLength);
    });
  return mayNameIt;
}

/** The windows overlap, so that a text across the boundary is found. */
async function isSomewhereIn(bytes: Buffer, pattern: TextPattern, turns: TimeSlice): Promise<boolean> {
  for (let at = 0; at < bytes.length; at += windowBytes) {
    if (pattern.isIn(bytes, at, Math.min(bytes.length, at + windowBytes + pattern.bytesMax))) return true;
    if (turns.isOver) await turns.pause();
  }
  return false;
}

function isIn(view: RecordView, { pattern, parts }: TextSearchQuery): boolean {
  const { bytes, keyStart, keyLength, valueStart, valueLength } = view;
  const has = (start: number, length: number): boolean => length >= 0 && pattern.isIn(bytes, start, start + length);
  if (parts.has("key") && has(keyStart, keyLength)) return true;
  if (parts.has("value") && has(valueStart, valueLength)) return true;
  if (!parts.has("headers") || view.headerCount === 0) return false;
  let isInHeaders = false;
  view.forEachHeader((nameStart, nameLength, start, length) => {
    isInHeaders ||= has(nameStart, nameLength) || has(start, length);
  });
  return isInHeaders;
}

function recordOf(view: RecordView, isAppendTime: boolean): RawRecord {
  const { offset, key, value } = view;
  return {
    offset,
    timestamp: Number(view.timestamp),
    timestampType: isAppendTime ? "append" : "create",
    leaderEpoch: -1,
    key,
    value,
    headers: copyHeaderBytes(view),
  };
}

function isInRecord({ key, value, headers }: RawRecord, { pattern, parts }: TextSearchQuery): boolean {
  if (parts.has("key") && key !== null && pattern.isIn(key)) return true;
  if (parts.has("value") && value !== null && pattern.isIn(value)) return true;
  if (!parts.has("headers") || headers === undefined) return false;
  return headers.headers.some(
    (header) => pattern.isIn(Buffer.from(header.key)) || (header.value !== null && pattern.isIn(header.value)),
  );
}

/** Messages from before Kafka 0.11 have neither headers nor schemas. */
function findInMessage(batches: Buffer, { at, end }: BatchLocation, { texts }: SearchQuery, found: Take): void {
  const records = new FetchedRecords("the log", batches.subarray(at, end), 0);
  for (let taken = records.take(); taken.length > 0; taken = records.take())
    for (const record of taken) if (texts.every((text) => isInRecord(record, text))) found(record);
}
