/** Converts column values to the plain values of a schema's codec. */
import { type AnnotatedField, type AnnotatedType, createNullFieldRemover } from "@samsa/registry/types";
import {
  createConverter,
  createEncoder,
  findTypeMismatch,
  throwIfUnconvertible,
  withReadableEncodings,
} from "@samsa/values";
import type { SqlType, StructField } from "../../values/sql-type.ts";
import type { Row } from "../../values/sql-value.ts";
import {
  alignedFields,
  alignTypeToColumn,
  matchFieldsToColumns,
  namesBranches,
  nestedKindsByColumnKind,
  numberKinds,
} from "./aligned-types.ts";
import { createJsonDoubleFormatter } from "./json-doubles.ts";
import { valueTypeOfSqlType } from "./sql-types.ts";
import { createWriteLossCheck } from "./write-losses.ts";

/**
 * Throws if the schema has no field for a column, or requires one that has no column. The returned function throws if
 * a value does not fit, and returns null for a NULL that is not wrapped.
 */
export function typedRowWriter(
  schema: AnnotatedType,
  columns: readonly StructField[],
  isWrapped: boolean,
  { isJson = false }: { readonly isJson?: boolean } = {},
): (row: Row, from: number, report?: (loss: string) => void) => unknown {
  const struct: SqlType = { kind: "STRUCT", fields: columns };
  const whole = isWrapped ? struct : (columns[0]?.type ?? struct);
  const aligned = alignTypeToColumn(schema.withEncodings?.(valueTypeOfSqlType(whole)) ?? schema, whole);
  if (isWrapped && aligned.kind !== "struct" && aligned.kind !== "json")
    throw new Error("it has no fields, so it needs WRAP_SINGLE_VALUE = FALSE");
  const written = writtenTypeOf(whole, aligned, "");
  const target = isJson ? withExactJsonNumbers(written, whole) : written;
  requireConvertible(whole, target, "");
  const [toTarget, encode, withoutNulls] = [
    createConverter(valueTypeOfSqlType(whole), target),
    createEncoder(target),
    createNullFieldRemover(target),
  ];
  const checkLosses = createWriteLossCheck(whole, target, isWrapped ? "" : columns[0]?.name);
  const formatDoubles = isJson ? createJsonDoubleFormatter(whole, target) : undefined;
  return (row, from, report) => {
    const value = isWrapped ? row.slice(from, from + columns.length) : (row[from] ?? null);
    const plain = withoutNulls(encode(throwIfUnconvertible(toTarget(value))));
    if (report !== undefined) checkLosses?.(value, report);
    return formatDoubles?.(plain) ?? plain;
  };
}

/** A `number` of JSON Schema can have any digits, so it gets those of its column. */
function withExactJsonNumbers(type: AnnotatedType, column: SqlType): AnnotatedType {
  if (column.kind === "ARRAY" && type.kind === "list")
    return { ...type, items: withExactJsonNumbers(type.items, column.items) };
  if (column.kind === "MAP" && type.kind === "map")
    return { ...type, values: withExactJsonNumbers(type.values, column.values) };
  if (column.kind === "STRUCT" && type.kind === "struct")
    return { ...type, fields: alignedFields(type.fields, column.fields, withExactJsonNumbers) };
  const isNumber = type.kind.startsWith("float") && numberKinds.includes(column.kind);
  return isNumber ? withReadableEncodings(valueTypeOfSqlType(column)) : type;
}

/**
 * Returns the aligned type with only the branches that are written. Throws if a column has no field of its own, because
 * conversions would ignore it. `path` is empty or ends with a dot.
 */
function writtenTypeOf(column: SqlType, type: AnnotatedType, path: string): AnnotatedType {
  if (column.kind === "ARRAY" && type.kind === "list")
    return { ...type, items: writtenTypeOf(column.items, type.items, path) };
  if (column.kind === "MAP" && type.kind === "map") {
    const keys = writtenTypeOf(column.keys, type.keys, path);
    return { ...type, keys, values: writtenTypeOf(column.values, type.values, path) };
  }
  if (type.kind === "union") {
    const isNamed = column.kind === "STRUCT" && namesBranches(column, type);
    const { branches } = type;
    return {
      ...type,
      branches: isNamed ? writtenFields(column.fields, branches, path) : writtenBranches(column, branches, path),
    };
  }
  if (column.kind !== "STRUCT" || type.kind !== "struct") return type;
  return { ...type, fields: writtenFields(column.fields, type.fields, path) };
}

function writtenFields(
  columns: readonly StructField[],
  all: readonly AnnotatedField[],
  path: string,
): AnnotatedField[] {
  const fields = matchFieldsToColumns(all, columns);
  const types = new Map<AnnotatedField, AnnotatedType>();
  for (const [index, { name, type }] of columns.entries()) {
    const field = fields[index];
    if (field === undefined) throw new Error(`it has no field for the column ${path}${name}`);
    if (types.has(field)) throw new Error(`several columns match the field ${path}${field.name}`);
    types.set(field, writtenTypeOf(type, field.type, `${path}${name}.`));
  }
  const missing = all.find((field) => field.isRequired === true && !types.has(field));
  if (missing !== undefined) throw new Error(`${path}${missing.name} is required, and there is no such column`);
  // A field that differs from a written one only in case would get the same value.
  const names = new Set(columns.map(({ name }) => name.toUpperCase()));
  return all
    .filter((field) => types.has(field) || !names.has(field.name.toUpperCase()))
    .map((field) => ({ ...field, type: types.get(field) ?? field.type }));
}

/** A nested value that does not name its branch belongs to the first branch that fits it. */
function writtenBranches(
  column: SqlType,
  branches: readonly AnnotatedField[],
  path: string,
): readonly AnnotatedField[] {
  let failure: unknown;
  for (const branch of branches) {
    try {
      const aligned = alignTypeToColumn(branch.type, column);
      if (aligned.kind !== nestedKindsByColumnKind[column.kind]) continue;
      const type = writtenTypeOf(column, aligned, path);
      requireConvertible(column, type, path);
      return [{ ...branch, type }];
    } catch (error) {
      failure ??= error;
    }
  }
  if (failure !== undefined) throw failure;
  return branches;
}

function requireConvertible(column: SqlType, type: AnnotatedType, path: string): void {
  const reason = findTypeMismatch(valueTypeOfSqlType(column), type, path.slice(0, -1));
  if (reason !== undefined) throw new Error(reason);
}
