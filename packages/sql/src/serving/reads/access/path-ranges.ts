/** Turns the conditions of an access path, and the keys of a join, into the key ranges that a SELECT scans. */

import type { Row } from "../../../common/values/sql-value.ts";
import { indexPrefix, rowsPrefix } from "../../../engine/views/task/result-indexes.ts";
import type { Bound } from "../../../language/postgresql/relations/bounds.ts";
import { type KeyRange, mergeRanges } from "../../../storage/stores/key-ranges.ts";
import {
  afterAllKeys,
  compareKeys,
  nonNullKeys,
  orderedKey,
  type SortOrder,
  sortKey,
} from "../../../storage/stores/sort-keys.ts";
import type { AccessPath } from "./access-path.ts";

type Alternatives = readonly (readonly Bound[])[];

/** These leave a gap, because the server that gets a request joins adjacent ranges. No key begins in it. */
const keysByNull: Readonly<Record<"first" | "others" | "last", KeyRange>> = {
  first: ["", "\x03"],
  others: ["\x04", "\xfc"],
  last: ["\xfd", afterAllKeys],
};

/** A key of a join without values stands for all keys. */
export function rangesOf(path: AccessPath, alternatives: Alternatives, keys: readonly Row[]): KeyRange[] {
  const ranges: KeyRange[] = [];
  for (const key of keys)
    for (const bounds of alternatives) if (fits(path, bounds, key)) ranges.push(keyRangeOf(path, bounds, key));
  return mergeRanges(ranges);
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
      const ranges = byPrefix.get(prefix) ?? [];
      byPrefix.set(prefix, ranges);
      ranges.push(keyRangeOf(path, bounds, key));
    }
  const nulls = path.columns[fixedColumns]?.areNullsFirst ? keysByNull.first : keysByNull.last;
  return [...byPrefix]
    .flatMap(([prefix, ranges]) =>
      mergeRanges(ranges).flatMap((range) =>
        splitsNulls ? [nulls, keysByNull.others].flatMap((part) => intersection(range, prefix, part)) : [range],
      ),
    )
    .sort((one, other) => compareKeys(one[0], other[0]));
}

/** False for an alternative that needs another value than the join's key has. */
function fits({ columns, skipsNullKeys }: AccessPath, bounds: readonly Bound[], joinKey: Row): boolean {
  if (joinKey.length === 0) return true;
  if (skipsNullKeys && columns.some(({ key }) => key >= 0 && joinKey[key] === null)) return false;
  for (const { column, operator, value } of bounds) {
    const given = operator === "=" ? joinKey[columns.find((each) => each.column === column)?.key ?? -1] : undefined;
    if (given !== undefined && sortKey(given) !== sortKey(value)) return false;
  }
  return true;
}

function intersection([first, end]: KeyRange, prefix: string, part: KeyRange): KeyRange[] {
  const [lowest, highest] = [prefix + part[0], prefix + part[1]];
  const common: KeyRange = [first > lowest ? first : lowest, end < highest ? end : highest];
  return common[0] < common[1] ? [common] : [];
}

/** Returns the key of the leading columns that have one value, and their number. */
function prefixOf(
  { index, columns }: AccessPath,
  bounds: readonly Bound[],
  joinKey: Row,
  lengthMax: number,
): { readonly prefix: string; readonly length: number } {
  let prefix = index === undefined ? rowsPrefix : indexPrefix(index.id);
  let length = 0;
  for (const each of columns) {
    const value =
      each.key >= 0
        ? joinKey[each.key]
        : bounds.find(({ column, operator }) => column === each.column && operator === "=")?.value;
    if (value === undefined || length === lengthMax) break;
    prefix += orderedKey(value, each);
    length++;
  }
  return { prefix, length };
}

/** Returns the range of one alternative, for one key of a join. */
function keyRangeOf(path: AccessPath, bounds: readonly Bound[], joinKey: Row): KeyRange {
  const { prefix, length } = prefixOf(path, bounds, joinKey, path.columns.length);
  const next = path.columns[length];
  const own = next === undefined || next.key >= 0 ? [] : bounds.filter(({ column }) => column === next.column);
  return next === undefined || own.length === 0 ? [prefix, prefix + afterAllKeys] : rangeWithin(prefix, own, next);
}

function rangeWithin(prefix: string, bounds: readonly Bound[], order: SortOrder): KeyRange {
  let [first, end] = nonNullKeys;
  for (const { operator, value } of bounds) {
    if (operator === "is not null") continue;
    const key = orderedKey(value, order);
    // The last character of a text's key marks its end, and is `afterAllKeys` in a descending order.
    const [before, after] =
      operator === "begins with"
        ? [key.slice(0, -1), key.slice(0, -1) + afterAllKeys.repeat(2)]
        : [key, key + afterAllKeys];
    const [lowest, highest] = operator === "<" || operator === ">" ? [after, before] : [before, after];
    if (operator[0] !== (order.isDescending ? ">" : "<") && lowest > first) first = lowest;
    if (operator[0] !== (order.isDescending ? "<" : ">") && highest < end) end = highest;
  }
  return [prefix + first, prefix + end];
}
