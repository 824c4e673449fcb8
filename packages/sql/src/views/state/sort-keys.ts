/**
 * Values as latin1 strings that are equal if the values are, and sort as they do in PostgreSQL with COLLATE "C". No key
 * is the beginning of another one, so keys can be concatenated. They are stored and choose partitions, so this format
 * never changes.
 */
import { hash } from "node:crypto";
import { toBufferView } from "@samsa/values";
import { encodeRowBytes } from "../../formats/write-row.ts";
import { withSortedMaps } from "../../values/maps.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";

export interface SortOrder {
  readonly isDescending: boolean;
  readonly areNullsFirst: boolean;
}

export interface SortIndex extends SortOrder {
  readonly index: number;
}

export const ascending: SortOrder = { isDescending: false, areNullsFirst: false };
export const descending: SortOrder = { isDescending: true, areNullsFirst: true };

/** It sorts after the first character of any key. */
export const afterAllKeys = "\xff";

const [nullFirst, nullLast] = ["\x02", "\xfd"];
const float = new DataView(new ArrayBuffer(8));
/** Longer rows are identified by their hash. */
const plainIdLengthMax = 24;
/** Enough hexadecimal digits for any DECIMAL. */
const hugeDigits = 2048;

export function sortKey(value: SqlValue): string {
  if (typeof value === "number") return numberKey(value, 0);
  if (typeof value === "string") return /^[ -~]*$/.test(value) ? `s${value}\0` : bytesKey(Buffer.from(value));
  if (value === null) return nullLast;
  if (typeof value === "boolean") return value ? "t" : "f";
  if (typeof value === "bigint") return bigintKey(value);
  if (ArrayBuffer.isView(value)) return bytesKey(toBufferView(value));
  return `l${Array.from(withSortedMaps(value) as Iterable<SqlValue>, sortKey).join("")}\0`;
}

export function orderedKey(value: SqlValue, { isDescending, areNullsFirst }: SortOrder): string {
  if (value === null) return areNullsFirst ? nullFirst : nullLast;
  const key = sortKey(value);
  if (!isDescending) return key;
  let inverted = "";
  for (let at = 0; at < key.length; at++) inverted += String.fromCharCode(255 - key.charCodeAt(at));
  return inverted;
}

export function keyOfColumns(row: Row, indexes: readonly number[]): string {
  let key = "";
  for (const index of indexes) key += sortKey(row[index] ?? null);
  return key;
}

export function orderedKeyOfColumns(row: Row, order: readonly SortIndex[]): string {
  let key = "";
  for (const each of order) key += orderedKey(row[each.index] ?? null, each);
  return key;
}

/** Equal for identical rows only, without an order. */
export function rowText(row: Row): string {
  return (encodeRowBytes(row) as Buffer).toString("latin1");
}

/** A short key for a whole row. */
export function rowId(row: Row): string {
  const bytes = encodeRowBytes(row) as Buffer;
  return bytes.length <= plainIdLengthMax ? bytes.toString("latin1") : hashKey(bytes);
}

export function hashKey(content: Buffer | string): string {
  return `#${hash("sha256", content, "binary").slice(0, 16)}`;
}

export function compareKeys(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}

/** `side` tells whether the exact value is below or above the double. */
function numberKey(value: number, side: -1 | 0 | 1): string {
  if (Number.isNaN(value)) return "o";
  // Adding zero turns -0 into 0.
  float.setFloat64(0, value + 0);
  const high = value < 0 ? ~float.getInt32(0) : float.getInt32(0) ^ (1 << 31);
  const low = value < 0 ? ~float.getInt32(4) : float.getInt32(4);
  // biome-ignore format: one line for each half.
  return String.fromCharCode(
    0x6e, high >>> 24, (high >>> 16) & 255, (high >>> 8) & 255, high & 255,
    low >>> 24, (low >>> 16) & 255, (low >>> 8) & 255, low & 255, 1 + side,
  );
}

/** The nearest double and then the remainder, because a BIGINT column has both numbers and bigints. */
function bigintKey(value: bigint): string {
  const nearest = Number(value);
  if (!Number.isFinite(nearest))
    return (
      numberKey(nearest, 0) +
      BigInt.asUintN(4 * hugeDigits, value)
        .toString(16)
        .padStart(hugeDigits, "0")
    );
  const rest = value - BigInt(nearest);
  return rest === 0n ? numberKey(nearest, 0) : numberKey(nearest, rest < 0n ? -1 : 1) + bigintKey(rest);
}

function bytesKey(bytes: Buffer): string {
  return `s${bytes.toString("latin1").replaceAll("\x01", "\x01\x02").replaceAll("\0", "\x01\x01")}\0`;
}
