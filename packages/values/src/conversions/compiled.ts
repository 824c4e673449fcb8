/** What the conversions share. Each is compiled once for a type, so a shared type is never expanded. */

import type { NestedType, Type, Value } from "../type.ts";
import { UnconvertibleValue } from "../unconvertible-value.ts";

export type ScalarType = Exclude<Type, NestedType>;

export type ValueDecoder = (plain: unknown) => Value | UnconvertibleValue;
export type ValueConverter = (value: Value) => Value | UnconvertibleValue;

export function memoizeByType<T>(compile: (type: Type) => T): (type: Type) => T {
  const compiled = new WeakMap<Type, T>();
  return (type) => {
    const result = compiled.get(type) ?? compile(type);
    compiled.set(type, result);
    return result;
  };
}

/** Converts the items of a list or the fields of a struct, up to the first unconvertible value. */
export function convertItemsUntilFailure<In, Out>(
  items: readonly In[],
  convert: (item: In, index: number) => Out | UnconvertibleValue,
  stepOf: (item: In, index: number) => string | number = (_, index) => index,
): Out[] | UnconvertibleValue {
  const results: Out[] = [];
  for (let index = 0; index < items.length; index++) {
    const item = items[index] as In;
    const result = convert(item, index);
    if (result instanceof UnconvertibleValue) return result.within(stepOf(item, index));
    results.push(result);
  }
  return results;
}

/** Two keys that become equal are unconvertible, because one of their values would be lost. */
export function convertMapEntries<In>(
  entries: Iterable<readonly [In, In]>,
  convertKey: (key: In) => Value | UnconvertibleValue,
  convertValue: (value: In) => Value | UnconvertibleValue,
): Value | UnconvertibleValue {
  const map = new Map<Value, Value>();
  for (const [original, item] of entries) {
    const key = convertKey(original);
    if (key instanceof UnconvertibleValue) return key;
    if (map.has(key)) return new UnconvertibleValue(original, "occurs twice as a key of the map");
    if (Object.is(key, -0)) return new UnconvertibleValue(original, "would lose its sign as a key of the map");
    const value = convertValue(item);
    if (value instanceof UnconvertibleValue) return value.within(String(original));
    map.set(key, value);
  }
  return map;
}
