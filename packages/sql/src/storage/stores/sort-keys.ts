/**
 * Values as latin1 strings that are equal if the values are, and sort as they do in PostgreSQL with COLLATE "C". No key
 * is the beginning of another one, so keys can be concatenated. They are stored and choose partitions, so this format
 * never changes.
 *
 * The first character is a tag, and a text ends with a zero: "ab" is `"sab\0"`, true is `"t"`, and 5 is `"l\0\0\x0a"`.
 * A descending key has each byte inverted.
 */

import { hash } from "node:crypto";
import { toBufferView } from "@samsa/values";
import { withSortedMaps } from "../../common/values/maps.ts";
import { floorMs, isFarTime, microsOf, orderOfFarTimes, type Time } from "../../common/values/microseconds.ts";
import type { Collation } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { ByteWriter } from "../formats/byte-writer.ts";
import { writeValue } from "../formats/write-row.ts";

export interface SortOrder {
  readonly isDescending: boolean;
  readonly areNullsFirst: boolean;
  /** Only indexes and their readers have a collation. Operators get a column with the collation's keys instead. */
  readonly collation?: Collation | undefined;
}

export interface SortIndex extends SortOrder {
  readonly index: number;
}

export const ascending: SortOrder = { isDescending: false, areNullsFirst: false };
export const descending: SortOrder = { isDescending: true, areNullsFirst: true };

/** It sorts after the first character of any key. */
export const afterAllKeys = "\xff";

const [nullFirst, nullLast] = ["\x02", "\xfd"];
/** The keys of all other values are between these. */
export const nonNullKeys: readonly [string, string] = ["\x03", nullLast];
const float = new DataView(new ArrayBuffer(8));
const scratch = new ByteWriter();
/** Longer rows are identified by their hash. */
const plainIdLengthMax = 48;
/** Enough hexadecimal digits for any DECIMAL. */
const hugeDigits = 2048;

export function sortKey(value: SqlValue): string {
  if (typeof value === "number") return numberKey(value);
  if (typeof value === "string") {
    if (/^[ -~]*$/.test(value)) return `s${value}\0`;
    return isFarTime(value) ? farTimeKey(value) : bytesKey(Buffer.from(value));
  }
  if (value === null) return nullLast;
  if (typeof value === "boolean") return value ? "t" : "f";
  if (typeof value === "bigint") return bigintKey(value);
  if (ArrayBuffer.isView(value)) return bytesKey(toBufferView(value));
  let key = "a";
  for (const item of (Array.isArray(value) ? value : withSortedMaps(value)) as Iterable<SqlValue>) key += sortKey(item);
  return `${key}\0`;
}

export function orderedKey(value: SqlValue, { isDescending, areNullsFirst, collation }: SortOrder): string {
  if (value === null) return areNullsFirst ? nullFirst : nullLast;
  const key = sortKey(collatedValue(value, collation));
  if (!isDescending) return key;
  scratch.truncate(0);
  for (let at = 0; at < key.length; at++) scratch.byte(255 - key.charCodeAt(at));
  return scratch.takeLatin1();
}

/** A later version of a table can have another type in the column of an index. */
function collatedValue(value: SqlValue, collation: Collation | undefined): SqlValue {
  return collation?.keyOf !== undefined && typeof value === "string" ? collation.keyOf(value) : value;
}

export function keyOfColumns(row: Row, indexes: readonly number[], keyOf: typeof sortKey = sortKey): string {
  let key = "";
  for (const index of indexes) key += keyOf(row[index] ?? null);
  return key;
}

/**
 * Returns a key for a `Map`, which is a number where possible. V8 internalizes each new string that a Map looks up,
 * which costs ten times as much as the lookup of a number.
 */
export function mapKeyOfColumns(row: Row, indexes: readonly number[]): string | number {
  const only = indexes.length === 1 ? row[indexes[0] as number] : undefined;
  if (typeof only === "number") return only;
  const nearest = typeof only === "bigint" ? Number(only) : Number.NaN;
  return Number.isFinite(nearest) && BigInt(nearest) === only ? nearest : keyOfColumns(row, indexes);
}

export function orderedKeyOfColumns(row: Row, order: readonly SortIndex[]): string {
  let key = "";
  for (const each of order) key += orderedKey(row[each.index] ?? null, each);
  return key;
}

/** Returns a text that is equal only for identical rows. These texts have no useful order. */
export function rowText(row: Row, packsUuids = false): string {
  scratch.truncate(0);
  writeValue(scratch, row, packsUuids);
  return scratch.takeLatin1();
}

