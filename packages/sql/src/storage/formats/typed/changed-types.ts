/**
 * Finds fields whose new type gives the same data another meaning in their column, although each type alone is valid
 * there. For example, a BIGINT column reads a timestamp field as its number. If the schema changes from milliseconds to
 * microseconds, no record fails, but the values no longer compare.
 *
 * A *meaning* is a phrase such as "milliseconds". The first meaning of each column is kept, and any other is reported.
 */
import type { AnnotatedType } from "@samsa/registry/types";
import type { SqlType, StructField } from "../../../common/values/sql-type.ts";
import { isNumericType } from "../../../common/values/widening.ts";
import { matchFieldsToColumns, namesBranches } from "./aligned-types.ts";
import { valueTypeOfSqlType } from "./sql-types.ts";
import { joinFieldPath } from "./unread-fields.ts";

/** How the data of each field is read, by the path of its column. */
export type FieldMeanings = Map<string, string>;

const typeChangeWarning = (path: string, from: string, to: string): string =>
  `The field of ${path} has changed from ${from} to ${to}.`;

export const isTypeChangeWarning = (warning: string): boolean => /^The field of .+ has changed from /s.test(warning);

/** The returned function gets each schema once, and returns the reports for its records. */
export function createTypeChangeDetector(
  columns: readonly StructField[],
  isWrapped: boolean,
  firstMeanings: FieldMeanings = new Map(),
): (written: AnnotatedType | undefined, isJson: boolean) => readonly string[] {
  const root = rootColumnOf(columns, isWrapped);
  return (written, isJson) => {
    const fields = pairFieldsWithColumns(written, root.column, root.path);
    const meanings = fields.flatMap(({ path, type, column }) => {
      if (isJson && isNumericType(column) && type.kind === "decimal" && type.encoding === "bytes")
        return [[jsonPathOf(path), "a decimal in base64"] as const];
      const meaning = isJson && column.kind === "VARCHAR" ? meaningOfJsonText(type, column) : meaningOf(type, column);
      return meaning === undefined ? [] : [[path, meaning] as const];
    });
    return [...Map.groupBy(meanings, ([path]) => path)].flatMap(([path, branches]) => {
      const meaning = [...new Set(branches.map(([, each]) => each))].sort().join(" or ");
      return recordMeaning(firstMeanings, path, meaning);
    });
  };
}

const jsonPathOf = (path: string): string => `${path} in JSON`;
const untypedMeaning = (encoding: string): string => `a value without a type (read as ${encoding})`;

const assumedEncodings: Partial<Record<SqlType["kind"], string>> = {
  BYTES: "base64",
  DECIMAL: "digits",
  TIME: "milliseconds",
  TIMESTAMP: "milliseconds",
};

/**
 * Returns the reports for plain JSON whose header `samsa.types` has come or gone, as at the upgrade of a connector.
 * Without that header, other encodings and units are misread, so equal data gets two values, and as a key two rows.
 */
export function detectTypesHeaderChanges(
  columns: readonly StructField[],
  isWrapped: boolean,
  written: AnnotatedType | undefined,
  firstMeanings: FieldMeanings,
): readonly string[] {
  const root = rootColumnOf(columns, isWrapped);
  const fields = pairFieldsWithColumns(written ?? valueTypeOfSqlType(root.column), root.column, root.path);
  return fields.flatMap(({ path, type, column: { kind } }) => {
    const assumed = assumedEncodings[kind];
    if (assumed === undefined) return [];
    const record = (meaning: string) => recordMeaning(firstMeanings, jsonPathOf(path), meaning);
    if (written === undefined) return record(untypedMeaning(assumed));
    if (kind === "DECIMAL") return [];
    if (type.kind === "bytes" && type.encoding === "hex") return record("bytes in hexadecimal");
    return (unitOf(type) ?? "milliseconds") === "milliseconds" ? [] : record("a time that is not in milliseconds");
  });
}

