/** Matches the fields of two structs by name. */
import type { Field } from "../type.ts";

/**
 * Returns the index in `from` for each field of `to`, or -1. A name in another case matches if the exact one is
 * missing, and no other field of `to` has that field's exact name.
 */
export function matchFieldIndexes(from: readonly Field[], to: readonly Field[]): number[] {
  const exact = new Map(from.map(({ name }, index) => [name, index]));
  const taken = new Set(to.map(({ name }) => name));
  const folded = new Map<string, number>();
  from.forEach(({ name }, index) => {
    if (!taken.has(name) && !folded.has(name.toUpperCase())) folded.set(name.toUpperCase(), index);
  });
  return to.map(({ name }) => exact.get(name) ?? folded.get(name.toUpperCase()) ?? -1);
}
