/**
 * Finds the values for columns in an object that a program inserts. The object can be an instance of a class, whose
 * content is inherited, private or not enumerable, and so is missed by `Object.keys`.
 */
import { isPlainObject, type PlainObject } from "@samsa/values";

/**
 * Adds the inherited or non-enumerable properties that are named like a column, unless an enumerable one has that name.
 * Case is ignored. An object that has no properties even then is replaced by the result of its `toJSON`.
 */
export function withHiddenProperties(value: PlainObject, columns: readonly { readonly name: string }[]): PlainObject {
  let result = value;
  let keys = Object.keys(value);
  for (let from = value; from && (from === value || Object.getPrototypeOf(from)); from = Object.getPrototypeOf(from)) {
    const names = Object.getOwnPropertyNames(from);
    if (from === value && names.length === keys.length) continue;
    for (const name of names) {
      const matches = (other: string): boolean => other.toUpperCase() === name.toUpperCase();
      if (!columns.some((column) => matches(column.name)) || keys.some(matches)) continue;
      const member = value[name];
      if (typeof member === "function") continue;
      result = Object.setPrototypeOf({ ...result, [name]: member }, Object.getPrototypeOf(value));
      keys = [...keys, name];
    }
  }
  const { toJSON } = value;
  const json: unknown = keys.length === 0 && typeof toJSON === "function" ? toJSON.call(value) : undefined;
  return isPlainObject(json) ? json : result;
}
