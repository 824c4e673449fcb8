/** Decoding, converting and encoding: a value arrives equal, or is unconvertible. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import {
  createConverter,
  createDecoder,
  createEncoder,
  createValuePrinter,
  findTypeMismatch,
  isNestedType,
  limitTypeSize,
  parseExactJson,
  parseType,
  printJson,
  printType,
  shortTypeName,
  type Type,
  UnconvertibleValue,
  type Value,
  withReadableEncodings,
} from "../index.ts";
import { arbitraryValue, boundaryValueSets } from "../testing/index.ts";

const shown = (result: Value | UnconvertibleValue): unknown =>
  result instanceof UnconvertibleValue ? result.message : result;
const read = (json: string, from: string, to = from): unknown =>
  shown(createDecoder(parseType(from), parseType(to))(parseExactJson(json)));

function withEncodings(type: Type): Type[] {
  const encodings = ["text", "number", "bytes", "message", "hex", "base64url", "wrapper", "entries", "pairs", "named"];
  return [type, withReadableEncodings(type)].concat(
    encodings.flatMap((encoding) => {
      try {
        return [parseType(`${printType(type)} as ${encoding}`)];
      } catch {
        return [];
      }
    }),
  );
}

const samples = async (type: Type, values: readonly Value[]): Promise<Value[]> => [
  ...values,
  ...(await fc.sample(arbitraryValue(type), { seed: 1, numRuns: 40 })),
];

test("extreme and random values of each type round-trip through JSON in every encoding", async () => {
  for (const { type, values } of boundaryValueSets) {
    for (const encoded of withEncodings(type)) {
      for (const value of await samples(type, values)) {
        const json = printJson(createEncoder(encoded)(value));
        assert.deepEqual(shown(createDecoder(encoded)(parseExactJson(json))), value, `${printType(encoded)} ${json}`);
      }
    }
  }
});

test("a conversion between any two scalar types either reports that the value does not fit, or is reversible", async () => {
  const scalars = boundaryValueSets.filter(({ type }) => !isNestedType(type) && type.kind !== "json");
  let converted = 0;
  for (const { type: from, values } of scalars) {
    for (const { type: to } of scalars) {
      const cutsTime = "digits" in from && "digits" in to && to.digits < from.digits;
      // These have several forms of one value: 0.1 is a float32, but not the same double.
      if (
        cutsTime ||
        (from.kind === "float64" && to.kind === "float32") ||
        from.kind === "string" ||
        from.kind === "numeric"
      )
        continue;
      for (const value of await samples(from, values)) {
        const result = createConverter(from, to)(value);
        if (result instanceof UnconvertibleValue) continue;
        const back = shown(createConverter(to, from)(result));
        assert.equal(printJson(back === 0 ? 0 : back), printJson(value === 0 ? 0 : value), shortTypeName(to));
        converted++;
      }
    }
  }
  assert(converted > 3_000);
});

test("a value that a conversion would change is reported with its path, its original and the reason", () => {
  const cases = [
    ['"NaN"', "decimal(10,2)", '"NaN" is not a decimal'],
    ["12.345", "decimal(10,2)", "12.345 has more digits than decimal(10,2)"],
    ["1e99999", "decimal(10,2)", "1e99999 has more digits than decimal(10,2)"],
    ["3000000000", "int32", "3000000000 is outside the range of int32"],
    ["1.5", "int64", "1.5 is not an integer"],
    ["9007199254740993", "float64", "9007199254740993 does not fit float64 exactly"],
    ["1234567890123456.78", "float64", "1234567890123456.78 does not fit float64 exactly"],
    ["1e400", "float64", "1e400 does not fit float64 exactly"],
    ["1e-400", "float64", "1e-400 does not fit float64 exactly"],
    ['"infinity"', "timestamp as text", '"infinity" is not a valid timestamp'],
    ["2147483647", "date as debezium", '"infinity" is not a valid date'],
    ['"2026-02-29"', "date", '"2026-02-29" is not a valid date'],
    ['"24:00:00Z"', "time", '"24:00:00Z" is not a valid time'],
    ['"a b"', "bytes", '"a b" is not base64'],
    ['{"1":1,"01":2}', "map<int32,int32>", '"01" occurs twice as a key of the map'],
    ['{"-0.0":1}', "map<float64,int32>", '"-0.0" would lose its sign as a key of the map'],
    ['{"items":[{"n":1},{"n":"x"}]}', "struct<items list<struct<n int32>>>", 'items[1].n: "x" is not an integer'],
  ] as const;
  for (const [json, type, message] of cases) assert.equal(read(json, type), message);
});

test("the value decoder accepts alternative lossless representations of a value", () => {
  assert.equal(read("0.10000000000000001", "float64"), 0.1);
  assert.equal(read("1.0e3", "int32"), 1000);
  assert.equal(read("12.3", "float32", "float64"), 12.3);
  assert.equal(read('"2026-02-28Z"', "date"), 20_512);
  assert.equal(read('"1970-01-01 01:00:00.0019+01"', "timestamptz(3)"), 1);
  assert.equal(read("-1", "timestamp(6)", "timestamp(3)"), -1);
  assert.equal(read('"9999-12-31T00:00:00Z"', "timestamp(9) as text", "timestamp(3)"), 253_402_214_400_000);
  assert.equal(read("{}", "string as wrapper"), "");
  assert.equal(read("12300", "decimal(3,-2)", "int32"), 12_300);
});

test("decoding a value as a string keeps its original text, and formats binary decimals and dates readably", () => {
  assert.equal(read('"NaN"', "decimal(10,2) as text", "string"), "NaN");
  assert.equal(read('"BM4="', "decimal(10,2) as bytes", "string"), "12.30");
  assert.equal(
    read('{"p":"BM4=","d":0}', "struct<p decimal(9,2) as bytes,d date>", "string"),
    '{"p":12.30,"d":"1970-01-01"}',
  );
  assert.equal(createValuePrinter({ kind: "float32" })(Math.fround(12.3)), "12.3");
});

test("the value decoder ignores a field that the target type lacks, unless the decoder is strict", () => {
  assert.deepEqual(read('{"id":1,"at":"never"}', "struct<id int32,at date>", "struct<ID int64,other date>"), [1, null]);
  const type = parseType("struct<city string>");
  assert.equal(
    shown(createDecoder(type, type, { isStrict: true })({ zip: 7 })),
    "zip: 7 is in a field that the struct does not have",
  );
});

test("a union converts to a struct of its branches and back", () => {
  const [union, struct] = [parseType("union<a int32,b string>"), parseType("struct<A int64,B string>")];
  assert.deepEqual(createConverter(union, struct)([1, "x"]), [null, "x"]);
  assert.deepEqual(createConverter(struct, union)([7, null]), [0, 7]);
  assert(createConverter(struct, union)([7, "x"]) instanceof UnconvertibleValue);
  assert(createConverter(union, parseType("struct<a int32>"))([1, "x"]) instanceof UnconvertibleValue);
});

test("findTypeMismatch returns the path of a field whose type cannot be converted to the target type", () => {
  const from = parseType("struct<id int32,items list<struct<ok boolean>>>");
  assert.equal(findTypeMismatch(from, parseType("struct<id string>")), undefined);
  assert.equal(
    findTypeMismatch(from, parseType("struct<items list<struct<ok date>>>")),
    "items.ok: boolean cannot be converted to date",
  );
});

test("limitTypeSize bounds a struct type that doubles at each of 60 levels, and values still decode with the result", () => {
  let type: Type = { kind: "int32" };
  let plain: unknown = 7;
  for (let level = 0; level < 60; level++) {
    const member: Type = type;
    type = { kind: "struct", fields: ["a", "b"].map((name) => ({ name, type: member })) };
    plain = { a: plain };
  }
  const limited = limitTypeSize(type, 100, 50);
  assert(printType(limited).length < 2_000);
  assert.match(printJson(createDecoder(type, limited)(plain)), /\\"a\\":7/);
});

test("an encoder throws for null in a required field", () => {
  assert.throws(
    () => createEncoder(parseType("struct<id int32 not null>"))([null]),
    /id: null is not allowed in a required field/,
  );
});

test("the value decoder rejects an invalid UUID in a union instead of reading it as base64 for the bytes branch", () => {
  const branches = (["uuid", "bytes"] as const).map((kind) => ({ name: kind, type: { kind } }));
  assert.ok(createDecoder({ kind: "union", branches })("abcd") instanceof UnconvertibleValue);
});

test("an integer is unconvertible if a float would round it, also if that float prints with the same digits", () => {
  const toDouble = createConverter({ kind: "int64" }, { kind: "float64" });
  assert.ok(toDouble(18_014_398_509_481_990n) instanceof UnconvertibleValue);
  assert.equal(toDouble(2n ** 60n), 2 ** 60);
  assert.ok(createConverter({ kind: "int32" }, { kind: "float32" })(123_456_790) instanceof UnconvertibleValue);
});

test("a map is not encoded as an object if two of its keys have the same text", () => {
  const map = new Map([1, 2].map((value) => [Buffer.from("a"), value]));
  const type = parseType("map<bytes, int32>");
  assert.throws(() => createEncoder(type)(map), /has a key twice/);
  assert.equal(createValuePrinter(type)(map), '[["YQ==",1],["YQ==",2]]');
});
