/**
 * Reads the change events that a connector writes for a database's table, in JSON or with a schema. The row is either
 * the value itself, or is in Debezium's envelope: `{ before, after, source, op }`. A value that does not fit its column
 * becomes NULL and costs only that column, because a skipped change would leave an outdated row.
 *
 * Beside the row, the readers fill `notes`. A *loss* is the message about a value that did not arrive unchanged. A
 * *fit* says whether the event has a column with the expected type. Debezium's *placeholder* stands for a large value
 * that an update has not changed. "The header" is `samsa.types`, in which our connectors declare the fields' types.
 */

import type { RecordOrigin } from "@samsa/client";
import { BoundedMap, messageOf } from "@samsa/env";
import type { AnnotatedType } from "@samsa/registry/types";
import {
  type ChangeOperation,
  isChangeOperation,
  isDebeziumEnvelope,
  isPlainObject,
  parseFloatExactly,
  placeholderPredicate,
  type RecordTypes,
  rowTypeOfEnvelope,
} from "@samsa/values";
import { autoDialect, postgresqlDialect } from "../../common/dialects.ts";
import { memoize } from "../../common/memoize.ts";
import { isSameValue } from "../../common/values/comparing.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { formatSqlValue } from "../../common/values/value-text.ts";
import { withFastEnvelopes, withFastKeys } from "./change-events/fast-event-readers.ts";
import { withNamesOfFields } from "./change-events/renamed-columns.ts";
import { type ColumnFit, createFitCheck } from "./column-fits.ts";
import { createRowFormat, hasWrappedColumns } from "./create-format.ts";
import { createDocumentRowReader, createJsonDocumentParser, type DecodedDocument } from "./documents.ts";
import type { FormatSettings } from "./format-settings.ts";
import { type FormatColumn, type FormatReadOptions, observing, type RowFormat } from "./row-format.ts";
import type { FieldMeanings } from "./typed/changed-types.ts";
import { structTypeOfColumns } from "./typed/sql-types.ts";
import type { ColumnReaderWrapper } from "./typed/typed-readers.ts";

/** The column of a stream that gets the operation of Debezium's envelope. */
export const operationColumnName = "__OP";

export const isOperationColumn = ({ name, type }: FormatColumn): boolean =>
  name === operationColumnName && type.kind === "VARCHAR";

export const mongoDocumentStringsErrorText =
  "The topic has MongoDB's documents as JSON strings, which SQL does not apply as rows. Write it with document.format=row in Samsa's connector, or list the column AFTER VARCHAR in a stream without ENVELOPE.";

/** Whether the value is an envelope of Debezium's connector for MongoDB, in which `before` and `after` are not rows. */
export function hasMongoDocumentStrings(plain: unknown): boolean {
  if (!isDebeziumEnvelope(plain) || !isPlainObject(plain.source) || plain.source.connector !== "mongodb") return false;
  return plain.op !== "t" && !isPlainObject(plain.before) && !isPlainObject(plain.after);
}

/** The metadata of a record, in addition to its row. */
export interface ChangeEventMetadata {
  operation: ChangeOperation | undefined;
  /** Whether the value is null, or is the null that a converter has serialized. */
  isTombstone: boolean;
  /** The indexes of the value columns that have Debezium's placeholder. They are NULL in the row. */
  readonly unchanged: number[];
  /** The indexes of the columns that could not be read or computed. They are NULL in the row. */
  readonly failed: number[];
  /** A message for each value that did not arrive unchanged. */
  readonly losses: Set<string>;
  /** Set for a new row, if the reader has `watched` columns. */
  fits?: readonly ColumnFit[] | undefined;
  /** Set if the header of a database's record names other key columns than its table. */
  hasOtherKey?: boolean;
  /** How each field was first read, such as its unit. Unlike the other notes, these remain from record to record. */
  readonly firstMeanings: FieldMeanings;
}

type Decode = RowFormat["decode"];

interface ReaderOptions {
  readonly types: RecordTypes | undefined;
  readonly notes: ChangeEventMetadata;
}

