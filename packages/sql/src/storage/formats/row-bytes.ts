/**
 * The binary format of rows in stores, changelogs and repartition topics. Stored data outlives releases, so this format
 * never changes: a change needs a new version, and old versions stay readable.
 *
 * The first byte is the version, 1. The count of the values follows, and the values. Each begins with a type byte.
 * Numbers are big-endian. Counts and lengths are unsigned varints.
 *
 * | first byte | value | what follows |
 * |---|---|---|
 * | 0 | null | |
 * | 1, 2 | false, true | |
 * | 3 | number | 8 bytes, IEEE 754 |
 * | 4, 5, 6 | integer | 2, 4 or 6 bytes in two's complement |
 * | 7, 8 | bigint, non-negative or negative | length, the bytes of the number or of -1 minus the number |
 * | 9 | text | length, UTF-8 |
 * | 10 | text with a lone surrogate | length, UTF-16 little-endian |
 * | 11 | bytes | length, bytes |
 * | 12 | array | count, values |
 * | 13 | map | count, key and value of each entry |
 * | 14 | the text of a UUID, only in the stores of consistent views | 16 bytes |
 * | 64 to 127 | the integers 0 to 63 | |
 * | 128 to 255 | text of 0 to 127 bytes | UTF-8 |
 *
 * Writers use the shortest encoding, so equal values have equal bytes. Maps are equal when they have equal entries in
 * the same order.
 */
import type { ValueType } from "@samsa/client";
import type { Row } from "../../common/values/sql-value.ts";
import { decodeRowBytes } from "./read-row.ts";
import { encodeRowBytes } from "./write-row.ts";

export const rowValueType: ValueType<Row> = { encode: encodeRowBytes, decode: decodeRowBytes };
