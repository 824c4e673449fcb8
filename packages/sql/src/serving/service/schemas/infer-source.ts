/**
 * Completes CREATE STREAM and CREATE TABLE with the formats and columns that they leave out, from their topic's schemas
 * and newest records. The log gets the completed statement, so its meaning never depends on later records or schemas.
 * For records like `{"id":7}`, `WITH (KAFKA_TOPIC = 'orders')` gains the column `id` and `VALUE_FORMAT = 'JSON'`.
 *
 * An *envelope* says that the records are a database's changes: DEBEZIUM has the row in `before` and `after`, and
 * UNWRAPPED has the row alone. A statement is *open* if ksqlDB would refuse it, so that ksqlDB's defaults need not
 * apply.
 */

import { type Field, isPlainObject, printType, type Type } from "@samsa/values";
import type { Dialect } from "../../../common/dialects.ts";
import { type ColumnDefinition, type ColumnRole, isKeyColumn } from "../../../common/parser/columns.ts";
import type { DataType } from "../../../common/parser/data-types.ts";
import type { TextRange } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { postgresqlDataType } from "../../../common/values/postgresql-types.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import { type SqlType, type StructField, varcharType } from "../../../common/values/sql-type.ts";
import { type Catalogue, queriesUsingSource } from "../../../engine/catalogue/catalogue.ts";
import { tryDecodePrintableText } from "../../../engine/topics/detected-format.ts";
import type { SampleRecord } from "../../../engine/topics/newest-records.ts";
import type { DefaultFormats } from "../../../language/settings/settings.ts";
import { dialectOf, type SqlSemanticsVersion } from "../../../language/settings/statement-version.ts";
import { columnsWithRole } from "../../../language/sources/source.ts";
import {
  readSourceProperties,
  type SourceProperties,
  textProperties,
} from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { printMissingValues } from "../../../storage/formats/change-events/missing-values.ts";
import { hasMap, isRegistryFormat } from "../../../storage/formats/create-format.ts";
import {
  type ChangeEnvelopeKind,
  hasMongoDocumentStrings,
  mongoDocumentStringsErrorText,
  operationColumnName,
} from "../../../storage/formats/database-format.ts";
import type { FormatName } from "../../../storage/formats/row-format.ts";
import { columnsOfFields, type InferredColumn, sqlTypeOfValueType } from "../../../storage/formats/typed/sql-types.ts";
import { isBlankText } from "../../../storage/formats/utf8-text.ts";
import { inferFieldNames } from "./infer-field-names.ts";
import { withKeptTypes } from "./kept-types.ts";
import { sampleColumns } from "./sampled-columns.ts";
import { type DetectedKeyOrValueType, TopicTypeDetector } from "./topic-types.ts";

export interface SchemaInferenceContext {
  readonly catalogue: Catalogue;
  readonly formats: DefaultFormats;
  /** By default the newest one. */
  readonly version?: SqlSemanticsVersion | undefined;
  /** With the permissions of the user. */
  readonly recordsOf: (topic: string) => Promise<readonly SampleRecord[]>;
}

/** Returns other statements unchanged. Rejects with StatementError if nothing can be inferred. */
export async function inferSourceColumns(statement: Statement, context: SchemaInferenceContext): Promise<Statement> {
  if (statement.type !== "create source" || statement.isFromDefinition) return statement;
  if (statement.isIfNotExists && context.catalogue.sources.has(statement.name.name)) return statement;
  try {
    const given = readSourceProperties(statement.properties);
    // This checks the user's permissions. Later steps have those of the server.
    for (const id of [given.keySchemaId, given.valueSchemaId])
      if (id !== undefined) await context.formats.registry?.fetch(id);
    return statement.query === undefined ? await withInferredParts(statement, given, context) : statement;
  } catch (error) {
    throw error instanceof StatementError || !Error.isError(error)
      ? error
      : new StatementError(statement.name, error.message);
  }
}

