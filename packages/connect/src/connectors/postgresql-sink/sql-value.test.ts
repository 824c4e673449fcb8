/** Values of records as PostgreSQL takes them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseExactJson, parseType } from "@samsa/values";
import type { Schema } from "../../connector/index.ts";
import { valueTypeOfConnectSchema } from "../../connector/values/types.ts";
import { isBase64OfText, isValueReplaced } from "./coercions.ts";
import { inferPostgresColumnType, isSafeTypeName } from "./column-type.ts";
import { isDecimalGuessed, isRoundedByColumn, isTimeZoneIgnored } from "./rounding.ts";
import { toPostgresValue } from "./sql-value.ts";
import type { TargetColumn } from "./target-columns.ts";

const written = (value: unknown, name: string, schema?: Schema, length?: number) =>
  JSON.stringify(
    toPostgresValue({ value, schema, type: schema && valueTypeOfConnectSchema(schema) }, { name, length }, "c"),
  );

test("the PostgreSQL sink formats values as PostgreSQL expects for the column type", () => {
  assert.equal(written("deadbeef", "bytea"), '"\\\\xdeadbeef"');
  assert.equal(written(Buffer.from("deadbeef", "hex"), "bytea"), '"\\\\xdeadbeef"');
  assert.equal(written("Cg==", "bit", undefined, 4), '"1010"');
  assert.equal(JSON.parse(written('{"a":1.10}', "jsonb")), '{"a":1.10}');
  assert.equal(JSON.parse(written("no json", "jsonb")), '"no json"');
  assert.equal(written("null", "jsonb"), '"null"');
  assert.equal(written(Number.NEGATIVE_INFINITY, "float8"), '"-Infinity"');
  assert.equal(written("-0043-03-15Z", "date"), '"0044-03-15Z BC"');
  assert.equal(written("+10000-01-01T00:00:00Z", "timestamp"), '"10000-01-01T00:00:00Z"');
  assert.equal(written('{"a":"1","b":null}', "hstore"), '"\\"a\\"=>\\"1\\",\\"b\\"=>NULL"');
  assert.equal(written({ x: 1, y: 2.5 }, "point"), '"(1,2.5)"');
  assert.equal(written(9007199254740993n, "int8"), '"9007199254740993"');
  assert.equal(written({ scale: 2, value: Buffer.from([0xff]) }, "numeric"), '"-0.01"');
  assert.equal(written(20807, "date", { type: "int32", name: "io.debezium.time.Date" }), '"2026-12-20"');
  assert.equal(written(["null", null], "_jsonb"), '["null",null]');
});

test("the PostgreSQL sink rejects a value that does not fit its column, with its path, the value and the reason", () => {
  assert.throws(() => written(["a", "\0"], "_text"), { message: /^c\[1\]: "\\u0000" has the character U\+0000/ });
  assert.throws(() => written("+300000-01-01T00:00:00Z", "timestamp"), { message: /^c: "\+300000.* is outside/ });
  assert.throws(() => written(Buffer.from([255]), "text"), /is not UTF-8/);
});

test("the PostgreSQL sink takes a new column's type from the source column, the schema or the value", () => {
  const type = (value: unknown, schema?: Schema, sourceType?: string) =>
    inferPostgresColumnType({ value, schema, type: schema && valueTypeOfConnectSchema(schema), sourceType });
  assert.equal(type("12.30", undefined, "numeric(10,2)"), "numeric(10,2)");
  assert.equal(type(1, { type: "int32", name: "io.debezium.time.Date" }), "date");
  assert.equal(type([], { type: "array", items: { type: "int64" } }), "bigint[]");
  assert.equal(type(1), "numeric");
  assert.equal(type(null), undefined);
});

test("isSafeTypeName accepts only valid PostgreSQL type names", () => {
  for (const type of ["numeric(10,2)", "timestamp(3) without time zone", "character varying(20)[]", '"char"']) {
    assert(isSafeTypeName(type), type);
  }
  for (const text of ["int); DROP TABLE items; --", "int, x int", "int DEFAULT 5", ""])
    assert(!isSafeTypeName(text), text);
});

test("the PostgreSQL sink detects a value that is rounded because its column stores fewer digits", () => {
  for (const [value, name, typeText, expected] of [
    [1.234, "numeric", "numeric(10,2)", true],
    ["1.230", "numeric", "numeric(10,2)", false],
    [1.234, "numeric", "numeric", false],
    [1e-7, "numeric", "numeric(20,10)", false],
    ["0E-12", "numeric", "numeric(20,10)", false],
    [2n ** 53n + 1n, "float8", "double precision", true],
    ["0.10000000000000001", "float8", "double precision", false],
    [16_777_217, "float4", "real", true],
    [1.2345678, "float4", "real", false],
    ["2026-01-01T10:00:00Z", "date", "date", true],
    ["2026-01-01Z", "date", "date", false],
    ["2026-01-01T10:00:00.5Z", "timestamp", "timestamp(0) without time zone", true],
    ["2026-01-01T10:00:00.123456789Z", "timestamptz", "timestamp with time zone", true],
    ["2026-01-01T10:00:00.123456000Z", "timestamptz", "timestamp with time zone", false],
  ] as const) {
    const given = { value, schema: undefined, type: undefined, sourceType: undefined };
    const column = { name, typeText, length: undefined } as TargetColumn;
    assert.equal(
      isRoundedByColumn(given, toPostgresValue(given, column, "v"), column),
      expected,
      `${value} in ${typeText}`,
    );
  }
});

test("the PostgreSQL sink detects that a column without a time zone drops a value's non-UTC offset", () => {
  const isIgnored = (value: unknown, name = "timestamp") => isTimeZoneIgnored(value, { name } as TargetColumn);
  for (const zone of ["+02:00", ".5-0030", " CET", " GMT+0200", " PM Europe/Oslo"])
    assert(isIgnored(`2026-01-01T10:00:00${zone}`), zone);
  for (const zone of ["", "Z", ".123Z", "Z BC", "+00:00", " UTC", " PM", " GMT+0000"])
    assert(!isIgnored(`2026-01-01T10:00:00${zone}`), zone);
  assert.deepEqual([isIgnored(["10:00+02"], "_time"), isIgnored("10:00+02", "timetz")], [true, false]);
});

test("the PostgreSQL sink unwraps Protobuf wrapper messages and converts Avro's binary UUIDs for their columns", () => {
  const wrapper = (kind: "string" | "int64"): Schema => ({ type: "struct", logical: { kind, encoding: "wrapper" } });
  assert.equal(written({ value: "A" }, "text", wrapper("string")), '"A"');
  assert.equal(written({}, "text", wrapper("string")), '""');
  assert.equal(written({ value: 2n ** 60n }, "int8", wrapper("int64")), '"1152921504606846976"');
  assert.equal(JSON.parse(written({ value: "A" }, "jsonb", wrapper("string"))), '{"value":"A"}');
  const uuid: Schema = { type: "bytes", logical: { kind: "uuid", encoding: "bytes" } };
  assert.equal(written(Buffer.alloc(16, 0xab), "uuid", uuid), '"abababab-abab-abab-abab-abababababab"');
});

test("an untyped object of scale and digits is decoded and reported in a column of numbers, and kept in others", () => {
  const value = { scale: 2, value: "1234" };
  const isReported = (value: unknown, name: string, isFromDebezium = false) =>
    isDecimalGuessed({ value, schema: undefined, type: undefined, sourceType: undefined, isFromDebezium }, {
      name,
    } as TargetColumn);
  for (const name of ["numeric", "float8"]) {
    assert.equal(written(value, name), '"-26588.24"');
    assert.equal(written([value], `_${name}`), '["-26588.24"]');
    assert.ok(isReported(value, name) && isReported([value], `_${name}`));
    assert.ok(!isReported(value, name, true));
  }
  for (const name of ["text", "jsonb"]) assert.doesNotMatch(written(value, name), /26588/);
});

test("a decimal of Debezium whose base64 is digits is decoded, also in an array", () => {
  const value = { scale: 2, value: "1234" };
  for (const type of [undefined, { kind: "numeric", encoding: "text" }] as const) {
    const given = { value, schema: undefined, type, isFromDebezium: true };
    assert.equal(toPostgresValue(given, { name: "numeric", length: undefined }, "c"), "-26588.24");
    const list = toPostgresValue({ ...given, value: [value] }, { name: "_numeric", length: undefined }, "c");
    assert.deepEqual(list, ["-26588.24"]);
  }
});

test("an object of scale and value without a type is reported in a text column, and not in jsonb or numeric", () => {
  const given = { value: { scale: 2, value: "good" }, schema: undefined, type: undefined, sourceType: undefined };
  const reported = ["text", "jsonb", "numeric"].filter((name) => isDecimalGuessed(given, { name } as TargetColumn));
  assert.deepEqual(reported, ["text"]);
});

test("values for hstore, point and bit columns keep their content or are refused", () => {
  assert.equal(written("a=>1", "hstore"), '"a=>1"');
  assert.equal(
    JSON.parse(written('{"a":12345678901234567890,"b":[1]}', "hstore")),
    '"a"=>"12345678901234567890","b"=>"[1]"',
  );
  assert.equal(written(parseExactJson('{"x":0.12345678901234567890,"y":2}'), "point"), '"(0.12345678901234567890,2)"');
  for (const value of [5, "x1F"]) assert.throws(() => written(value, "varbit"), /neither a bit string nor base64/);
});

test("each dimension of an array has the type of its items, but a list in untyped JSON stays a document", () => {
  const days: Schema = { type: "array", items: { type: "int32", name: "io.debezium.time.Date" } };
  assert.equal(written([[0], [1]], "_date", days), '[["1970-01-01"],["1970-01-02"]]');
  assert.equal(written([[0], [1]], "_jsonb", { type: "array" }), '["[0]","[1]"]');
});

test("base64 in place of a text is detected, unlike that of bytes or bits", () => {
  const isFound = (type: string, sourceType?: string) =>
    isBase64OfText({ value: "KCwp", schema: undefined, type: parseType(type), sourceType });
  assert(isFound("bytes", "text"));
  for (const sourceType of ["bytea", "bit(24)", undefined]) assert(!isFound("bytes", sourceType), String(sourceType));
  assert(!isFound("bytes as hex", "text"));
});

test("the PostgreSQL sink creates a bytea column for bytes that source.columns lists as text", () => {
  const columnOf = (type: string, sourceType: string) =>
    inferPostgresColumnType({ value: null, schema: undefined, type: parseType(type), sourceType });
  assert.equal(columnOf("bytes as hex", "text"), "bytea");
  assert.equal(columnOf("string", "text"), "text");
  assert.equal(columnOf("bytes", "bit(9)"), "bit(9)");
});

test("the PostgreSQL sink reports a bit string whose bytes a column reads as characters", () => {
  const schema: Schema = { type: "bytes", name: "io.debezium.data.Bits" };
  const given = { value: Buffer.from([49]), schema, type: parseType("bytes"), sourceType: undefined };
  const reported = ["int4", "text", "bit", "varbit", "bytea", "jsonb"].filter((name) => {
    const column = { name, typeText: name } as TargetColumn;
    return isValueReplaced(given, toPostgresValue(given, column, "c"), column, { items: [], wholes: [] });
  });
  assert.deepEqual(reported, ["int4", "text"]);
});

test("the PostgreSQL sink writes Debezium's decimal to a numeric column if its schema has lost its name", () => {
  const fields = [
    { field: "scale", type: "int32" },
    { field: "value", type: "bytes" },
  ] as const;
  assert.equal(written({ scale: 2, value: Buffer.from([4, 206]) }, "numeric", { type: "struct", fields }), '"12.30"');
});
