/** Reads Kafka Connect's annotations, which all three formats have under the same names, and applies them. */
import { type DecimalType, decimalDigitsMax, typeOfConnectLogicalName } from "@samsa/values";
import { isJsonNumber, isJsonObject } from "../schemas/json-text.ts";
import type { AnnotatedType, ConnectAnnotations } from "./annotated-type.ts";

export function readConnectAnnotations(properties: Readonly<Record<string, unknown>>): ConnectAnnotations {
  const { "connect.name": name, "connect.parameters": parameters, "connect.type": type } = properties;
  return {
    name: typeof name === "string" ? name : undefined,
    version: toSafeInteger(properties["connect.version"]),
    parameters: isJsonObject(parameters)
      ? Object.fromEntries(Object.entries(parameters).map(([key, value]) => [key, textOf(value)]))
      : undefined,
    type: typeof type === "string" ? type : undefined,
  };
}

const textOf = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));

/** Undefined unless the value is a safe integer, as a number or as text. */
export function toSafeInteger(value: unknown): number | undefined {
  const text = isJsonNumber(value) ? value.rawJSON : typeof value === "object" ? "" : String(value);
  return /^-?\d{1,15}$/.test(text) ? Number(text) : undefined;
}

/** Returns the type that the annotations make of `base`. */
export function applyConnectAnnotations(base: AnnotatedType, connect: ConnectAnnotations): AnnotatedType {
  if (Object.values(connect).every((value) => value === undefined)) return base;
  const isNarrow = base.kind === "int32" && (connect.type === "int8" || connect.type === "int16");
  const plain: AnnotatedType = isNarrow ? { kind: connect.type as "int8", encoding: base.encoding } : base;
  const named = connect.name === undefined ? undefined : typeOfConnectLogicalName(connect.name, connect.parameters);
  if (named === undefined || !canRepresent(plain, named)) return { ...plain, connect };
  return { ...named, connect, base: { ...plain, connect } };
}

/** A name does not count if the schema has another representation, or has a logical type of its own. */
function canRepresent(base: AnnotatedType, named: AnnotatedType): boolean {
  const encoding = "encoding" in named ? named.encoding : undefined;
  if ("encoding" in base && base.encoding === "wrapper") return false;
  if (encoding === "message") return base.kind === "struct";
  if (encoding === "bytes") return base.kind === "bytes";
  if (encoding === "text" || named.kind === "uuid" || named.kind === "json") return base.kind === "string";
  return ("digits" in named || named.kind === "date") && (base.kind === "int32" || base.kind === "int64");
}

/** Undefined if the precision is missing, or a parameter is invalid. */
export function toDecimalType(precision: number | undefined, scale = 0): DecimalType | undefined {
  if (precision === undefined || precision < 1 || precision > decimalDigitsMax || Math.abs(scale) > decimalDigitsMax)
    return undefined;
  return { kind: "decimal", precision: Math.max(precision, scale), scale };
}
