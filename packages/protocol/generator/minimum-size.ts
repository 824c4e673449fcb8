/**
 * The minimum encoded size of a field or struct in a version. Array lengths are checked against it before memory is
 * allocated.
 */
import {
  type FieldSchema,
  isFieldInVersion,
  isFlexibleVersion,
  isNullableInVersion,
  isTaggedInVersion,
  type MessageSchema,
  type StructSchema,
} from "./schema.ts";

const fixedBytes = { bool: 1, int8: 1, int16: 2, uint16: 2, int32: 4, uint32: 4, int64: 8, float64: 8, uuid: 16 };

/** Returns the size of a fixed-size type; undefined for other types. */
export function fixedSizeOfType(kind: string): number | undefined {
  return Object.entries(fixedBytes).find(([name]) => name === kind)?.[1];
}

/** At least 1, so that the remaining bytes always limit the length. */
export function arrayElementBytesMin(message: MessageSchema, field: FieldSchema, version: number): number {
  if (field.type.kind !== "array") throw new Error(`${field.name} is not an array`);
  const { element } = field.type;
  if (element.kind === "struct") return Math.max(1, structBytesMin(message, element.struct, version));
  return fixedSizeOfType(element.kind) ?? lengthBytes(element.kind, isFlexibleVersion(field, version));
}

function structBytesMin(message: MessageSchema, struct: StructSchema, version: number): number {
  const tags = isFlexibleVersion(message, version) ? 1 : 0;
  return struct.fields.reduce((sum, field) => sum + fieldBytesMin(message, field, version), tags);
}

function fieldBytesMin(message: MessageSchema, field: FieldSchema, version: number): number {
  if (!isFieldInVersion(field, version) || isTaggedInVersion(field, version)) return 0;
  const { type } = field;
  if (type.kind !== "struct")
    return fixedSizeOfType(type.kind) ?? lengthBytes(type.kind, isFlexibleVersion(field, version));
  return isNullableInVersion(field, version) ? 1 : structBytesMin(message, type.struct, version);
}

function lengthBytes(kind: string, flexible: boolean): number {
  if (flexible) return 1;
  return kind === "string" ? 2 : 4;
}
