/**
 * A table over a topic that other producers write need not declare all fields, but the topic's other readers need them.
 * So an UPDATE reads the row's old record, changes only the assigned fields, and keeps the headers. For example, `SET a
 * = 2` turns `{"a":1,"x":5}` into `{"a":2,"x":5}`, although the table has no column `x`. The key keeps its exact bytes
 * too, because compaction finds the old record by them.
 */

import { isPlainObject, parseExactJson, printJson, typesHeaderName } from "@samsa/values";
import { defaultSpelling } from "../../common/parser/names.ts";
import { conditionError } from "../../common/parser/sql-state.ts";
import { withoutDescribingHeaders } from "../../engine/records/describing-headers.ts";
import { partitionRangesOf, type StoredRecord } from "../../engine/topics/topic-records.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { hasWrappedColumns } from "../../storage/formats/create-format.ts";
import { schemaMismatchReports } from "../../storage/formats/typed/unread-fields.ts";
import type { PendingWrites } from "./pending-writes.ts";
import { keyIdentifier, readBetween, type TableReadOptions } from "./table-records.ts";
import type { ReplacedRecord, WrittenRow } from "./write-target.ts";

type Options = Pick<TableReadOptions, "kafka" | "signal"> & { readonly pending: PendingWrites | undefined };
type Members = Record<string, unknown>;

/** Records that are further apart get their own request. */
const gapOffsetsMax = 2000;

export const positionOf = ({ partition, offset }: Pick<StoredRecord, "partition" | "offset">): string =>
  `${partition} ${offset}`;

export async function withOtherFields(
  written: readonly WrittenRow[],
  source: DataSource,
  options: Options,
): Promise<readonly WrittenRow[]> {
  const { valueFormat } = source;
  if (!written.some(({ record }) => record.replaced)) return written;
  if (valueFormat.name !== "JSON") await requireAllFields(source);
  const mergesFields =
    valueFormat.name === "JSON" && hasWrappedColumns(valueFormat, columnsWithRole(source, "value"), "value");
  const idOf = keyIdentifier(source);
  const open = new Map(
    written.flatMap(({ record: { replaced } }, at) => (replaced ? [[positionOf(replaced), at]] : [])),
  );
  const merged = [...written];
  const positions = written.flatMap(({ record }) => record.replaced ?? []);
  for await (const batch of readAtPositions(source, positions, options))
    for (const old of batch) {
      const at = open.get(positionOf(old)) ?? -1;
      const each = written[at];
      if (each === undefined) continue;
      open.delete(positionOf(old));
      const { record } = each;
      const isSameKey = old.key !== null && record.key !== null && idOf(old.key) === idOf(record.key);
      // The rows of a transaction's load have the position of its next record.
      if (old.partition < 0 && !isSameKey) continue;
      const key = isSameKey ? Buffer.from(old.key) : record.key;
      const value = mergesFields ? mergeValues(old, record, source) : record.value;
      merged[at] = { ...each, record: { ...record, key, value, headers: keptHeadersOf(old) } };
    }
  options.signal.throwIfAborted();
  const missing = [...open.values()].flatMap((at) => written[at]?.record.replaced ?? []);
  if (missing.length > 0) await requireExpired(missing, source, options);
  return merged;
}

/** The headers are copied, because a slice would keep the whole fetch response in memory. */
function keptHeadersOf({ headers }: StoredRecord): StoredRecord["headers"] {
  const kept = withoutDescribingHeaders(headers?.headers ?? []);
  if (kept.length === 0) return undefined;
  return { headers: kept.map(({ key, value }) => ({ key, value: value && Buffer.from(value) })) };
}

