/** Converts column values to the plain values of a schema's codec. */
import { type AnnotatedType, createNullFieldRemover } from "@samsa/registry/types";
import { createConverter, createEncoder, findTypeMismatch, type Type, throwIfUnconvertible } from "@samsa/values";
import type { SqlType, StructField } from "../../values/sql-type.ts";
import type { Row } from "../../values/sql-value.ts";
import { fieldsOfColumns, typeAlignedToColumn } from "./aligned-types.ts";
import { createNullLossCheck } from "./lost-nulls.ts";
import { valueTypeOfSqlType } from "./sql-types.ts";

/**
 * Throws if the schema has no field for a column, or requires one that has no column. The returned function throws if
 * a value does not fit, and returns null for a NULL that is not wrapped.
 */
export function typedRowWriter(
  schema: AnnotatedType,
  columns: readonly StructField[],
  isWrapped: boolean,
): (row: Row, from: number, report?: (misfit: string) => void) => unknown {
  const struct: SqlType = { kind: "STRUCT", fields: columns };
  const whole = isWrapped ? struct : (columns[0]?.type ?? struct);
  const [own, target] = [valueTypeOfSqlType(whole), typeAlignedToColumn(schema, whole)];
  if (isWrapped && target.kind !== "struct" && target.kind !== "json")
    throw new Error("it has no fields, so it needs WRAP_SINGLE_VALUE = FALSE");
  const reason = unmatchedField(whole, target, "") ?? findTypeMismatch(own, target);
  if (reason !== undefined) throw new Error(reason);
  const [toTarget, encode, withoutNulls] = [
    createConverter(own, target),
    createEncoder(target),
    createNullFieldRemover(target),
  ];
  const checkNulls = createNullLossCheck(whole, target, isWrapped ? "" : columns[0]?.name);
  return (row, from, report) => {
    const value = isWrapped ? row.slice(from, from + columns.length) : (row[from] ?? null);
    const plain = withoutNulls(encode(throwIfUnconvertible(toTarget(value))));
    if (report !== undefined) checkNulls?.(value, report);
    return plain;
  };
}

/** Conversions ignore such fields, so their values would be lost. */
function unmatchedField(column: SqlType, type: Type, path: string): string | undefined {
  if (column.kind === "ARRAY" && type.kind === "list") return unmatchedField(column.items, type.items, path);
  if (column.kind === "MAP" && type.kind === "map") return unmatchedField(column.values, type.values, path);
  if (column.kind !== "STRUCT" || type.kind !== "struct") return undefined;
  const fields = fieldsOfColumns(type.fields, column.fields);
  for (const [index, { name, type: own }] of column.fields.entries()) {
    const field = fields[index];
    if (field === undefined) return `it has no field for the column ${path}${name}`;
    const inner = unmatchedField(own, field.type, `${path}${name}.`);
    if (inner !== undefined) return inner;
  }
  const missing = type.fields.find((field) => field.isRequired === true && !fields.includes(field));
  return missing && `${path}${missing.name} is required, and there is no such column`;
}
