/** Equality and order of two values of the same type. Arrays, structs and maps are compared by their content. */
import { orderOfFarTimes } from "./microseconds.ts";
import type { Row, SqlValue } from "./sql-value.ts";

export function isSameValue(one: SqlValue, other: SqlValue): boolean {
  if (one === other || Object.is(one, other)) return true;
  if (one === null || other === null || typeof one !== "object" || typeof other !== "object") return false;
  if (ArrayBuffer.isView(one)) return ArrayBuffer.isView(other) && Buffer.compare(one, other) === 0;
  if (one instanceof Map) return other instanceof Map && isSameMap(one, other);
  return isSameList(one as Row, other as Row);
}

function isSameList(one: Row, other: Row): boolean {
  return one.length === other.length && one.every((item, index) => isSameValue(item, other[index] ?? null));
}

function isSameMap(one: ReadonlyMap<SqlValue, SqlValue>, other: ReadonlyMap<SqlValue, SqlValue>): boolean {
  if (one.size !== other.size) return false;
  return [...one].every(([key, value]) =>
    typeof key === "object"
      ? [...other].some((entry) => isSameList(entry, [key, value]))
      : other.has(key) && isSameValue(value, other.get(key) ?? null),
  );
}

/**
 * Returns a negative number if `one` is smaller. Texts are compared by UTF-16 code units, as in Java, and bytes as
 * unsigned. NaN is the greatest DOUBLE, as in Java, and NULL is greater than any value.
 */
export function compareValues(one: SqlValue, other: SqlValue): number {
  if (ArrayBuffer.isView(one) && ArrayBuffer.isView(other)) return Buffer.compare(one, other);
  if (one === other) return 0;
  if (one === null || other === null) return one === null ? 1 : -1;
  if (typeof one === "object")
    return compareLists([...(one as Iterable<SqlValue>)], [...(other as Iterable<SqlValue>)]);
  if (Number.isNaN(other)) return Number.isNaN(one) ? 0 : -1;
  return orderOfFarTimes(one, other) ?? ((one as number) < (other as number) ? -1 : 1);
}

/** The greater value for the sign 1, and the smaller for -1. NULL is ignored, and `one` wins a tie. */
export function extremeOf(one: SqlValue, other: SqlValue, sign: 1 | -1): SqlValue {
  if (one === null || other === null) return one ?? other;
  return compareValues(other, one) * sign > 0 ? other : one;
}

/** The first item, field or entry that differs decides. */
function compareLists(one: Row, other: Row): number {
  for (const [index, item] of one.entries()) {
    const otherItem = other[index];
    if (otherItem === undefined) break;
    const order = compareValues(item, otherItem);
    if (order !== 0) return order;
  }
  return one.length - other.length;
}
