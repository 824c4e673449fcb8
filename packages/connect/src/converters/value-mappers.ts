/** The parts from which converters compile the change of a whole value. They throw ConversionError. */
import {
  ConversionError,
  decodeTextToBytes,
  getOwnField,
  isMap,
  isPlainObject,
  isRawJsonNumber,
  multiplyAdd,
  type PlainObject,
  setOwnField,
  toBufferView,
  typeOfConnectLogicalName,
  UnconvertibleValue,
} from "@samsa/values";
import type { Schema } from "../connector/index.ts";

export type ValueMapper = (value: unknown) => unknown;

export function throwConversionError(value: unknown, reason: string): never {
  throw new ConversionError(new UnconvertibleValue(value, reason));
}

const within = (error: unknown, step: string | number): unknown =>
  error instanceof ConversionError ? new ConversionError(error.misfit.within(step)) : error;

export function listMapper(change: ValueMapper): ValueMapper {
  return (value) => {
    if (!Array.isArray(value)) return throwConversionError(value, "is not a list");
    const items: unknown[] = [];
    try {
      for (const item of value) items.push(change(item));
    } catch (error) {
      throw within(error, items.length);
    }
    return items;
  };
}

export interface FieldMapper {
  readonly from: string;
  /** By default the same name. */
  readonly to?: string;
  /** The name that is read if `from` has no value. */
  readonly alias?: string | undefined;
  readonly change: ValueMapper;
}

const hasMembers = (value: unknown): value is object =>
  isPlainObject(value) || (typeof value === "object" && value !== null && !ArrayBuffer.isView(value) && !isDate(value));

export function structMapper(fields: readonly FieldMapper[]): ValueMapper {
  // Other names are read directly, so that the getters of a class work.
  const steps = fields.map(({ from, to = from, alias, change }) => ({
    from,
    to,
    alias,
    change,
    isInherited: from in {},
  }));
  return (value) => {
    if (!hasMembers(value) || Array.isArray(value)) return throwConversionError(value, "is not an object");
    const given = (isMap(value) ? Object.fromEntries(namedEntriesOf(value)) : value) as PlainObject;
    const changed: Record<string, unknown> = {};
    for (const { from, to, alias, change, isInherited } of steps) {
      try {
        const found = isInherited ? getOwnField(given, from) : given[from];
        setOwnField(changed, to, change(alias === undefined ? found : (found ?? getOwnField(given, alias) ?? found)));
      } catch (error) {
        throw within(error, from);
      }
    }
    return changed;
  };
}

export function mapEntriesOf(value: unknown): (readonly [unknown, unknown])[] {
  if (isMap(value)) return [...value];
  return hasMembers(value) ? Object.entries(value) : throwConversionError(value, "is not a map");
}

/** Returns the entries with their keys as text. Throws if that would lose a key. */
export function namedEntriesOf(value: unknown): (readonly [unknown, unknown])[] {
  if (!isMap(value)) return mapEntriesOf(value);
  const named = new Map<string, unknown>();
  for (const [key, each] of value) {
    const name = String(key);
    if (named.has(name) || (name !== key && name.includes("[object ")))
      throwConversionError(key, "is a key without a distinct text");
    named.set(name, each);
  }
  return [...named];
}

/** JSON has bytes in base64. */
export function toBytes(value: unknown): Buffer {
  if (ArrayBuffer.isView(value)) return toBufferView(value);
  return (
    (typeof value === "string" ? decodeTextToBytes(value, "base64") : undefined) ??
    throwConversionError(value, "is not base64")
  );
}

const dayMs = 86_400_000;

export const isDate = (value: unknown): value is { toJSON(): string } =>
  typeof value === "object" && Object.prototype.toString.call(value) === "[object Date]";

/** Turns a JavaScript Date into the number that the schema's name stands for, or into ISO text. Other values stay. */
export function dateValueMapper({ type, name }: Schema): ValueMapper {
  const named = typeOfConnectLogicalName(name);
  return (value) => {
    if (!isDate(value)) return value;
    const ms = Number(value);
    if (Number.isNaN(ms)) return throwConversionError(String(value), "is not a time");
    if (type === "string") return value.toJSON();
    if (named?.kind === "date")
      return ms % dayMs === 0 ? ms / dayMs : throwConversionError(value, "is not midnight in UTC");
    if (named === undefined || !("digits" in named)) return throwConversionError(value, `does not fit ${type}`);
    return multiplyAdd(ms, 10 ** (named.digits - 3), 0);
  };
}

/**
 * Without a schema, an object stands for its properties. It stands for the result of its `toJSON` if it has none, or if
 * that result is a scalar and the caller does not need fields. Dates, bytes, Maps and Sets have forms of their own.
 */
export function toSchemalessForm(value: unknown, needsFields: boolean): unknown {
  if (!hasMembers(value) || Array.isArray(value) || isRawJsonNumber(value)) return value;
  const isOrdinary = isPlainObject(value) && !(Symbol.iterator in value);
  if (isOrdinary && !hasToJson(value)) return value;
  const tag = Object.prototype.toString.call(value);
  if (tag.endsWith("ArrayBuffer]")) return Buffer.from(value as ArrayBuffer);
  const hasProperties = !isMap(value) && tag !== "[object Set]" && Object.keys(value).some((name) => name !== "toJSON");
  if (hasToJson(value) && !(hasProperties && needsFields)) {
    const json = value.toJSON() ?? null;
    if (!hasProperties || (json !== null && !hasMembers(json)) || isRawJsonNumber(json)) return json;
  }
  return isOrdinary || !hasProperties ? value : Object.fromEntries(Object.entries(value));
}

/** Returns what converters write for a value without a schema. */
export function toWrittenForm(value: unknown, needsFields: boolean): unknown {
  if (!hasOwnToJson(value)) return toSchemalessForm(value, needsFields);
  const json = value.toJSON();
  if (!hasOwnToJson(json)) return toSchemalessForm(json, needsFields);
  // The function has copied itself with the other properties.
  const { toJSON: _, ...properties } = json;
  return properties;
}

const hasToJson = (value: object): value is { toJSON(): unknown } =>
  "toJSON" in value && typeof value.toJSON === "function";

/** Such a function is copied with the properties, and `JSON.stringify` calls it. */
export const hasOwnToJson = (value: unknown): value is PlainObject & { toJSON(): unknown } =>
  isPlainObject(value) && Object.hasOwn(value, "toJSON") && hasToJson(value);