async function withInferredParts(
  create: CreateSource,
  given: SourceProperties,
  context: SchemaInferenceContext,
): Promise<CreateSource> {
  const { formats, recordsOf } = context;
  const { topic, valueFormat = formats.value, valueSchemaId, valueFullName } = given;
  const hasKeys = create.columns.some(isKeyColumn);
  const hasValues = create.columns.some(({ role }) => role === undefined);
  // ksqlDB refuses these statements. All others have its defaults.
  const isOpen =
    valueFormat === undefined ||
    given.envelope !== undefined ||
    (valueFormat === "JSON" && create.columns.length === 0);
  const needsValues = valueFormat === undefined || (!hasValues && (isOpen || isRegistryFormat(valueFormat)));
  const guessesKey = isOpen || (create.kind === "TABLE" && needsValues && !hasKeys);
  const keyFormat = given.keyFormat ?? (guessesKey ? undefined : formats.key);
  const old = create.isReplacing && !isOpen ? context.catalogue.sources.get(create.name.name) : undefined;
  // Such a stream is valid and writable without key columns, so its keys cause neither a refusal nor an ENVELOPE.
  const isKeyOptional =
    create.kind === "STREAM" && !isOpen && (given.window ?? given.keySchemaId ?? given.keyFullName) === undefined;
  // A key before the listed columns would shift the values of INSERT and SELECT *.
  const staysKeyless = old === undefined ? isKeyOptional && hasValues : columnsWithRole(old, "key").length === 0;
  const needsKeys =
    keyFormat === undefined ? guessesKey : !hasKeys && !staysKeyless && (guessesKey || isRegistryFormat(keyFormat));
  if (topic === undefined || formats.registry === undefined || !(needsValues || needsKeys)) return create;
  const records = withoutWindows(await recordsOf(topic), given).filter(
    (record) => !(dialectOf(context).infersTypesFromText && isBlankText(record.value)),
  );
  const types = new TopicTypeDetector(topic, records, formats.registry);
  const value = needsValues
    ? await types.of("value", { name: valueFormat, schemaId: valueSchemaId, fullName: valueFullName })
    : undefined;
  if (needsValues && value === undefined) {
    if (hasValues) return create;
    throw new Error([nothingFound(create.name.name, topic, valueFormat, types), ...(create.notices ?? [])].join(" "));
  }
  if (needsKeys && keyFormat === undefined) requireDetectableKeys(topic, context.catalogue);
  let envelope = given.envelope ?? (isOpen && value ? await envelopeOf(create, value, types, keyFormat) : undefined);
  const detected = hasValues || value === undefined ? [] : valueColumns(create, value, given, envelope, context);
  const sampled =
    dialectOf(context).infersTypesFromText && !hasValues && given.isWrapped !== false && value?.samples !== undefined
      ? sampleColumns(
          value.samples,
          create.watermark?.column.name ?? given.timestampColumn,
          context.catalogue.sources.get(create.name.name),
        )
      : undefined;
  const all = sampled?.columns ?? detected;
  const keyKinds = create.columns
    .filter(isKeyColumn)
    .map((key) => resolveType(key.dataType, context.catalogue.types).kind);
  const statement = { kind: create.kind, keyKinds, dialect: dialectOf(context) };
  const inferKey = () => keyOf(statement, types, { ...given, ...(keyFormat && { keyFormat }) }, envelope, all);
  const skipsKey = needsKeys && isKeyOptional && !(await types.hasPlainKeysOf(keyFormat));
  let key = needsKeys && !skipsKey ? await inferKey() : undefined;
  if (isKeyOptional) {
    if (key?.columns.some(({ name, type }) => hasColumn(all, name) || hasMap(type))) key = undefined;
  } else if (needsKeys && !hasKeys && envelope === undefined) {
    // Only an ENVELOPE reads the payload of a key, and compares a key column with the field that it hides.
    const hasPayload = !isOpen && (await types.of("key", { name: keyFormat }))?.hasPayload === true;
    if (hasPayload || key?.columns.some(({ name }) => hasColumn(all, name))) {
      envelope = "UNWRAPPED";
      key = await inferKey();
    }
  }
  const listed = new Set(create.columns.map(({ name }) => name.name));
  // A listed column with the name of a key field is the copy in the value.
  const takesKeys = !hasKeys && key?.columns.every(({ name }) => !listed.has(name)) === true;
  const keys = takesKeys ? (key?.columns ?? []) : [];
  for (const { name } of keys) listed.add(name);
  const values = withKeptTypes(all, old?.columns ?? []).filter(({ name }) => !listed.has(name));
  const isSingle = values.length === 1 && formats.isWrapped === false && given.isWrapped === undefined;
  const addedKey = given.keyFormat === undefined && (hasKeys || takesKeys || envelope) ? key : undefined;
  const properties = {
    KEY_FORMAT: addedKey?.format,
    KEY_SCHEMA_FULL_NAME: addedKey?.fullName,
    VALUE_FORMAT: valueFormat === undefined ? value?.format : undefined,
    VALUE_SCHEMA_FULL_NAME: value?.fullName,
    ENVELOPE: given.envelope === undefined ? envelope : undefined,
    MISSING_VALUES: given.missingValues === undefined && envelope ? missingValuesOf(types) : undefined,
    WRAP_SINGLE_VALUE: isSingle ? "TRUE" : undefined,
  };
  const noted = sampled ? { ...create, notices: [...(create.notices ?? []), ...sampled.notices] } : create;
  const declare = dialectOf(context).hasPostgresqlTypeNames ? postgresqlDataType : dataTypeOf;
  const complete = withAddedProperties(withAddedColumns(noted, keys, values, declare), properties);
  const jsonKey = key?.format === "JSON" ? await types.of("key", { name: "JSON" }) : undefined;
  return withAddedProperties(complete, {
    KEY_FIELD_NAMES: inferFieldNames(complete, "key", jsonKey, context.catalogue),
    VALUE_FIELD_NAMES: inferFieldNames(complete, "value", value, context.catalogue),
  });
}

