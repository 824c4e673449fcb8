/**
 * JSON values, with or without a schema. `json<Order>()` trusts the type and checks nothing. `json(schema)` takes any
 * Standard Schema (zod, valibot, arktype …) and checks every value that is written or read.
 */
import { checkCall } from "../check-calls.ts";
import { functions } from "../generated/calls.ts";
import type { ValueType } from "./value-type.ts";

/** The part of https://standardschema.dev that `json` uses. */
export interface StandardSchema<Output> {
  readonly "~standard": {
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    readonly types?: { readonly output: Output } | undefined;
  };
}

type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly { readonly message: string; readonly path?: readonly unknown[] | undefined }[] };

export function json<T>(schema?: StandardSchema<T>): ValueType<T> {
  checkCall(functions.json, [schema]);
  return {
    encode(value) {
      if (schema !== undefined) checked(schema, value);
      const written = JSON.stringify(value);
      if (written === undefined) throw new Error(`a ${typeof value} cannot be represented in JSON`);
      if (written.includes("{}")) JSON.stringify(value, refuseLostContent);
      return written;
    },
    decode(bytes) {
      const value = parse(bytes.toString("utf8"));
      return schema === undefined ? (value as T) : checked(schema, value);
    },
  };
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

function checked<T>(schema: StandardSchema<T>, value: unknown): T {
  const result = schema["~standard"].validate(value);
  if (result instanceof Promise) throw new Error("the schema is asynchronous, which is not supported for records");
  if (result.issues === undefined) return result.value;
  const reasons = result.issues.map(({ message, path }) => `${pathOf(path)}${message}`);
  throw new Error(reasons.join("; "));
}

function pathOf(path: readonly unknown[] | undefined): string {
  if (path === undefined || path.length === 0) return "";
  const keys = path.map((part) => (typeof part === "object" && part !== null && "key" in part ? part.key : part));
  return `${keys.map(String).join(".")}: `;
}
