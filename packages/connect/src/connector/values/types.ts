/** The types of Connect's values, in the model of the package `values`. */
import { BoundedMap } from "@samsa/env";
import {
  type ColumnSqlType,
  type DecimalEncoding,
  isDebeziumEnvelope,
  isNestedType,
  isPlainObject,
  type PlainObject,
  rowTypeOfSourceColumns,
  type Type,
  typeOfConnectLogicalName,
  withSqlType,
} from "@samsa/values";
import { memoize } from "../memoize.ts";
import type { SinkRecord } from "../records.ts";
import type { Data, Schema } from "../schema.ts";
import { logicalTypeNames } from "./logical-names.ts";

const anyJson: Type = { kind: "json", encoding: "inline" };

export interface TypeMappingOptions {
  /** The encoding of Connect's Decimal, which each converter decides. */
  readonly decimals: DecimalEncoding;
  /** Returns what a reader of the serialized schema knows. */
  readonly ignoresLogical?: boolean;
}

export function encodedTypeOfConnectSchema(schema: Schema | undefined, options: TypeMappingOptions): Type {
  if (schema === undefined) return anyJson;
  const { type, name, parameters, logical } = schema;
  const known = (options.ignoresLogical ? undefined : logical) ?? typeOfConnectLogicalName(name, parameters);
  if (known?.kind === "decimal" && name === logicalTypeNames.decimal) return { ...known, encoding: options.decimals };
  if (known !== undefined) return known;
  const typeOf = (member: Schema | undefined): Type => encodedTypeOfConnectSchema(member, options);
  switch (type) {
    case "struct":
      return { kind: type, fields: (schema.fields ?? []).map((each) => ({ name: each.field, type: typeOf(each) })) };
    case "array":
      return { kind: "list", items: typeOf(schema.items) };
    case "map":
      return { kind: type, keys: typeOf(schema.keys ?? { type: "string" }), values: typeOf(schema.values) };
    case "float":
      return { kind: "float32" };
    case "double":
      return { kind: "float64" };
    default:
      return { kind: type };
  }
}

const types = new WeakMap<Schema, Type>();

/** The type and encoding of a `Data`'s value. It is the same object for the same schema. */
export const valueTypeOfConnectSchema = (schema: Schema): Type =>
  memoize(types, schema, () => encodedTypeOfConnectSchema(schema, { decimals: "text" }));

export const valueTypeOfConnectData = ({ schema, logical }: Data): Type | undefined =>
  schema ? valueTypeOfConnectSchema(schema) : logical;

/** The schema of a database's column, with `logical` for itself or for its items. */
export function withLogicalColumnType(schema: Schema, sqlType?: ColumnSqlType): Schema {
  if (schema.items !== undefined) return { ...schema, items: withLogicalColumnType(schema.items, sqlType) };
  const logical = valueTypeOfConnectSchema(schema);
  return isNestedType(logical) ? schema : { ...schema, logical: withSqlType(logical, sqlType) };
}

export interface SinkRecordTypes {
  readonly key: Type | undefined;
  /** For Debezium's envelope, the type of `before` and `after`. */
  readonly value: Type | undefined;
}

/**
 * The types from the header `samsa.types`, else from the schema, else from `source.columns`. A struct's type may lack
 * fields of its value. Records with the same types get the same objects.
 */
export function sinkRecordTypesOf({ key, value }: Pick<SinkRecord, "key" | "value">): SinkRecordTypes {
  const type = valueTypeOfConnectData(value);
  if (!isDebeziumEnvelope(value.value)) return { key: valueTypeOfConnectData(key), value: type };
  if (type?.kind === "struct")
    return { key: valueTypeOfConnectData(key), value: type.fields.find(({ name }) => name === "after")?.type };
  const listed = listedTypes(value.value, key.value);
  return { key: valueTypeOfConnectData(key) ?? listed.key, value: listed.value };
}

/**
 * Follows "written without". JSON has a column such as `2024` first, but in records from before the header `samsa.types`,
 * `source.columns` has the order of the table.
 */
export function listedTypesLossOf({ value, schema, logical }: Data): string | undefined {
  if (schema !== undefined || logical !== undefined || !isDebeziumEnvelope(value)) return undefined;
  const columns = isPlainObject(value.source) ? value.source.columns : undefined;
  if (typeof columns !== "string" || !isPlainObject(value.after)) return undefined;
  const [first = ""] = Object.keys(value.after);
  if (!/^(0|[1-9]\d*)$/.test(first) || new Set(columns.split("|")).size === 1) return undefined;
  return `reliable column types, because they lack the header samsa.types, and source.columns may list the column ${first} at another position. Compare the target's types and values with the source`;
}

const listedTypesMax = 1000;
const listedByNames = new BoundedMap<string, SinkRecordTypes>(listedTypesMax);

function listedTypes(envelope: PlainObject, key: unknown): SinkRecordTypes {
  const columns = isPlainObject(envelope.source) ? envelope.source.columns : undefined;
  if (typeof columns !== "string") return { key: undefined, value: undefined };
  const namesOf = (row: unknown): string[] => (isPlainObject(row) ? Object.keys(row) : []);
  const keyNames = namesOf(key);
  const id = JSON.stringify([columns, namesOf(envelope.after ?? envelope.before), keyNames]);
  const known = listedByNames.get(id);
  if (known !== undefined) return known;
  const value = rowTypeOfSourceColumns(envelope);
  const fields = keyNames.flatMap((name) => value?.fields.find((field) => field.name === name) ?? []);
  const listed: SinkRecordTypes = { key: fields.length === 0 ? undefined : { kind: "struct", fields }, value };
  listedByNames.set(id, listed);
  return listed;
}