/** Neither the bytes nor the header of a query's result show these formats. */
function requireDetectableKeys(topic: string, catalogue: Catalogue): void {
  for (const source of catalogue.sources.values()) {
    const { name } = source.keyFormat;
    if (source.topic !== topic || (name !== "DELIMITED" && name !== "PROTOBUF_NOSR")) continue;
    if (columnsWithRole(source, "key").length > 0 && queriesUsingSource(source, catalogue).writers.length > 0)
      throw new Error(`The keys cannot be inferred. List the key columns, and add KEY_FORMAT = '${name}'.`);
  }
}

/** A windowed key ends with one timestamp, or with two for a session. */
function withoutWindows(records: readonly SampleRecord[], { window }: SourceProperties): readonly SampleRecord[] {
  if (window === undefined) return records;
  const windowBytes = window.type === "SESSION" ? 16 : 8;
  return records.map((record) => ({ ...record, key: record.key?.subarray(0, -windowBytes) ?? null }));
}

function nothingFound(name: string, topic: string, format: FormatName | undefined, types: TopicTypeDetector): string {
  if (format !== undefined && isRegistryFormat(format)) return `The registry has no schema ${topic}-value.`;
  const unknown = types.hasRegistry
    ? "is neither JSON nor has a schema in the registry"
    : "is not JSON, and this server has no schema registry";
  const reason =
    types.newest === undefined
      ? `the topic ${topic} has no record that you can read`
      : `the newest record of ${topic} ${unknown}`;
  return `${name} needs columns${format === undefined ? " and a VALUE_FORMAT" : ""}, because ${reason}.`;
}

async function envelopeOf(
  { columns }: CreateSource,
  value: DetectedKeyOrValueType,
  types: TopicTypeDetector,
  keyFormat: FormatName | undefined,
): Promise<ChangeEnvelopeKind | undefined> {
  const isListed = (column: string): boolean => columns.some(({ name }) => name.name === column);
  const hasPayloadField = fieldsOf(value.row ?? value.type)?.some(({ name }) => name.toUpperCase() === "PAYLOAD");
  if (value.hasPayload === true && isListed("PAYLOAD") && hasPayloadField !== true) return undefined;
  if (value.row !== undefined) return isListed("AFTER") || isListed("BEFORE") ? undefined : "DEBEZIUM";
  const ofKey = await types.of("key", { name: keyFormat });
  // A database's row repeats the fields of its key, and the result of a query does not.
  const key = fieldsOf(types.header?.key ?? ofKey?.type) ?? [];
  const names = new Set(fieldsOf(value.type)?.map(({ name }) => name));
  const repeatsKey = key.length > 0 && key.every(({ name }) => names.has(name));
  return value.hasPayload === true || ofKey?.hasPayload === true || repeatsKey ? "UNWRAPPED" : undefined;
}

