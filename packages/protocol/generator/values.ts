/**
 * Generates a field's TypeScript type, its default, and the comparison with that default.
 *
 * Invariant: the same default is used for decoding (if the version lacks the field), for encoding (if the caller omits
 * it), and to decide whether a tagged field is written.
 */
import { defaultsToNull, type FieldSchema, type FieldType, isNullableInAnyVersion } from "./schema.ts";

const primitiveTypes = {
  bool: "boolean",
  int8: "number",
  int16: "number",
  uint16: "number",
  int32: "number",
  uint32: "number",
  int64: "Int64",
  float64: "number",
  uuid: "string",
  string: "string",
  bytes: "Buffer",
  records: "Buffer",
};

function bareType(type: FieldType): string {
  if (type.kind === "array") return `${bareType(type.element)}[]`;
  return type.kind === "struct" ? type.struct.typeName : primitiveTypes[type.kind];
}

export function generateFieldType(field: FieldSchema): string {
  return bareType(field.type) + (isNullableInAnyVersion(field) ? " | null" : "");
}

/** Returns the default for decoding; structs are created for each call. */
export function generateDefaultValue(field: FieldSchema): string {
  if (defaultsToNull(field)) return "null";
  if (field.type.kind === "array") return "[]";
  if (field.type.kind === "struct") return `default${field.type.struct.name}()`;
  return primitiveDefault(field.type.kind, field.default);
}

/** Returns the default for encoding. */
function encodableDefault(field: FieldSchema): string {
  return field.type.kind === "struct" && !defaultsToNull(field) ? "{}" : generateDefaultValue(field);
}

function primitiveDefault(kind: string, text: string | undefined): string {
  switch (kind) {
    case "bool":
      return text?.toLowerCase() === "true" ? "true" : "false";
    case "string":
      return JSON.stringify(text ?? "");
    case "uuid":
      return "zeroUuid";
    case "bytes":
    case "records":
      return "emptyBuffer";
    default:
      return integer(text ?? "0");
  }
}

function integer(text: string): string {
  const value = text.startsWith("-") ? -BigInt(text.slice(1)) : BigInt(text);
  return Number.isSafeInteger(Number(value)) ? String(value) : `${value}n`;
}

/** Names used in the generated functions, and reserved words. */
const taken = new Set(["reader", "writer", "version", "message", "left", "tag", "end", "default", "delete", "new"]);

/** Returns the name of the local variable for a field. */
export const localVariableName = (field: FieldSchema): string =>
  taken.has(field.name) ? `${field.name}Field` : field.name;

/** Returns an expression that is true if the local variable of `field` differs from its default. */
export function generateNonDefaultCheck(field: FieldSchema): string {
  const value = localVariableName(field);
  if (defaultsToNull(field)) return `${value} !== null`;
  const differs = bareDifference(field, value);
  const compared = field.type.kind === "array" || field.type.kind === "bytes" || field.type.kind === "struct";
  return isNullableInAnyVersion(field) && compared ? `(${value} === null || ${differs})` : differs;
}

function bareDifference(field: FieldSchema, value: string): string {
  switch (field.type.kind) {
    case "array":
    case "bytes":
    case "records":
      return `${value}.length !== 0`;
    case "struct":
      return `!isDefault${field.type.struct.name}(${value})`;
    case "bool":
      return generateDefaultValue(field) === "true" ? `!${value}` : value;
    case "int64": // Loosely: a caller's 0n is the default 0 as well.
      return `${value} != ${generateDefaultValue(field)}`;
    default:
      return `${value} !== ${generateDefaultValue(field)}`;
  }
}

/** `const topics = message.topics ?? [];` */
export function generateFieldRead(field: FieldSchema): string {
  const property = `message.${field.name}`;
  const missing = encodableDefault(field);
  const value =
    isNullableInAnyVersion(field) && missing !== "null"
      ? `${property} === undefined ? ${missing} : ${property}`
      : `${property} ?? ${missing}`;
  return `const ${localVariableName(field)} = ${value};`;
}
