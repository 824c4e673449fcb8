/** How the rows of one table become records: topic, schemas, and a codec for each column. */

import type { ColumnSqlType } from "@samsa/values";
import type { Schema, SchemaField } from "../../../connector/index.ts";
import { withFormerNames } from "../../../connector/rows/former-names.ts";
import { withMissingValue } from "../../../connector/rows/missing-value.ts";
import { logicalTypeNames } from "../../../connector/values/logical-names.ts";
import { withLogicalColumnType } from "../../../connector/values/types.ts";
import { decimalScaleOf, decimalToBytes } from "../../../converters/decimals.ts";
import {
  createEnvelopeSchema,
  createKeySchema,
  createSchemaField,
  createSourceInfoField,
  formatSourceColumnsField,
  sanitizeTopicName,
} from "../../debezium/envelope-schema.ts";
import { formatTableName, type TableName } from "../catalog/table-catalog.ts";
import type { PostgresType } from "../catalog/type-catalog.ts";
import { pointCodec } from "../values/binary.ts";
import type { PostgresCodec, ValueHandlingModes } from "../values/codec.ts";
import { codecOfType, unknownTypeCodec } from "../values/codec-of-type.ts";
import type { RowColumn, RowLayout } from "./row-layout.ts";

const ownFields: readonly SchemaField[] = [
  createSchemaField("schema", "string", false),
  createSchemaField("table", "string", false),
  createSchemaField("txId", "int64", true),
  createSchemaField("lsn", "int64", true),
  createSchemaField("xmin", "int64", true),
  createSchemaField("origin", "string", true),
  createSchemaField("origin_lsn", "int64", true),
];
const source = createSourceInfoField("postgresql", ownFields, false);
const sourceWithTypes = createSourceInfoField("postgresql", ownFields, true);

export interface MappedColumn extends RowColumn {
  /** Undefined if the column is left out. */
  readonly codec: PostgresCodec | undefined;
  /** Whether it is part of the record's key. */
  readonly isKey: boolean;
  /** Whether the schema forbids null. */
  readonly isRequired: boolean;
  /** Stands in `before` for columns whose old value PostgreSQL does not send. */
  readonly valueWhenUnknown: unknown;
}

export interface PostgresTableMapping extends TableName, RowLayout {
  /** Of the root if the rows are those of a partition. */
  readonly tableId: number;
  readonly topic: string;
  readonly columns: readonly MappedColumn[];
  /** Undefined if the table has no key. */
  readonly keySchema: Schema | undefined;
  /** Whether the key is that of `message.key.columns`. */
  readonly hasCustomKey: boolean;
  /** Two rows can have the same key until their transaction ends. */
  readonly isKeyDeferrable: boolean;
  readonly envelope: Schema;
  /** For rows that are older than a NOT NULL constraint, and old rows of a partition with a narrower replica identity. */
  readonly nullableEnvelope: Schema;
  /** The SQL types of the columns that are written; undefined if records do not name them. */
  readonly columnTypes: string | undefined;
}

export interface TableMappingSettings {
  readonly prefix: string;
  readonly modes: ValueHandlingModes;
  /** Whether records without a schema specify the types of their columns. */
  readonly namesTypes: boolean;
  readonly includesUnknownTypes: boolean;
  readonly reselectsGenerated: boolean;
  isIncluded(table: string, column: string): boolean;
  formerNamesOf(table: string, column: string): readonly string[];
  /** The text of the column's value in the rows whose records are older than the column. */
  missingValueOf(table: string, column: string): string | undefined;
  /** The columns of `message.key.columns`; undefined if the table's own key counts. */
  keyColumnsOf(table: string): readonly string[] | undefined;
}

export interface ColumnTypes {
  readonly byId: ReadonlyMap<number, PostgresType>;
  /** In the order of the columns. */
  readonly texts: readonly string[];
}

export function buildPostgresTableMapping(
  table: TableName & { readonly tableId: number },
  layout: RowLayout,
  types: ColumnTypes,
  settings: TableMappingSettings,
): PostgresTableMapping {
  const topic = sanitizeTopicName(`${settings.prefix}.${formatTableName(table)}`);
  const customKey = (settings.keyColumnsOf(formatTableName(table)) ?? []).flatMap(
    (requested) =>
      layout.columns.find(({ name, current }) => requested === name || requested === current?.name)?.name ?? [],
  );
  const key = customKey.length > 0 ? customKey : layout.key;
  const fields: SchemaField[] = [];
  const columnTypes: [string, string][] = [];
  const columns = layout.columns.map((column, index): MappedColumn => {
    const { name, current } = column;
    const isKey = key.includes(name);
    const type = types.byId.get(column.typeId);
    const isIncluded = isKey || settings.isIncluded(formatTableName(table), name);
    const known = type && codecOfType(type, column.typeModifier, settings.modes);
    const other = isKey || settings.includesUnknownTypes ? unknownTypeCodec(settings.modes) : undefined;
    const codec = isIncluded ? (known ?? other) : undefined;
    if (codec === undefined) return { ...column, codec, isKey, isRequired: false, valueWhenUnknown: undefined };
    // Columns that earlier versions left out are optional, so that a registry accepts the new schema.
    const isRequired = current?.isNotNull === true && (isKey || (known !== undefined && !column.isReselected));
    const field = fieldOf(column, type, codec, isRequired);
    const missing = settings.missingValueOf(formatTableName(table), name);
    // A change that is older than the catalog can have another type.
    const isTyped = missing !== undefined && current?.typeId === column.typeId;
    const filled = withMissingValue(field, isTyped ? codec.read(missing) : undefined);
    fields.push(withFormerNames(filled, settings.formerNamesOf(formatTableName(table), name)));
    columnTypes.push([name, types.texts[index] ?? "text"]);
    return { ...column, codec, isKey, isRequired, valueWhenUnknown: valueWhenUnknown(field, codec) };
  });
  const origin = settings.namesTypes ? sourceWithTypes : source;
  const nullable = fields.map(({ default: _, ...each }): SchemaField => ({ ...each, optional: true }));
  return {
    ...table,
    ...layout,
    topic,
    columns,
    keySchema: createKeySchema(topic, fields, key),
    hasCustomKey: customKey.length > 0,
    isKeyDeferrable: hasDeferrableKey(columns),
    envelope: createEnvelopeSchema(topic, fields, origin),
    nullableEnvelope: createEnvelopeSchema(topic, nullable, origin),
    columnTypes: settings.namesTypes ? formatSourceColumnsField(columnTypes) : undefined,
  };
}

