/** Whether a JSON value can be the default of a field. */

import { isJsonNumber, isJsonObject, type JsonObject, type JsonValue } from "../json-text.ts";
import type { SchemaComplexityLimiter } from "../work-budget.ts";
import type { AvroField, AvroType } from "./avro-type.ts";

/** Throws InvalidSchema if the check exceeds its limits, because a value may match many branches of nested unions. */
export function isDefaultValid(type: AvroType, value: JsonValue, effort: SchemaComplexityLimiter): boolean {
  return effort.deeper(() => fits(type, value, effort));
}

function fits(type: AvroType, value: JsonValue, effort: SchemaComplexityLimiter): boolean {
  switch (type.kind) {
    case "null":
      return value === null;
    case "boolean":
      return typeof value === "boolean";
    case "int":
      return isIntegerWithin(value, 31n);
    case "long":
      return isIntegerWithin(value, 63n);
    case "float":
    case "double":
      return isJsonNumber(value) || value === "NaN" || value === "Infinity" || value === "-Infinity";
    case "string":
      return typeof value === "string";
    case "bytes":
      return isBytes(value);
    case "fixed":
      return isBytes(value) && value.length === type.size;
    case "enum":
      return typeof value === "string" && type.symbols.includes(value);
    case "array":
      return Array.isArray(value) && value.every((item: JsonValue) => isDefaultValid(type.items, item, effort));
    case "map":
      return (
        isJsonObject(value) &&
        Object.values(value).every((item) => isDefaultValid(type.values, item as JsonValue, effort))
      );
    case "union":
      return type.branches.some((branch) => isDefaultValid(branch, value, effort));
    case "record":
      return (
        isJsonObject(value) &&
        type.fields.every((field) => {
          const given = fieldValueInRecordDefault(field, value);
          return given !== undefined && isDefaultValid(field.type, given, effort);
        })
      );
  }
}

/** The value of a field within the default of its record. */
export function fieldValueInRecordDefault(field: AvroField, record: JsonObject): JsonValue | undefined {
  return Object.hasOwn(record, field.name) ? record[field.name] : field.default;
}

function isIntegerWithin(value: JsonValue, bits: bigint): boolean {
  if (!isJsonNumber(value) || !/^-?\d{1,20}$/.test(value.rawJSON)) return false;
  const number = BigInt(value.rawJSON);
  return number >= -(1n << bits) && number < 1n << bits;
}

/** Defaults of type bytes are strings in JSON, with one character per byte. */
function isBytes(value: JsonValue): value is string {
  return typeof value === "string" && /^[\0-\xff]*$/.test(value);
}
