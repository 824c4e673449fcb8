/**
 * What records mean for a table: a row to store, a row to delete, or nothing.
 *
 * Debezium's envelope is taken as it is. Any other value that is an object is a row itself, and a missing value deletes
 * the row of its key.
 */
import {
  envelopeOperationOf,
  isChangeOperation,
  isDebeziumEnvelope,
  isPlainObject,
  type PlainObject,
  printJson,
  sqlTypeOfColumn,
  type Type,
  withoutProtobufWrapper,
} from "@samsa/values";
import { type Data, RecordRefused, type Schema, type SinkRecord } from "../index.ts";
import { memoize } from "../memoize.ts";
import { sinkRecordTypesOf, valueTypeOfConnectData } from "../values/types.ts";
import { unquoteJsonString } from "./quoted-keys.ts";
import { parseSourceTable, type SourceTable, sourceTypesOf } from "./source-table.ts";
import {
  mergedTablesHeaderName,
  shardedTableHeaderName,
  tableHeaderName,
  truncateHeaderName,
} from "./truncate-header.ts";

export interface TypedColumnValue {
  readonly value: unknown;
  readonly schema: Schema | undefined;
  /** Undefined if only the value itself determines it. */
  readonly type: Type | undefined;
  /** The name of the SQL type in the source database, such as `inet` or `varchar(20)`, if the record has it. */
  readonly sourceType: string | undefined;
  /** The value is from an envelope, or from the key of an envelope or a tombstone. */
  readonly isFromDebezium?: boolean;
}

export type Row = ReadonlyMap<string, TypedColumnValue>;

export interface RowChange {
  /** "schema.table" in the source database; undefined for other records. */
  readonly source: SourceTable | undefined;
  readonly topic: string;
  /** The columns of the key; undefined if the record has none. */
  readonly key: Row | undefined;
  /** The key as it is without `decode.keys`, if that has another text. */
  readonly undecodedKey: Row | undefined;
  /** Undefined if the row is deleted. */
  readonly row: Row | undefined;
  /** The whole old row of a table without a key. */
  readonly before: Row | undefined;
  /** All rows that the topic had before are deleted. There is no key and no row. */
  readonly isTruncate: boolean;
  /** The record is Debezium's envelope, so its key identifies a row of the source. */
  readonly isEnvelope: boolean;
  /** The record is the envelope of an update or a deletion. */
  readonly altersRow?: boolean;
  readonly record: SinkRecord;
}

/** The column of a key that has no name of its own. */
export const defaultKeyColumnName = "key";

