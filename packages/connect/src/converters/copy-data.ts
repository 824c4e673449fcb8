/** Separates the worker's data from the objects that custom connectors and transforms can change. */
import { isMap, isPlainObject } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { isArrayBuffer, isClassInstance, isDate } from "./plain-forms.ts";

/** The schema, and objects whose copy would be written in another form, are shared. Throws for a circular value. */
export function copyData<Copied extends Data>(data: Copied): Copied {
  return { ...copyMembers(data, ["key", "schema", "logical", "columns", "loss"]), value: copy(data.value) };
}

/** A shallow copy that also has these members if the class defines them. Other getters are not called. */
export function copyMembers<Copied extends object>(object: Copied, names: readonly string[]): Copied {
  const members = { ...object };
  for (const name of names) if (name in object) Reflect.set(members, name, Reflect.get(object, name));
  return members;
}

function copy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const copied = copyContent(value);
  const isAlike = ["toJSON", Symbol.iterator].every((name) => Reflect.get(copied, name) === Reflect.get(value, name));
  return isAlike ? copied : value;
}

function copyContent(value: object): object {
  if (Array.isArray(value)) return Array.from(value, copy);
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  if (isMap(value)) return new Map(Array.from(value, ([key, member]) => [copy(key), copy(member)]));
  if (value instanceof Set) return new Set(Array.from(value, copy));
  // A clone of a view would have its whole buffer.
  if (ArrayBuffer.isView(value) && "slice" in value) return (value as Uint8Array).slice();
  if (isDate(value) || ArrayBuffer.isView(value) || isArrayBuffer(value)) return structuredClone(value);
  if (!isPlainObject(value) || isClassInstance(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, copy(member)]));
}