/** Remembers the first meaning of the path. Returns a report if this meaning differs from it. */
function recordMeaning(firstMeanings: FieldMeanings, path: string, meaning: string): readonly string[] {
  const first = firstMeanings.getOrInsertComputed(path, () => meaning);
  return first === meaning ? [] : [typeChangeWarning(path, first, meaning)];
}

export function rootColumnOf(columns: readonly StructField[], isWrapped: boolean): Omit<FieldOfColumn, "type"> {
  const single = isWrapped ? undefined : columns[0];
  if (single === undefined) return { path: "", column: { kind: "STRUCT", fields: columns } };
  return { path: joinFieldPath("", single.name), column: single.type };
}

const numberMeaning = (unit: string): string => `a number (read as ${unit})`;

interface FieldOfColumn {
  readonly path: string;
  readonly type: AnnotatedType;
  readonly column: SqlType;
}

function pairFieldsWithColumns(type: AnnotatedType | undefined, column: SqlType, path: string): FieldOfColumn[] {
  if (type === undefined) return [];
  if (type.kind === "union" && !namesBranches(column, type))
    return type.branches.flatMap((branch) => pairFieldsWithColumns(branch.type, column, path));
  if (type.kind === "list" && column.kind === "ARRAY")
    return pairFieldsWithColumns(type.items, column.items, `${path}[]`);
  if (type.kind === "map" && column.kind === "MAP")
    return pairFieldsWithColumns(type.values, column.values, `${path}[]`);
  if ((type.kind === "struct" || type.kind === "union") && column.kind === "STRUCT") {
    const fields = matchFieldsToColumns(type.kind === "struct" ? type.fields : type.branches, column.fields);
    return column.fields.flatMap((own, at) =>
      pairFieldsWithColumns(fields[at]?.type, own.type, joinFieldPath(path, own.name)),
    );
  }
  return [{ path, type, column }];
}

const units = { 3: "milliseconds", 6: "microseconds", 9: "nanoseconds" } as const;

/** Undefined if the type has no meaning that could conflict with that of another type. */
function meaningOf(type: AnnotatedType, { kind }: SqlType): string | undefined {
  if (kind === "VARCHAR" || kind === "BYTES") {
    if (type.kind === "bytes") {
      const alphabet = type.encoding === "hex" || type.encoding === "base64url" ? type.encoding : "base64";
      return kind === "BYTES" ? "bytes" : `bytes (read as ${alphabet})`;
    }
    if (type.kind === "string") return kind === "VARCHAR" ? "a string" : "a string (read as base64)";
    const isJsonString = type.kind === "json" && type.encoding === undefined;
    return kind === "VARCHAR" && (type.kind === "uuid" || type.kind === "decimal" || isJsonString)
      ? "a string"
      : undefined;
  }
  const unit = unitOf(type);
  if (kind !== "DATE" && kind !== "TIME" && kind !== "TIMESTAMP") return unit;
  const ownUnit = kind === "DATE" ? "days" : "milliseconds";
  if (/int|float|json/.test(type.kind)) return numberMeaning(ownUnit);
  const isTime = type.kind === "date" || "digits" in type;
  return isTime && unit !== ownUnit ? `a time that is not in ${ownUnit}` : undefined;
}

/** A VARCHAR gets the text of a JSON value, which is not decoded. */
function meaningOfJsonText(type: AnnotatedType, column: SqlType): string | undefined {
  if (type.kind === "list") return meaningOfJsonText(type.items, column);
  const encoding = "encoding" in type ? type.encoding : undefined;
  if (type.kind === "decimal" && encoding === "bytes") return `a decimal with scale ${type.scale} (read as base64)`;
  if (encoding === "message") return `a ${type.kind} (read as JSON)`;
  if (encoding === "text") return "a string";
  const unit = encoding === "ambiguous" ? undefined : unitOf(type);
  return unit === undefined ? meaningOf(type, column) : `a number of ${unit}`;
}

function unitOf(type: AnnotatedType): string | undefined {
  if ("encoding" in type && type.encoding === "text") return undefined;
  if (type.kind === "date") return "days";
  return "digits" in type ? units[type.digits] : undefined;
}