interface ValueReaderOptions extends ReaderOptions {
  readonly keysAt: number;
  readonly isStream: boolean;
  /** Whether the source has a declaration in PostgreSQL's DDL, and so its types. */
  readonly isDeclared?: boolean;
  /** Whether the columns are those that a connector has reported. */
  readonly isImported?: boolean;
  /** The indexes of the value columns that a view reads. The others are NULL, and their changes are no loss. */
  readonly watched?: readonly number[] | undefined;
  readonly formerColumns?: FormerColumns | undefined;
  readonly omittedColumns?: readonly string[] | undefined;
}

/** The names that only older records have, each with its current one; undefined for a column that is gone. */
export type FormerColumns = ReadonlyMap<string, string | undefined>;

type ChangedRowReader = (document: DecodedDocument, row: SqlValue[], from: number) => void;

/** Undefined if the format has no structs. */
function documentsOf({
  name,
  schemas,
}: FormatSettings): ((bytes: Buffer, origin?: RecordOrigin) => DecodedDocument) | undefined {
  if (schemas !== undefined) return (bytes, origin) => schemas.documentOf(bytes, origin);
  return name === "JSON" ? createJsonDocumentParser() : undefined;
}

/** A key is a struct even with a single column, unless a transform of Kafka Connect has extracted that column. */
export function changeEventKeyReader(
  settings: FormatSettings,
  columns: readonly FormatColumn[],
  { types, notes, isPrimary }: ReaderOptions & { readonly isPrimary: boolean },
): Decode {
  const documentOf = documentsOf(settings);
  const options: FormatReadOptions = {
    written: types?.key,
    firstMeanings: notes.firstMeanings,
    report: (loss) => void notes.losses.add(loss),
    check: { part: isPrimary ? "primaryKey" : "key", hasAllFields: true },
  };
  if (documentOf === undefined) return createRowFormat(settings, columns, "key", options).decode;
  const [readStruct, readBare] = [
    createDocumentRowReader(columns, true, options),
    createDocumentRowReader(columns, false, options),
  ];
  const general: Decode = (bytes, row, from, origin) => {
    const document = documentOf(bytes, origin);
    (columns.length > 1 || isPlainObject(document.plain) ? readStruct : readBare)(document, row, from);
  };
  return settings.name === "JSON" ? withFastKeys(general, columns, notes, options) : general;
}

/** The reader adds to `notes`, and expects the key columns in the row, from `keysAt`. A deletion has the row of `before`. */
export function changeEventValueReader(
  settings: FormatSettings,
  { keys, columns: declared }: Readonly<Record<"keys" | "columns", readonly FormatColumn[]>>,
  envelope: ChangeEnvelopeKind,
  options: ValueReaderOptions,
): Decode {
  const { types, notes, keysAt, isStream } = options;
  const columns = withNamesOfFields(declared, types);
  const documentOf = documentsOf(settings);
  if (documentOf === undefined) throw new Error(`ENVELOPE needs JSON or a format with a schema, not ${settings.name}.`);
  const report = (loss: string): void => void notes.losses.add(loss);
  const isWrapped = envelope === "DEBEZIUM" || hasWrappedColumns(settings, columns, "value");
  const readColumns = withFormerNames(columns, options.formerColumns, (named) =>
    changedRowReader({ keys, columns: named, declared }, isWrapped, options),
  );
  const checkKeys = isWrapped && keys.length > 0 ? hiddenFieldCheck(keys, types, report) : undefined;
  const unknownDefault = isStream || options.isImported ? undefined : findUnknownDefaultLoss(columns, types);
  const read: typeof readColumns = (document, row, from) => {
    if (unknownDefault !== undefined) report(unknownDefault);
    readColumns(document, row, from);
    // The row of a deletion can have defaults instead of its values.
    if (notes.operation !== "d") checkKeys?.(document, row, keysAt);
  };
  const fields = ["before", "after"].map((name) => ({ name, type: structTypeOfColumns(columns) }));
  const rowTypeOf = memoize((type: AnnotatedType) =>
    rowTypeOfEnvelope(type.withEncodings?.({ kind: "struct", fields }) ?? type),
  );
  const operationAt = isStream ? columns.findIndex(isOperationColumn) : -1;
  const general: Decode = (bytes, row, from, origin) => {
    const document = documentOf(bytes, origin);
    const { plain, type, isJson, replacedText } = document;
    notes.isTombstone = plain === null;
    if (notes.isTombstone) return;
    if (envelope === "UNWRAPPED") {
      read(document, row, from);
      // Without a type, the value can be a document with optional fields, so a missing field shows no migration.
      if ((type ?? types?.value) === undefined) notes.fits = undefined;
      return;
    }
    if (!isDebeziumEnvelope(plain) || !isChangeOperation(plain.op))
      throw new Error("The value is not a change event in Debezium's envelope.");
    notes.operation = plain.op;
    const data = (plain.op === "d" ? plain.before : plain.after) ?? null;
    if (data !== null && hasMongoDocumentStrings(plain)) throw new Error(mongoDocumentStringsErrorText);
    if (data !== null) read({ plain: data, type: type && rowTypeOf(type), isJson, replacedText }, row, from);
    else if (plain.op !== "d" && plain.op !== "t")
      throw new Error(`The change event with op '${plain.op}' has no row in its field 'after'.`);
    if (plain.op === "d" || (isPlainObject(plain.source) && plain.source.connector === "mongodb"))
      notes.fits = undefined;
    if (operationAt >= 0) row[from + operationAt] = plain.op;
  };
  const isUsual = settings.name === "JSON" && envelope === "DEBEZIUM" && operationAt < 0;
  return isUsual ? withFastEnvelopes(general, { ...options, keys, columns }) : general;
}

