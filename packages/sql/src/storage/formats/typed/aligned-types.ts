/**
 * *Aligns* the type of a schema's field with its column: describes the same decoded values by a type that has the
 * column's structure, so that they can be converted. A field can be seen in several ways, and the column decides. A
 * BIGINT column sees a timestamp as the number in the record, a STRUCT sees Protobuf's StringValue as `{ value }`, and
 * a MAP sees a list of `{ key, value }` as a map. Columns that were declared or inferred in either way thus keep
 * working.
 */
import type { AnnotatedField, AnnotatedType } from "@samsa/registry/types";
import { type Field, matchFieldIndexes } from "@samsa/values";
import type { SqlType, StructField } from "../../../common/values/sql-type.ts";
import { isNumericType } from "../../../common/values/widening.ts";

/** Returns the type that describes the same plain values, in the structure of `column`. */
export function alignTypeToColumn(written: AnnotatedType, column: SqlType): AnnotatedType {
  const type = viewOf(written, column.kind);
  if (type.kind === "list" && column.kind === "ARRAY") return { ...type, items: alignMember(type.items, column.items) };
  if (type.kind === "map" && column.kind === "MAP")
    return {
      ...type,
      keys: alignTypeToColumn(type.keys, column.keys),
      values: alignMember(type.values, column.values),
    };
  if (type.kind === "struct" && column.kind === "STRUCT")
    return { ...type, fields: alignedFields(type.fields, column.fields, alignMember) };
  if (type.kind !== "union") return type;
  if (column.kind === "STRUCT" && matchFieldsToColumns(type.branches, column.fields).some((each) => each !== undefined))
    return { ...type, branches: alignedFields(type.branches, column.fields, alignTypeToColumn) };
  const branches = type.branches.map((branch) => {
    const aligned = alignTypeToColumn(branch.type, column);
    return aligned.kind === nestedKindsByColumnKind[column.kind] ? { ...branch, type: aligned } : branch;
  });
  return { ...type, branches };
}

/**
 * Aligns an item, a map's value or a field. A string has no quotes in a VARCHAR, even if the schema allows any JSON.
 * The branch of a union is not treated so, because its type must still accept objects.
 */
function alignMember(written: AnnotatedType, column: SqlType): AnnotatedType {
  const isText = column.kind === "VARCHAR" && written.kind === "json" && written.encoding === "inline";
  return isText ? { kind: "json" } : alignTypeToColumn(written, column);
}

/** Whether the type is a union, and each field of the column is one of its branches. */
export const namesBranches = (column: SqlType, type: AnnotatedType): boolean =>
  column.kind === "STRUCT" &&
  type.kind === "union" &&
  !matchFieldsToColumns(type.branches, column.fields).includes(undefined);

export const nestedKindsByColumnKind: Partial<Record<SqlType["kind"], AnnotatedType["kind"]>> = {
  ARRAY: "list",
  MAP: "map",
  STRUCT: "struct",
};

/** Replaces the members of an aligned type, except in unions and in the keys of maps. */
export function mapScalarTypes(type: AnnotatedType, column: SqlType, replace: typeof alignTypeToColumn): AnnotatedType {
  const inner: typeof replace = (member, own) => mapScalarTypes(member, own, replace);
  if (column.kind === "ARRAY" && type.kind === "list") return { ...type, items: inner(type.items, column.items) };
  if (column.kind === "MAP" && type.kind === "map") return { ...type, values: inner(type.values, column.values) };
  if (column.kind !== "STRUCT" || type.kind !== "struct") return replace(type, column);
  return { ...type, fields: alignedFields(type.fields, column.fields, inner) };
}

/** Like `mapScalarTypes`, but replaces the members of the column. */
export function mapScalarColumns(
  type: AnnotatedType,
  column: SqlType,
  replace: (type: AnnotatedType, column: SqlType) => SqlType,
): SqlType {
  const inner = (member: AnnotatedType | undefined, own: SqlType): SqlType =>
    member === undefined ? own : mapScalarColumns(member, own, replace);
  if (column.kind === "ARRAY" && type.kind === "list") return { ...column, items: inner(type.items, column.items) };
  if (column.kind === "MAP" && type.kind === "map") return { ...column, values: inner(type.values, column.values) };
  if (column.kind !== "STRUCT" || type.kind !== "struct") return replace(type, column);
  const fields = matchFieldsToColumns(type.fields, column.fields);
  return { ...column, fields: column.fields.map((own, at) => ({ ...own, type: inner(fields[at]?.type, own.type) })) };
}

function alignedFields(
  fields: readonly AnnotatedField[],
  columns: readonly StructField[],
  align: typeof alignTypeToColumn,
): AnnotatedField[] {
  const columnsByField = new Map(matchFieldsToColumns(fields, columns).map((field, at) => [field, columns[at]]));
  return fields.map((field) => {
    const own = columnsByField.get(field);
    return own === undefined ? field : { ...field, type: align(field.type, own.type) };
  });
}

/** The field of each column; undefined if there is none. */
export function matchFieldsToColumns<F extends Field>(
  fields: readonly F[],
  columns: readonly Pick<StructField, "name">[],
): (F | undefined)[] {
  const named = columns.map(({ name }): Field => ({ name, type: { kind: "string" } }));
  return matchFieldIndexes(fields, named).map((index) => fields[index]);
}

const physicalKinds: readonly SqlType["kind"][] = ["INT", "BIGINT", "BYTES", "STRUCT"];

function viewOf(type: AnnotatedType, kind: SqlType["kind"]): AnnotatedType {
  const expanded = kind in nestedKindsByColumnKind ? type.expand?.() : undefined;
  if (expanded !== undefined) return viewOf(expanded, kind);
  if (type.base !== undefined && physicalKinds.includes(kind)) return viewOf(type.base, kind);
  if (type.kind === "map" && type.encoding === "entries" && kind === "ARRAY") {
    const fields = [
      { name: "key", type: type.keys },
      { name: "value", type: type.values },
    ];
    return { kind: "list", items: { kind: "struct", fields } };
  }
  if (type.kind === "list" && type.items.kind === "struct" && kind === "MAP") {
    const [key, value, other] = type.items.fields;
    if (key?.name === "key" && value?.name === "value" && other === undefined)
      return { kind: "map", keys: key.type, values: value.type, encoding: "entries" };
  }
  return "encoding" in type || "digits" in type || type.kind === "date" || type.kind === "uuid"
    ? scalarView(type, kind)
    : type;
}

function scalarView(type: AnnotatedType, kind: SqlType["kind"]): AnnotatedType {
  const encoding = "encoding" in type ? type.encoding : undefined;
  if (encoding === "wrapper" && kind === "STRUCT")
    return { kind: "struct", fields: [{ name: "value", type: { kind: type.kind } as AnnotatedType }] };
  const isText = encoding === "text" || (type.kind === "uuid" && encoding === undefined);
  if (isText && kind === "VARCHAR") return { kind: "string" };
  if (type.kind === "uuid" && encoding === "bytes" && kind === "BYTES") return { kind: "bytes" };
  if (encoding === "number" && kind === "DOUBLE") return { kind: "float64" };
  if (type.kind !== "date" && !("digits" in type)) return type;
  // Text and messages have no unit. Nanoseconds in 64 bits would end in the year 2262.
  if (encoding === "text" || encoding === "message")
    return type.kind === "date" || kind === "VARCHAR" ? type : { ...type, digits: 3 };
  return isNumericType({ kind }) ? { kind: "int64" } : type;
}
