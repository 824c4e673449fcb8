/** Reports what the values of a known type lose in their columns. */
import type { AnnotatedType } from "@samsa/registry/types";
import { lossyInsertWarnings, lossyPrimaryKeyWarnings } from "../../values/insert-losses.ts";
import { hasNullMapKey, nullMapKeyMessage } from "../../values/maps.ts";
import { formatSqlType, isSameType, type SqlType, varcharType } from "../../values/sql-type.ts";
import type { SqlValue } from "../../values/sql-value.ts";
import type { FormatReadOptions } from "../row-format.ts";
import { typedValueReader } from "./typed-readers.ts";
import { schemaMismatchReports } from "./unread-fields.ts";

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
  if (losses.length === 0 && readTexts === undefined && !hasMaps) return undefined;
  return (plain, value) => {
    if (plain === null) return;
    if (hasMaps && hasNullMapKey(value)) report(nullMapKeyMessage);
    for (const loss of losses) report(loss);
    if (readTexts === undefined) return;
    try {
      for (const loss of lossyInsertWarnings(readTexts(plain), texts, column, path, lossyPrimaryKeyWarnings))
        report(loss.replace(/^->/, ""));
    } catch {
      // Nanoseconds end in the year 2262, but the column has its value.
    }
  };
}

/** A text has all digits of a time or a number. */
function withRoundedTypesAsText(type: SqlType): SqlType {
  if (type.kind === "ARRAY") return { ...type, items: withRoundedTypesAsText(type.items) };
  if (type.kind === "STRUCT")
    return { ...type, fields: type.fields.map((field) => ({ ...field, type: withRoundedTypesAsText(field.type) })) };
  return ["TIME", "TIMESTAMP", "DOUBLE"].includes(type.kind) ? varcharType : type;
}
