/** Builds and searches MAP values. A JavaScript Map compares BYTES, ARRAY and STRUCT keys by identity. */
import { compareValues, isSameValue } from "./comparing.ts";
import type { SqlValue } from "./sql-value.ts";
import { reportValueLoss } from "./value-losses.ts";

export const nullMapKeyMessage = "A key of the MAP is NULL, which JSON writes as the text 'null'.";

/** Searches at any depth. */
export function hasNullMapKey(value: SqlValue): boolean {
  if (value instanceof Map) return value.has(null) || [...value.values()].some(hasNullMapKey);
  return Array.isArray(value) && value.some(hasNullMapKey);
}

/** The last of several entries with the same key wins. Reports lost entries, and NULL keys, which formats lack. */
export function createSqlMap(entries: Iterable<readonly [SqlValue, SqlValue]>): Map<SqlValue, SqlValue> {
  const map = new Map<SqlValue, SqlValue>();
  for (const [given, value] of entries) {
    if (given === null) reportValueLoss(nullMapKeyMessage);
    const key = findEqualMapKey(map, given);
    if (map.has(key) && !isSameValue(map.get(key) ?? null, value))
      reportValueLoss(`The MAP has the key ${String(key)} twice, so only its last value is kept.`);
    map.set(key, value);
  }
  return map;
}

/** Returns the key of the map that equals `key`, or else `key` itself. */
export function findEqualMapKey(map: ReadonlyMap<SqlValue, SqlValue>, key: SqlValue): SqlValue {
  if (typeof key !== "object" || key === null) return key;
  return [...map.keys()].find((own) => isSameValue(own, key)) ?? key;
}

/** Sorts the entries of maps at any depth, so that equal values have equal bytes. */
export function withSortedMaps(value: SqlValue): SqlValue {
  if (Array.isArray(value)) return value.map(withSortedMaps);
  if (!(value instanceof Map)) return value;
  return new Map((withSortedMaps([...value]) as [SqlValue, SqlValue][]).sort(compareValues));
}
