/**
 * Compares the columns of a stream or table with the schema and newest records of its topic. It warns of what they
 * silently lose or misread: times cut to milliseconds, columns without a field, keys in another format, and texts that
 * sort differently in their database.
 */

import { findRetypedFields, hasOtherNumbers, schemaToAnnotatedType } from "@samsa/registry/types";
import { isPlainObject, type Type } from "@samsa/values";
import { postgresqlDialect } from "../../../common/dialects.ts";
import { hasOtherOrderThanText } from "../../../common/values/plain-types.ts";
import { formatSqlType, type SqlType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { SampleRecord } from "../../../engine/topics/newest-records.ts";
import { columnsWithRole, type DataSource } from "../../../language/sources/source.ts";
import { hasWrappedColumns } from "../../../storage/formats/create-format.ts";
import {
  hasMongoDocumentStrings,
  isOperationColumn,
  isSameKeyValue,
  mongoDocumentStringsErrorText,
} from "../../../storage/formats/database-format.ts";
import type { SchemaRegistry } from "../../../storage/formats/registry/schema-registry.ts";
import { matchFieldsToColumns } from "../../../storage/formats/typed/aligned-types.ts";
import { sqlTypeOfValueType } from "../../../storage/formats/typed/sql-types.ts";
import { TopicTypeDetector } from "./topic-types.ts";

type RecordsOf = (topic: string) => Promise<readonly SampleRecord[]>;

interface SourceTraits {
  /** The statement has just created the source. */
  readonly isNew?: boolean;
  /** A query writes its topic. */
  readonly isResult?: boolean;
}

/** `recordsOf` is only called if there may be a warning. */
export async function findColumnWarnings(
  source: DataSource,
  registry: SchemaRegistry,
  recordsOf: RecordsOf,
  { isNew = false, isResult = false }: SourceTraits = {},
): Promise<string[]> {
  return [
    ...(await valueWarnings(source, registry, recordsOf, isResult)),
    ...(registry.isConfigured ? await keyWarnings(source, registry, recordsOf) : []),
    ...(isNew && !isResult ? await protobufNosrWarnings(source, recordsOf) : []),
  ];
}

/** SQL numbers the Protobuf fields of a result in the order of its columns, whatever earlier versions have. */
export async function findFieldNumberWarnings({ keyFormat, valueFormat }: DataSource): Promise<string[]> {
  const warnings: string[] = [];
  for (const { name, schemas: subject } of [keyFormat, valueFormat]) {
    if (name !== "PROTOBUF" || subject === undefined) continue;
    const [newest, ...earlier] = (await subject.registry.versions(subject.name))
      .flatMap(({ source }) => (source.schemaType === "PROTOBUF" ? [schemaToAnnotatedType(source)] : []))
      .reverse();
    if (newest === undefined) continue;
    if (earlier.some((each) => hasOtherNumbers(newest, each, true) || findRetypedFields(newest, [each]).length > 0))
      warnings.push(
        `The versions of ${subject.name} give field numbers to different columns or types. Programs that read the topic with one version can get wrong values. Write the result to a new topic.`,
      );
  }
  return warnings;
}

async function protobufNosrWarnings(source: DataSource, recordsOf: RecordsOf): Promise<string[]> {
  const { topic, keyFormat, valueFormat } = source;
  const formats = columnsWithRole(source, "key").length > 0 ? [keyFormat, valueFormat] : [valueFormat];
  if (formats.every(({ name }) => name !== "PROTOBUF_NOSR") || (await recordsOf(topic)).length === 0) return [];
  return [
    `PROTOBUF_NOSR cannot check the types of the records in ${topic}. If another program writes them, the columns must be its fields 1, 2, 3 … in that order. These can be misread without an error: sint32, sint64, uint64 from 2^63, lists of float or fixed numbers, and a repeated field whose column is not an ARRAY. Use PROTOBUF with a schema for them.`,
  ];
}

async function keyWarnings(source: DataSource, registry: SchemaRegistry, recordsOf: RecordsOf): Promise<string[]> {
  const { name, topic, keyFormat, valueFormat } = source;
  const [key] = columnsWithRole(source, "key");
  if (key === undefined) {
    if ((await keyFormat.schemas?.current()) === undefined) return [];
    return [
      `${name} has no key column, so it does not read the keys of ${topic}, and INSERT writes none. List a KEY column, or omit the columns and formats to infer it.`,
    ];
  }
  // A stream or table without schemas does not wait for the registry.
  if (keyFormat.name !== "KAFKA" || key.type.kind === "BYTES" || valueFormat.schemas === undefined) return [];
  if ((await registry.latest(`${topic}-key`)) === undefined) return [];
  const found = await new TopicTypeDetector(topic, await recordsOf(topic), registry).of("key", {});
  if (found === undefined || found.format === "JSON") return [];
  return [`The keys of ${topic} have a schema, which the format KAFKA misreads. Use KEY_FORMAT = '${found.format}'.`];
}

async function valueWarnings(
  source: DataSource,
  registry: SchemaRegistry,
  recordsOf: RecordsOf,
  isResult: boolean,
): Promise<string[]> {
  const { topic, valueFormat, envelope } = source;
  const hasOperation = envelope === "DEBEZIUM" && source.kind === "STREAM";
  const columns = columnsWithRole(source, "value").filter((column) => !(hasOperation && isOperationColumn(column)));
  const hasFields = valueFormat.schemas !== undefined || envelope !== undefined;
  const hasTimes = valueFormat.name === "JSON" && columns.some(({ type }) => formatSqlType(type).includes("TIME"));
  if (!(hasFields || hasTimes) || !hasWrappedColumns(valueFormat, columns, "value")) return [];
  const types = new TopicTypeDetector(topic, await recordsOf(topic), registry);
  const found = await types.of("value", valueFormat);
  const needsRows = envelope === "DEBEZIUM" || (envelope !== undefined && source.kind === "TABLE");
  if (needsRows && hasMongoDocumentStrings(found?.plain)) return [mongoDocumentStringsErrorText];
  const type = envelope === "DEBEZIUM" ? found?.row : found?.type;
  if (type?.kind !== "struct") return [];
  const fields = matchFieldsToColumns(type.fields, columns);
  // Protobuf's times have room for nanoseconds, but SQL writes milliseconds. Its default message has no name of its own.
  const isOwnProtobuf =
    found?.format === "PROTOBUF" && envelope === undefined && (isResult || found.type.connect?.name === undefined);
  const hasMilliseconds = isOwnProtobuf && !hasFinerTime(found?.plain);
  const cut = hasMilliseconds ? [] : columns.filter((column, index) => isCut(fields[index]?.type, column.type));
  const missing = hasFields ? columns.filter((_, index) => fields[index] === undefined) : [];
  const hidden = envelope === "DEBEZIUM" ? [] : await keysWithOtherValues(source, types, found?.plain);
  const names = (list: typeof columns): string => list.map(({ name }) => name).join(", ");
  return [
    ...(cut.length === 0 ? [] : [`Times are cut to milliseconds in ${names(cut)}. A VARCHAR column keeps all digits.`]),
    ...textComparisonWarnings(source, type),
    ...hidden.map(
      (name) =>
        `${name} is read from the key, but the newest value has another ${name}. List the columns without KEY to read that.`,
    ),
    ...(missing.length === 0
      ? []
      : [`The newest schema of ${topic} has no field for ${names(missing)}, which is NULL.`]),
  ];
}

/** Names the columns that are texts here, but have another order in their database. */
function textComparisonWarnings({ name, columns }: DataSource, row: Type | undefined): string[] {
  const fields = matchFieldsToColumns(row?.kind === "struct" ? row.fields : [], columns);
  const itemsOf = (type: SqlType): SqlType => (type.kind === "ARRAY" ? itemsOf(type.items) : type);
  const texts = columns.flatMap((column, index) => {
    const [field, own] = [fields[index], itemsOf(column.type)];
    const type = field && itemsOf(sqlTypeOfValueType(field.type, { dialect: postgresqlDialect }));
    const isText = own.kind === "VARCHAR" && !own.isExact;
    return isText && type && hasOtherOrderThanText(type) ? [`${column.name} (${type.name || type.variant})`] : [];
  });
  if (texts.length === 0) return [];
  return [
    `These columns of ${name} are compared and sorted as text, unlike in the database: ${texts.join(", ")}. The dialect postgresql infers their types.`,
  ];
}

/** Repeats the warning of a database's table for the columns that a query names. */
export async function findTextComparisonWarnings(
  source: DataSource,
  queryText: string,
  registry: SchemaRegistry,
  recordsOf: RecordsOf,
): Promise<string[]> {
  const words = new Set(queryText.toUpperCase().split(/[^\p{L}\d_]+/u));
  const columns = source.columns.filter(({ name, type }) => type.kind === "VARCHAR" && words.has(name.toUpperCase()));
  if (source.envelope === undefined || source.declaration !== undefined || columns.length === 0) return [];
  const found = await new TopicTypeDetector(source.topic, await recordsOf(source.topic), registry).of(
    "value",
    source.valueFormat,
  );
  return textComparisonWarnings({ ...source, columns }, found?.row ?? found?.type);
}

/** A key column hides the value's field of the same name, which usually repeats it. */
async function keysWithOtherValues(source: DataSource, types: TopicTypeDetector, value: unknown): Promise<string[]> {
  const names = new Set(columnsWithRole(source, "key").map(({ name }) => name));
  if (!isPlainObject(value) || !Object.keys(value).some((name) => names.has(name.toUpperCase()))) return [];
  const key = (await types.of("key", source.keyFormat))?.plain;
  return Object.entries(isPlainObject(key) ? key : {})
    .filter(([name, own]) => typeof own !== "object" && typeof value[name] === typeof own)
    .filter(([name, own]) => !isSameKeyValue(value[name] as SqlValue, own as SqlValue))
    .map(([name]) => name.toUpperCase())
    .filter((name) => names.has(name));
}

/** Whether a Protobuf message has a time with digits below a millisecond. */
function hasFinerTime(plain: unknown): boolean {
  if (Array.isArray(plain)) return plain.some(hasFinerTime);
  if (!isPlainObject(plain)) return false;
  return (typeof plain.nanos === "number" && plain.nanos % 1e6 !== 0) || Object.values(plain).some(hasFinerTime);
}

function isCut(type: Type | undefined, column: SqlType): boolean {
  if (type === undefined) return false;
  if (type.kind === "list" && column.kind === "ARRAY") return isCut(type.items, column.items);
  if (type.kind === "map" && column.kind === "MAP") return isCut(type.values, column.values);
  if (type.kind === "struct" && column.kind === "STRUCT") {
    const fields = matchFieldsToColumns(type.fields, column.fields);
    return column.fields.some((field, index) => isCut(fields[index]?.type, field.type));
  }
  return (
    "digits" in type && type.digits > 3 && !column.isExact && (column.kind === "TIME" || column.kind === "TIMESTAMP")
  );
}
