/** Documents with the extremes of each BSON type, and with names that JavaScript or Extended JSON treat specially. */
import {
  Binary,
  BSONRegExp,
  BSONSymbol,
  Code,
  Decimal128,
  type Document,
  Double,
  Int32,
  Long,
  MaxKey,
  MinKey,
  ObjectId,
  Timestamp,
  UUID,
} from "mongodb";

const ordered = (...entries: [string, unknown][]): Map<string, unknown> => new Map(entries);
const hex = "65ab00000000000000000001";

const values: readonly unknown[] = [
  ...[0, -0, 1, 0.1, 1e21, 5e-324, Number.MAX_VALUE, Number.NaN, Number.NEGATIVE_INFINITY].map((n) => new Double(n)),
  ...[new Int32(-(2 ** 31)), new Int32(2 ** 31 - 1), Long.ONE, Long.MIN_VALUE, Long.MAX_VALUE],
  ...["1.10", "-0", "NaN", "-Infinity", "9.999999999999999999999999999999999E+6144"].map(Decimal128.fromString),
  ...["", 'a"\\\n\0\u2028\ufffd😀', "__debezium_unavailable_value", true, false, null, [], [[1, "a"], null], {}],
  ...[0, -1, 1_700_000_000_120, 8.64e15, -8.64e15].map((timeMs) => new Date(timeMs)),
  ...[0, 2, 5, 128].map((subtype) => new Binary(Buffer.of(0, 255, 1), subtype)),
  ...[new Binary(), new UUID(), new ObjectId(hex), new MinKey(), new MaxKey(), new BSONSymbol("s")],
  ...[new Timestamp({ t: 2 ** 32 - 1, i: 2 ** 32 - 1 }), new BSONRegExp("^(?<a>.)/\\h", "imsx")],
  ...[new Code("f()"), new Code("f(a)", { a: Long.ONE })],
  ordered(["b", 1], ["2024", 2], ["1", 3], ["__proto__", 4], ["", 5], ["a.b", 6], ["_bsontype", "Long"]),
  ordered(["$oid", hex]),
  ordered(["$date", ordered(["$numberLong", "1"])]),
  ordered(["$ref", "other"], ["$id", 1], ["more", 2], ["$db", "shop"]),
];

const ids: readonly unknown[] = [
  ...[new ObjectId(hex), hex, `"${hex}"`, 1, "1", 1.5, "1.5", Long.MAX_VALUE, Long.MAX_VALUE.subtract(1)],
  ...["", "null", null, true, "text", "{", "a\0", new Date(1_700_000_000_120), new Date(-1), new UUID()],
  ...[Decimal128.fromString("7.10"), ordered(["b", 1], ["1", 2]), ordered(["1", 2], ["b", 1])],
];

export const extremeDocuments = [
  ...values.map((value, index) => ordered(["_id", `value ${index}`], ["value", value], ["list", [value]])),
  ...ids.map((id) => ordered(["_id", id], ["isId", true])),
  ordered(["_id", "dollar"], ["$price", 1]),
] as unknown as Document[];
