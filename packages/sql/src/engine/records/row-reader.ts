/**
 * Decodes a record's key, value and headers into a row. The row has this layout:
 *
 *     value columns, header and computed columns, ROWTIME, partition, offset, key columns, window start and end
 *
 * What else the decoders learn about the record is in `notes`. A *loss* there is the message about a value that did not
 * arrive unchanged. A *fit* says whether a database's change event has a column with the expected type. Decoders are
 * compiled once for each value of the header `samsa.types`, in which a writer declares its fields' types.
 */

import type { RecordOrigin } from "@samsa/client";
import { messageOf } from "@samsa/env";
import { readSchemaPrefix } from "@samsa/registry/values";
import { bytes, sessionWindowed, timeWindowed, type ValueType } from "@samsa/streams";
import {
  debeziumEnvelopeType,
  type RecordTypes,
  type Type,
  TypesHeaderReader,
  toBufferView,
  typesHeaderName,
} from "@samsa/values";
import { memoize } from "../../common/memoize.ts";
import { newRow } from "../../common/values/new-row.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { fieldNamesOf } from "../../language/sources/record-fields.ts";
import {
  columnsWithRole,
  type DataSource,
  type KeyWindow,
  type SourceColumn,
  type SourceColumnRole,
} from "../../language/sources/source.ts";
import {
  createRowFormat,
  formatHasSchema,
  hasWrappedColumns,
  type RecordPart,
} from "../../storage/formats/create-format.ts";
import {
  type ChangeEventMetadata,
  changeEventKeyReader,
  changeEventValueReader,
} from "../../storage/formats/database-format.ts";
import type { FormatSettings } from "../../storage/formats/format-settings.ts";
import { valueOfJson } from "../../storage/formats/json.ts";
import {
  type FormatColumn,
  type FormatReadOptions,
  fieldNameOf,
  type RowFormat,
} from "../../storage/formats/row-format.ts";
import { createSalvage } from "./bad-columns.ts";
import type { SerializedKey } from "./flow.ts";
import { nullDocumentsReader } from "./null-documents.ts";
import { createKeyQuoter } from "./plain-keys.ts";

export interface RecordHeader {
  readonly key: string;
  readonly value: string | Uint8Array | null;
}

