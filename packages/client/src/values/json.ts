/**
 * JSON values, with or without a schema. `json<Order>()` trusts the type and checks nothing. `json(schema)` takes any
 * Standard Schema (zod, valibot, arktype …) and checks every value that is written or read.
 */
import { messageOf } from "@samsa/env";
import { checkCall } from "../check-calls.ts";
import { functions } from "../generated/calls.ts";
import { isLargeNumber, parseJsonText, printJsonText } from "./json-text.ts";
import { withoutStrippedFields } from "./stripped-fields.ts";
import { decodeUtf8, stateEncoders, type ValueType } from "./value-type.ts";

/** The part of https://standardschema.dev that `json` uses. */
export interface StandardSchema<Output, Input = unknown> {
  readonly "~standard": {
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    readonly types?: { readonly output: Output; readonly input?: Input } | undefined;
  };
}

type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly { readonly message: string; readonly path?: readonly unknown[] | undefined }[] };

/** The options of `json`. */
export interface JsonOptions {
  /**
   * `input` (the default) writes the value as it is given, without the fields that the schema strips. `output` writes
   * the schema's result, with its defaults. The schema must then read its own result unchanged.
   */
  readonly write?: "input" | "output";
}

/** The type of a schema's values. An unknown input, as in `z.ZodType<Order>`, would let wrong values compile. */
export type SchemaValueType<Output, Input> = ValueType<Output, unknown extends Input ? never : Input>;

const encodePlain = (value: unknown): string => printJsonText(value);
stateEncoders.set(encodePlain, (value) => printJsonText(value, true));

/**
 * JSON, which a Standard Schema validates if one is given. Writers pass the schema's input, and readers get its output.
 * Integers beyond 2^53 are bigints.
 * @example
 * const payment = z.object({ cents: z.int(), method: z.string().default("card") });
 * await kafka.topic("payments", { value: json(payment) }).send({ value: { cents: 500 } });
 */
export function json<T, Input = unknown>(
  schema?: StandardSchema<T, Input>,
  options?: JsonOptions,
): SchemaValueType<T, Input> {
  checkCall(functions.json, [schema, options]);
  if (schema === undefined) return { encode: encodePlain, decode: (bytes) => parseJsonText(decodeUtf8(bytes)) as T };
  const read = (text: string): T => checkedWithDates(schema, parseJsonText(text), otherNumberOf);
  return {
    encode(input) {
      const output = checkedValue(schema, input);
      const writesOutput = options?.write === "output";
      const value = writesOutput ? output : strippedInput(schema, input, output);
      const text = printJsonText(value);
      if (isSameJson(value, input)) return text;
      const again = requireReadable(() => read(text));
      if (writesOutput && !isSameJson(again, output) && printJsonText(again) !== text)
        throw new Error('the schema would change its own output when it is read; remove write: "output"');
      return text;
    },
    decode: (bytes) => read(decodeUtf8(bytes)),
  };
}

/** Returns the input without the fields that the schema has stripped from its output. */
export function strippedInput(schema: StandardSchema<unknown>, input: unknown, output: unknown): unknown {
  return withoutStrippedFields(input, output, (value) => checkedValue(schema, value));
}

/** Returns the result of `read`, which parses what is about to be written. */
export function requireReadable<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new Error(`the schema would reject its JSON when it is read: ${messageOf(cause)}`, { cause });
  }
}

/** Whether the JSON of `written` is certain to be read as `expected`. Dates count, because a schema gets them back. */
export function isSameJson(written: unknown, expected: unknown): boolean {
  if (typeof written !== "object" || written === null)
    return written === expected && written !== undefined && typeof written !== "bigint" && !isLargeNumber(written);
  if (written.constructor !== Object && !Array.isArray(written))
    return Object.prototype.toString.call(written) === "[object Date]" && written === expected;
  if (typeof expected !== "object" || expected?.constructor !== written.constructor) return false;
  const names = Object.keys(written);
  return (
    (written === expected || names.length === Object.keys(expected).length) &&
    names.every((name) => isSameJson(Reflect.get(written, name), Reflect.get(expected, name)))
  );
}

