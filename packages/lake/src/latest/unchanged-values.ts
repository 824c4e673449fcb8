/**
 * PostgreSQL leaves large values that an update has not changed out of its log, and change records have a placeholder for
 * them. A table with the latest rows takes these values from the key's previous record or row.
 */
import { createEncoder, printJson, supersededHeaderName } from "@samsa/values";
import {
  type Cell,
  type ColumnType,
  childColumnsOf,
  isKafkaMetadataColumn,
  isSupportedColumn,
  kafkaMetadataColumns,
} from "../columns/column.ts";
import { valueTypeOfColumn } from "../columns/column-types.ts";
import {
  CarriedOverFieldValue,
  type DecodedRecord,
  type DecodedValue,
  isUnchangedPlaceholder,
  RawJsonText,
  UnconvertibleFieldValue,
} from "../columns/decoded-record.ts";
import { fillNestedPlaceholders, hasNestedPlaceholder } from "../compat/rows-as-text.ts";
import { readParquetInRowChunks } from "../files/read-parquet.ts";
import { currentSchema, type TableMetadata } from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";
import { parseJsonFields } from "../values/json-values.ts";
import {
  findPreviousKeyDeletions,
  isPreviousKeyDeletion,
  previousKeyOfRecord,
  sortRecordsInChangeOrder,
} from "./key-changes.ts";
import type { KeyIndex } from "./key-index.ts";
import { isRecordNewerThan, type RecordPosition } from "./latest-records.ts";
import { isRecordTruncated } from "./truncations.ts";

export interface LatestRowsTable {
  readonly warehouse: Warehouse;
  readonly metadata: TableMetadata;
  /** It must have followed the metadata. */
  readonly index: KeyIndex;
}

/** A key's previous record or row. */
type Previous = Pick<DecodedValue, "fields" | "types"> & RecordPosition;

/** Small records can stand for large rows. This limits the previous values of one commit. */
const unchangedBytesMax = 64 * 1024 * 1024;
const headersColumn = kafkaMetadataColumns[4];
const unfitColumn = kafkaMetadataColumns[5];

/**
 * Returns the records with the previous values, each partition in its order. A placeholder without one remains, and is unconvertible. With `isLimited`,
 * resolves to undefined if the values are too large for one commit. Rejects with `ObjectStoreError`.
 */
export async function fillUnchangedValues(
  table: LatestRowsTable,
  records: readonly DecodedRecord[],
  { isLimited }: { readonly isLimited: boolean },
): Promise<readonly DecodedRecord[] | undefined> {
  const incomplete = incompleteRecords(records);
  if (incomplete.size === 0) return records;
  const bytesMax = isLimited ? unchangedBytesMax : Number.POSITIVE_INFINITY;
  const keys = new Set(
    [...incomplete.keys()].flatMap((record) => [previousKeyOfRecord(record) ?? [], record.key ?? []].flat()),
  );
  const previous = await storedRows(table, { keys, names: new Set([...incomplete.values()].flat()), bytesMax });
  if (previous === undefined) return undefined;
  const deletions = findPreviousKeyDeletions(records);
  /** The rows at the deletions of their old keys, which later records can use again. */
  const deletedRows = new Map<DecodedRecord, Previous | undefined>(
    Array.from(deletions.values(), (each) => [each, undefined]),
  );
  /** These stay in `previous`, because the old key of a row is deleted before the record with its new key comes. */
  const removed = new Set<Previous | undefined>();
  const previousOf = (record: DecodedRecord): Previous | undefined => {
    const [oldKey, deletion] = [previousKeyOfRecord(record), deletions.get(record)];
    const own = previous.get(record.key ?? "");
    const current = removed.has(own) ? undefined : own;
    if (oldKey === undefined) return current;
    // If the new key has a row, the source may be repeating the change, and the old key can belong to a later row.
    if (current?.fields?.size) return undefined;
    if (deletion !== undefined) return deletedRows.get(deletion);
    const found = previous.get(oldKey);
    // Without its deletion, the old key's row in another partition can be an earlier or a later one.
    return found?.partition === record.partition ? found : undefined;
  };
  const completed: DecodedRecord[] = [];
  let bytes = 0;
  for (const record of sortRecordsInChangeOrder(records, deletions)) {
    const values = (incomplete.get(record) ?? []).map((name) => {
      const value = withPrevious(record, name, previousOf(record));
      bytes += sizeOf(value);
      return [name, value] as const;
    });
    if (bytes > bytesMax) return undefined;
    const whole = values.length === 0 ? record : { ...record, fields: new Map([...(record.fields ?? []), ...values]) };
    completed.push(whole);
    if (whole.isTruncation === true)
      for (const [key, row] of previous) if (isRecordTruncated([whole], { ...row, offset: -1 })) previous.delete(key);
    if (whole.key === null) continue;
    const before = previous.get(whole.key);
    if (deletedRows.has(record)) deletedRows.set(record, before);
    if (before !== undefined && !isRecordNewerThan(whole, before)) continue;
    if (whole.isTombstone === true || isDeletionEnvelope(whole) || isPreviousKeyDeletion(whole)) removed.add(before);
    else if (whole.fields !== undefined) previous.set(whole.key, whole);
  }
  return completed;
}

/** Tables of earlier releases have the envelope's fields as columns. A row can have a field `op`, too. */
function isDeletionEnvelope({ fields }: DecodedValue): boolean {
  return (
    fields?.get("op") === "d" && fields.has("source") && fields.has("before") && (fields.get("after") ?? null) === null
  );
}

