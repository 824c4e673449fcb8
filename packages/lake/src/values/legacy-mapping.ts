/** The columns of tables without the property `samsa.columns`, which earlier releases created. They are all flat. */
import type { AnnotatedType } from "@samsa/registry/types";
import { isNestedType, mapTypeMembers, printJson, type StructType, type Type } from "@samsa/values";
import type { PrimitiveType } from "../columns/column.ts";
import { toIcebergPrimitiveType } from "../columns/column-types.ts";
import type { DecodedValue, FieldTypes } from "../columns/decoded-record.ts";
import { decodeJsonValue } from "./json-values.ts";
import { structFieldsOf } from "./typed-fields.ts";
import type { SchemaDecodedValue } from "./value-reader.ts";

/** The JSON of the codec's plain value, with bytes in base64. */
const printed: Type = { kind: "json", encoding: "inline" };
const jsonTypes: readonly PrimitiveType[] = ["boolean", "int", "long", "double", "string"];

interface FlatSchema {
  readonly struct: StructType;
  readonly types: FieldTypes;
  readonly expected: ReadonlyMap<string, PrimitiveType>;
}

const flatSchemas = new WeakMap<Type, FlatSchema | undefined>();

export function toLegacyTypeMapping(value: SchemaDecodedValue): DecodedValue {
  if (!flatSchemas.has(value.type)) flatSchemas.set(value.type, flatSchemaOf(value.type, "json" in value));
  const schema = flatSchemas.get(value.type);
  if ("json" in value) return { ...decodeJsonValue(value.json, 1), expected: schema?.expected, hasSchema: true };
  const text = () => printJson(value.plain);
  if (schema === undefined) return { ...decodeJsonValue(Buffer.from(text()), 1), hasSchema: true };
  return { fields: structFieldsOf(value.plain, schema.struct), types: schema.types, hasSchema: true, text };
}

/** Undefined if the schema has a union or a recursion anywhere. Then all fields have JSON's own types. */
function flatSchemaOf(type: AnnotatedType, isJson: boolean): FlatSchema | undefined {
  if (type.kind !== "struct" || (isJson ? type.fields.some((field) => field.type.kind === "union") : isOpen(type)))
    return undefined;
  const fields = type.fields.map((field) => ({ ...field, type: flatType(field.type.base ?? field.type) }));
  const expected = fields.flatMap(({ name, type: of }) =>
    of.kind !== "json" && jsonTypes.includes(toIcebergPrimitiveType(of))
      ? [[name, toIcebergPrimitiveType(of)] as const]
      : [],
  );
  const types = new Map(fields.map((field) => [field.name, field.type]));
  return { struct: { kind: "struct", fields }, types, expected: new Map(expected) };
}

function isOpen(type: Type, seen = new Set<Type>()): boolean {
  if (type.kind === "union" || (type.kind === "json" && type.encoding === "inline")) return true;
  if (!isNestedType(type) || seen.has(type)) return false;
  seen.add(type);
  let hasOpenMember = false;
  mapTypeMembers(type, (member) => {
    hasOpenMember ||= isOpen(member, seen);
    return member;
  });
  return hasOpenMember;
}

function flatType(type: Type): Type {
  if (isNestedType(type) || type.encoding === "wrapper") return printed;
  switch (type.kind) {
    case "uint64":
    case "timestamp":
      return { kind: "int64" };
    case "timestamptz":
      return type.digits === 9 && type.encoding === undefined ? { kind: "int64" } : type;
    case "float32":
      return { kind: "float64" };
    case "uuid":
      return { kind: type.encoding === undefined ? "string" : "bytes" };
    case "numeric":
      return printed;
    case "decimal": {
      const isValid = type.precision <= 38 && type.scale >= 0 && type.scale <= type.precision;
      return isValid && type.encoding !== "message" ? type : printed;
    }
    default:
      return type;
  }
}
