/**
 * Returns the items that occur more than once, in one pass: a request may have a hundred thousand, and comparing every
 * pair would block the event loop for minutes.
 */

export function findDuplicates<T>(values: Iterable<T>): ReadonlySet<T> {
  const [seen, again] = [new Set<T>(), new Set<T>()];
  for (const value of values) (seen.has(value) ? again : seen).add(value);
  return again;
}

/** Keeps the last value for each key, at the position of the first. */
export function keepLastPerKey<T>(values: readonly T[], keyOf: (value: T) => string): T[] {
  return [...new Map(values.map((value) => [keyOf(value), value])).values()];
}
