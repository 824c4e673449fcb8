/**
 * Converts column values to the plain values that a schema's encoder takes. The schema's type is first *aligned*, which
 * means described in the structure of the columns, and is reduced to the fields and branches that are written. Columns
 * that cannot fit the schema are refused once, before the first row.
 */
import { type AnnotatedField, type AnnotatedType, createNullFieldRemover } from "@samsa/registry/types";
import {
  createConverter,
  createEncoder,
  findTypeMismatch,
  throwIfUnconvertible,
  withReadableEncodings,
} from "@samsa/values";
import { findCast, identityConversion } from "../../../common/values/casts.ts";
import type { SqlType, StructField, StructSqlType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { isNumericType } from "../../../common/values/widening.ts";
import {
  alignTypeToColumn,
  mapScalarColumns,
  mapScalarTypes,
  matchFieldsToColumns,
  namesBranches,
  nestedKindsByColumnKind,
} from "./aligned-types.ts";
import { createJsonDoubleFormatter } from "./json-doubles.ts";
import { createJsonTimeNormalizer } from "./json-times.ts";
import { valueTypeOfSqlType } from "./sql-types.ts";
import { variantsToText, withVariantsAsText } from "./variant-texts.ts";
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
  const texts = withVariantsAsText(struct) as StructSqlType;
  if (texts !== struct) {
    const [write, print] = [typedRowWriter(schema, texts.fields, isWrapped, { isJson }), variantsToText(struct)];
    return (row, from, report) => write(print(row.slice(from, from + columns.length)) as Row, 0, report);
  }
  const whole = isWrapped ? struct : (columns[0]?.type ?? struct);
  const aligned = alignTypeToColumn(schema.withEncodings?.(valueTypeOfSqlType(whole)) ?? schema, whole);
  if (isWrapped && aligned.kind !== "struct" && aligned.kind !== "json")
    throw new Error("it has no fields, so it needs WRAP_SINGLE_VALUE = FALSE");
  const written = writtenTypeOf(whole, aligned, "", isJson);
  const target = isJson ? mapScalarTypes(written, whole, exactJsonNumber) : written;
  requireConvertible(whole, target, "");
  const rounded = mapScalarColumns(target, whole, decimalAsDouble);
  const encoded = mapScalarTypes(target, rounded, floatAsDouble);
  const [round, toTarget, encode, withoutNulls] = [
    findCast(whole, rounded, (from, to) => (from.kind === to.kind ? identityConversion : findCast(from, to))) ??
      identityConversion,
    createConverter(valueTypeOfSqlType(rounded), encoded),
    createEncoder(encoded),
    createNullFieldRemover(target),
  ];
  const checkLosses = createWriteLossCheck(whole, target, isWrapped ? "" : columns[0]?.name);
  const formatDoubles = isJson ? createJsonDoubleFormatter(whole, target) : undefined;
  const normalizeTimes = isJson ? createJsonTimeNormalizer(whole, target) : identityConversion;
  return (row, from, report) => {
    const value = isWrapped ? row.slice(from, from + columns.length) : (row[from] ?? null);
    const converted = toTarget(value === null ? null : round(normalizeTimes(value)));
    const plain = withoutNulls(encode(throwIfUnconvertible(converted)));
    if (report !== undefined) checkLosses?.(value, report);
    return formatDoubles?.(plain) ?? plain;
  };
}

/** A `number` or `integer` of JSON Schema can have any digits, so it gets those of its column. */
function exactJsonNumber(type: AnnotatedType, column: SqlType): AnnotatedType {
  const isNumber = type.kind.startsWith("float") || type.isWrittenAsNumber;
  if (isNumber && isNumericType(column)) return withReadableEncodings(valueTypeOfSqlType(column));
  if (column.kind === "DECIMAL" && type.kind === "int64" && type.connect?.type !== "int64")
    return { kind: "decimal", precision: column.precision, scale: 0, encoding: "number" };
  return type;
}

function decimalAsDouble(type: AnnotatedType, column: SqlType): SqlType {
  return column.kind === "DECIMAL" && type.kind.startsWith("float") ? { kind: "DOUBLE" } : column;
}

/**
 * An exact conversion to float32 would refuse most computed values. The encoder rounds them, and refuses an overflow.
 */
function floatAsDouble(type: AnnotatedType, column: SqlType): AnnotatedType {
  return column.kind === "DOUBLE" && type.kind === "float32" ? { ...type, kind: "float64" } : type;
}

/**
 * Returns the aligned type with only the fields and branches that are written. Throws if a column has no field of its
 * own, because conversions would ignore it. `path` is empty or ends with a dot.
 */
function writtenTypeOf(column: SqlType, type: AnnotatedType, path: string, isJson: boolean): AnnotatedType {
  if (column.kind === "ARRAY" && type.kind === "list")
    return { ...type, items: writtenTypeOf(column.items, type.items, path, isJson) };
  if (column.kind === "MAP" && type.kind === "map") {
    const keys = writtenTypeOf(column.keys, type.keys, path, isJson);
    return { ...type, keys, values: writtenTypeOf(column.values, type.values, path, isJson) };
  }
  if (type.kind === "union" && column.kind === "STRUCT" && namesBranches(column, type))
    return { ...type, branches: writtenFields(column.fields, type.branches, path, isJson) };
  if (type.kind === "union") return { ...type, branches: writtenBranches(column, type.branches, path, isJson) };
  if (column.kind !== "STRUCT" || type.kind !== "struct") return type;
  return { ...type, fields: writtenFields(column.fields, type.fields, path, isJson) };
}

function writtenFields(
  columns: readonly StructField[],
  all: readonly AnnotatedField[],
  path: string,
  isJson: boolean,
): AnnotatedField[] {
  const fields = matchFieldsToColumns(all, columns);
  const types = new Map<AnnotatedField, AnnotatedType>();
  for (const [index, { name, type }] of columns.entries()) {
    const field = fields[index];
    if (field === undefined) throw new Error(`it has no field for the column ${path}${name}`);
    if (types.has(field)) throw new Error(`several columns match the field ${path}${field.name}`);
    types.set(field, writtenTypeOf(type, field.type, `${path}${name}.`, isJson));
  }
  const missing = all.find((field) => field.isRequired === true && !types.has(field));
  if (missing !== undefined) throw new Error(`${path}${missing.name} is required, and there is no such column`);
  // A field that differs from a written one only in case would get the same value.
  const names = new Set(columns.map(({ name }) => name.toUpperCase()));
  // A written null would replace a field's default. But Avro cannot omit a field without a default, and JSON cannot
  // omit a required field.
  const needsNull = (field: AnnotatedField) =>
    (isJson ? field.needsExplicitNull === true : field.default === undefined) && !names.has(field.name.toUpperCase());
  return all
    .filter((field) => types.has(field) || needsNull(field))
    .map((field) => ({ ...field, type: types.get(field) ?? field.type }));
}

/** A nested value that does not name its branch belongs to the first branch that fits it. */
function writtenBranches(
  column: SqlType,
  branches: readonly AnnotatedField[],
  path: string,
  isJson: boolean,
): readonly AnnotatedField[] {
  let failure: unknown;
  for (const branch of branches) {
    try {
      const aligned = alignTypeToColumn(branch.type, column);
      if (aligned.kind !== nestedKindsByColumnKind[column.kind]) continue;
      const type = writtenTypeOf(column, aligned, path, isJson);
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
