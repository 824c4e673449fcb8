/**
 * Reports what a record loses when values of a known type (`written`) are read into their columns without an error: a
 * field that seems renamed, a NULL as a map's key, a number that an enum lacks, or digits of a primary key. To find
 * lost digits, a primary key is read a second time as text and compared.
 */
import type { AnnotatedField, AnnotatedType } from "@samsa/registry/types";
import { getOwnField, isPlainObject } from "@samsa/values";
import { lossyInsertWarnings, lossyPrimaryKeyWarnings } from "../../../common/values/insert-losses.ts";
import { hasNullMapKey, nullMapKeyMessage } from "../../../common/values/maps.ts";
import { mapScalarSqlTypes } from "../../../common/values/postgresql-types.ts";
import { formatSqlType, isSameType, type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { FormatReadOptions } from "../row-format.ts";
import { matchFieldsToColumns } from "./aligned-types.ts";
import { typedValueReader } from "./typed-readers.ts";
import { joinFieldPath, schemaMismatchReports } from "./unread-fields.ts";

/** The returned function gets each plain value and what it was read as. Undefined if no value can lose anything. */
export function createValueLossCheck(
  written: AnnotatedType,
  column: SqlType,
  path: string,
  { check, report }: FormatReadOptions,
): ((plain: unknown, value: SqlValue) => void) | undefined {
  if (check === undefined || report === undefined) return undefined;
  const losses = [...schemaMismatchReports(check, written, column, path)];
  const texts = check.part === "primaryKey" ? withRoundedTypesAsText(column) : column;
  const readTexts = isSameType(texts, column) ? undefined : typedValueReader(written, texts, path);
  const hasMaps = formatSqlType(column).includes("MAP<");
  const checkEnums = createEnumCheck({ type: written }, column, path, report);
  if (losses.length === 0 && readTexts === undefined && checkEnums === undefined && !hasMaps) return undefined;
  return (plain, value) => {
    if (plain === null) return;
    if (hasMaps && hasNullMapKey(value)) report(nullMapKeyMessage);
    for (const loss of losses) report(loss);
    checkEnums?.(plain);
    if (readTexts === undefined) return;
    try {
      for (const loss of lossyInsertWarnings(readTexts(plain), texts, column, path, lossyPrimaryKeyWarnings))
        report(loss.replace(/^->/, ""));
    } catch {
      // Nanoseconds end in the year 2262, but the column has its value.
    }
  };
}

/**
 * Reports enum values that have only a number and no name. Undefined if the type has no enum that is read as VARCHAR.
 */
function createEnumCheck(
  { type: written, encodedAs }: Pick<AnnotatedField, "type" | "encodedAs">,
  column: SqlType,
  path: string,
  report: (loss: string) => void,
): ((plain: unknown) => void) | undefined {
  if (encodedAs === "enum" && column.kind === "VARCHAR")
    return (plain) => {
      if (typeof plain === "number")
        report(`${path} has a number that its enum lacks, and is read as digits. As a key, it can get a second row.`);
    };
  if (written.kind === "list" && column.kind === "ARRAY") {
    const check = createEnumCheck({ type: written.items, encodedAs }, column.items, `${path}[]`, report);
    if (check === undefined) return undefined;
    return (plain) => {
      if (Array.isArray(plain)) for (const item of plain) check(item);
    };
  }
  if (written.kind === "map" && column.kind === "MAP") {
    const check = createEnumCheck({ type: written.values, encodedAs }, column.values, `${path}[]`, report);
    if (check === undefined) return undefined;
    return (plain) => {
      if (isPlainObject(plain)) for (const item of Object.values(plain)) check(item);
    };
  }
  if (written.kind !== "struct" || column.kind !== "STRUCT") return undefined;
  const fields = matchFieldsToColumns(written.fields, column.fields);
  const checks = column.fields.flatMap(({ name, type }, index) => {
    const field = fields[index];
    if (field === undefined) return [];
    const check = createEnumCheck(field, type, joinFieldPath(path, name), report);
    return check === undefined ? [] : [{ property: field.property ?? field.name, check }];
  });
  if (checks.length === 0) return undefined;
  return (plain) => {
    if (isPlainObject(plain)) for (const { property, check } of checks) check(getOwnField(plain, property));
  };
}

/** A text has all digits of a time or a number. */
function withRoundedTypesAsText(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => (["TIME", "TIMESTAMP", "DOUBLE"].includes(each.kind) ? varcharType : each));
}