/** The header lists the defaults that older rows have. A table that was declared without its connector lacks them. */
function findUnknownDefaultLoss(columns: readonly FormatColumn[], types: RecordTypes | undefined): string | undefined {
  const filled = Array.from(types?.missingValues?.keys() ?? [], (name) => name.toUpperCase());
  const column = columns.find((each) => each.missingValue === undefined && filled.includes(each.name.toUpperCase()));
  return (
    column &&
    `${column.name} is NULL instead of its default in the rows from before it was added. Run CREATE OR REPLACE TABLE on a server that knows the connector, or with the property MISSING_VALUES.`
  );
}

/** Reads a column from its former field in the rows that lack the current field. */
function withFormerNames(
  columns: readonly FormatColumn[],
  former: FormerColumns | undefined,
  readerOf: (named: readonly FormatColumn[]) => ChangedRowReader,
): ChangedRowReader {
  const renames = [...(former ?? [])].filter((entry): entry is [string, string] => entry[1] !== undefined);
  if (renames.length === 0) return readerOf(columns);
  const readers = new BoundedMap<string, ChangedRowReader>(renames.length + 1);
  return (document, row, from) => {
    const fields = Object.keys(document.plain ?? {}).map((name) => name.toUpperCase());
    const used = renames.filter(
      ([old, name]) => fields.includes(old.toUpperCase()) && !fields.includes(name.toUpperCase()),
    );
    const read =
      readers.get(String(used)) ??
      readerOf(
        columns.map((each) => ({ ...each, name: used.find(([, name]) => name === each.name)?.[0] ?? each.name })),
      );
    readers.set(String(used), read);
    read(document, row, from);
  };
}

