/**
 * The keys and values that a connector writes for a database's table, in JSON or with a schema. A value that does not
 * fit costs only its column, because a skipped change would leave an outdated row.
 */

import type { RecordOrigin } from "@samsa/client";
import { messageOf } from "@samsa/env";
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
import type { ChangeEnvelopeKind } from "../sources/source.ts";
import { isSameValue } from "../values/comparing.ts";
import type { Row, SqlValue } from "../values/sql-value.ts";
import { formatSqlValue } from "../values/value-text.ts";
import { createRowFormat, hasWrappedColumns } from "./create-format.ts";
import { createDocumentRowReader, createJsonDocumentParser, type DecodedDocument, memoizeByType } from "./documents.ts";
import type { FormatColumn, FormatReadOptions, FormatSettings, RowFormat } from "./row-format.ts";
import type { FieldMeanings } from "./typed/changed-types.ts";
import { structTypeOfColumns } from "./typed/sql-types.ts";
import type { ColumnReaderWrapper } from "./typed/typed-readers.ts";

/** The column of a stream that gets the operation of Debezium's envelope. */
export const operationColumnName = "__OP";

export const isOperationColumn = ({ name, type }: FormatColumn): boolean =>
  name === operationColumnName && type.kind === "VARCHAR";

export const mongoDocumentStringsErrorText =
  "The topic has MongoDB's documents as JSON strings, which SQL does not apply as rows. Write it with document.format=row in Samsa's connector, or list the column AFTER VARCHAR in a stream without ENVELOPE.";

/** Whether it is the envelope of Debezium's connector for MongoDB, in which `before` and `after` are not rows. */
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
  /** The values that did not arrive equal. */
  readonly losses: Set<string>;
  /** These remain from one record to the next. */
  readonly firstMeanings: FieldMeanings;
}

type Decode = RowFormat["decode"];

interface ReaderOptions {
  readonly types: RecordTypes | undefined;
  readonly notes: ChangeEventMetadata;
}

/** Undefined if the format has no structs. */
function documentsOf({
  name,
  schemas,
}: FormatSettings): ((bytes: Buffer, origin?: RecordOrigin) => DecodedDocument) | undefined {
  if (schemas !== undefined) return (bytes, origin) => schemas.documentOf(bytes, origin);
  return name === "JSON" ? createJsonDocumentParser() : undefined;
}

/** A key is a struct, also with a single column, unless a transform has extracted that. */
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
  return (bytes, row, from, origin) => {
    const document = documentOf(bytes, origin);
    (columns.length > 1 || isPlainObject(document.plain) ? readStruct : readBare)(document, row, from);
  };
}

/** The reader adds to `notes`, and expects the key columns in the row, from `keysAt`. A deletion has the row of `before`. */
export function changeEventValueReader(
  settings: FormatSettings,
  { keys, columns }: Readonly<Record<"keys" | "columns", readonly FormatColumn[]>>,
  envelope: ChangeEnvelopeKind,
  {
    types,
    notes,
    keysAt,
    isStream,
    readsEmptyAsNull,
  }: ReaderOptions & { readonly keysAt: number; readonly isStream: boolean; readonly readsEmptyAsNull?: boolean },
): Decode {
  const documentOf = documentsOf(settings);
  if (documentOf === undefined) throw new Error(`ENVELOPE needs JSON or a format with a schema, not ${settings.name}.`);
  const report = (loss: string): void => void notes.losses.add(loss);
  const ignored = [operationColumnName, ...keys.map(({ name }) => name.toUpperCase())];
  const check = { part: "value", ignored, hasAllFields: true } as const;
  const isWrapped = envelope === "DEBEZIUM" || hasWrappedColumns(settings, columns, "value");
  const options = {
    written: types?.value,
    guard: guardOf(types, notes),
    readsEmptyAsNull,
    report,
    check,
    firstMeanings: notes.firstMeanings,
  };
  const readColumns = createDocumentRowReader(columns, isWrapped, options);
  const checkKeys = isWrapped && keys.length > 0 ? hiddenFieldCheck(keys, types, report) : undefined;
  const read: typeof readColumns = (document, row, from) => {
    readColumns(document, row, from);
    // The row of a deletion can have defaults instead of its values.
    if (notes.operation !== "d") checkKeys?.(document, row, keysAt);
  };
  const fields = ["before", "after"].map((name) => ({ name, type: structTypeOfColumns(columns) }));
  const rowTypeOf = memoizeByType((type: AnnotatedType | undefined) => ({
    row: type && rowTypeOfEnvelope(type.withEncodings?.({ kind: "struct", fields }) ?? type),
  }));
  const operationAt = isStream ? columns.findIndex(isOperationColumn) : -1;
  return (bytes, row, from, origin) => {
    const document = documentOf(bytes, origin);
    const { plain, type, isJson, replacedText } = document;
    notes.isTombstone = plain === null;
    if (notes.isTombstone) return;
    if (envelope === "UNWRAPPED") return read(document, row, from);
    if (!isDebeziumEnvelope(plain) || !isChangeOperation(plain.op))
      throw new Error("The value is not a change event in Debezium's envelope.");
    notes.operation = plain.op;
    const data = (plain.op === "d" ? plain.before : plain.after) ?? null;
    if (data !== null && hasMongoDocumentStrings(plain)) throw new Error(mongoDocumentStringsErrorText);
    if (data !== null) read({ plain: data, type: rowTypeOf(type).row, isJson, replacedText }, row, from);
    else if (plain.op !== "d" && plain.op !== "t")
      throw new Error(`The change event with op '${plain.op}' has no row in its field 'after'.`);
    if (operationAt >= 0) row[from + operationAt] = plain.op;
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

function guardOf(types: RecordTypes | undefined, notes: ChangeEventMetadata): ColumnReaderWrapper {
  const isPlaceholder = placeholderPredicate(types?.placeholder);
  return (read, index) => (plain) => {
    if (isPlaceholder(plain)) {
      notes.unchanged.push(index);
      return null;
    }
    try {
      return read(plain);
    } catch (error) {
      const reason = messageOf(error);
      notes.losses.add(`${reason.replace(/\.$/, "")}. The column is NULL.`);
      return null;
    }
  };
}
