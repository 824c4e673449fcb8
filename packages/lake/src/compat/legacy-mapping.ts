/** The columns of tables without the property `samsa.columns`, which earlier releases created. They are all flat. */
import type { AnnotatedType } from "@samsa/registry/types";
import {
  isNestedType,
  isRawJsonNumber,
  mapTypeMembers,
  parseExactJson,
  parseFloatExactly,
  type StructType,
  type Type,
} from "@samsa/values";
import type { PrimitiveType } from "../columns/column.ts";
import { toIcebergPrimitiveType } from "../columns/column-types.ts";
import type { FieldTypes } from "../columns/decoded-record.ts";

/** The JSON of the codec's plain value, with bytes in base64. */
const printed: Type = { kind: "json", encoding: "inline" };
const jsonTypes: readonly PrimitiveType[] = ["boolean", "int", "long", "double", "string"];

interface FlatSchema {
  readonly struct: StructType;
  readonly types: FieldTypes;
  readonly expected: ReadonlyMap<string, PrimitiveType>;
}

const flatSchemas = new WeakMap<Type, FlatSchema | undefined>();

/** Undefined if the schema has a union or a recursion anywhere. Then all fields have JSON's own types. */
export function legacySchemaOf(type: AnnotatedType, isJson: boolean): FlatSchema | undefined {
  if (!flatSchemas.has(type)) flatSchemas.set(type, flatSchemaOf(type, isJson));
  return flatSchemas.get(type);
}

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

/** The text that tables of earlier releases have: as JavaScript prints it, except for numbers that it would round. */
export function printedAgain(text: string): string {
  return JSON.stringify(parseExactJson(text), (_, value: unknown) =>
    isRawJsonNumber(value) && !/^-?\d{2,}$/.test(value.rawJSON)
      ? (parseFloatExactly(value.rawJSON, "float64") ?? value)
      : value,
  );
}
