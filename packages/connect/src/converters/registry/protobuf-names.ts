/**
 * The field names of Protobuf values without a Connect schema. Columns and transforms depend on them, so they must not
 * change: a recursive schema has the codec's names (`unitPrice`) at all levels, and any other has its own (`unit_price`).
 */
import type { AnnotatedType } from "@samsa/registry/types";
import { isPlainObject } from "@samsa/values";

/** The type with the codec's field names. Times stay messages, as they do in the recursive parts. */
export function withCodecForms(type: AnnotatedType): AnnotatedType {
  if ((type.kind === "date" || "digits" in type) && type.encoding === "message")
    return { kind: "json", encoding: "inline" };
  if (type.kind === "list") return { ...type, items: withCodecForms(type.items) };
  if (type.kind === "map")
    return type.base ? withCodecForms(type.base) : { ...type, values: withCodecForms(type.values) };
  if (type.kind !== "struct") return type;
  const fields = type.fields.map((field) => ({
    ...field,
    name: field.property ?? field.name,
    type: withCodecForms(field.type),
  }));
  return { ...type, fields };
}

/** Renames the fields in the parts that are too large for a type. */
export function withDeclaredFieldNames(given: AnnotatedType, value: unknown): unknown {
  const expanded = given.expand?.() ?? given;
  const type = expanded.base ?? expanded;
  if (type.kind === "list" && Array.isArray(value))
    return value.map((item) => withDeclaredFieldNames(type.items, item));
  if (!isPlainObject(value) || (type.kind !== "struct" && type.kind !== "map")) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => {
      if (type.kind === "map") return [key, withDeclaredFieldNames(type.values, each)];
      const field = type.fields.find(({ name, property }) => property === key || name === key);
      return field === undefined ? [key, each] : [field.name, withDeclaredFieldNames(field.type, each)];
    }),
  );
}
