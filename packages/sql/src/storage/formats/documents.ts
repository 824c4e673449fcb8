/**
 * Converts a *document* to columns. A document is a decoded key or value: a plain JavaScript value, with the type from
 * its schema if it has a schema. A record's header `samsa.types` can declare a type too (`written`), which refines or
 * stands in for the schema's type. A reader is compiled once for each schema.
 *
 * Columns are *wrapped* if they are the fields of an object. Otherwise the document is the value of a single column.
 */
import { BoundedMap } from "@samsa/env";
import type { AnnotatedType } from "@samsa/registry/types";
import { isPlainObject, parseExactJson, type Type, typeOfConnectLogicalName, withDeclaredTypes } from "@samsa/values";
import { memoize } from "../../common/memoize.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { runWithExactNumbers } from "./json-digits.ts";
import { type JsonReaderOptions, jsonFieldsReader, jsonValueReader } from "./json-readers.ts";
import type { FormatColumn, FormatReadOptions } from "./row-format.ts";
import { createTypeChangeDetector, rootColumnOf } from "./typed/changed-types.ts";
import { valueTypeOfSqlType } from "./typed/sql-types.ts";
import { createValueLossCheck } from "./typed/typed-check.ts";
import { type ColumnsReader, typedColumnsReader, typedValueReader } from "./typed/typed-readers.ts";
import { invalidUtf8Warning } from "./utf8-text.ts";

export interface DecodedDocument {
  /** Numbers of JSON have all their digits. */
  readonly plain: unknown;
  /** The same object for all records with the same schema; undefined without one. */
  readonly type: AnnotatedType | undefined;
  readonly isJson: boolean;
  /** Whether the JSON was `{ schema, payload }`. */
  readonly hasPayload?: boolean;
  /** A text whose invalid UTF-8 has become U+FFFD. */
  readonly replacedText?: string | undefined;
}

/** The type of a schema, with what the header `samsa.types` declares. */
export function withHeaderTypes(schema: Type | undefined, declared: Type | undefined): Type | undefined {
  return schema !== undefined && declared !== undefined ? withDeclaredTypes(schema, declared) : (schema ?? declared);
}

/** Like `withHeaderTypes`, but a JSON Schema first gets the encodings of the times and decimals in the columns. */
export function typeForColumns(
  schema: AnnotatedType | undefined,
  declared: Type | undefined,
  columns: readonly FormatColumn[],
  isWrapped: boolean,
): Type | undefined {
  const { column } = rootColumnOf(columns, isWrapped);
  return withHeaderTypes(schema?.withEncodings?.(valueTypeOfSqlType(column)) ?? schema, declared);
}

/** The returned function gets the type of each record's schema. */
export function createTypeChangeReporter(
  columns: readonly FormatColumn[],
  isWrapped: boolean,
  { written, report, firstMeanings }: FormatReadOptions,
): (type: Type | undefined, isJson: boolean) => void {
  const detect = createTypeChangeDetector(columns, isWrapped, firstMeanings);
  const memoized = (isJson: boolean) =>
    memoize((type: Type | undefined) => detect(typeForColumns(type, written, columns, isWrapped), isJson));
  const [ofJson, ofSchema] = [memoized(true), memoized(false)];
  return (type, isJson) => {
    if (report !== undefined) for (const change of (isJson ? ofJson : ofSchema)(type)) report(change);
  };
}

