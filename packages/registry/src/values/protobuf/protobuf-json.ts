/**
 * Converts JSON that users write to a value of a Protobuf message. It accepts what `samsa consume` prints, and
 * Protobuf's own JSON mapping, such as a Timestamp as text.
 */
import { floorDivide, isPlainObject, type PlainObject, parseIsoTimestamp } from "@samsa/values";
import protobuf from "protobufjs";
import { isMapEntry } from "../../schemas/protobuf/index.ts";
import { isIntegerText, jsonToBytes, jsonToFloat, mapObjectValues } from "../json-forms.ts";
import { findProtobufField } from "./protobuf-fields.ts";

/** Throws for invalid base64. The encoder refuses all other mismatches. */
export function jsonToProtobufValue(type: protobuf.Type, json: unknown): unknown {
  const name = type.fullName.replace(/^\.google\.protobuf\./, "");
  const standard = ofWellKnown(name, json);
  if (standard !== undefined) return standard;
  const message = /^[A-Z]\w+Value$/.test(name) && name !== "ListValue" && !isPlainObject(json) ? { value: json } : json;
  if (!isPlainObject(message)) return message;
  return mapObjectValues(message, (property, item) => {
    const field = findProtobufField(type, property)?.resolve();
    return field === undefined ? item : ofField(field, item);
  });
}

function ofField(field: protobuf.Field, json: unknown): unknown {
  const single = (item: unknown) => ofSingle(field, item);
  if (field.repeated && isMapEntry(field.resolvedType) && isPlainObject(json))
    return Object.entries(json).map(([key, value]) => single({ key, value }));
  if (field.map) return isPlainObject(json) ? mapObjectValues(json, (_, item) => single(item)) : json;
  return field.repeated ? (Array.isArray(json) ? json.map(single) : json) : single(json);
}

function ofSingle({ type, resolvedType }: protobuf.Field, json: unknown): unknown {
  if (json === null && resolvedType?.fullName !== ".google.protobuf.Value") return null;
  if (resolvedType instanceof protobuf.Type) return jsonToProtobufValue(resolvedType, json);
  if (resolvedType !== null || type === "string") return json;
  if (type === "bytes") return jsonToBytes(json);
  if (type === "float" || type === "double") return jsonToFloat(json, type);
  if (type === "bool") return json === "true" || (json !== "false" && json);
  if (!isIntegerText(json)) return json;
  return type.endsWith("64") ? BigInt(json) : Number(json);
}

/** Undefined unless the JSON has the special form of that message. */
function ofWellKnown(name: string, json: unknown): unknown {
  if (name === "Struct") return isPlainObject(json) && !isStruct(json) ? structOf(json) : undefined;
  if (name === "Value") return isValue(json) ? undefined : anyValueOf(json);
  if (name === "ListValue") return Array.isArray(json) ? { values: json.map(anyValueOf) } : undefined;
  if (typeof json !== "string") return undefined;
  if (name === "Duration") return durationOf(json);
  if (name === "FieldMask") return { paths: json === "" ? [] : json.split(",").map(snakeCase) };
  const time = name === "Timestamp" && !/[.,]\d{9}0*[1-9]/.test(json) ? parseIsoTimestamp(json, 9) : undefined;
  if (time === undefined) return undefined;
  const [seconds, nanos] = floorDivide(time, 1e9);
  return { seconds, nanos };
}

const snakeCase = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

function durationOf(text: string): unknown {
  const [, sign, seconds, fraction = ""] = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text) ?? [];
  if (seconds === undefined) return undefined;
  return { seconds: Number(sign + seconds) || 0, nanos: Number(sign + fraction.padEnd(9, "0")) || 0 };
}

/** Whether the JSON has the fields of the message itself, as `samsa consume` prints them. */
function isStruct(json: PlainObject): boolean {
  return (
    Object.keys(json).join() === "fields" && isPlainObject(json.fields) && Object.values(json.fields).every(isValue)
  );
}

function isValue(json: unknown): boolean {
  return isPlainObject(json) && /^(null|number|string|bool|struct|list)(Value|_value)$/.test(Object.keys(json).join());
}

const structOf = (json: PlainObject): unknown => ({ fields: mapObjectValues(json, (_, item) => anyValueOf(item)) });

function anyValueOf(json: unknown): unknown {
  if (json === null) return { nullValue: "NULL_VALUE" };
  if (Array.isArray(json)) return { listValue: { values: json.map(anyValueOf) } };
  if (isPlainObject(json)) return { structValue: structOf(json) };
  if (typeof json === "string") return { stringValue: json };
  return typeof json === "boolean" ? { boolValue: json } : { numberValue: jsonToFloat(json) };
}
