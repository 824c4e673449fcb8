/** An Avro schema as a graph: each named type is one object, which all its uses share. */
import type { JsonObject, JsonValue } from "../json-text.ts";

export const avroPrimitiveNames = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"] as const;
export type AvroPrimitiveName = (typeof avroPrimitiveNames)[number];

interface Common {
  /** Properties that Avro does not define, such as `logicalType`. They stay in the schema. */
  readonly properties: JsonObject;
}

interface Named extends Common {
  readonly name: string;
  /** Empty if there is no namespace. */
  readonly namespace: string;
  /** Full names. */
  readonly aliases: readonly string[];
  readonly doc: string | undefined;
  /** Whether the type is defined in a referenced schema, so that this one only contains its name. */
  readonly isReferred: boolean;
}

export interface AvroPrimitiveType extends Common {
  readonly kind: AvroPrimitiveName;
}
export interface AvroArrayType extends Common {
  readonly kind: "array";
  readonly items: AvroType;
}
export interface AvroMapType extends Common {
  readonly kind: "map";
  readonly values: AvroType;
}
export interface AvroUnionType {
  readonly kind: "union";
  readonly branches: readonly AvroType[];
}
export interface AvroEnumType extends Named {
  readonly kind: "enum";
  readonly symbols: readonly string[];
  readonly default: string | undefined;
}
export interface AvroFixedType extends Named {
  readonly kind: "fixed";
  readonly size: number;
}
export interface AvroRecordType extends Named {
  readonly kind: "record";
  readonly isError: boolean;
  readonly fields: readonly AvroField[];
}

export interface AvroField {
  readonly name: string;
  readonly type: AvroType;
  readonly doc: string | undefined;
  readonly default: JsonValue | undefined;
  readonly order: string | undefined;
  readonly aliases: readonly string[];
  readonly properties: JsonObject;
}

export type AvroNamedType = AvroEnumType | AvroFixedType | AvroRecordType;
export type AvroType = AvroPrimitiveType | AvroArrayType | AvroMapType | AvroUnionType | AvroNamedType;

export function isAvroPrimitive(name: string): name is AvroPrimitiveName {
  return (avroPrimitiveNames as readonly string[]).includes(name);
}

export function isAvroNamedType(type: AvroType): type is AvroNamedType {
  return type.kind === "record" || type.kind === "enum" || type.kind === "fixed";
}

export function avroFullName({ name, namespace }: { readonly name: string; readonly namespace: string }): string {
  return namespace === "" ? name : `${namespace}.${name}`;
}