/** Throws if the schema has a field that the table lacks, because a record with a schema is encoded as a whole. */
async function requireAllFields(source: DataSource): Promise<void> {
  const { name, valueFormat } = source;
  const { schemas } = valueFormat;
  const columns = columnsWithRole(source, "value");
  if (schemas === undefined || !hasWrappedColumns(valueFormat, columns, "value")) return;
  const type = schemas.typeOf(await schemas.required());
  // Only the check of a primary key reports each field without a column.
  const [loss] = schemaMismatchReports({ part: "primaryKey" }, type, { kind: "STRUCT", fields: columns }, "");
  if (loss !== undefined)
    throw conditionError(
      "feature_not_supported",
      `The schema ${schemas.name} has fields that ${defaultSpelling(name)} does not declare, and an UPDATE would erase them. Declare all fields.`,
    );
}

/**
 * Yields the records at these positions, and some between them. The transaction's own records have the partition -1.
 */
export async function* readAtPositions(
  { topic }: DataSource,
  all: readonly Pick<ReplacedRecord, "partition" | "offset">[],
  { pending, kafka, signal }: Options,
): AsyncGenerator<readonly StoredRecord[]> {
  for (const [partition, own] of Map.groupBy(all, (each) => each.partition)) {
    const offsets = own.map(({ offset }) => offset).sort((one, other) => one - other);
    if (partition < 0) yield offsets.flatMap((offset) => pending?.records[offset] ?? []);
    else
      for (const { start, end } of rangesOf(offsets)) {
        const only = (offset: number): number[] => [...Array<number>(partition).fill(0), offset];
        yield* readBetween(topic, only(start), only(end), { kafka, signal });
      }
  }
}

function rangesOf(sorted: readonly number[]): { readonly start: number; end: number }[] {
  const ranges: { start: number; end: number }[] = [];
  for (const offset of sorted) {
    const last = ranges.at(-1);
    if (last !== undefined && offset < last.end + gapOffsetsMax) last.end = offset + 1;
    else ranges.push({ start: offset, end: offset + 1 });
  }
  return ranges;
}

/** Throws unless the missing records have expired, which a stored row survives. Others were replaced and compacted. */
async function requireExpired(
  missing: readonly ReplacedRecord[],
  source: DataSource,
  { kafka }: Options,
): Promise<void> {
  const ranges = await partitionRangesOf(kafka, new Map([[source.topic, "earliest"]]));
  const startOf = (partition: number) => ranges.find((each) => each.partition === partition)?.startOffset;
  if (missing.some(({ partition, offset }) => partition >= 0 && offset >= (startOf(partition) ?? 0)))
    throw conditionError(
      "serialization_failure",
      `A producer has replaced a row of ${defaultSpelling(source.name)} during the statement. Run it again.`,
    );
}

function mergeValues(
  old: StoredRecord,
  { value, replaced }: WrittenRow["record"],
  source: DataSource,
): Uint8Array | null {
  const [before, after] = [parseMembers(old.value), parseMembers(value)];
  if (before === undefined || after === undefined) return value;
  // The new record lacks the header that gives the old values their meaning.
  const isTyped = old.headers?.headers.some((header) => header.key === typesHeaderName);
  for (const { name } of columnsWithRole(source, "value")) {
    if (!isTyped && !replaced?.assigned.includes(name)) continue;
    const [own, given] = [fieldIn(before, name), fieldIn(after, name)];
    const field = own ?? given;
    if (field !== undefined) before[field] = given === undefined ? null : after[given];
  }
  return Buffer.from(printJson(before));
}

/** As for readers, a field with the exact name comes first. */
function fieldIn(members: Members, column: string): string | undefined {
  if (Object.hasOwn(members, column)) return column;
  return Object.keys(members).findLast((name) => name.toUpperCase() === column.toUpperCase());
}

const utf8 = new TextDecoder();

/** Parses a JSON object without rounding its numbers. */
function parseMembers(bytes: Uint8Array | null): Members | undefined {
  const parsed = bytes && parseExactJson(utf8.decode(bytes), "text");
  return isPlainObject(parsed) ? { ...parsed } : undefined;
}
