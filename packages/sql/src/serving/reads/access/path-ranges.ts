/** Turns the conditions of an access path, and the keys of a join, into the key ranges that a SELECT scans. */

import type { Row } from "../../../common/values/sql-value.ts";
import { indexPrefix, rowsPrefix } from "../../../engine/views/task/result-indexes.ts";
import type { Bound } from "../../../language/postgresql/relations/bounds.ts";
import { clipRanges, type KeyRange, mergeRanges } from "../../../storage/stores/key-ranges.ts";
import { afterAllKeys, compareKeys, nonNullKeys, orderedKey, sortKey } from "../../../storage/stores/sort-keys.ts";
import type { AccessPath } from "./access-path.ts";

type Alternatives = readonly (readonly Bound[])[];
type PathColumn = AccessPath["columns"][number];

/** These ranges leave gaps, because the server that gets a request joins adjacent ranges. No key begins in a gap. */
const keysByNull: Readonly<Record<"first" | "others" | "last", KeyRange>> = {
  first: ["", "\x03"],
  others: ["\x04", "\xfc"],
  last: ["\xfd", afterAllKeys],
};

/** A key of a join without values stands for all keys. */
export function rangesOf(path: AccessPath, alternatives: Alternatives, keys: readonly Row[]): KeyRange[] {
  const ranges: KeyRange[] = [];
  for (const key of keys) for (const bounds of alternatives) addRange(ranges, path, bounds, key);
  return mergeRanges(ranges);
}

/** Appends the range of one alternative for one key, unless the two contradict each other. The range can be empty. */
export function addRange(ranges: KeyRange[], path: AccessPath, bounds: readonly Bound[], key: Row): void {
  if (fits(path, bounds, key)) ranges.push(keyRangeOf(path, bounds, key));
}

/** The rows of each of these ranges are in the path's order. Undefined if a list was too long for the bounds. */
export function orderedRangesOf(
  path: AccessPath,
  alternatives: Alternatives,
  keys: readonly Row[],
): KeyRange[] | undefined {
  const { fixedColumns = 0, splitsNulls = false } = path.merge ?? {};
  const byPrefix = new Map<string, KeyRange[]>();
  for (const key of keys)
    for (const bounds of alternatives) {
      if (!fits(path, bounds, key)) continue;
      const { prefix, length } = prefixOf(path, bounds, key, fixedColumns);
      if (length < fixedColumns) return undefined;
      const ranges = byPrefix.getOrInsert(prefix, []);
      ranges.push(keyRangeOf(path, bounds, key));
    }
  const nulls = path.columns[fixedColumns]?.areNullsFirst ? keysByNull.first : keysByNull.last;
  const split = (ranges: KeyRange[], prefix: string): KeyRange[] =>
    [nulls, keysByNull.others].flatMap(([first, end]) => clipRanges(ranges, [prefix + first, prefix + end]));
  return [...byPrefix]
    .flatMap(([prefix, ranges]) => (splitsNulls ? split(mergeRanges(ranges), prefix) : mergeRanges(ranges)))
    .sort((one, other) => compareKeys(one[0], other[0]));
}

/** False for an alternative that needs another value than the join's key has. */
function fits({ columns, skipsNullKeys }: AccessPath, bounds: readonly Bound[], joinKey: Row): boolean {
  if (joinKey.length === 0) return true;
  for (const { column, key, isKeyCollated } of columns) {
    const given = key < 0 ? undefined : joinKey[key];
    if (given === undefined) continue;
    if (given === null && skipsNullKeys) return false;
    if (isKeyCollated) continue;
    for (const bound of bounds)
      if (bound.column === column && bound.operator === "=" && sortKey(given) !== sortKey(bound.value)) return false;
  }
  return true;
}

/** Returns the key of the leading columns that have one value, and their number. */
export function prefixOf(
  { index, columns }: AccessPath,
  bounds: readonly Bound[],
  joinKey: Row,
  lengthMax: number,
): { readonly prefix: string; readonly length: number } {
  let prefix = index === undefined ? rowsPrefix : indexPrefix(index.id);
  let length = 0;
  for (const each of columns) {
    const value = each.key >= 0 ? joinKey[each.key] : equalValueOf(each, bounds);
    if (value === undefined || length === lengthMax) break;
    prefix += orderedKey(value, each.isKeyCollated ? { ...each, collation: undefined } : each);
    length++;
  }
  return { prefix, length };
}

function equalValueOf(own: PathColumn, bounds: readonly Bound[]): Bound["value"] | undefined {
  for (const bound of bounds)
    if (bound.column === own.column && (bound.operator === "=" || (bound.operator === "like" && serves(own, bound))))
      return bound.value;
  return undefined;
}

/** In any collation, the texts that begin with the same characters are adjacent. */
function serves({ collation }: PathColumn, bound: Bound): boolean {
  if (bound.collation === undefined && /^(?:=|begins with|is not null)$/.test(bound.operator)) return true;
  return collation?.version === bound.collation?.version;
}

/** Returns the range of one alternative, for one key of a join. */
function keyRangeOf(path: AccessPath, bounds: readonly Bound[], joinKey: Row): KeyRange {
  const { prefix, length } = prefixOf(path, bounds, joinKey, path.columns.length);
  const next = path.columns[length];
  return (next && next.key < 0 && rangeWithin(prefix, bounds, next)) || [prefix, prefix + afterAllKeys];
}

/** Returns undefined if the column has no bound. */
function rangeWithin(prefix: string, bounds: readonly Bound[], order: PathColumn): KeyRange | undefined {
  let first = nonNullKeys[0];
  let end = nonNullKeys[1];
  let isBounded = false;
  for (const bound of bounds) {
    const { column, operator, value } = bound;
    if (column !== order.column || !serves(order, bound)) continue;
    isBounded = true;
    if (operator === "is not null") continue;
    const start = operator === "begins with" ? order.collation?.prefixOf?.(value as string) : undefined;
    const key = start === undefined ? orderedKey(value, order) : orderedKey(start, { ...order, collation: undefined });
    // The last character of a text's key marks its end, and is `afterAllKeys` in a descending order.
    const before = operator === "begins with" ? key.slice(0, -1) : key;
    const after = before + (operator === "begins with" ? afterAllKeys.repeat(2) : afterAllKeys);
    const isStrict = operator === "<" || operator === ">";
    const lowest = isStrict ? after : before;
    const highest = isStrict ? before : after;
    if (operator[0] !== (order.isDescending ? ">" : "<") && lowest > first) first = lowest;
    if (operator[0] !== (order.isDescending ? "<" : ">") && highest < end) end = highest;
  }
  return isBounded ? [prefix + first, prefix + end] : undefined;
}