export interface TimestampAndHeaders {
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

export interface RecordPosition {
  /** Undefined if the record does not come from a topic. */
  readonly partition: number | undefined;
  readonly offset: number | undefined;
}

export interface RowReader {
  /** Without a value only the key columns are set. Throws an Error if the bytes are invalid. */
  read(key: SerializedKey | null, value: Uint8Array | undefined, headers?: readonly RecordHeader[]): SqlValue[];
  /** The metadata of the record that was read last. */
  readonly notes: ChangeEventMetadata;
  /** Sets the columns for the timestamp, headers, partition and offset. */
  complete(row: SqlValue[], record: TimestampAndHeaders, position: RecordPosition | undefined): void;
  /** The index of the first key column. */
  readonly keysAt: number;
  /** The index of ROWTIME. */
  readonly timeAt: number;
}

/**
 * Columns whose positions are not among the `needed` ones may be NULL. With `isWatched`, the notes have their `fits`.
 * With `salvaging`, a bad value costs only its column, which the notes list as `failed`. They can list any column that
 * is not among `salvaging.needed` too.
 */
export function createRowReader(
  source: DataSource,
  needed?: readonly number[],
  isWatched = false,
  salvaging?: { readonly needed: readonly number[] | undefined },
): RowReader {
  const hasComputed = source.columns.some(({ role }) => role === "computed");
  const used = hasComputed ? undefined : needed;
  const headerColumns = source.columns.filter(({ role }) => role !== "key" && role !== "value");
  const notes: ChangeEventMetadata = {
    operation: undefined,
    isTombstone: false,
    unchanged: [],
    failed: [],
    losses: new Set(),
    firstMeanings: new Map(),
  };
  const valueColumns = columnsWithRole(source, "value");
  const headersAt = valueColumns.length;
  const timeAt = headersAt + headerColumns.length;
  const keysAt = timeAt + 3;
  const width = keysAt + columnsWithRole(source, "key").length + (source.window === undefined ? 0 : 2);
  const watched = isWatched ? (used ?? [...source.columns.keys()]) : undefined;
  const decodersFor = memoizeByTypesHeader(source, (types) =>
    decodersOf(source, types, notes, { keysAt, used, watched }),
  );
  // Kafka Connect's JsonConverter writes a deletion as `null` if the record has a schema.
  const isDeletedByNull =
    source.kind === "TABLE" &&
    source.valueFormat.name.startsWith("JSON") &&
    hasWrappedColumns(source.valueFormat, valueColumns, "value");
  const readNullDocuments = nullDocumentsReader(valueColumns);
  // A change event has its errors by column anyway.
  const salvage =
    salvaging && source.envelope === undefined
      ? createSalvage(source, hasComputed ? undefined : salvaging.needed, valueReaderOf)
      : undefined;
  return {
    keysAt,
    timeAt,
    notes,
    read(key, value, headers = noHeaders) {
      notes.operation = undefined;
      notes.fits = undefined;
      notes.isTombstone = value === undefined || (isDeletedByNull && isJsonNull(value, source.valueFormat, headers));
      if (notes.unchanged.length > 0) notes.unchanged.length = 0;
      if (notes.failed.length > 0) notes.failed.length = 0;
      if (notes.losses.size > 0) notes.losses.clear();
      const decoders = decodersFor(headers);
      const followsOtherKey = notes.hasOtherKey === true;
      notes.hasOtherKey = decoders.hasOtherKey === true;
      const row = newRow(width);
      if (key !== null)
        decoders.key?.(toBufferView(keyWithoutWindow(key)), row, keysAt, recordOriginFromHeaders("key", headers));
      if (value !== undefined && !notes.isTombstone) {
        try {
          decoders.value(toBufferView(value), row, 0, recordOriginFromHeaders("value", headers));
        } catch (error) {
          const salvaged = key === null && source.kind === "TABLE" ? undefined : salvage?.({ value, headers });
          if (salvaged === undefined) throw error;
          for (let at = 0; at < headersAt; at++) row[at] = salvaged.row[at] ?? null;
          notes.failed.push(...salvaged.failed);
          for (const reason of salvaged.reasons) notes.losses.add(reason);
        }
        readNullDocuments?.(row, headers);
      }
      // A table without a key has got one later. But a deletion also lacks its key if the replica identity does.
      if (key === null && decoders.isOfTypedTable) notes.hasOtherKey = notes.operation !== "d" || followsOtherKey;
      if (key !== null && "startMs" in key) {
        row[width - 2] = key.startMs;
        row[width - 1] = key.endMs;
      }
      if (hasComputed && !notes.isTombstone) computeColumns(row, headerColumns, headersAt, notes);
      return row;
    },
    complete(row, { timestamp, headers }, position) {
      let at = headersAt;
      for (const { role } of headerColumns) {
        if (role !== "computed") row[at] = headerValue(headers, role);
        at++;
      }
      row[timeAt] = timestamp;
      row[timeAt + 1] = position?.partition ?? null;
      row[timeAt + 2] = position?.offset ?? null;
    },
  };
}

function valueReaderOf(
  source: DataSource,
): (record: { readonly value: Uint8Array; readonly headers: readonly RecordHeader[] }) => SqlValue[] {
  const reader = createRowReader(source);
  return ({ value, headers }) => reader.read(null, value, headers);
}

/** Computed columns are placed among the header columns. A failure is noted like a value that cannot be read. */
function computeColumns(
  row: SqlValue[],
  columns: readonly SourceColumn[],
  at: number,
  notes: ChangeEventMetadata,
): void {
  for (const [index, { name, compute }] of columns.entries())
    try {
      if (compute !== undefined)
        row[at + index] = compute(notes.failed.length === 0 ? row : guarded(row, notes.failed));
    } catch (error) {
      notes.losses.add(`${name} is NULL: ${messageOf(error)}`);
      notes.failed.push(at + index);
    }
}

/** Returns a copy of the row that throws when a failed value is read. */
function guarded(row: readonly SqlValue[], failed: readonly number[]): SqlValue[] {
  const get = (): never => {
    throw new Error("It depends on a value that cannot be read.");
  };
  const copy = [...row];
  for (const at of failed) Object.defineProperty(copy, at, { get });
  return copy;
}

const noHeaders: readonly RecordHeader[] = [];

/** The most bytes of a JSON `null`, with a schema id and white space. */
const jsonNullBytesMax = 32;
const closingBrace = 0x7d;

function isJsonNull(value: Uint8Array, { schemas }: FormatSettings, headers: readonly RecordHeader[]): boolean {
  if (value.length > jsonNullBytesMax || value.at(-1) === closingBrace) return false;
  const prefix = schemas && readSchemaPrefix(toBufferView(value), recordOriginFromHeaders("value", headers));
  return (prefix?.data ?? prefix?.rest ?? toBufferView(value)).toString().trim() === "null";
}

interface Decoders {
  /** Undefined without key columns. */
  readonly key: RowFormat["decode"] | undefined;
  readonly value: RowFormat["decode"];
  readonly hasOtherKey?: boolean;
  /** Set for a table's record that has the header `samsa.types` of our connectors. */
  readonly isOfTypedTable?: boolean;
}

/** Compiles once for each header `samsa.types`, and once for records without one. */
export function memoizeByTypesHeader<Compiled>(
  { topic }: DataSource,
  compile: (types: RecordTypes | undefined) => Compiled,
): (headers: readonly RecordHeader[]) => Compiled {
  const untyped = compile(undefined);
  const typed = memoize(compile);
  const reader = new TypesHeaderReader();
  return (headers) => {
    const types = headers.length === 0 ? undefined : reader.read(lastHeaderValue(headers, typesHeaderName), topic);
    return types === undefined ? untyped : typed(types);
  };
}

/** Returns the key's type from the header `samsa.types`, which has a struct even if the key is a bare value. */
export function declaredKeyType(source: DataSource, types: RecordTypes | undefined): Type | undefined {
  const keys = columnsWithRole(source, "key");
  const [field, other] = types?.key?.kind === "struct" ? types.key.fields : [];
  const isBare =
    !hasWrappedColumns(source.keyFormat, keys, "key") && keys[0]?.type.kind !== "STRUCT" && other === undefined;
  return isBare ? (field?.type ?? types?.key) : types?.key;
}

export function haveSameNames(...lists: readonly (readonly { readonly name: string }[])[]): boolean {
  return new Set(lists.map((list) => String(list.map(({ name }) => name.toUpperCase()).sort()))).size === 1;
}

function decodersOf(
  source: DataSource,
  types: RecordTypes | undefined,
  notes: ChangeEventMetadata,
  { keysAt, used, watched }: { readonly keysAt: number } & Record<"used" | "watched", readonly number[] | undefined>,
): Decoders {
  const { keyFormat, valueFormat, envelope } = source;
  const [keys, values] = [columnsWithRole(source, "key"), columnsWithRole(source, "value")];
  if (envelope !== undefined)
    return {
      hasOtherKey: source.kind === "TABLE" && types?.key?.kind === "struct" && !haveSameNames(types.key.fields, keys),
      isOfTypedTable: source.kind === "TABLE" && types !== undefined,
      key:
        keys.length === 0
          ? undefined
          : changeEventKeyReader(keyFormat, keys, { types, notes, isPrimary: source.kind === "TABLE" }),
      value: changeEventValueReader(valueFormat, { keys, columns: values }, envelope, {
        types,
        notes,
        keysAt,
        isStream: source.kind === "STREAM",
        isDeclared: source.declaration !== undefined,
        isImported: source.declaration?.connector !== undefined,
        watched,
        formerColumns: source.formerColumns,
        omittedColumns: source.omittedColumns,
      }),
    };
  const report = (loss: string): void => void notes.losses.add(loss);
  const { firstMeanings } = notes;
  const ofValue = types?.envelope !== undefined && types.value ? debeziumEnvelopeType(types.value) : types?.value;
  // `createKeyNormalizer` checks keys without a schema.
  const keyOptions: FormatReadOptions = {
    written: declaredKeyType(source, types),
    report,
    firstMeanings,
    check: formatHasSchema(keyFormat.name) ? { part: source.kind === "TABLE" ? "primaryKey" : "key" } : undefined,
  };
  const unused = used && new Set([...values.keys()].filter((index) => !used.includes(index)));
  // A later version of the table can have dropped a column that is not read, and added another.
  const unchecked = values.filter((column, index) => column.formerFields || (source.ownsTopic && unused?.has(index)));
  const ignored = [...[...keys, ...unchecked].flatMap(fieldNamesOf), ...(source.droppedFields ?? [])].map((name) =>
    name.toUpperCase(),
  );
  const valueOptions: FormatReadOptions = {
    written: ofValue,
    report,
    firstMeanings,
    // A view's topic also has the rows of its other versions, and a replacement keeps the columns that are read.
    check: source.view === undefined ? { part: "value", ignored } : undefined,
    readsEmptyAsNull: source.declaration !== undefined,
    unused,
  };
  return {
    key: keys.length === 0 ? undefined : namingTextKeys(createRowFormat(keyFormat, keys, "key", keyOptions), source),
    value: withFormerFields(values, source, (fields) => createRowFormat(valueFormat, fields, "value", valueOptions)),
  };
}

/** Stands for a field that the record lacks, while an older field of its column can have the value. */
const absent: SqlValue = [];

/**
 * Reads a column from the field that older records have for it, if the current field is missing. A record has at most
 * one of a column's fields.
 */
function withFormerFields(
  columns: readonly SourceColumn[],
  { missingFields }: DataSource,
  formatOf: (fields: readonly FormatColumn[]) => RowFormat,
): RowFormat["decode"] {
  const formers = columns.flatMap(({ formerFields = [] }, at) => formerFields.map((former) => ({ ...former, at })));
  const withMissing = (field: FormatColumn, column: SourceColumn | undefined): FormatColumn => {
    const json = missingFields?.get(fieldNameOf(field));
    if (json !== undefined) return { ...field, missingValue: valueOfJson(json, field) };
    const hasOlder = column?.formerFields?.some(({ name }) => missingFields?.has(name));
    return hasOlder ? { ...field, missingValue: absent } : field;
  };
  const { decode } = formatOf([
    ...columns.map((column) => withMissing(column, column)),
    ...formers.map((former) => withMissing(former, columns[former.at])),
  ]);
  if (formers.length === 0) return decode;
  const hasDefault = columns.map((column) => fieldNamesOf(column).some((name) => missingFields?.has(name)));
  return (bytes, row, from, origin) => {
    const all = newRow(columns.length + formers.length);
    decode(bytes, all, 0, origin);
    for (const [index, { at, convert }] of formers.entries()) {
      const value = all[columns.length + index] ?? null;
      const isOpen = hasDefault[at] ? all[at] === absent : (all[at] ?? null) === null;
      if (isOpen && value !== absent) all[at] = value === null ? null : convert(value);
    }
    for (let at = 0; at < columns.length; at++) row[from + at] = all[at] ?? null;
  };
}

const shownKeyBytesMax = 60;

/**
 * Accepts a text key without JSON's quotes in the dialect `postgresql`. The other dialects refuse such a key, and get a
 * better error here, because the parser's error names neither the key nor its format.
 */
function namingTextKeys({ decode }: RowFormat, source: DataSource): RowFormat["decode"] {
  const quoted = createKeyQuoter(source);
  if (quoted !== undefined) return (bytes, row, from, origin) => decode(quoted(bytes), row, from, origin);
  const [key, ...others] = columnsWithRole(source, "key");
  if (source.keyFormat.name !== "JSON" || key?.type.kind !== "VARCHAR" || others.length > 0) return decode;
  return (bytes, row, from, origin) => {
    try {
      decode(bytes, row, from, origin);
    } catch (cause) {
      const text = bytes.toString("utf8", 0, shownKeyBytesMax);
      if (/^\s*["[{]/.test(text)) throw cause;
      throw new Error(
        `The key ${text} is not JSON, which needs quotes. For keys in plain text, declare the ${source.kind.toLowerCase()} WITH (KEY_FORMAT = 'KAFKA').`,
        { cause },
      );
    }
  };
}

/** Undefined for records without headers, as most are. */
export function recordOriginFromHeaders(part: RecordPart, headers: readonly RecordHeader[]): RecordOrigin | undefined {
  return headers.length === 0 ? undefined : { part, header: (name) => lastHeaderValue(headers, name) };
}

export function lastHeaderValue(headers: readonly RecordHeader[], name: string): Buffer | undefined {
  let index = headers.length - 1;
  while (index >= 0 && headers[index]?.key !== name) index--;
  return index < 0 ? undefined : (bytesOf(headers[index]?.value) ?? undefined);
}

/** If a header occurs several times, the last one counts. */
function headerValue(headers: readonly RecordHeader[], role: SourceColumnRole): SqlValue {
  if (typeof role === "object") return lastHeaderValue(headers, role.header) ?? null;
  return headers.flatMap(({ key, value }) => (key === typesHeaderName ? [] : [[key, bytesOf(value)]]));
}

function bytesOf(value: string | Uint8Array | null | undefined): Buffer | null {
  if (value === null || value === undefined) return null;
  return typeof value === "string" ? Buffer.from(value) : toBufferView(value);
}

/** The type of keys with or without a window; `inner` is that of the key itself. */
export function serializedKeyType(
  window: KeyWindow | undefined,
  inner: ValueType<Uint8Array> = bytes,
): ValueType<SerializedKey> {
  if (window === undefined) return inner as ValueType<SerializedKey>;
  const windowed = window.type === "SESSION" ? sessionWindowed(inner) : timeWindowed(inner, window.sizeMs);
  return windowed as ValueType<SerializedKey>;
}

/** The type of keys or values that are not decoded yet. Their schema may have to be fetched first. */
export function rawBytesValueType({ schemas }: FormatSettings): ValueType<Uint8Array> {
  return schemas === undefined ? bytes : { ...bytes, prepare: (value, origin) => schemas.prepare(value, origin) };
}

interface UndecodedRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

/** Fetches the schemas of the record. Returns undefined if it can be read now. */
export function loadRecordSchemas(
  source: DataSource,
  { key, value, headers }: UndecodedRecord,
): Promise<unknown> | undefined {
  // The schema id is at the start, so a window at the end does not matter.
  const ofKey =
    key === null ? undefined : source.keyFormat.schemas?.prepare(key, recordOriginFromHeaders("key", headers));
  const ofValue =
    value === null ? undefined : source.valueFormat.schemas?.prepare(value, recordOriginFromHeaders("value", headers));
  return ofKey === undefined ? ofValue : Promise.all([ofKey, ofValue]);
}

/** The key without its window. */
export function keyWithoutWindow(key: SerializedKey): Uint8Array {
  return "startMs" in key ? key.key : key;
}