/** JSON does not say whether an integer was a number or a bigint, so a schema that rejects one gets the other. */
function otherNumberOf(part: unknown): unknown {
  if (Number.isSafeInteger(part)) return BigInt(part as number);
  const number = typeof part === "bigint" && Number(part);
  return isLargeNumber(number) && String(number) === String(part) ? number : part;
}

/** Returns the schema's result, or throws its issues. */
export function checkedValue<T>(schema: StandardSchema<T>, value: unknown): T {
  return valueOrThrow(validate(schema, value));
}

function validate<T>(schema: StandardSchema<T>, value: unknown): SchemaResult<T> {
  const result = schema["~standard"].validate(value);
  if (result instanceof Promise) throw new Error("the schema is asynchronous, which is not supported for records");
  return result;
}

/** The form in which `JSON.stringify` writes a Date. */
const isoDate = /^(\d{4}|[+-]\d{6})-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;
/** A schema may report only its first issue, so each date can take a validation. */
const dateRoundsMax = 1000;

/**
 * A Date is written as a string. So where the schema rejects such a string, it gets the Date. A union reports its issue
 * at the object, so then all dates within that are tried. After the dates, `otherForm` replaces each rejected part; if
 * the schema rejects that too, the issues are those of the parts as they were read.
 */
export function checkedWithDates<T>(
  schema: StandardSchema<T>,
  value: unknown,
  otherForm?: (part: unknown) => unknown,
): T {
  const root = { value };
  let result = validate(schema, value);
  let rejection: SchemaResult<T> | undefined;
  for (let round = 0; result.issues !== undefined && round < dateRoundsMax; round++) {
    const paths = result.issues.map(({ path = [] }) => ["value", ...path.map(keyOf)]);
    if (paths.filter((path) => reviveDates(root, path)).length === 0) {
      rejection ??= result;
      if (otherForm === undefined || paths.filter((path) => replacePart(root, path, otherForm)).length === 0) break;
    }
    result = validate(schema, root.value);
  }
  return valueOrThrow(result.issues === undefined ? result : (rejection ?? result));
}

/** Returns whether the part at the path has changed. */
function replacePart(parent: unknown, [key, ...rest]: readonly string[], replace: (part: unknown) => unknown): boolean {
  if (key === undefined || typeof parent !== "object" || parent === null || !Object.hasOwn(parent, key)) return false;
  const part: unknown = Reflect.get(parent, key);
  if (rest.length > 0) return replacePart(part, rest, replace);
  const other = replace(part);
  return other !== part && Reflect.set(parent, key, other);
}

/** Converts the dates at and below the path. Returns whether there were any. */
function reviveDates(parent: object, [key, ...rest]: readonly string[]): boolean {
  if (key === undefined || !Object.hasOwn(parent, key)) return false;
  const value: unknown = Reflect.get(parent, key);
  // biome-ignore lint/style/noRestrictedGlobals: this converts a value, and reads no clock.
  if (typeof value === "string") return isoDate.test(value) && Reflect.set(parent, key, new Date(value));
  if (typeof value !== "object" || value === null) return false;
  if (rest.length > 0) return reviveDates(value, rest);
  return Object.keys(value).filter((name) => reviveDates(value, [name])).length > 0;
}

function valueOrThrow<T>(result: SchemaResult<T>): T {
  if (result.issues === undefined) return result.value;
  const reasons = result.issues.map(({ message, path }) => `${pathOf(path)}${message}`);
  // The KafkaError that wraps it takes the issues.
  throw Object.defineProperty(new Error(reasons.join("; ")), "issues", { value: result.issues });
}

function pathOf(path: readonly unknown[] | undefined): string {
  if (path === undefined || path.length === 0) return "";
  return `${path.map(keyOf).join(".")}: `;
}

function keyOf(part: unknown): string {
  return String(typeof part === "object" && part !== null && "key" in part ? part.key : part);
}
