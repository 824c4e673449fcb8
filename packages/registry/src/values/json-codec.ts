/**
 * Values of JSON Schemas. Integers beyond 2^53 are bigints, because numbers would lose digits. The validator does not
 * support bigints, so it gets them rounded.
 */
import { bufferOf, exactNumber, isMap, parseJson } from "@samsa/values";
import type { SchemaSource } from "../schemas/schema.ts";
import { type Decoder, type Encoder, isBytes } from "./codec.ts";
import { jsonValidator } from "./json-validator.ts";

export function jsonEncoder(source: SchemaSource): Encoder {
  const check = checkOf(source);
  return {
    encode(value, prefix, slab) {
      const text = textOf(value);
      check(text);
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

/** If `reader` is undefined, values are not validated. */
export function jsonDecoder(reader: SchemaSource | undefined): Decoder {
  const check = reader === undefined ? undefined : checkOf(reader);
  return {
    decode(bytes, start) {
      const text = bytes.toString("utf8", start);
      const value = parseJson(text);
      check?.(text, value);
      return value;
    },
  };
}

/** `printJson` would turn NaN into a string, which a schema without types accepts. */
function textOf(value: unknown): string {
  const text = JSON.stringify(value, function (this: Readonly<Record<string, unknown>>, name, each: unknown) {
    if (typeof each === "bigint") return exactNumber(String(each));
    if (Object.is(each, -0)) return exactNumber("-0");
    // JavaScript pads such a number with zeros, and other parsers would take them for its digits.
    if (Number.isInteger(each) && !Number.isSafeInteger(each) && Math.abs(each as number) < 1e21)
      return exactNumber(String(BigInt(each as number)));
    if (typeof each === "number" && !Number.isFinite(each))
      throw new Error(`${name || "the value"} is ${each}, which JSON does not have`);
    if (typeof each !== "object" || each === null) return each;
    const original = this[name];
    return isBytes(original)
      ? bufferOf(original).toString("base64")
      : isMap(each)
        ? Object.fromEntries(each as Map<string, unknown>)
        : each;
  });
  if (text === undefined) throw new Error(`a ${typeof value} has no form in JSON`);
  return text;
}

/** The text is what counts: dates are strings there. A `value` that was parsed from it saves parsing it again. */
function checkOf(source: SchemaSource): (text: string, value?: unknown) => void {
  const validate = jsonValidator(source);
  return (text, value) => {
    const problem = validate(value === undefined || longNumber.test(text) ? JSON.parse(text) : value, text.length);
    if (problem !== undefined) throw new Error(problem);
  };
}

const longNumber = /\d{16}/;
