/** The fields of keys and values, and the types that schemas, headers and `--columns` give them. */
import type { AnnotatedType } from "@samsa/registry/types";
import {
  debeziumEnvelopeType,
  type Field,
  getOwnField,
  isIntegerKind,
  isNestedType,
  isPlainObject,
  matchFieldIndexes,
  type PlainObject,
  type RecordTypes,
  type StructType,
  type Type,
  typeOfConnectLogicalName,
  withDeclaredTypes,
} from "@samsa/values";
import { type FieldTypes, RawJsonText } from "../columns/decoded-record.ts";
import { parseJsonFields } from "./json-values.ts";

/** Returns undefined if the value is no object. `struct` is needed for the plain value of a codec. */
export function structFieldsOf(value: unknown, struct: StructType | undefined): Map<string, unknown> | undefined {
  if (value instanceof RawJsonText) return parseJsonFields(Buffer.from(value.text));
  if (!isPlainObject(value)) return undefined;
  if (struct === undefined) return new Map(Object.entries(value));
  const fields = new Map<string, unknown>();
  for (const { name, property = name } of struct.fields) {
    const field = getOwnField(value, property) ?? null;
    if (field !== null) fields.set(name, field);
  }
  return fields;
}

/** A union of named branches, as in a topic with several types of events, has a field for each. */
export function asStructType(type: Type | undefined): StructType | undefined {
  if (type?.kind === "union" && type.encoding === "named") return { kind: "struct", fields: type.branches };
  return type?.kind === "struct" ? type : undefined;
}

/** Where the types of a record's fields come from. */
export interface FieldTypeSources {
  readonly schema: Type | undefined;
  /** From the header, or from an envelope's `source.columns`. */
  readonly declared: Pick<RecordTypes, "envelope" | "value"> | undefined;
  /** The type of the key's fields, if they are columns. */
  readonly key: StructType | undefined;
  /** Whether the fields are those of the envelope's `after`. */
  readonly isRow: boolean;
  /** Whether the data is JSON, in which a field without a type has one of JSON's own. */
  readonly isJson: boolean;
}

export interface RecordFieldTypes {
  /** The type of the value, or of its row. */
  readonly struct: StructType | undefined;
  readonly types: FieldTypes | undefined;
}

export function resolveFieldTypes(
  { schema: given, declared, key, isRow, isJson }: FieldTypeSources,
  listed: FieldTypes,
): RecordFieldTypes {
  const schema = given && withListedEncodings(given, listed, isRow);
  const value =
    declared?.value && (declared.envelope === undefined ? declared.value : debeziumEnvelopeType(declared.value));
  const whole = schema && value ? withDeclaredTypes(schema, value) : (schema ?? value);
  const row = isRow ? rowTypeOfEnvelope(whole) : whole;
  const struct = asStructType(row);
  const types = new Map<string, Type>();
  const fields = struct?.fields ?? (row === undefined ? [] : namedFieldsOf(row, [...listed.keys()]));
  for (const { name, type: own } of [...(key?.fields ?? []), ...fields]) {
    const type = expandedForColumn(own, listed.get(name), isJson);
    const isUntyped = isJson && type.kind === "json" && type.encoding === "inline" && !type.sqlType;
    if (!isUntyped) types.set(name, type);
  }
  for (const [name, type] of listed) {
    const own = types.get(name) ?? type;
    const isBase64 = type.kind === "string" && own.kind === "bytes" && own.encoding !== "wrapper";
    types.set(name, isBase64 ? type : withDeclaredTypes(own, type));
  }
  return { struct, types: types.size === 0 ? undefined : types };
}

function withListedEncodings(schema: AnnotatedType, listed: FieldTypes, isRow: boolean): Type {
  const row: Type = { kind: "struct", fields: Array.from(listed, ([name, type]) => ({ name, type })) };
  return schema.withEncodings?.(isRow ? { kind: "struct", fields: [{ name: "after", type: row }] } : row) ?? schema;
}

export function rowTypeOfEnvelope(envelope: Type | undefined): AnnotatedType | undefined {
  return envelope && namedFieldsOf(envelope, ["after"]).at(-1)?.type;
}