const hasColumn = (columns: readonly StructField[], name: string) => columns.some((column) => column.name === name);

const fieldsOf = (type: Type | undefined) => (type?.kind === "struct" ? type.fields : undefined);

function valueColumns(
  { kind }: CreateSource,
  { format, type, row, plain }: DetectedKeyOrValueType,
  { isWrapped, valueSchemaId }: SourceProperties,
  envelope: ChangeEnvelopeKind | undefined,
  context: SchemaInferenceContext,
): InferredColumn[] {
  const options = {
    keepsCase: valueSchemaId !== undefined,
    dialect: dialectOf(context),
    isJson: format.startsWith("JSON"),
  };
  if (isWrapped === false) return [{ name: "ROWVAL", type: sqlTypeOfValueType(type, options) }];
  if (envelope === "DEBEZIUM" && hasMongoDocumentStrings(plain)) throw new Error(mongoDocumentStringsErrorText);
  const fields = fieldsOf(envelope === "DEBEZIUM" ? row : type) ?? [];
  if (fields.length === 0)
    throw new Error(
      envelope === "DEBEZIUM"
        ? "The values of the topic are not rows in Debezium's envelope."
        : "The values of the topic have no fields. List the columns, or add WRAP_SINGLE_VALUE = FALSE for a single column.",
    );
  const isLowerCase = options.dialect.foldsToLowerCase && !fields.some(({ name }) => name === "__op");
  const operation: Field = { name: isLowerCase ? "__op" : operationColumnName, type: { kind: "string" } };
  const hasOperation = envelope === "DEBEZIUM" && kind === "STREAM";
  // The operation comes first, because CREATE OR REPLACE can only add columns at the end. A field `__op` keeps its case.
  return columnsOfFields(hasOperation ? [operation, ...fields] : fields, options);
}

interface InferredKey extends Pick<DetectedKeyOrValueType, "format" | "fullName"> {
  readonly columns: readonly StructField[];
}