/** Throws RecordRefused if the record is no row. */
export function sinkRecordToRowChange(record: SinkRecord, decodesKeys: boolean): RowChange | undefined {
  const { topic, value } = record;
  const types = sinkRecordTypesOf(record);
  const decoded = decodesKeys ? decodedKey(record.key) : undefined;
  const given = keyOf(record.key, types.key, (value.value ?? null) === null || isDebeziumEnvelope(value.value));
  const key = decoded ?? given;
  const isQuoted = decoded !== undefined && unquoteJsonString(record.key) !== undefined;
  const undecodedKey = isQuoted ? given : undefined;
  const common = {
    topic,
    key,
    undecodedKey,
    record,
    source: undefined,
    before: undefined,
    isTruncate: false,
    isEnvelope: false,
  };
  if (value.value === null || value.value === undefined) {
    if (key === undefined && record.headers.some((header) => header.key === truncateHeaderName))
      return { ...common, row: undefined, isTruncate: true };
    // Behind a delete, or for compaction alone.
    const source = parseSourceTable(record.headers.findLast((header) => header.key === tableHeaderName)?.value);
    return key === undefined ? undefined : { ...common, source, row: undefined };
  }
  const fields = value.value;
  if (!isPlainObject(fields))
    throw new RecordRefused(
      record,
      "the value is not an object, so it has no columns (records with a schema id need value.converter)",
    );
  const { before, after, source } = fields;
  const op = envelopeOperationOf(fields);
  // A row may have columns of these names.
  const isRow: boolean =
    !isDebeziumEnvelope(fields) || !("after" in fields || (isChangeOperation(op) && isPlainObject(source)));
  if (isRow) return { ...common, row: rowOf(fields, value.schema, valueTypeOfConnectData(value)) };
  if (!isChangeOperation(op)) throw new RecordRefused(record, `the envelope has the unknown operation ${String(op)}`);
  const names = isPlainObject(source) ? source : {};
  const document = names.connector === "mongodb" && (isPlainObject(fields.op) ? withoutProtobufWrapper(after) : after);
  // Protobuf has an empty text in place of null.
  if (typeof document === "string" && document !== "")
    return { ...common, isEnvelope: true, source: parseSourceTable(source), row: documentRow(key, document) };
  const hasSchema = value.schema !== undefined;
  const envelopeRow = (name: "before" | "after", row: unknown): Row | undefined =>
    isPlainObject(row)
      ? rowOf(row, fieldSchema(value.schema, name), types.value, true, sourceTypesOf(names.columns, row, hasSchema))
      : undefined;
  if (op !== "d" && op !== "t" && !isPlainObject(after))
    throw new RecordRefused(record, "the field 'after' of the change event has no row");
  return {
    ...common,
    key: key && envelopeKey(key, names.columns, after ?? before, hasSchema),
    isEnvelope: true,
    isTruncate: op === "t",
    altersRow: op === "u" || op === "d",
    source: parseSourceTable(source),
    row: op === "d" ? undefined : envelopeRow("after", after),
    before: key === undefined ? envelopeRow("before", before) : undefined,
  };
}

/** Debezium writes a document of MongoDB as JSON in a string. It becomes the row that `document.format=row` has. */
function documentRow(key: Row | undefined, value: string): Row {
  const id = { value: key?.get("id")?.value ?? null, schema: undefined, type: undefined, sourceType: "text" };
  return new Map<string, TypedColumnValue>([
    ["id", id],
    ["document", { value, schema: undefined, type: { kind: "json" }, sourceType: "jsonb" }],
  ]);
}

export const mergedTablesReason = "several tables write to that topic";

/** Whether the target of a truncate record has rows of the topic's other tables. `format` gives the target its name. */
export function hasMergedTables({ record, source }: RowChange, format: string): boolean {
  const isSeparate = source !== undefined && /\$\{schema\}/.test(format) && /\$\{table\}/.test(format);
  return record.headers.some(({ key }) => key === (isSeparate ? shardedTableHeaderName : mergedTablesHeaderName));
}

/** Returns the change with the columns of its key in the row, which the results of SQL queries lack. */
export function withKeyColumns(change: RowChange): RowChange {
  const { key, row } = change;
  if (key === undefined || row === undefined || [...key.keys()].every((name) => row.has(name))) return change;
  return { ...change, row: new Map([...key, ...row]) };
}

function keyOf({ value, schema }: Data, type: Type | undefined, isFromDebezium = false): Row | undefined {
  if (value === null || value === undefined) return undefined;
  if (isPlainObject(value)) return rowOf(value, schema, type, isFromDebezium);
  return new Map([[defaultKeyColumnName, { value, schema: undefined, type: undefined, sourceType: undefined }]]);
}

/** Returns undefined if the key stays as the converter has read it. */
function decodedKey(key: Data): Row | undefined {
  if (key.columns !== undefined) return keyOf(key.columns, valueTypeOfConnectData(key.columns));
  const value = unquoteJsonString(key);
  return value === undefined ? undefined : keyOf({ value }, undefined);
}

const fieldSchema = (schema: Schema | undefined, name: string): Schema | undefined =>
  schema?.fields?.find(({ field }) => field === name);

const microDuration: Schema = { type: "int64", name: "io.debezium.time.MicroDuration", optional: true };