/** The types of these fields in a value that can be a struct, a map, a union or a choice of objects. */
function namedFieldsOf(schema: AnnotatedType, names: readonly string[]): readonly Field[] {
  const type = schema.expand?.() ?? schema;
  if (type.kind === "union") return type.branches.flatMap((branch) => namedFieldsOf(branch.type, names));
  if (type.kind === "map") return names.map((name) => ({ name, type: type.values }));
  return type.kind === "struct" ? type.fields.filter(({ name }) => names.includes(name)) : [];
}

/** Integers and JSON inside a schema, such as a recursion, get names and units as far as the listed type reaches. */
function expandedForColumn(own: AnnotatedType, listed: Type | undefined, isJson: boolean): Type {
  if (listed === undefined || listed.kind === "json") return own;
  const type = listed.kind === "string" ? own : (own.expand?.() ?? own);
  if (isJson && type.kind === "json" && type.encoding === "inline") return listed;
  if (type.kind === "json" && type.encoding === undefined) return { ...type, content: listed };
  if (isBareInteger(type) && (listed.kind === "date" || "digits" in listed)) return listed;
  if (type.kind === "list" && listed.kind === "list")
    return { ...type, items: expandedForColumn(type.items, listed.items, isJson) };
  if (type.kind === "map" && listed.kind === "map") {
    const keys = expandedForColumn(type.keys, listed.keys, isJson);
    return { ...type, keys, values: expandedForColumn(type.values, listed.values, isJson) };
  }
  const expanded = (fields: readonly Field[], otherwise?: Type) => {
    const members = listed.kind === "struct" ? listed.fields : [];
    const indexes = matchFieldIndexes(members, fields);
    return fields.map((field, index) => ({
      ...field,
      type: expandedForColumn(field.type, members[indexes[index] ?? -1]?.type ?? otherwise, isJson),
    }));
  };
  if (type.kind === "union") return { ...type, branches: expanded(type.branches, listed) };
  return type.kind === "struct" ? { ...type, fields: expanded(type.fields) } : type;
}

const isBareInteger = (type: Type): boolean => !isNestedType(type) && isIntegerKind(type.kind) && !type.encoding;

const anyJson: Type = { kind: "json", encoding: "inline" };
const connectKinds = new Map<unknown, Type>([
  ...(["boolean", "int8", "int16", "int32", "int64", "string", "bytes"] as const).map(
    (kind) => [kind, { kind }] as const,
  ),
  ["float", { kind: "float32" }],
  ["double", { kind: "float64" }],
]);

/** The type of the schema that Connect's JsonConverter writes with each payload. */
export function typeOfConnectSchema(schema: unknown): Type {
  if (!isPlainObject(schema)) return anyJson;
  const named = typeOfConnectLogicalName(String(schema.name), schema.parameters as Record<string, string> | undefined);
  if (named !== undefined) return named;
  if (schema.type === "array") return { kind: "list", items: typeOfConnectSchema(schema.items) };
  if (schema.type === "map")
    return { kind: "map", keys: typeOfConnectSchema(schema.keys), values: typeOfConnectSchema(schema.values) };
  if (schema.type !== "struct" || !Array.isArray(schema.fields)) return connectKinds.get(schema.type) ?? anyJson;
  const fields = schema.fields.filter(isPlainObject);
  return {
    kind: "struct",
    fields: fields.map((field) => ({ name: String(field.field), type: typeOfConnectSchema(field) })),
  };
}

/**
 * `source.columns` has no encodings, so a time that is not text has no known unit. In a struct, values without a type are
 * text. Returns the row type for the columns of `after`, or for a struct. With a schema, it omits those without a type.
 */
export function withInferredTimeEncodings(
  row: StructType,
  values: PlainObject,
  { isRow, hasSchema }: Readonly<Record<"isRow" | "hasSchema", boolean>>,
): StructType {
  const fields = row.fields.flatMap(({ name, type }): Field[] => {
    const isText = typeof (values[name] ?? "") === "string";
    const isUnknown = !isNestedType(type) && (type.encoding === "inline" || (type.encoding === "text" && !isText));
    if (!isUnknown) return [{ name, type }];
    return hasSchema ? [] : [{ name, type: isRow ? anyJson : { kind: "string" } }];
  });
  return { kind: "struct", fields };
}