/** Undefined if the topic has no keys that can be columns. */
async function keyOf(
  { kind, keyKinds, dialect }: Pick<CreateSource, "kind"> & { keyKinds: SqlType["kind"][]; dialect: Dialect },
  types: TopicTypeDetector,
  { keyFormat: name, keySchemaId: schemaId, keyFullName: fullName, window }: SourceProperties,
  envelope: ChangeEnvelopeKind | undefined,
  values: readonly StructField[],
): Promise<InferredKey | undefined> {
  const { header, newest } = types;
  if (header?.window !== undefined && window === undefined)
    throw new Error("The keys of the topic are windowed. Add WINDOW_TYPE, and WINDOW_SIZE unless they are sessions.");
  const named = envelope === undefined ? fieldsOf(header?.key) : undefined;
  if (named !== undefined && header?.keyFormat === "kafka" && (name ?? "KAFKA") === "KAFKA") {
    const columns = columnsOfFields(named, { keepsCase: true, dialect });
    const written = columns[0]?.type.kind;
    if (keyKinds.some((each) => each !== written && each !== "BYTES"))
      throw new Error(`The keys are ${written} in the format KAFKA. List that type, or add KEY_FORMAT.`);
    return { format: "KAFKA", columns };
  }
  const found = await types.of("key", { name, schemaId, fullName });
  const bytes = newest?.key ?? undefined;
  const isGuessed = (name ?? schemaId ?? fullName) === undefined;
  if (found !== undefined && isGuessed && envelope !== "DEBEZIUM" && (await types.mayHaveBigintKeys()))
    throw new Error(`The keys can be ${found.format}, or BIGINTs in the format KAFKA. Add KEY_FORMAT.`);
  // Only an ENVELOPE reads a payload.
  if (found?.hasPayload === true && envelope === undefined) return undefined;
  let keyName = "ROWKEY";
  for (let number = 1; hasColumn(values, keyName); number++) keyName = `ROWKEY_${number}`;
  // The text 1.10 is also JSON, but more likely a string of the format KAFKA, which differs from 1.1.
  const isTyped = keyKinds.some((each) => each !== "VARCHAR" && each !== "BYTES");
  const isText = found?.format === "JSON" && !name && !isTyped && !header?.key && !/^(["{]|null$)/.test(`${bytes}`);
  // The format KAFKA would read the bytes of such a text as a binary number.
  if (isTyped && isGuessed && (found?.format ?? "JSON") === "JSON" && types.hasDelimitedNumberKeys)
    return { format: "DELIMITED", columns: [] };
  if (found === undefined || isText) {
    if ((name ?? "KAFKA") !== "KAFKA" || bytes === undefined) return undefined;
    // A Protobuf message without a schema id begins with a line feed if its first field is a string.
    const isString = !types.hasBinaryNumberKeys && tryDecodePrintableText(bytes)?.startsWith("\n") === false;
    if (!isString && keyKinds.includes("VARCHAR"))
      throw new Error("The keys are not text, and have no known schema. List another type, or add KEY_FORMAT.");
    // A table without a key column is refused, but a stream would lose its keys.
    if (!isString && (kind === "TABLE" || keyKinds.length > 0)) return undefined;
    return { format: "KAFKA", columns: [{ name: keyName, type: isString ? varcharType : { kind: "BYTES" } }] };
  }
  const { format, type, plain } = found;
  if (isGuessed && keyKinds.includes("BYTES") && types.hasNonBase64Keys(found))
    throw new Error(`The keys are text in the format ${format}. List a VARCHAR, or add KEY_FORMAT.`);
  const options = { isKey: true, dialect, keepsCase: schemaId !== undefined, isJson: format.startsWith("JSON") };
  // A query writes a single key column without a struct around it, and names it in the header.
  const isNamed = named !== undefined && (named.length > 1 || !isPlainObject(plain) || !(`${named[0]?.name}` in plain));
  const fields = isNamed ? named : envelope !== undefined || format === "PROTOBUF" ? fieldsOf(type) : undefined;
  if (fields === undefined) return { format, columns: [{ name: keyName, type: sqlTypeOfValueType(type, options) }] };
  // A row with the fields `id` and `ID` keeps their case, and so must its key.
  const keys = columnsOfFields(fields, options).map((column, index) => {
    const own = fields[index]?.name ?? column.name;
    return envelope !== undefined && own !== column.name && hasColumn(values, own)
      ? { type: column.type, name: own }
      : column;
  });
  return { format, fullName: found.fullName, columns: keys };
}

/** The defaults that the newest record's header lists for the rows from before their columns. */
function missingValuesOf({ header }: TopicTypeDetector): string | undefined {
  const columns = (fieldsOf(header?.value) ?? []).flatMap(({ name, type }) => {
    const missingValue = header?.missingValues?.get(name);
    return missingValue === undefined ? [] : { name, type: printType(type), missingValue };
  });
  return printMissingValues(columns);
}

function withAddedColumns(
  create: CreateSource,
  keys: readonly InferredColumn[],
  values: readonly InferredColumn[],
  declare: typeof dataTypeOf,
): CreateSource {
  const { at } = create.name;
  const define = ({ type, ...name }: InferredColumn, role?: ColumnRole): ColumnDefinition => ({
    name: { ...name, at },
    dataType: declare(type, at),
    ...(role === undefined ? {} : { role }),
    at,
  });
  const role = create.kind === "TABLE" ? "PRIMARY KEY" : "KEY";
  const columns = [...keys.map((key) => define(key, role)), ...create.columns, ...values.map((value) => define(value))];
  return { ...create, columns };
}

function withAddedProperties(create: CreateSource, added: Record<string, string | undefined>): CreateSource {
  return { ...create, properties: [...create.properties, ...textProperties(added, create.name.at)] };
}

function dataTypeOf(type: SqlType, at: TextRange): DataType {
  switch (type.kind) {
    case "DECIMAL":
      return { type: "DECIMAL", precision: String(type.precision), scale: String(type.scale), at };
    case "ARRAY":
      return { type: "ARRAY", items: dataTypeOf(type.items, at), at };
    case "MAP":
      return { type: "MAP", keys: dataTypeOf(type.keys, at), values: dataTypeOf(type.values, at), at };
    case "STRUCT": {
      const fields = type.fields.map((field) => ({
        name: { name: field.name, at },
        dataType: dataTypeOf(field.type, at),
        at,
      }));
      return { type: "STRUCT", fields, at };
    }
    default:
      return { type: type.kind, at };
  }
}