/** `columns` are the `declared` columns, renamed to the names of their fields. */
function changedRowReader(
  { keys, columns, declared }: Readonly<Record<"keys" | "columns" | "declared", readonly FormatColumn[]>>,
  isWrapped: boolean,
  { types, notes, isStream, isDeclared = false, watched, formerColumns, omittedColumns = [] }: ValueReaderOptions,
): ChangedRowReader {
  const isRead = (_: unknown, index: number): boolean => watched?.includes(index) !== false;
  const unread = [...keys, ...columns.filter((column, index) => !isRead(column, index))].map(({ name }) => name);
  // Our connectors, which write the header, read a table again after a rename, or report that they do not. So a field
  // with a former name is no loss.
  const isReadAgain = !isStream && types?.value !== undefined;
  const former = isReadAgain ? [...(formerColumns?.keys() ?? [])] : [];
  // Only the order of the records shows whether a declared column is gone. The view's own check for migrations finds
  // that out, so a missing field is no loss here.
  if (isReadAgain && isDeclared && watched !== undefined) former.push(...columns.map(({ name }) => name));
  // The rows from before a column with a default lack its field, too.
  former.push(...columns.flatMap(({ name, missingValue }) => (missingValue === undefined ? [] : name)));
  const ignored = [operationColumnName, ...unread, ...former, ...omittedColumns].map((name) => name.toUpperCase());
  const failures = new Map<string, string>();
  const guard = guardOf(types, notes, (index, loss) => failures.set(columns[index]?.name ?? "", loss));
  const { losses, firstMeanings } = notes;
  const written = types?.value;
  const read = createDocumentRowReader(columns, isWrapped, {
    written,
    guard: (readField, index) =>
      isRead(readField, index) ? guard(observing(columns[index], readField), index) : () => null,
    readsEmptyAsNull: isDeclared,
    report: (loss) => void losses.add(loss),
    check: { part: "value", ignored, hasAllFields: true },
    firstMeanings,
  });
  if (watched === undefined || !isWrapped) return read;
  const isChecked = (column: FormatColumn, index: number): boolean =>
    isRead(column, index) && !isOperationColumn(column);
  const removesLosses = isDeclared && !isStream;
  const fitsOf = createFitCheck({
    keys,
    columns: columns.filter(isChecked),
    written,
    sqlTypes: types?.sqlTypes,
    dialect: isDeclared ? postgresqlDialect : autoDialect,
    losses,
    failures,
    removesLosses,
  });
  const names = [...keys, ...declared.filter(isChecked)].map(({ name }) => name);
  return (document, row, from) => {
    if (failures.size > 0) failures.clear();
    read(document, row, from);
    const fits = fitsOf(document);
    notes.fits = columns === declared ? fits : fits.map((fit, index) => ({ ...fit, name: names[index] ?? fit.name }));
  };
}

/** A key column hides the value's field of the same name. Reports such a field unless it repeats the key. */
function hiddenFieldCheck(
  keys: readonly FormatColumn[],
  types: RecordTypes | undefined,
  report: (loss: string) => void,
): (document: DecodedDocument, row: Row, keysAt: number) => void {
  const isPlaceholder = placeholderPredicate(types?.placeholder);
  const reportField = (index: number, text: string): null => {
    report(`${keys[index]?.name} is read from the key, but the value has another one: ${text}`);
    return null;
  };
  const readFields = createDocumentRowReader(keys, true, {
    written: types?.value,
    guard: (read, index) => (plain) => {
      try {
        keys[index]?.observe?.(plain);
        return isPlaceholder(plain) ? null : read(plain);
      } catch (error) {
        return reportField(index, messageOf(error));
      }
    },
  });
  const fields: SqlValue[] = keys.map(() => null);
  return (document, row, keysAt) => {
    readFields(document, fields.fill(null), 0);
    keys.forEach(({ type }, index) => {
      const field = fields[index] ?? null;
      if (field !== null && !isSameKeyValue(field, row[keysAt + index] ?? null))
        reportField(index, formatSqlValue(field, type));
    });
  };
}

/** The key and the value can have different formats. The REAL 0.1 is 0.1 in JSON, and 0.10000000149011612 in Avro. */
export function isSameKeyValue(one: SqlValue, other: SqlValue): boolean {
  if (isSameValue(one, other)) return true;
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((item, index) => isSameKeyValue(item, other[index] ?? null));
  if (typeof one !== "number" || typeof other !== "number") return false;
  return parseFloatExactly(String(one), "float32") === other || parseFloatExactly(String(other), "float32") === one;
}

function guardOf(
  types: RecordTypes | undefined,
  notes: ChangeEventMetadata,
  failed: (index: number, loss: string) => void,
): ColumnReaderWrapper {
  const isPlaceholder = placeholderPredicate(types?.placeholder);
  return (read, index) => (plain) => {
    if (isPlaceholder(plain)) {
      notes.unchanged.push(index);
      return null;
    }
    try {
      return read(plain);
    } catch (error) {
      const loss = `${messageOf(error).replace(/\.$/, "")}. The column is NULL.`;
      notes.losses.add(loss);
      notes.failed.push(index);
      failed(index, loss);
      return null;
    }
  };
}

/** DEBEZIUM: the row is in `before` and `after`. UNWRAPPED: the value is the row. Keys are structs in both. */
export type ChangeEnvelopeKind = "DEBEZIUM" | "UNWRAPPED";