/** `options.written` is the type in the header. The returned function throws if a value does not fit. */
export function createDocumentRowReader(
  columns: readonly FormatColumn[],
  isWrapped: boolean,
  options: JsonReaderOptions,
): (document: DecodedDocument, row: SqlValue[], from: number) => void {
  const single = isWrapped ? undefined : columns[0];
  const intoRow = (given: (plain: unknown) => SqlValue): ColumnsReader => {
    const read = options.guard?.(given, 0) ?? given;
    return (plain, row, from) => {
      row[from] = read(plain);
    };
  };
  const ofJson = memoize((schema: Type | undefined): ColumnsReader => {
    const own = { ...options, written: typeForColumns(schema, options.written, columns, isWrapped) };
    const read = single
      ? intoRow(jsonValueReader(single.type, `\`${single.name}\``, own))
      : jsonFieldsReader(columns, "", own);
    return (plain, row, from) => runWithExactNumbers(() => read(plain, row, from));
  });
  const ofSchema = memoize((schema: Type | undefined): ColumnsReader => {
    const written = withHeaderTypes(schema, options.written) ?? anyJson;
    const read = single
      ? intoRow(typedValueReader(written, single.type, single.name))
      : typedColumnsReader(written, columns, options.guard);
    const { column, path } = rootColumnOf(columns, isWrapped);
    const check = createValueLossCheck(written, column, path, options);
    if (check === undefined) return read;
    return (plain, row, from) => {
      read(plain, row, from);
      check(plain, row.slice(from, from + columns.length));
    };
  });
  const reportChanges = createTypeChangeReporter(columns, isWrapped, options);
  return ({ plain, type, isJson, replacedText }, row, from) => {
    reportChanges(type, isJson);
    if (replacedText !== undefined) options.report?.(invalidUtf8Warning(replacedText));
    (isJson ? ofJson : ofSchema)(type)(plain, row, from);
  };
}

const anyJson: Type = { kind: "json", encoding: "inline" };

/** Partitions of one topic can be at different versions of a table. */
const connectSchemasMax = 16;

/** Parses JSON. Kafka Connect's JsonConverter writes `{ schema, payload }` by default. The schema can be null. */
export function createJsonDocumentParser(): (bytes: Buffer) => DecodedDocument {
  const types = new BoundedMap<string, Type>(connectSchemasMax);
  return (bytes) => {
    const plain = parseExactJson(bytes);
    const isPair = isPlainObject(plain) && "payload" in plain && Object.keys(plain).length === 2;
    if (isPair && plain.schema === null)
      return { plain: plain.payload, type: undefined, isJson: true, hasPayload: true };
    if (!isPair || !isPlainObject(plain.schema) || !isConnectTypeName(plain.schema.type))
      return { plain, type: undefined, isJson: true };
    const text = JSON.stringify(plain.schema);
    const type = types.getOrInsertComputed(text, () => typeOfConnectSchema(plain.schema));
    return { plain: plain.payload, type, isJson: true, hasPayload: true };
  };
}

const connectTypes: ReadonlyMap<unknown, Type> = new Map<string, Type>([
  ...(["boolean", "int8", "int16", "int32", "int64", "string", "bytes"] as const).map(
    (kind) => [kind, { kind }] as const,
  ),
  ["float", { kind: "float32" }],
  ["double", { kind: "float64" }],
]);

const isConnectTypeName = (name: unknown): boolean =>
  connectTypes.has(name) || name === "struct" || name === "array" || name === "map";

/** The nesting is limited by the parser of JSON. */
function typeOfConnectSchema(schema: unknown): Type {
  if (!isPlainObject(schema)) return anyJson;
  const { type, name, parameters, fields } = schema;
  const logical = typeOfConnectLogicalName(String(name), isPlainObject(parameters) ? (parameters as never) : undefined);
  if (logical !== undefined) return logical;
  if (type === "array") return { kind: "list", items: typeOfConnectSchema(schema.items) };
  if (type === "map") {
    const [keys, values] = [typeOfConnectSchema(schema.keys), typeOfConnectSchema(schema.values)];
    return { kind: "map", keys, values, encoding: keys.kind === "string" ? undefined : "pairs" };
  }
  if (type !== "struct" || !Array.isArray(fields)) return connectTypes.get(type) ?? anyJson;
  const named = fields.filter(isPlainObject);
  return {
    kind: "struct",
    fields: named.map((each) => ({ name: String(each.field), type: typeOfConnectSchema(each) })),
  };
}
