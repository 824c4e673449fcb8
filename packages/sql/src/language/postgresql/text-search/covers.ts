/**
 * Finds the *covers* of a tsquery in a tsvector, for `ts_headline`: the shortest ranges of word positions that match
 * the query by themselves. For `a & b` in "a x b a", these are 1 to 3, and 3 to 4.
 *
 * The query is turned into an AND of `Places`, each of which lists where an OR of words or phrases occurs. A cover ends
 * where all of them have occurred, and begins at the latest position that still includes one of each.
 */
import { locate, matchesSearch } from "./match.ts";
import type { SearchQuery } from "./tsquery.ts";
import type { SearchVector } from "./tsvector.ts";

/** Where the words or phrases of an OR end, in ascending order. They begin at most `width` earlier. */
interface Places {
  readonly ends: readonly number[];
  readonly width: number;
}

type Spend = (steps: number) => void;

/** Yields the first and the last position of each, and maybe of ranges that do not match. `spend` gets the work. */
export function* likelyCovers(
  vector: SearchVector,
  query: SearchQuery,
  spend: Spend,
): Generator<readonly [number, number], void, undefined> {
  const needed = placesOf(vector, query, spend) ?? [];
  for (let from = 0; needed.length > 0;) {
    spend(needed.length);
    let [first, last] = [Number.POSITIVE_INFINITY, 0];
    for (const { ends } of needed) last = Math.max(last, ends[countBelow(ends, from)] ?? Number.POSITIVE_INFINITY);
    if (!Number.isFinite(last)) return;
    for (const { ends, width } of needed)
      first = Math.min(first, (ends[countBelow(ends, last + width + 1) - 1] as number) - width);
    first = Math.max(first, from);
    yield [first, last];
    from = first + 1;
  }
}

/** A cover has one of the places in each item. Returns undefined if the whole vector does not match. */
function placesOf(vector: SearchVector, query: SearchQuery, spend: Spend): Places[] | undefined {
  if (query.operator === "!") return matchesSearch(vector, query) ? [] : undefined;
  if (query.operator === "term" || query.operator === "<") {
    const { starts, isInverted, width } = locate(vector, query);
    if (isInverted) return [];
    return starts.size === 0 ? undefined : [{ ends: sorted(Array.from(starts, (start) => start + width)), width }];
  }
  const [left, right] = [placesOf(vector, query.left, spend), placesOf(vector, query.right, spend)];
  if (query.operator === "&") return left && right && [...left, ...right];
  if (!left?.length || !right?.length) return left?.length ? left : (right ?? left);
  return left.flatMap((one) =>
    right.map((other) => {
      spend(10 + one.ends.length + other.ends.length);
      return { ends: sorted([...one.ends, ...other.ends]), width: Math.max(one.width, other.width) };
    }),
  );
}

const sorted = (positions: number[]): number[] => [...new Set(positions)].sort((one, other) => one - other);

/** Returns how many of the ascending positions are below the bound. */
export function countBelow(positions: readonly number[], bound: number): number {
  let low = 0;
  for (let high = positions.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((positions[middle] as number) < bound) low = middle + 1;
    else high = middle;
  }
  return low;
}
