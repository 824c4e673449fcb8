/** What the conversions share. Each is compiled once for a type, so a shared type is never expanded. */
import { Misfit } from "../misfit.ts";
import type { NestedType, Type, Value } from "../type.ts";

export type ScalarType = Exclude<Type, NestedType>;

export type Decode = (plain: unknown) => Value | Misfit;
export type Convert = (value: Value) => Value | Misfit;

export function oncePerType<T>(compile: (type: Type) => T): (type: Type) => T {
  const compiled = new WeakMap<Type, T>();
  return (type) => {
    const result = compiled.get(type) ?? compile(type);
    compiled.set(type, result);
    return result;
  };
}

/** Converts the items of a list or the fields of a struct, up to the first misfit. */
export function convertEach<In, Out>(
  items: readonly In[],
  convert: (item: In, index: number) => Out | Misfit,
  stepOf: (item: In, index: number) => string | number = (_, index) => index,
): Out[] | Misfit {
  const results: Out[] = [];
  for (let index = 0; index < items.length; index++) {
    const item = items[index] as In;
    const result = convert(item, index);
    if (result instanceof Misfit) return result.within(stepOf(item, index));
    results.push(result);
  }
  return results;
}

/** Two keys that become equal are a misfit, because one of their values would be lost. */
export function convertEntries<In>(
  entries: Iterable<readonly [In, In]>,
  convertKey: (key: In) => Value | Misfit,
  convertValue: (value: In) => Value | Misfit,
): Value | Misfit {
  const map = new Map<Value, Value>();
  for (const [original, item] of entries) {
    const key = convertKey(original);
    if (key instanceof Misfit) return key;
    if (map.has(key)) return new Misfit(original, "occurs twice as a key of the map");
    const value = convertValue(item);
    if (value instanceof Misfit) return value.within(String(original));
    map.set(key, value);
  }
  return map;
}
