/** What the converters without a registry do with values that do not fit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import type { Data, Schema } from "../connector/index.ts";
import type { ConverterContext } from "./converter.ts";
import { decimalToBytes } from "./decimals.ts";
import { simpleHeaderConverter } from "./header-converter.ts";
import { plainConverter } from "./plain-converter.ts";
import { numberConverters } from "./simple-converters.ts";
import { valueToTextBytes } from "./value-text.ts";

const read = (json: object): Data => plainConverter.fromBytes("", Buffer.from(JSON.stringify(json))) as Data;

test("the float and double converters refuse a number that they would round, unless the number's schema is float or double", () => {
  const write = (name: string, data: Data) =>
    numberConverters
      .find(({ names }) => names[0] === name)
      ?.create({}, {} as ConverterContext)
      .toBytes("", data);
  for (const value of [1e300, 16_777_217]) assert.throws(() => write("float", { value }), /does not fit float32/);
  assert.throws(() => write("double", { value: 2n ** 53n + 1n }), /does not fit float64/);
  const rounded = { schema: { type: "int64" }, value: 18_014_398_509_481_990n } as const;
  assert.throws(() => write("double", rounded), /does not fit float64/);
  assert.ok(write("float", { value: 12.3 }));
  assert.ok(write("float", { schema: { type: "float" }, value: 1 / 3 }));
});

test("the long converter refuses a schemaless double whose printed digits are not its integer", () => {
  const converter = numberConverters.find(({ names }) => names[0] === "long")?.create({}, {} as ConverterContext);
  assert.throws(() => converter?.toBytes("", { value: 1.790000000123457e18 }), /may be rounded/);
  for (const value of [7, 1e18, 1_790_000_000_123_457_000n]) assert.ok(converter?.toBytes("", { value }));
});

test("the long converter writes a custom connector's large double as its integer, and logs this once", () => {
  const warnings: string[] = [];
  const world = createRealWorld({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
  const plugin = numberConverters.find(({ names }) => names[0] === "long");
  const converter = plugin?.create({}, { isKey: false, world, hasCustomCode: true });
  for (const value of [2 ** 60, -(2 ** 63)])
    assert.equal((converter?.toBytes("", { value }) as Buffer | undefined)?.readBigInt64BE(), BigInt(value));
  assert.equal(warnings.length, 1);
});

test("the default converter reads an object as plain JSON if its schema field is not a Connect schema", () => {
  const value = { schema: { type: "object" }, payload: { a: 1 } };
  assert.deepEqual(read(value), { value });
});

test("the JSON converter reports a payload field that the record's schema lacks", () => {
  const schema = { type: "struct", fields: [{ field: "id", type: "int32" }] };
  assert.equal(read({ schema, payload: { id: 1 } }).loss, undefined);
  assert.match(String(read({ schema, payload: { id: 1, note: "a" } }).loss), /such as note/);
});

test("the default, text and header converters refuse half of a surrogate pair, except within JSON", () => {
  assert.throws(() => plainConverter.toBytes("", { value: "a\ud83d" }), /half of a surrogate pair/);
  assert.throws(() => valueToTextBytes(undefined, "\ude00"), /half of a surrogate pair/);
  assert.equal(String(plainConverter.toBytes("", { value: "😀" })), "😀");
  assert.equal(String(valueToTextBytes(undefined, ["\ud83d"])), '["\\ud83d"]');
});

test("the header converter writes undefined as null", () => {
  assert.equal(simpleHeaderConverter.toBytes("", { value: undefined }), null);
});

test("a value that does not fit its map, struct or decimal schema is refused", () => {
  const write = (schema: Schema, value: unknown) => () => plainConverter.toBytes("", { schema, value });
  assert.throws(write({ type: "map", values: { type: "int32" } }, new Set([1])), /not a map/);
  const fields = [{ field: "id", type: "int32", optional: true }] as const;
  assert.throws(write({ type: "struct", fields }, Promise.resolve({ id: 1 })), /not an object/);
  assert.throws(() => decimalToBytes(Buffer.from("1234", "base64"), 0), /not a decimal/);
});

test("the JSON converter writes the bytes of a DataView in a field of the type bytes", () => {
  const value = [new DataView(Uint8Array.of(255).buffer)];
  const schema: Schema = { type: "array", items: { type: "bytes" } };
  assert.equal(String(plainConverter.toBytes("", { schema, value })), '["/w=="]');
});
