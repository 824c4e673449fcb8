/** What is derived from a schema is computed once. */

interface Cache<Key, Value> {
  get(key: Key): Value | undefined;
  set(key: Key, value: Value): unknown;
}

/** `compute` must not return undefined. */
export function memoize<Key, Value>(cache: Cache<Key, Value>, key: Key, compute: () => NoInfer<Value>): Value {
  const known = cache.get(key);
  if (known !== undefined) return known;
  const computed = compute();
  cache.set(key, computed);
  return computed;
}
