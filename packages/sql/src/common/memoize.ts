/** Caches what is compiled from an object that many records share, such as the type of a schema. */

/**
 * The returned function calls `compute` once for each object, and once for undefined. A result stays in memory only as
 * long as its object does. If `compute` throws, the next call tries again.
 */
export function memoize<Key extends object | undefined, Result>(compute: (key: Key) => Result): (key: Key) => Result {
  const results = new WeakMap<object, Result>();
  return (key) => {
    const id = key ?? compute;
    const known = results.get(id);
    if (known !== undefined || results.has(id)) return known as Result;
    const result = compute(key);
    results.set(id, result);
    return result;
  };
}
