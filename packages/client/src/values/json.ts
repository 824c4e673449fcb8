/**
 * JSON values, with or without a schema. `json<Order>()` trusts the type and checks nothing. `json(schema)` takes any
 * Standard Schema (zod, valibot, arktype …) and checks every value that is written or read.
 */
import { messageOf } from "@samsa/env";
import { checkCall } from "../check-calls.ts";
import { functions } from "../generated/calls.ts";
import type { ValueType } from "./value-type.ts";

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
   * `input` (the default) writes the value as it is given. `output` writes the schema's result: with its defaults, and
   * without the fields that it strips. The schema must then accept its own result.
   */
  readonly write?: "input" | "output";
}

/** The type of a schema's values. An unknown input, as in `z.ZodType<Order>`, would let wrong values compile. */
export type SchemaValueType<Output, Input> = ValueType<Output, unknown extends Input ? never : Input>;

/**
 * JSON, which a Standard Schema validates if one is given. Writers pass the schema's input, and readers get its output.
 * @example
 * const payment = z.object({ cents: z.int(), method: z.string().default("card") });
 * await kafka.topic("payments", { value: json(payment) }).send({ value: { cents: 500 } });
 */
export function json<T, Input = unknown>(
  schema?: StandardSchema<T, Input>,
  options?: JsonOptions,
): SchemaValueType<T, Input> {
  checkCall(functions.json, [schema, options]);
  return {
    encode(input) {
      const output = schema === undefined ? input : checkedValue(schema, input);
      const value = options?.write === "output" ? output : input;
      const written = JSON.stringify(value);
      if (written === undefined) throw new Error(`a ${typeof value} cannot be represented in JSON`);
      if (written.includes("{}")) JSON.stringify(value, refuseLostContent);
      return written;
    },
    decode(bytes) {
      const value = parse(bytes.toString());
      return schema === undefined ? (value as T) : checkedWithDates(schema, value);
    },
    checkReadable(value, encoded) {
      const written = String(encoded);
      if (written.includes("null")) JSON.stringify(value, refuseFalseNull);
      try {
        if (schema !== undefined) checkedWithDates(schema, parse(written));
      } catch (cause) {
        throw new Error(`the schema would reject its JSON when it is read: ${messageOf(cause)}`, { cause });
      }
    },
  };
}

/** `JSON.stringify` writes NaN, the infinities and an invalid Date as null, which deletes a table's row. */
function refuseFalseNull(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  const given = this[name];
  const isInvalidDate = value === null && Object.prototype.toString.call(given) === "[object Date]";
  if (!isInvalidDate && (typeof value !== "number" || Number.isFinite(value))) return value;
  throw new Error(`${name || "the value"} is ${given}, which JSON would write as null`);
}

const escapedName = /\\.[^"\\]*"\s*:/;
const stringOrName = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/g;

/**
 * `JSON.parse` can replace a name that has an escape by one of an earlier object, which has a backslash
 * (nodejs/node#63785). Such a text is parsed again, with numbered names.
 */
function parse(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!text.includes("\\") || !escapedName.test(text) || !JSON.stringify(value).includes("\\\\")) return value;
  const names: string[] = [];
  const numbered = text.replace(stringOrName, (token, name, colon) =>
    colon === undefined ? token : `"${names.push(JSON.parse(name)) - 1}":`,
  );
  return JSON.parse(numbered, (_, each: unknown) =>
    typeof each !== "object" || each === null || Array.isArray(each)
      ? each
      : Object.fromEntries(Object.entries(each).map(([index, member]) => [names[Number(index)], member])),
  );
}

/** `JSON.stringify` writes a Map, a Set and similar objects as `{}`. */
function refuseLostContent(name: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value) || Object.keys(value).length > 0)
    return value;
  const { size, byteLength } = value as { readonly size?: unknown; readonly byteLength?: unknown };
  const hasContent = Symbol.iterator in value || "then" in value || "arrayBuffer" in value || byteLength !== undefined;
  if (!hasContent || (size ?? byteLength) === 0 || isEmptyCollection(value)) return value;
  throw new Error(
    `${name || "the value"} is an object of the class ${value.constructor?.name}, which cannot be represented in JSON`,
  );
}

/** An iterator can be read only once. */
const isEmptyCollection = (value: object): boolean =>
  Symbol.iterator in value &&
  !("next" in value) &&
  (value as Iterable<unknown>)[Symbol.iterator]().next().done === true;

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
