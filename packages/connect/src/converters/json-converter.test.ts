/** JSON with schemas, as Kafka Connect's JsonConverter writes and reads it, and the default converter. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Data, Schema } from "../connector/index.ts";
import { dateSchema, logicalTypeNames, timestampSchema } from "../connector/values/logical-names.ts";
import { JsonConverter } from "./json-converter.ts";
import { plainConverter } from "./plain-converter.ts";

const schema: Schema = {
  type: "struct",
  fields: [{ field: "customer", type: "string", optional: true, default: "nobody" }],
};

for (const [replacesNull, expected] of [
  [true, "nobody"],
  [false, null],
] as const) {
  test(`the JSON converter with replace.null.with.default=${replacesNull} reads and writes null as ${expected}`, () => {
    const kept = new JsonConverter({ hasSchemas: true, decimals: "BASE64", replacesNull: false });
    const converter = new JsonConverter({ hasSchemas: true, decimals: "BASE64", replacesNull });
    const customer = { value: { customer: null }, schema };
    assert.deepEqual(kept.fromBytes("t", converter.toBytes("t", customer)).value, { customer: expected });
    assert.deepEqual(converter.fromBytes("t", kept.toBytes("t", customer)).value, { customer: expected });
    assert.deepEqual(converter.fromBytes("t", converter.toBytes("t", { value: {}, schema })).value, {
      customer: "nobody",
    });
  });
}

test("the JSON converter reports a property that its schema lacks within a map that is written as pairs", () => {
  const converter = new JsonConverter({ hasSchemas: true, decimals: "BASE64", replacesNull: false });
  const envelope = {
    schema: { type: "map", keys: { type: "int32" }, values: schema },
    payload: [[1, { city: "Oslo" }]],
  };
  assert.match(String(converter.fromBytes("t", Buffer.from(JSON.stringify(envelope))).loss), /such as city/);
});

const text = async (data: Data): Promise<string> => String(await plainConverter.toBytes("t", data));

test("the default converter keeps non-JSON text unchanged, and keeps all digits of JSON numbers", async () => {
  const lines = [
    "[INFO] started",
    "{main} 1",
    "007",
    '{"a":1234567890.123456789012,"b":[9007199254740993,1e400,-0.0]}',
  ];
  for (const line of lines) assert.equal(await text(await plainConverter.fromBytes("t", Buffer.from(line))), line);
  const invalid = Buffer.from('{"a":"\xff"}', "latin1");
  assert.deepEqual((await plainConverter.fromBytes("t", invalid)).value, invalid);
});

test("schemaless JSON serializes Date, Map, Set, bytes and infinities, and rejects an invalid Date", async () => {
  const value = [new Date(0), new Map([["a", 1n]]), new Map([[1, 2]]), new Set([1]), Uint8Array.of(255), -Infinity];
  assert.equal(await text({ value }), '["1970-01-01T00:00:00.000Z",{"a":1},[[1,2]],[1],"/w==","-Infinity"]');
  await assert.rejects(text({ value: { at: new Date(Number.NaN) } }), /Invalid Date/);
});

test("the JSON converter writes a Date as its schema's logical type, and names the path of a value that does not fit", async () => {
  const struct = (field: Schema): Schema => ({ type: "struct", fields: [{ type: "array", items: field, field: "a" }] });
  const written = (field: Schema, item: unknown) => text({ schema: struct(field), value: { a: [item] } });
  assert.equal(await written(timestampSchema, new Date(5)), '{"a":[5]}');
  assert.equal(await written(dateSchema, new Date(86_400_000)), '{"a":[1]}');
  await assert.rejects(written(dateSchema, new Date(5)), /a\[0\]: .* is not midnight/);
  await assert.rejects(
    written({ type: "bytes", name: logicalTypeNames.decimal }, "NaN"),
    /a\[0\]: "NaN" is not a decimal/,
  );
  await assert.rejects(written({ type: "int32" }, null), /a\[0\]: null is not allowed/);
});

test("the JSON converter reads an int64 beyond 2^53 exactly if it has an exponent or a fraction of zeros", () => {
  const converter = new JsonConverter({ hasSchemas: true, decimals: "BASE64", replacesNull: false });
  for (const number of ["1.790000000123457e18", "1790000000123457000.0"]) {
    const bytes = Buffer.from(`{"schema":{"type":"int64"},"payload":${number}}`);
    assert.equal(converter.fromBytes("t", bytes).value, 1_790_000_000_123_457_000n);
  }
});

test("a list of bytes keeps its second dimension, and numbers that are not bytes are refused", async () => {
  const schema: Schema = { type: "array", items: { type: "bytes", optional: true } };
  assert.equal(await text({ schema, value: [[Buffer.of(0, 255)], [null]] }), '[["AP8="],[null]]');
  assert.equal(await text({ schema, value: [[0, 255], [0, -1], []] }), '["AP8=","AP8=",""]');
  await assert.rejects(text({ schema, value: [[256]] }), /is not a list of bytes/);
});
