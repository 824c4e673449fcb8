/** Schemas of zod, arktype and other libraries that follow https://standardschema.dev, as JSON Schemas. */
import type { StandardSchema, ValueType } from "@samsa/client";
import { checkedValue, checkedWithDates } from "@samsa/client/internals";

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
      return type.encode(writes === "output" ? output : input);
    },
    decode: (bytes, origin) => checkedWithDates(schema, type.decode(bytes, origin)),
  };
}
