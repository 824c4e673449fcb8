/** The parts from which converters compile the change of a whole value. They throw ConversionError. */
import {
  ConversionError,
  createDecoder,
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
import { isDate, toPlainForm } from "./plain-forms.ts";

export type ValueMapper = (value: unknown) => unknown;

export function throwConversionError(value: unknown, reason: string): never {
  throw new ConversionError(new UnconvertibleValue(value, reason));
}

export const errorWithin = (error: unknown, step: string | number): unknown =>
  error instanceof ConversionError ? new ConversionError(error.misfit.within(step)) : error;

export function listMapper(change: ValueMapper): ValueMapper {
  return (value) => {
    if (!Array.isArray(value)) return throwConversionError(value, "is not a list");
    const items: unknown[] = [];
    try {
      for (const item of value) items.push(change(item));
    } catch (error) {
      throw errorWithin(error, items.length);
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

export function structMapper(fields: readonly FieldMapper[]): ValueMapper {
  // Other names are read directly, so that the getters of a class work.
  const steps = fields.map(({ from, to = from, alias, change }) => ({
    from,
    to,
    alias,
    change,
    isInherited: from in {},
  }));
  const hasFields = (value: unknown): boolean =>
    isPlainObject(value) ||
    isMap(value) ||
    (typeof value === "object" && value !== null && !Array.isArray(value) && fields.some(({ from }) => from in value));
  return (value) => {
    if (!hasFields(value)) return throwConversionError(value, "is not an object");
    const given = (isMap(value) ? Object.fromEntries(namedEntriesOf(value)) : value) as PlainObject;
    const changed: Record<string, unknown> = {};
    for (const { from, to, alias, change, isInherited } of steps) {
      try {
        const found = isInherited ? getOwnField(given, from) : given[from];
        setOwnField(changed, to, change(alias === undefined ? found : (found ?? getOwnField(given, alias) ?? found)));
      } catch (error) {
        throw errorWithin(error, from);
      }
    }
    return changed;
  };
}

export function mapEntriesOf(value: unknown): (readonly [unknown, unknown])[] {
  if (isMap(value)) return [...value];
  const form = toPlainForm(value, []);
  return isPlainObject(form) ? Object.entries(form) : throwConversionError(value, "is not a map");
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

const decodeInt64 = createDecoder({ kind: "int64" });

/**
 * JSON's `1.790000000123457e18` is parsed as a double that prints these digits, but is another integer.
 * `1790000000123456789.0` keeps its text, which databases refuse as an integer.
 */
export function toPrintedInteger(value: unknown): unknown {
  if (typeof value === "number")
    return Math.abs(value) >= 2 ** 53 && Math.abs(value) < 1e21 ? BigInt(String(value)) : value;
  const integer = isRawJsonNumber(value) ? decodeInt64(value) : value;
  return integer instanceof UnconvertibleValue ? value : integer;
}