const isTextOrNull = (value: unknown): boolean =>
  Array.isArray(value) ? value.every(isTextOrNull) : typeof (value ?? "") === "string";

const debeziumDate: Type = { kind: "date", encoding: "debezium" };
const debeziumDates: Type = { kind: "list", items: debeziumDate };

/** The types of `source.columns` assume text. The unit of a number depends on the source's `time.precision.mode`. */
function withoutAssumedUnit(type: Type | undefined, value: unknown): Type | undefined {
  const item = type?.kind === "list" ? type.items : type;
  if (item === undefined || !(item.kind === "date" || "digits" in item)) return type;
  if (item.encoding !== "text" || isTextOrNull(value)) return type;
  if (item.kind !== "date") return undefined;
  // A date counts days in every mode.
  return item === type ? debeziumDate : debeziumDates;
}

/** A number from an interval column counts microseconds. JSON without a schema and Protobuf's lists do not say so. */
function durationSchemaOf(sourceType: string | undefined, value: unknown): Schema | undefined {
  if (!sourceType?.startsWith("interval")) return undefined;
  if (isTextOrNull(value)) return undefined;
  return Array.isArray(value) ? { type: "array", items: microDuration, optional: true } : microDuration;
}

/** Returns the key with the unit of its intervals, and the types that its texts do not show. `sqlTypeOf` gets the name of a column. */
export function withSourceTypes(key: Row, sqlTypeOf: (name: string) => string | undefined): Row {
  return new Map(
    [...key].map(([name, each]): [string, TypedColumnValue] => {
      const sourceType = sqlTypeOf(name);
      if (sourceType === "bytea" || sourceType === "money") return [name, { ...each, sourceType }];
      return [name, { ...each, schema: durationSchemaOf(sourceType, each.value) ?? each.schema }];
    }),
  );
}

function envelopeKey(key: Row, columns: unknown, row: unknown, hasSchema: boolean): Row {
  if (typeof columns !== "string" || !/interval|bytea|money/.test(columns) || !isPlainObject(row)) return key;
  const [types, names] = [sourceTypesOf(columns, row, hasSchema), Object.keys(row)];
  return withSourceTypes(key, (name) => types?.[names.indexOf(name)]);
}

const fieldTypes = new WeakMap<Type, ReadonlyMap<string, Type>>();

function typesByName(type: Type): ReadonlyMap<string, Type> {
  const fields = type.kind === "struct" ? type.fields : [];
  return new Map(fields.flatMap(({ name, type }) => (isUntyped(type) ? [] : [[name, type] as const])));
}

const isUntyped = (type: Type): boolean => type.kind === "json" && type.encoding === "inline" && !type.sqlType;

const jsonText: Type = { kind: "json" };

/** A column of a view gets the form that it has in a database's changes, where a document is its text. */
function columnOfView(value: unknown, type: Type | undefined): TypedColumnValue | undefined {
  const { name, labels } = (type && sqlTypeOfColumn(type)) ?? {};
  if (type === undefined || !name) return undefined;
  const sourceType = (labels === undefined ? name : `"${name}"`) + (type.kind === "list" ? "[]" : "");
  if (type.kind !== "json") return { value, schema: undefined, type, sourceType };
  return { value: value === null ? null : printJson(value), schema: undefined, type: jsonText, sourceType };
}

function rowOf(
  fields: PlainObject,
  schema: Schema | undefined,
  type: Type | undefined,
  isFromDebezium = false,
  sourceTypes?: readonly string[],
): Row {
  const types = type && memoize(fieldTypes, type, () => typesByName(type));
  return new Map(
    Object.entries(fields).map(([name, value], index) => [
      name,
      (schema === undefined && columnOfView(value, types?.get(name))) || {
        value,
        schema: durationSchemaOf(sourceTypes?.[index], value) ?? fieldSchema(schema, name),
        type: withoutAssumedUnit(types?.get(name), value),
        sourceType: sourceTypes?.[index],
        isFromDebezium,
      },
    ]),
  );
}
