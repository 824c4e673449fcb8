/** The JavaScript form of Avro's unions and defaults, on which the codec and the types of schemas agree. */

import { toFloat32 } from "@samsa/values";
import type { JsonNumber, JsonObject, JsonValue } from "../json-text.ts";
import { InvalidSchema } from "../schema.ts";
import { SchemaComplexityLimiter } from "../work-budget.ts";
import { type AvroField, type AvroType, type AvroUnionType, avroFullName, isAvroNamedType } from "./avro-type.ts";
import { fieldValueInRecordDefault, isDefaultValid } from "./defaults.ts";

export type JavaScriptKind = "null" | "boolean" | "number" | "string" | "bytes" | "array" | "object";

export const javaScriptKindsByAvroKind: Readonly<Record<AvroType["kind"], JavaScriptKind>> = {
  null: "null",
  boolean: "boolean",
  int: "number",
  long: "number",
  float: "number",
  double: "number",
  string: "string",
  enum: "string",
  bytes: "bytes",
  fixed: "bytes",
  array: "array",
  map: "object",
  record: "object",
  union: "object",
};

/** Whether values name their branch, as `{ int: 1 }`. They do if two branches look alike in JavaScript. */
export function isUnionWrapped({ branches }: AvroUnionType): boolean {
  return new Set(branches.map(({ kind }) => javaScriptKindsByAvroKind[kind])).size < branches.length;
}

export function unionBranchName(type: AvroType): string {
  return isAvroNamedType(type) ? avroFullName(type) : type.kind;
}

/** Returns a new plain value. Undefined if there is no default, or an invalid one, which older registries stored. */
export function avroFieldDefaultValue({ type, default: json }: AvroField): unknown {
  const effort = new SchemaComplexityLimiter();
  try {
    return json !== undefined && isDefaultValid(type, json, effort) ? plainValue(type, json, effort) : undefined;
  } catch (error) {
    if (error instanceof InvalidSchema) return undefined;
    throw error;
  }
}

function plainValue(type: AvroType, json: JsonValue, effort: SchemaComplexityLimiter): unknown {
  switch (type.kind) {
    case "int":
    case "long": {
      const text = (json as JsonNumber).rawJSON;
      return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
    }
    case "float":
    case "double": {
      const number = Number(typeof json === "string" ? json : (json as JsonNumber).rawJSON);
      return type.kind === "float" ? toFloat32(number) : number;
    }
    case "bytes":
    case "fixed":
      return Buffer.from(json as string, "latin1");
    case "array":
      return (json as readonly JsonValue[]).map((item) => plainValue(type.items, item, effort));
    case "map":
      return Object.fromEntries(
        Object.entries(json as JsonObject).map(([key, item = null]) => [key, plainValue(type.values, item, effort)]),
      );
    case "record":
      return Object.fromEntries(
        type.fields.map((field) => [
          field.name,
          plainValue(field.type, fieldValueInRecordDefault(field, json as JsonObject) ?? null, effort),
        ]),
      );
    case "union": {
      const branch = type.branches.find((each) => isDefaultValid(each, json, effort)) as AvroType;
      const value = plainValue(branch, json, effort);
      return value !== null && isUnionWrapped(type) ? { [unionBranchName(branch)]: value } : value;
    }
    default:
      return json;
  }
}