/** Whether the record's key is the deferrable primary key, and changes have its old value. */
function hasDeferrableKey(columns: readonly MappedColumn[]): boolean {
  return (
    columns.some(({ isKey }) => isKey) &&
    columns.every(({ isKey, isInOldRow, current }) => (isKey && isInOldRow) === (current?.isInDeferrableKey === true))
  );
}

const typesWithDefault: ReadonlySet<string | undefined> = new Set([
  ...["bool", "int2", "int4", "int8", "float4", "float8", "numeric", "bit", "varbit", "text", "varchar", "bpchar"],
  ...["json", "jsonb", "xml", "uuid", "date", "time", "timestamp", "timestamptz", "interval"],
]);

/** Kafka's JsonConverter replaces NULL with the default, so a further default would change values that Debezium keeps. */
const hasDefaultInDebezium = (type: PostgresType | undefined, { schema }: PostgresCodec): boolean =>
  type?.labels !== undefined || (typesWithDefault.has(type?.name) && schema.type !== "struct");

/** The types of their values, with `source.columns`, tell readers how to compare these. */
const evidentTypes =
  /^(?:bool|int[248]|float[48]|numeric|text|varchar|bpchar|char|name|bytea|uuid|jsonb?|date|time|timestamp(?:tz)?)$/;

function sqlTypeOf({ name, labels, element }: PostgresType): ColumnSqlType | undefined {
  if (element !== undefined) return sqlTypeOf(element);
  return labels === undefined && evidentTypes.test(name) ? undefined : { name, labels };
}

function fieldOf(
  column: RowColumn,
  type: PostgresType | undefined,
  codec: PostgresCodec,
  isRequired: boolean,
): SchemaField {
  const hasDefault = isRequired || hasDefaultInDebezium(type, codec);
  const { name, typeId, current } = column;
  const constant = current?.defaultText && current.typeId === typeId ? constantOf(current.defaultText) : undefined;
  const defaultValue = constant === undefined || !hasDefault ? undefined : readDefault(codec, constant);
  return {
    ...withLogicalColumnType(codec.schema, type && sqlTypeOf(type)),
    optional: !isRequired,
    ...(defaultValue === undefined || defaultValue === null ? {} : { default: defaultValue }),
    field: name,
  };
}

/** PostgreSQL does not show an implicit cast, so the constant can have another type than its column, or more digits. */
function readDefault(codec: PostgresCodec, constant: string): unknown {
  try {
    const value = codec.read(constant);
    if (codec.schema.name === logicalTypeNames.decimal) decimalToBytes(value, decimalScaleOf(codec.schema));
    return codec.schema.type.startsWith("int") && !Number.isInteger(Number(value)) ? undefined : value;
  } catch {
    return undefined;
  }
}

/** The text of a constant such as `5`, `'-1'::integer` or `'new'::text`; undefined for other expressions. */
function constantOf(expression: string): string | undefined {
  const [, quoted, number, truth] =
    /^(?:'((?:[^']|'')*)'(?:::.*)?|\(?(-?\d+(?:\.\d+)?)\)?(?:::.*)?|(true|false))$/s.exec(expression) ?? [];
  return quoted?.replaceAll("''", "'") ?? number ?? truth;
}

const emptyValues: Readonly<Partial<Record<Schema["type"], unknown>>> = {
  boolean: false,
  string: "",
  bytes: Buffer.alloc(0),
  array: [],
  map: {},
};

/** As in Debezium: the default, else null, else the empty value of the type. */
function valueWhenUnknown({ type, name, optional, default: defaultValue }: SchemaField, codec: PostgresCodec): unknown {
  if (defaultValue !== undefined) return defaultValue;
  if (optional) return null;
  if (name === logicalTypeNames.decimal) return "0";
  if (name === "io.debezium.time.ZonedTimestamp") return "1970-01-01T00:00:00Z";
  if (name === "io.debezium.time.ZonedTime") return "00:00:00Z";
  if (type === "struct") return codec.read(name === pointCodec.schema.name ? "(0,0)" : "0");
  return emptyValues[type] ?? 0;
}
