/** JSON numbers that keep their text, such as `1.10` or 2^64. `JSON.stringify` writes them unchanged. */

export interface RawJsonNumber {
  readonly rawJSON: string;
}

/** Throws SyntaxError if the text is not valid JSON. */
export const toRawJsonNumber = (text: string): RawJsonNumber => JSON.rawJSON(text);

export const isRawJsonNumber = (value: unknown): value is RawJsonNumber => JSON.isRawJSON(value);

export type PlainObject = Readonly<Record<string, unknown>>;

/** False for lists, bytes, Maps, Dates and exact numbers. It also works for objects of other realms, as in Jest. */
export function isPlainObject(value: unknown): value is PlainObject {
  return typeof value === "object" && tagOf(value) === "[object Object]" && !isRawJsonNumber(value);
}

export const isMap = (value: unknown): value is ReadonlyMap<unknown, unknown> => tagOf(value) === "[object Map]";

/** Whether its content is not in its properties, as in a Set, an iterator or a URL. False for lists, bytes and Maps. */
export function isOpaqueObject(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const tag = tagOf(value);
  if (tag === "[object Object]" ? !(Symbol.iterator in value) : /^\[object (\w*Array|Map)]$/.test(tag)) return false;
  return /^\[object (Set|Promise|Blob|File)]$/.test(tag) || Object.keys(value).length === 0;
}

const tagOf = (value: unknown): string => Object.prototype.toString.call(value);

/** An inherited property, such as `constructor`, is not a field. */
export const getOwnField = (object: PlainObject, name: string): unknown =>
  Object.hasOwn(object, name) ? object[name] : undefined;

/** A plain assignment to `__proto__` would change the prototype. */
export function setOwnField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== "__proto__") object[name] = value;
  else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
}
