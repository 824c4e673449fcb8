/** Extreme and random values of each type, for the tests of everything that carries values. */
import * as fc from "fast-check";
import { formatDecimal, powerOfTen } from "../scalars/decimals.ts";
import { type Integer, integerRanges, normalizeInteger } from "../scalars/integers.ts";
import type { IntegerKind, Type, Value } from "../type.ts";
import { parseType } from "../types/type-text.ts";

export interface BoundaryValueSet {
  /** A valid name of a column in every format. */
  readonly name: string;
  readonly type: Type;
  /** None of them is null. */
  readonly values: readonly Value[];
}

const row = (name: string, type: string, values: readonly Value[]): BoundaryValueSet => ({
  name: `c_${name}`,
  type: parseType(type),
  values,
});

const around53Bits: readonly Integer[] = [2 ** 53 - 1, 2n ** 53n, 2n ** 53n + 1n];
const negative53Bits: readonly Integer[] = [-5_000_000_000_000_001, 1 - 2 ** 53, -(2n ** 53n) - 1n];
const integers = (kind: IntegerKind, ...more: Integer[]): BoundaryValueSet =>
  row(kind, kind, [...new Set([...integerRanges[kind], 0, 1, ...more])]);
const specialFloats = [0, -0, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
/** 0001-01-01 and the end of 9999, in milliseconds. */
const [firstMs, lastMs] = [-62_135_596_800_000, 253_402_300_799_999];
const micros = [0, -1, 1_772_265_965_123_456, BigInt(firstMs) * 1000n, BigInt(lastMs) * 1000n + 999n];

export const boundaryValueSets: readonly BoundaryValueSet[] = [
  row("boolean", "boolean", [true, false]),
  integers("int8", -1),
  integers("int16", -1),
  integers("int32", -1),
  integers("int64", -1, ...around53Bits, ...negative53Bits),
  integers("uint32"),
  integers("uint64", ...around53Bits, 2n ** 63n),
  row("float32", "float32", [...[12.3, -3.4028235e38, 1e-45, 16_777_216].map(Math.fround), ...specialFloats]),
  row("float64", "float64", [0.1, 1e21, 2 ** 63, Number.MAX_VALUE, -Number.MIN_VALUE, ...specialFloats]),
  row("string", "string", ["", " a ", "NaN", "null", "12.30", '{"a":1}', 'a"b\\c,\r\n\t', "Åse 日本 😀", "\u0000"]),
  row("bytes", "bytes", [Buffer.alloc(0), Buffer.from([0]), Buffer.from([255, 254, 0, 128])]),
  row("uuid", "uuid", ["00000000-0000-0000-0000-000000000000", "ffffffff-0123-4567-89ab-cdefffffffff"]),
  row("json", "json", ['{"a":1.10,"b":[12345678901234567890]}', "null", '"text"', "[]"]),
  row("decimal", "decimal(10,2)", [0n, 1230n, -1n, 128n, -129n, 9_999_999_999n, -9_999_999_999n]),
  row("decimal38", "decimal(38,18)", [1n, powerOfTen(38) - 1n, 1n - powerOfTen(38)]),
  row("decimal60", "decimal(60,0)", [powerOfTen(60) - 1n]),
  row("numeric", "numeric", ["0", "12.30", "-0.000000000000000000001", "1234567890123456789012345678901234567890.5"]),
  row("date", "date", [0, -1, 20_512, -719_162, 2_932_896, -719_529, ...integerRanges.int32]),
  row("time3", "time(3)", [0, 1, 86_399_999]),
  row("time6", "time(6)", [0, 1, 86_399_999_999]),
  row("time9", "time(9)", [0, 1, 86_399_999_999_999]),
  row("timestamp3", "timestamp(3)", [0, -1, firstMs, lastMs, ...integerRanges.int64]),
  row("timestamp6", "timestamp(6)", [...micros, ...integerRanges.int64]),
  row("timestamp9", "timestamp(9)", [0, -1, 1_772_265_965_123_456_789n, ...integerRanges.int64]),
  row("timestamptz3", "timestamptz(3)", [0, -1, firstMs, lastMs]),
  row("timestamptz6", "timestamptz(6)", micros),
  row("list", "list<int64>", [[], [1, -(2n ** 63n)], [null]]),
  row("lists", "list<list<string>>", [[[], ["a", ""]]]),
  row("map", "map<string,decimal(10,2)>", [new Map(), new Map(["", "__proto__", "a"].map((key) => [key, 1230n]))]),
  row("intmap", "map<int32,string>", [new Map([[-1, "a"]])]),
  row("struct", "struct<price decimal(10,2),at timestamptz(6),tags list<string>>", [
    [1230n, 1_772_265_965_123_456, ["a"]],
    [null, null, []],
  ]),
  row("union", "union<long int64,string string>", [
    [0, 12],
    [1, "12"],
  ]),
];

/** Random values of the type. Only the members of lists, maps and structs can be null. */
export function arbitraryValue(type: Type): fc.Arbitrary<Value> {
  const member = (each: Type): fc.Arbitrary<Value> => fc.option(arbitraryValue(each));
  const integer = (kind: IntegerKind): fc.Arbitrary<Value> =>
    fc.bigInt(BigInt(integerRanges[kind][0]), BigInt(integerRanges[kind][1])).map(normalizeInteger);
  switch (type.kind) {
    case "boolean":
      return fc.boolean();
    case "float32":
      return fc.float();
    case "float64":
      return fc.double();
    case "string":
      return fc.string({ unit: "binary" });
    case "bytes":
      return fc.uint8Array().map((bytes) => Buffer.from(bytes));
    case "uuid":
      return fc.uuid();
    case "json":
      return fc.json({ maxDepth: 2 });
    case "decimal":
      return fc.bigInt(1n - powerOfTen(type.precision), powerOfTen(type.precision) - 1n);
    case "numeric":
      return fc.tuple(fc.bigInt(), fc.nat(30)).map(([digits, scale]) => formatDecimal(digits, scale));
    case "date":
      return integer("int32");
    case "time":
      return fc.integer({ min: 0, max: 86_400 * 10 ** type.digits - 1 });
    case "timestamp":
    case "timestamptz":
      return integer("int64");
    case "list":
      return fc.array(member(type.items));
    case "map":
      return fc.array(fc.tuple(arbitraryValue(type.keys), member(type.values))).map((pairs) => new Map(pairs));
    case "struct":
      return fc.tuple(...type.fields.map((field) => member(field.type)));
    case "union":
      return fc.oneof(...type.branches.map((field, index) => fc.tuple(fc.constant(index), arbitraryValue(field.type))));
    default:
      return integer(type.kind);
  }
}
