/**
 * Values of JSON Schemas. Integers beyond 2^53 are bigints, because numbers would lose digits. The validator does not
 * support bigints, so it gets them rounded.
 */
import { messageOf } from "@samsa/env";
import {
  isMap,
  isOpaqueObject,
  parseExactJson,
  parseJson,
  parseRoundedJson,
  toBufferView,
  toRawJsonNumber,
} from "@samsa/values";
import type { SchemaSource } from "../schemas/schema.ts";
import { describeValue, isBytes, type SchemaValueDecoder, type SchemaValueEncoder } from "./codec.ts";
import { recordInvalidUtf8Text, resetInvalidUtf8Text } from "./invalid-utf8.ts";
import { createJsonValidator } from "./json-validator.ts";

export function jsonEncoder(source: SchemaSource): SchemaValueEncoder {
  const check = checkOf(source);
  return {
    encode(value, prefix, slab) {
      const { text, isPlain } = jsonTextOf(value);
      check(isPlain ? value : parseRoundedJson(text), text);
      const length = prefix.length + Buffer.byteLength(text);
      return slab.write((bytes, at) => {
        const missing = at + length - bytes.length;
        if (missing > 0) return -missing;
        prefix.copy(bytes, at);
        bytes.write(text, at + prefix.length);
        return at + length;
      });
    },
  };
}

const longNumber = /\d{16}/;

export const exactJsonDecoder: SchemaValueDecoder = {
  decode: (bytes, start) => parseExactJson(decodeText(bytes, start)),
};

/** If `reader` is undefined, values are not validated. */
export function jsonDecoder(reader: SchemaSource | undefined): SchemaValueDecoder {
  const check = reader === undefined ? undefined : checkOf(reader);
  return {
    decode(bytes, start) {
      const text = decodeText(bytes, start);
      if (check === undefined) return parseJson(text);
      const rounded: unknown = parseRoundedJson(text);
      check(rounded, text);
      return longNumber.test(text) ? parseJson(text) : rounded;
    },
  };
}

function decodeText(bytes: Buffer, start: number): string {
  const text = bytes.toString("utf8", start);
  resetInvalidUtf8Text();
  if (text.includes("\ufffd")) recordInvalidUtf8Text(text, bytes.subarray(start));
  return text;
}

/** `isPlain` means that parsing the text would return an equal value. `printJson` would turn NaN into a string. */
export function jsonTextOf(value: unknown): { readonly text: string; readonly isPlain: boolean } {
  let isPlain = true;
  const ancestors: { readonly json: unknown; readonly name: string }[] = [];
  const text = JSON.stringify(value, function (this: Readonly<Record<string, unknown>>, name, each: unknown) {
    const original = this[name];
    if (typeof original === "string" || typeof original === "boolean" || original === null) return each;
    while (ancestors.length > 0 && ancestors.at(-1)?.json !== this) ancestors.pop();
    let json: unknown;
    try {
      json = typeof each === "number" ? jsonNumber(each) : jsonForm(original, each);
    } catch (error) {
      const path = [...ancestors, { name }].slice(1).map((step) => step.name);
      throw new Error(`${path.join(".") || "the value"} ${messageOf(error)}`);
    }
    if (typeof json === "object") ancestors.push({ json, name });
    isPlain &&= json === original && (typeof json === "number" || Array.isArray(json) || json?.constructor === Object);
    return json;
  });
  if (text === undefined) throw new Error(`a ${typeof value} cannot be represented in JSON`);
  return { text, isPlain };
}

/** `jsonTextOf` adds the position. */
function refuse(description: string): never {
  throw new Error(`is ${description}, which cannot be represented in JSON`);
}

function jsonNumber(number: number): unknown {
  if (!Number.isFinite(number)) refuse(String(number));
  if (Object.is(number, -0)) return toRawJsonNumber("-0");
  // JavaScript pads such a number with zeros, and other parsers would take them for its digits.
  const isPadded = Math.abs(number) > Number.MAX_SAFE_INTEGER && Math.abs(number) < 1e21;
  return isPadded ? toRawJsonNumber(String(BigInt(number))) : number;
}

/** `converted` is the result of `toJSON`, if the original has it. */
function jsonForm(original: unknown, converted: unknown): unknown {
  if (typeof converted === "bigint") return toRawJsonNumber(String(converted));
  if (converted === original && (original?.constructor === Object || Array.isArray(original))) return converted;
  if (isBytes(original)) return toBufferView(original).toString("base64");
  if (converted instanceof Number) return jsonNumber(converted.valueOf());
  if (converted instanceof String || converted instanceof Boolean) return converted.valueOf();
  if (isOpaqueObject(converted)) refuse(describeValue(converted));
  if (converted === null && original?.constructor?.name === "Date") refuse(String(original));
  return isMap(converted) ? objectOfMap(converted) : converted;
}

function objectOfMap(map: ReadonlyMap<unknown, unknown>): unknown {
  const object = Object.fromEntries(map as ReadonlyMap<string, unknown>);
  const isExact = Object.keys(object).length === map.size && [...map.keys()].every((key) => typeof key !== "object");
  return isExact ? object : refuse("a Map whose keys are not distinct strings or numbers");
}

function checkOf(source: SchemaSource): (value: unknown, text: string) => void {
  const validate = createJsonValidator(source);
  return (value, text) => {
    const problem = validate(value, text.length);
    if (problem !== undefined) throw new Error(problem);
  };
}