/** A short key for a whole row. */
export function rowId(row: Row, packsUuids = false): string {
  const text = rowText(row, packsUuids);
  return text.length <= plainIdLengthMax ? text : hashKey(text);
}

export function hashKey(content: string): string {
  return `#${hash("sha256", content, "binary").slice(0, 16)}`;
}

export function compareKeys(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}

/** Compares values in the order of their sort keys. */
export function compareSortValues(one: SqlValue, other: SqlValue): number {
  if (typeof one === "string" && typeof other === "string")
    return orderOfFarTimes(one, other) ?? compareTexts(one, other);
  const difference = typeof one === "number" && typeof other === "number" ? one - other : Number.NaN;
  return Number.isNaN(difference) ? compareKeys(sortKey(one), sortKey(other)) : difference;
}

/** Has the order of `orderedKeyOfColumns`. */
export function compareRows(one: Row, other: Row, order: readonly SortIndex[]): number {
  for (const { index, isDescending, areNullsFirst, collation } of order) {
    const own = one[index] ?? null;
    const given = other[index] ?? null;
    if (own === given) continue;
    if (own === null || given === null) return (own === null) === areNullsFirst ? -1 : 1;
    const sign = compareSortValues(collatedValue(own, collation), collatedValue(given, collation));
    if (sign !== 0) return isDescending ? -sign : sign;
  }
  return 0;
}

/** Below the surrogates, UTF-16 has the order of UTF-8. */
function compareTexts(one: string, other: string): number {
  for (let at = 0, end = Math.min(one.length, other.length); at < end; at++) {
    const [own, given] = [one.charCodeAt(at), other.charCodeAt(at)];
    if (own >= 0xd800 || given >= 0xd800) return compareKeys(sortKey(one), sortKey(other));
    if (own !== given) return own - given;
  }
  return one.length - other.length;
}

/** Ids, counts and times have short keys: their whole part, and a last bit that is set if a fraction follows. */
function numberKey(value: number): string {
  if (!(value >= 0 && value < 2 ** 47)) return doubleKey(value, 0);
  const whole = Math.floor(value);
  const low = (whole << 1) | Number(whole !== value);
  const high = Math.floor(whole / 2 ** 23);
  const key =
    high === 0
      ? String.fromCharCode(0x6c, low >> 16, (low >> 8) & 255, low & 255)
      : String.fromCharCode(
          0x6d,
          high >> 16,
          (high >> 8) & 255,
          high & 255,
          (low >> 16) & 255,
          (low >> 8) & 255,
          low & 255,
        );
  return whole === value ? key : key + doubleKey(value, 0);
}

/** It sorts between the keys of its whole millisecond and of the next one. */
function farTimeKey(time: Time): string {
  const ms = floorMs(time);
  return (ms >= 0 && ms < 2 ** 47 ? numberKey(ms + 0.5) : doubleKey(ms, 1)) + numberKey(microsOf(time));
}

/** `side` tells whether the exact value is below or above the double. */
function doubleKey(value: number, side: -1 | 0 | 1): string {
  if (Number.isNaN(value)) return "o";
  float.setFloat64(0, value);
  const high = value < 0 ? ~float.getInt32(0) : float.getInt32(0) ^ (1 << 31);
  const low = value < 0 ? ~float.getInt32(4) : float.getInt32(4);
  // biome-ignore format: one line for each half.
  return String.fromCharCode(
    value < 0 ? 0x6b : 0x6e, high >>> 24, (high >>> 16) & 255, (high >>> 8) & 255, high & 255,
    low >>> 24, (low >>> 16) & 255, (low >>> 8) & 255, low & 255, 1 + side,
  );
}

/** The nearest double and then the remainder, because a BIGINT column has both numbers and bigints. */
function bigintKey(value: bigint): string {
  const nearest = Number(value);
  if (!Number.isFinite(nearest))
    return (
      numberKey(nearest) +
      BigInt.asUintN(4 * hugeDigits, value)
        .toString(16)
        .padStart(hugeDigits, "0")
    );
  const rest = value - BigInt(nearest);
  return rest === 0n ? numberKey(nearest) : doubleKey(nearest, rest < 0n ? -1 : 1) + bigintKey(rest);
}

function bytesKey(bytes: Buffer): string {
  return `s${bytes.toString("latin1").replaceAll("\x01", "\x01\x02").replaceAll("\0", "\x01\x01")}\0`;
}
