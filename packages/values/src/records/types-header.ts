/** The header `samsa.types`, which carries the types that a record's format cannot express. */
import { isPlainObject } from "../json/exact-number.ts";
import { toBufferView } from "../scalars/bytes.ts";
import { isIntegerKind } from "../scalars/integers.ts";
import { type Field, isNestedType, type Type } from "../type.ts";
import { parseType, printType } from "../types/type-text.ts";
import { type ColumnSqlTypes, sqlTypesOfJson, sqlTypesToJson, withSqlTypes } from "./sql-types.ts";

export const typesHeaderName = "samsa.types";

/** Marks a record whose key identifies a row although it has a null, as that of a view's NULL group does. */
export const nullKeyHeaderName = "__samsa.null.key";

export interface RecordTypes {
  /** The header is only valid in this topic, because programs copy headers to records with other values. */
  readonly topic: string;
  /** If set, `value` is the type of `before` and `after`. */
  readonly envelope?: "debezium" | undefined;
  readonly key?: Type | undefined;
  /** `kafka`: the key's only field is in Kafka's own serializers. By default the key is JSON, or has a schema. */
  readonly keyFormat?: "kafka" | undefined;
  /** The key ends with the start of its window in 8 bytes, or with the end and the start of its session in 16. */
  readonly window?: "time" | "session" | undefined;
  readonly value?: Type | undefined;
  /** Debezium's placeholder for unchanged values, if it is not the default. */
  readonly placeholder?: string | undefined;
  /** By field of `value`, the names that its column has in older records. */
  readonly formerNames?: ReadonlyMap<string, readonly string[]> | undefined;
  /** By field of `value`, the JSON of the value that its column has in the rows whose records lack the field. */
  readonly missingValues?: ReadonlyMap<string, string> | undefined;
  /** `computed`: the precision of a decimal column is the worst case of an expression, which hardly a value needs. */
  readonly precision?: "computed" | undefined;
  /**
   * It is printed from the `sqlType` of each column in `key` and `value`. Only those of SQL's results get it back when
   * they are parsed, so that the targets of connectors keep the columns of earlier releases.
   */
  readonly sqlTypes?: ColumnSqlTypes | undefined;
}

export function printTypesHeader(types: RecordTypes): string {
  const { topic, envelope, key, keyFormat, window, value, placeholder, formerNames, missingValues, precision } = types;
  const [keyText, valueText] = [key && printType(key), value && printType(value)];
  return JSON.stringify({
    topic,
    envelope,
    key: keyText,
    keyFormat,
    window,
    value: valueText,
    placeholder,
    formerNames: formerNames && Object.fromEntries(formerNames),
    missingValues: missingValues && Object.fromEntries(missingValues),
    precision,
    sqlTypes: sqlTypesToJson(key, value),
  });
}

/** PostgreSQL's widest table, 1,600 columns with names of 63 bytes, needs 150 KB. */
const headerBytesMax = 1 << 20;

/** Returns undefined if the header is not valid. */
export function parseTypesHeader(header: Uint8Array): RecordTypes | undefined {
  if (header.length > headerBytesMax) return undefined;
  try {
    const json: unknown = JSON.parse(toBufferView(header).toString());
    if (!isPlainObject(json) || typeof json.topic !== "string") return undefined;
    const sqlTypes = isPlainObject(json.sqlTypes) ? sqlTypesOfJson(json.sqlTypes) : undefined;
    const typeOf = (text: unknown): Type | undefined =>
      typeof text === "string"
        ? withSqlTypes(parseType(text), json.precision === "computed" ? sqlTypes : undefined)
        : undefined;
    return {
      topic: json.topic,
      envelope: json.envelope === "debezium" ? "debezium" : undefined,
      key: typeOf(json.key),
      ...(json.keyFormat === "kafka" && { keyFormat: "kafka" }),
      ...((json.window === "time" || json.window === "session") && { window: json.window }),
      value: typeOf(json.value),
      placeholder: typeof json.placeholder === "string" && json.placeholder !== "" ? json.placeholder : undefined,
      ...(isPlainObject(json.formerNames) && { formerNames: formerNamesOfJson(json.formerNames) }),
      ...(isPlainObject(json.missingValues) && { missingValues: missingValuesOfJson(json.missingValues) }),
      ...(json.precision === "computed" && { precision: "computed" }),
      ...(sqlTypes && { sqlTypes }),
    };
  } catch {
    return undefined;
  }
}

/** Leaves out what is no list of names. */
function formerNamesOfJson(json: object): ReadonlyMap<string, readonly string[]> {
  const isNames = (names: unknown): boolean => Array.isArray(names) && names.every((name) => typeof name === "string");
  return new Map(Object.entries(json).filter(([, names]) => isNames(names)));
}

/** Leaves out what is no text, and `null`, which SQL and sinks assume for every field that a record lacks. */
function missingValuesOfJson(json: object): ReadonlyMap<string, string> {
  return new Map(Object.entries(json).filter(([, value]) => typeof value === "string" && value !== "null"));
}

/** Partitions of one topic can be at different versions of a table. */
const cachedHeadersMax = 16;

/** Returns the same object for the same bytes, so that callers can keep their plans in a WeakMap. */
export class TypesHeaderReader {
  readonly #recent: { readonly bytes: Buffer; readonly types: RecordTypes | undefined }[] = [];

  /** Returns undefined if the header is missing, invalid, or of another topic. */
  read(header: Uint8Array | null | undefined, topic: string): RecordTypes | undefined {
    if (header === null || header === undefined || header.length > headerBytesMax) return undefined;
    let entry = this.#recent.find(({ bytes }) => bytes.equals(header));
    if (entry === undefined) {
      entry = { bytes: Buffer.from(header), types: parseTypesHeader(header) };
      if (this.#recent.unshift(entry) > cachedHeadersMax) this.#recent.pop();
    }
    return entry.types?.topic === topic ? entry.types : undefined;
  }
}

/**
 * Adds the types of a header to the type of the record's schema. The schema decides the structure, and keeps what has
 * its own encoding there, such as Avro's decimal. For an envelope, `declared` is `debeziumEnvelopeType(types.value)`.
 */
export function withDeclaredTypes(schema: Type, declared: Type): Type {
  if (schema.kind === "struct" && declared.kind === "struct") {
    // Avro and Protobuf allow fewer names than databases do.
    const byValidName = new Map(declared.fields.map((field) => [validName(field.name), field]));
    const byName = new Map(declared.fields.map((field) => [field.name, field]));
    const fields = schema.fields.map((field): Field => {
      const other = byName.get(field.name) ?? byValidName.get(field.name);
      return other === undefined ? field : { ...field, type: withDeclaredTypes(field.type, other.type) };
    });
    return { ...schema, fields };
  }
  if (schema.kind === "list" && declared.kind === "list")
    return { ...schema, items: withDeclaredTypes(schema.items, declared.items) };
  if (schema.kind === "map" && declared.kind === "map")
    return { ...schema, values: withDeclaredTypes(schema.values, declared.values) };
  if (isNestedType(schema) || isNestedType(declared)) return schema;
  const isBare = schema.kind === "string" || isIntegerKind(schema.kind) || schema.kind === "float64";
  return schema.encoding === "text" || (isBare && schema.encoding === undefined) ? declared : schema;
}

const validName = (name: string): string => name.replace(/\W/g, "_").replace(/^(?=\d)/, "_");
