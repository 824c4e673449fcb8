/**
 * The forms of a value without a schema, for which custom connectors and transforms can give any JavaScript value.
 *
 * Invariant: transforms and converters look into such a value only after `toPlainForm`. So they meet only null, undefined,
 * booleans, strings, numbers, bigints, exact numbers, bytes, Dates, arrays, objects without behaviour, and Maps with a key
 * that is not a string. A property that is a function is a method, which they leave out.
 */
import { isMap, isPlainObject, isRawJsonNumber, type PlainObject, setOwnField } from "@samsa/values";
import type { Schema, SchemaField } from "../connector/index.ts";

const depthMax = 100;

const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);

export const isDate = (value: unknown): value is { toJSON(): string } =>
  typeof value === "object" && Object.prototype.toString.call(value) === "[object Date]";

export const isArrayBuffer = (value: unknown): boolean => tagOf(value) === "ArrayBuffer";

/** Such an object can have getters and `toJSON`, which a copy of its properties lacks. */
export const isClassInstance = (value: unknown): value is PlainObject =>
  isPlainObject(value) && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) !== null;

export const hasToJson = (value: object): value is { toJSON(): unknown } =>
  typeof (value as PlainObject).toJSON === "function";

/**
 * Converts the value itself, not its members. Throws if it has no plain form. `fields` is given if the caller needs a
 * struct; the getters of these fields are read, too.
 */
export function toPlainForm(value: unknown, fields?: readonly (string | SchemaField)[]): unknown {
  if (typeof value === "function" || typeof value === "symbol") throw noPlainForm(typeof value);
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const hasBehaviour = hasToJson(value) || Symbol.iterator in value || Symbol.toStringTag in value;
  if (!hasBehaviour && Object.getPrototypeOf(value) === Object.prototype) return value;
  if (ArrayBuffer.isView(value))
    return (value as Uint8Array).BYTES_PER_ELEMENT > 1 ? [...(value as Int32Array)] : value;
  if (isRawJsonNumber(value) || isDate(value)) return value;
  const getters = (fields ?? [])
    .map((each) => (typeof each === "string" ? each : each.field))
    .filter((name) => name in value && !Object.hasOwn(value, name) && !(name in {}))
    .map((name) => [name, (value as PlainObject)[name]] as const);
  if (!hasToJson(value)) return contentOf(value, getters);
  const json = value.toJSON();
  const isScalar = (typeof json !== "object" && json !== undefined) || isRawJsonNumber(json) || isDate(json);
  if ((!isScalar || fields !== undefined) && hasPublicState(value)) return contentOf(value, getters);
  // As in JSON.stringify, a toJSON that has copied itself is not called again.
  const isCopy = json === value || (isPlainObject(json) && Object.hasOwn(json, "toJSON"));
  const form = isCopy ? contentOf(json as object, []) : toPlainForm(json);
  return isPlainObject(form) && getters.length > 0 ? { ...Object.fromEntries(getters), ...form } : form;
}

/** Whether the properties of an instance hold all that the `toJSON` of its class reads. Topics have these properties. */
function hasPublicState(value: { toJSON(): unknown }): boolean {
  if (Object.hasOwn(value, "toJSON") || Error.isError(value) || Object.keys(value).length === 0) return false;
  return readFromProperties(value, (copy) => [copy.toJSON()]) !== undefined;
}

/** Calls `read` with a copy of an instance that lacks its private fields. Returns undefined if it needs them. */
export function readFromProperties<Instance extends object>(
  value: Instance,
  read: (copy: Instance) => unknown,
): unknown {
  try {
    return read(Object.setPrototypeOf({ ...value }, Object.getPrototypeOf(value)));
  } catch {
    return undefined;
  }
}

function contentOf(value: object, getters: readonly (readonly [string, unknown])[]): unknown {
  const tag = tagOf(value);
  if (isMap(value))
    return [...value.keys()].every((key) => typeof key === "string") ? Object.fromEntries(value) : value;
  if (tag.endsWith("ArrayBuffer")) return Buffer.from(value as ArrayBuffer);
  if (["String", "Number", "Boolean", "BigInt"].includes(tag)) return value.valueOf();
  const properties = [...Object.entries(value), ...getters].filter(([, each]) => typeof each !== "function");
  if (properties.length > 0 && tag !== "Set" && !Error.isError(value)) return Object.fromEntries(properties);
  // An iterator can be read only once.
  if (Symbol.iterator in value && !("next" in value)) return [...(value as Iterable<unknown>)];
  if (tag === "Object" && !hasHiddenState(value) && !("next" in value)) return {};
  throw noPlainForm(value.constructor?.name || tag);
}

/** Whether an instance has symbols, getters, inherited values or private fields. Only source text shows the last. */
function hasHiddenState(value: object): boolean {
  if (!isClassInstance(value)) return false;
  if (Object.getOwnPropertySymbols(value).length > 0) return true;
  const prototype = Object.getPrototypeOf(value);
  const members = Object.values(Object.getOwnPropertyDescriptors(prototype)).map((member) => member.value);
  return members.some((each) => typeof each !== "function" || String(each).includes(".#")) || hasHiddenState(prototype);
}

const noPlainForm = (kind: string): Error =>
  new Error(`A value of the type ${kind} cannot be written. Convert it to text, bytes or an object with properties.`);

/** Returns a copy with `toPlainForm` applied at every level. `expected` specifies where structs are needed. */
export function toPlainValue(given: unknown, expected: Schema | undefined, depth = 0): unknown {
  const value = toPlainForm(given, expected?.fields);
  if (typeof value !== "object" || value === null) return value;
  if (depth > depthMax) throw new Error(`The value is nested more than ${depthMax} levels deep.`);
  if (Array.isArray(value)) return value.map((item) => toPlainValue(item, expected?.items, depth + 1));
  const member = (name: unknown, each: unknown): unknown => {
    if (typeof each !== "object" || each === null) return toPlainForm(each);
    const field = expected?.fields?.find(({ field }) => field === name);
    return toPlainValue(each, field ?? expected?.values, depth + 1);
  };
  if (!isPlainObject(value))
    return isMap(value) ? new Map(Array.from(value, ([key, each]) => [key, member(key, each)])) : value;
  const object: Record<string, unknown> = {};
  for (const name of Object.keys(value)) {
    const each = value[name];
    if (typeof each !== "function") setOwnField(object, name, member(name, each));
  }
  return object;
}
