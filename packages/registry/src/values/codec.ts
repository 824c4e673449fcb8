/** Encodes and decodes the values of one schema. Each format has its own file. */
import { isMap, isOpaqueObject, isRawJsonNumber, parseFloatExactly, shortestFloat32 } from "@samsa/values";
import type { SlabAllocator } from "./slab.ts";

export interface SchemaValueEncoder {
  /**
   * Returns `prefix` followed by the encoded value. Throws if the value does not match the schema; the message contains
   * the position.
   */
  encode(value: unknown, prefix: Buffer, slab: SlabAllocator): Buffer;
}

/** What an encoder does with digits that a float lacks, and with properties that an Avro record lacks. */
export type LossPolicy = "refuse" | "accept";

/** Decodes values that were written with one schema. */
export interface SchemaValueDecoder {
  /** `start` is the position of the data. Throws if they are corrupt. */
  decode(bytes: Buffer, start: number): unknown;
}

/** Also true for typed arrays of another realm. */
export function isBytes(value: unknown): value is Uint8Array {
  return (
    ArrayBuffer.isView(value) &&
    !(value instanceof DataView) &&
    "BYTES_PER_ELEMENT" in value &&
    value.BYTES_PER_ELEMENT === 1
  );
}

/** Describes an invalid value in an error message. */
export function describeValue(value: unknown): string {
  if (typeof value === "string")
    return `${JSON.stringify(value.slice(0, 60))}${value.isWellFormed() ? "" : ", with half of a surrogate pair"}`;
  if (Number.isInteger(value) && !Number.isSafeInteger(value) && Math.abs(value as number) <= 2 ** 64)
    return `${value}, which may be rounded (a bigint is exact, and so is JSON without a point or an exponent)`;
  if (typeof value !== "object" || value === null) return String(value);
  if (isRawJsonNumber(value)) return value.rawJSON;
  if (Array.isArray(value)) return "a list";
  const { name = "Object" } = value.constructor ?? {};
  return name === "Object" ? "an object" : `an object of the class ${name}`;
}

type Properties = Readonly<Record<string, unknown>>;

const tagOf = (value: unknown): string => Object.prototype.toString.call(value);

/** False for Dates, Maps and the like, which have no properties of their own and would be written as empty. */
export function isObjectWithFields(value: unknown): value is Properties {
  if (typeof value !== "object" || value === null) return false;
  if (value.constructor === Object) return true;
  return !isRawJsonNumber(value) && !/^\[object (\w*Array|Date|Map|Set|Promise|RegExp)]$/.test(tagOf(value));
}

/** Whether a record or message can be read from it. A File has the field `name`, but a URLSearchParams has no `id`. */
export function hasFieldsOf(value: unknown, fields: readonly { readonly name: string }[]): value is Properties {
  if (!isObjectWithFields(value)) return false;
  if (value.constructor === Object || !isOpaqueObject(value)) return true;
  const has = ({ name }: { readonly name: string }) => name in value;
  // The `seconds` of a Temporal.Duration are only a part of it.
  return tagOf(value).startsWith("[object Temporal.") ? fields.every(has) : fields.some(has);
}

/** The entries of a Map or an object. Undefined for other values. */
export function mapOrObjectEntries(value: unknown): Iterable<readonly [unknown, unknown]> | undefined {
  if (isObjectWithFields(value) && !isOpaqueObject(value)) return Object.entries(value);
  return isMap(value) ? value : undefined;
}

/** Returns a function that reads a property. Getters of classes count, but not what every object inherits. */
export function createPropertyReader(name: string): (value: Properties) => unknown {
  if (!(name in Object.prototype)) return (value) => value[name];
  return (value) => (Object.hasOwn(value, name) ? value[name] : undefined);
}

/** Returns why a float cannot hold the number; undefined if it has all its digits, as for 0.1. */
export function floatRoundingOf(number: number): string | undefined {
  if (Object.is(Math.fround(number), number) || parseFloatExactly(String(number), "float32") !== undefined)
    return undefined;
  return `${number}, which a float would round to ${shortestFloat32(Math.fround(number))}; use a double, or round it, as with Math.fround`;
}

/** False if 32 bits would make a finite number infinite. */
export function fitsFloat32(value: unknown): boolean {
  return typeof value === "number" && Number.isFinite(value) === Number.isFinite(Math.fround(value));
}
