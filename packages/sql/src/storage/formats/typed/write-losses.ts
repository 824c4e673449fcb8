/**
 * Reports values that change when they are written with a schema: a NULL that becomes the field's default, a rounded
 * number, a truncated time, or a text that base64 does not return unchanged.
 */
import type { AnnotatedField, AnnotatedType } from "@samsa/registry/types";
import { createConverter, createValuePrinter, UnconvertibleValue } from "@samsa/values";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { matchFieldsToColumns, namesBranches } from "./aligned-types.ts";
import { valueTypeOfSqlType } from "./sql-types.ts";

type Check = (value: SqlValue, report: (loss: string) => void) => void;

/**
 * `type` is the schema's type in the structure of `column`, with only the branches that are written. Returns undefined
 * if the schema either keeps or refuses each value.
 */
export function createWriteLossCheck(column: SqlType, type: AnnotatedType, path = ""): Check | undefined {
  if (column.kind === "VARCHAR" && type.kind === "bytes") return base64Check(path);
  if (column.kind === "VARCHAR") return "digits" in type ? cutTimeCheck(type.digits, path) : undefined;
  if (column.kind === "DOUBLE") return type.kind === "float32" ? roundingCheck(column, type, path) : undefined;
  if (column.kind === "DECIMAL") return type.kind.startsWith("float") ? roundingCheck(column, type, path) : undefined;
  if (column.kind === "ARRAY" && type.kind === "list") {
    const check = createWriteLossCheck(column.items, type.items, `${path}[]`);
    if (check === undefined) return undefined;
    return (list, report) => {
      for (const item of (list ?? []) as Row) check(item, report);
    };
  }
  if (column.kind === "MAP" && type.kind === "map") {
    const entry = type.base?.kind === "list" && type.base.items.kind === "struct" ? type.base.items.fields : [];
    const ofPart = (name: string, own: SqlType, part: AnnotatedType) =>
      ofField(own, { name, ...entry.find((field) => field.name === name), type: part }, `${path}[]`);
    const [checkKey, checkValue] = [ofPart("key", column.keys, type.keys), ofPart("value", column.values, type.values)];
    if (checkKey === undefined && checkValue === undefined) return undefined;
    return (map, report) => {
      for (const [key, value] of (map ?? []) as ReadonlyMap<SqlValue, SqlValue>) {
        checkKey?.(key, report);
        checkValue?.(value, report);
      }
    };
  }
  const [branch] = type.kind === "union" && !namesBranches(column, type) ? type.branches : [];
  if (branch !== undefined) return createWriteLossCheck(column, branch.type, path);
  if (column.kind !== "STRUCT" || (type.kind !== "struct" && type.kind !== "union")) return undefined;
  const fields = matchFieldsToColumns(type.kind === "struct" ? type.fields : type.branches, column.fields);
  const checks = column.fields.flatMap(({ name, type: own }, index) => {
    const field = fields[index];
    const check = field && ofField(own, field, path === "" ? name : `${path}->${name}`);
    return check === undefined ? [] : [{ index, check }];
  });
  if (checks.length === 0) return undefined;
  return (row, report) => {
    if (row !== null) for (const { index, check } of checks) check((row as Row)[index] ?? null, report);
  };
}

function base64Check(path: string): Check {
  return (text, report) => {
    const read = typeof text === "string" ? Buffer.from(text, "base64").toString("base64") : text;
    if (read !== text) report(`${path} has a field of bytes in base64, so '${text}' becomes '${read}'.`);
  };
}

function roundingCheck(column: SqlType, type: AnnotatedType, path: string): Check {
  const own = valueTypeOfSqlType(column);
  const [convertExactly, print] = [createConverter(own, type), createValuePrinter(own)];
  return (value, report) => {
    if (!(convertExactly(value) instanceof UnconvertibleValue)) return;
    // The codec refuses an overflow.
    if (column.kind === "DOUBLE" && !Number.isFinite(Math.fround(value as number))) return;
    report(`${path} has a field of ${type.kind}, so ${print(value)} is rounded.`);
  };
}

function cutTimeCheck(digits: number, path: string): Check {
  const hasMoreDigits = new RegExp(`[.,]\\d{${digits}}0*[1-9]`);
  return (text, report) => {
    if (typeof text === "string" && hasMoreDigits.test(text))
      report(`${path} has a field with ${digits} decimal places, so '${text}' is truncated.`);
  };
}

function ofField(column: SqlType, { type, hasPresence }: AnnotatedField, path: string): Check | undefined {
  const inner = createWriteLossCheck(column, type, path);
  if (hasPresence !== false) return inner;
  const loss = `${path} is NULL, which its field cannot keep. Readers get its default value.`;
  const isUnion = namesBranches(column, type);
  return (value, report) =>
    value === null || (isUnion && (value as Row).every((each) => each === null))
      ? report(loss)
      : inner?.(value, report);
}