function withPrevious(record: DecodedRecord, name: string, previous: Previous | undefined): unknown {
  const [value, before] = [record.fields?.get(name), previous?.fields?.get(name) ?? null];
  if (!isUnchangedPlaceholder(record, value)) return fillNestedPlaceholders(record, value, innerValue(before));
  if (before === null) return value;
  const type = previous?.types?.get(name);
  return type === undefined || before instanceof CarriedOverFieldValue || before instanceof UnconvertibleFieldValue
    ? before
    : new CarriedOverFieldValue(type, before);
}

function innerValue(value: unknown): unknown {
  return value instanceof UnconvertibleFieldValue
    ? value.value
    : value instanceof CarriedOverFieldValue
      ? value.plain
      : value;
}

/** Returns the names of the fields with placeholders, if the record has a key. */
export function placeholderFieldNames(record: DecodedRecord): readonly string[] {
  const names: string[] = [];
  for (const [name, value] of (record.key !== null && record.fields) || [])
    if (isUnchangedPlaceholder(record, value) || hasNestedPlaceholder(record, name)) names.push(name);
  return names;
}

/** A superseded record does not count, because a later one deletes its row. */
export function isKeyChangeWithPlaceholder(record: DecodedRecord): boolean {
  if (previousKeyOfRecord(record) === undefined || record.headers?.includes(`"${supersededHeaderName}":`)) return false;
  return placeholderFieldNames(record).length > 0;
}

function incompleteRecords(records: readonly DecodedRecord[]): ReadonlyMap<DecodedRecord, readonly string[]> {
  const incomplete = new Map<DecodedRecord, readonly string[]>();
  for (const record of records) {
    const names = placeholderFieldNames(record);
    if (names.length > 0) incomplete.set(record, names);
  }
  return incomplete;
}

function sizeOf(value: unknown): number {
  if (value instanceof UnconvertibleFieldValue && value.fitting !== undefined)
    return sizeOf(value.value) + sizeOf(value.fitting);
  const plain = innerValue(value);
  if (plain instanceof RawJsonText) return plain.text.length;
  if (typeof plain === "string" || ArrayBuffer.isView(plain)) return (plain as string).length;
  try {
    return printJson(plain).length;
  } catch {
    // It is nested too deeply for a column.
    return 0;
  }
}

/**
 * Another engine can write invalid UTF-8, and keys that a Map cannot hold. They count as no previous value, because a
 * record's field cannot hold them.
 */
function hasInvalidValue(cell: Cell, type: ColumnType): boolean {
  if (cell === null) return false;
  if (typeof type === "string") return type === "string" && typeof cell !== "string";
  if (type.type === "map" && Array.isArray(cell)) return true;
  const children = childColumnsOf(type);
  const entries =
    type.type === "struct" ? [cell] : Array.from(cell as Cell[], (each) => (type.type === "list" ? [each] : each));
  return entries.some((entry) =>
    children.some((child, at) => hasInvalidValue((entry as Cell[])[at] ?? null, child.type)),
  );
}

interface RowQuery {
  readonly keys: ReadonlySet<string>;
  readonly names: ReadonlySet<string>;
  readonly bytesMax: number;
}

/** Returns these fields of the keys' rows; undefined if they are too large. */
async function storedRows(
  { warehouse, metadata, index }: LatestRowsTable,
  { keys, names, bytesMax }: RowQuery,
): Promise<Map<string, Previous> | undefined> {
  const own = currentSchema(metadata).fields.filter(
    (column) => names.has(column.name) && isSupportedColumn(column) && !isKafkaMetadataColumn(column),
  );
  const types = new Map(own.map(({ name, type }) => [name, valueTypeOfColumn(type)]));
  const encoders = own.map(({ name, type }) => {
    const encode = createEncoder(valueTypeOfColumn(type));
    return { name, encode: (cell: Cell) => encode(hasInvalidValue(cell, type) ? null : cell) };
  });
  const found = [...keys].flatMap((key) => {
    const row = index.find(key);
    return row === undefined ? [] : [{ key, ...row }];
  });
  const rows = new Map<string, Previous>();
  let bytes = 0;
  for (const [path, ofFile] of Map.groupBy(found, (row) => row.path)) {
    let first = 0;
    const chunks = readParquetInRowChunks(await warehouse.read(path), [unfitColumn, headersColumn, ...own]);
    for (const [unfit = [], headers = [], ...cells] of chunks) {
      for (const { key, position, partition, timestampMs } of ofFile) {
        const row = position - first;
        if (row < 0 || row >= unfit.length) continue;
        const fields = new Map<string, unknown>(
          encoders.map(({ name, encode }, at) => [name, encode(cells[at]?.[row] ?? null)]),
        );
        for (const [name, value] of parseJsonFields(Buffer.from(String(unfit[row]))) ?? []) {
          const [type, plain] = [types.get(name), fields.get(name) ?? null];
          const fitting = type === undefined || plain === null ? undefined : new CarriedOverFieldValue(type, plain);
          if (names.has(name)) fields.set(name, new UnconvertibleFieldValue(value, fitting));
        }
        if (isPreviousKeyDeletion({ headers: String(headers[row]) })) fields.clear();
        for (const value of fields.values()) bytes += sizeOf(value);
        if (bytes > bytesMax) return undefined;
        rows.set(key, { fields, types, partition, timestampMs });
      }
      first += unfit.length;
    }
  }
  return rows;
}
