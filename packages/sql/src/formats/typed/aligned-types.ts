/**
 * A field of a schema can be seen in several ways, and the type of its column decides: a BIGINT over a timestamp is the
 * number in the record, and a STRUCT over Protobuf's StringValue has the field `value`.
 */
import type { AnnotatedField, AnnotatedType } from "@samsa/registry/types";
import { type Field, matchFieldIndexes } from "@samsa/values";
import type { SqlType, StructField } from "../../values/sql-type.ts";

/** Returns the type that describes the same plain values, in the structure of `column`. */
export function typeAlignedToColumn(written: AnnotatedType, column: SqlType): AnnotatedType {
  const type = viewOf(written, column.kind);
  if (type.kind === "list" && column.kind === "ARRAY")
    return { ...type, items: typeAlignedToColumn(type.items, column.items) };
  if (type.kind === "map" && column.kind === "MAP")
    return {
      ...type,
      keys: typeAlignedToColumn(type.keys, column.keys),
      values: typeAlignedToColumn(type.values, column.values),
    };
  if (type.kind !== "struct" || column.kind !== "STRUCT") return type;
  const columns = new Map(fieldsOfColumns(type.fields, column.fields).map((field, at) => [field, column.fields[at]]));
  const fields = type.fields.map((field): AnnotatedField => {
    const own = columns.get(field);
    return own === undefined ? field : { ...field, type: typeAlignedToColumn(field.type, own.type) };
  });
  return { ...type, fields };
}

/** The field of each column; undefined if there is none. */
export function fieldsOfColumns<F extends Field>(
  fields: readonly F[],
  columns: readonly Pick<StructField, "name">[],
): (F | undefined)[] {
  const named = columns.map(({ name }): Field => ({ name, type: { kind: "string" } }));
  return matchFieldIndexes(fields, named).map((index) => fields[index]);
}

const physicalKinds: readonly SqlType["kind"][] = ["INT", "BIGINT", "BYTES", "STRUCT"];

function viewOf(type: AnnotatedType, kind: SqlType["kind"]): AnnotatedType {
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
  if (encoding === "number" && kind === "DOUBLE") return { kind: "float64" };
  if (type.kind !== "date" && !("digits" in type)) return type;
  // Text and messages have no unit. Nanoseconds in 64 bits would end in the year 2262.
  if (encoding === "text" || encoding === "message")
    return type.kind === "date" || kind === "VARCHAR" ? type : { ...type, digits: 3 };
  return kind === "INT" || kind === "BIGINT" ? { kind: "int64" } : type;
}
