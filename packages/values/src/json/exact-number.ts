/** JSON numbers that keep their text, such as `1.10` or 2^64. `JSON.stringify` writes them unchanged. */

export interface RawJsonNumber {
  readonly rawJSON: string;
}

/** Not in TypeScript's declarations yet. */
const json = JSON as unknown as { rawJSON(text: string): RawJsonNumber; isRawJSON(value: unknown): boolean };

/** Throws SyntaxError if the text is not valid JSON. */
export const toRawJsonNumber = (text: string): RawJsonNumber => json.rawJSON(text);

export const isRawJsonNumber = (value: unknown): value is RawJsonNumber => json.isRawJSON(value);

export type PlainObject = Readonly<Record<string, unknown>>;

/** False for lists, bytes, Maps, Dates and exact numbers. It also works for objects of other realms, as in Jest. */
export function isPlainObject(value: unknown): value is PlainObject {
  return typeof value === "object" && tagOf(value) === "[object Object]" && !isRawJsonNumber(value);
}

export const isMap = (value: unknown): value is ReadonlyMap<unknown, unknown> => tagOf(value) === "[object Map]";

const opaqueTags =
  /^\[object (\w*Set|WeakMap|\w*ArrayBuffer|Blob|File|FormData|Headers|Promise|RegExp|URLSearchParams)]$/;

/** Whether it is a built-in object without a JSON form, which would be written as an empty object. */
export const isOpaqueObject = (value: unknown): boolean => opaqueTags.test(tagOf(value));

const tagOf = (value: unknown): string => Object.prototype.toString.call(value);

/** An inherited property, such as `constructor`, is not a field. */
export const getOwnField = (object: PlainObject, name: string): unknown =>
  Object.hasOwn(object, name) ? object[name] : undefined;

/** A plain assignment to `__proto__` would change the prototype. */
export function setOwnField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== "__proto__") object[name] = value;
  else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
}
