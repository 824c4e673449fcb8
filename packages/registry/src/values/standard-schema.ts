/** Schemas of zod, arktype and other libraries that follow https://standardschema.dev, as JSON Schemas. */
import type { StandardSchema, ValueType } from "@samsa/client";
import { checkedValue, checkedWithDates, isSameJson, requireReadable, strippedInput } from "@samsa/client/internals";
import { parseJson } from "@samsa/values";
import { jsonTextOf } from "./json-codec.ts";

type Side = "input" | "output";

export interface ConvertedSchema {
  readonly text: string;
  /** Whether records have a value as it is given, or the schema's result. */
  readonly writes: Side;
}

/** What a library's two JSON Schemas differ in if it only strips fields and adds defaults. */
const strippingKeywords: ReadonlySet<string> = new Set(["additionalProperties", "required", "default"]);

/** The result of `z.toJSONSchema` has `~standard` too. */
export function isStandardSchema<T>(schema: unknown): schema is StandardSchema<T> {
  return "~standard" in Object(schema) && !("$schema" in Object(schema));
}

/**
 * Returns undefined if the library cannot convert its schemas. The output is preferred, because only a closed object can
 * get a field in a compatible version. The result of a transformation would be transformed again when it is read.
 */
export function convertStandardSchema(schema: StandardSchema<unknown>): ConvertedSchema | undefined {
  const { jsonSchema } = schema["~standard"] as { readonly jsonSchema?: Record<Side, (options: object) => object> };
  if (jsonSchema === undefined) return undefined;
  const options = { target: "draft-07", libraryOptions: { unrepresentable: "any" } };
  const sides = { input: jsonSchema.input(options), output: jsonSchema.output(options) };
  const outline = (side: Side): string =>
    JSON.stringify(sides[side], (name, value) => (strippingKeywords.has(name) ? undefined : value));
  const writes = outline("input") === outline("output") ? "output" : "input";
  return { text: JSON.stringify(sides[writes]), writes };
}

/** Returns the same type, with the library's checks of each value. */
export function withStandardSchema<T>(type: ValueType<unknown>, schema: StandardSchema<T>, writes: Side): ValueType<T> {
  return {
    ...type,
    encode(input) {
      const output = checkedValue(schema, input);
      const value = writes === "output" ? output : strippedInput(schema, input, output);
      const encoded = type.encode(value);
      if (!isSameJson(value, writes === "output" ? output : input))
        requireReadable(() => checkedWithDates(schema, parseJson(jsonTextOf(value).text), otherFormOf));
      return encoded;
    },
    decode: (bytes, origin) => checkedWithDates(schema, type.decode(bytes, origin), otherFormOf),
  };
}

/** What else is written as this JSON: a bigint, a large number, bytes or a Map. Otherwise it returns the JSON. */
function otherFormOf(json: unknown): unknown {
  if (typeof json === "number") return Number.isSafeInteger(json) ? BigInt(json) : json;
  if (typeof json === "bigint") return isExactLargeNumber(json) ? Number(json) : json;
  if (typeof json !== "string") return isPlainObject(json) ? new Map(Object.entries(json)) : json;
  const bytes = Buffer.from(json, "base64");
  return bytes.toString("base64") === json ? bytes : json;
}

function isExactLargeNumber(integer: bigint): boolean {
  const number = Number(integer);
  return Number.isFinite(number) && !Number.isSafeInteger(number) && BigInt(number) === integer;
}

function isPlainObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}
