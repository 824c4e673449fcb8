/** The detected type of values, and exact numbers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  decodeBase64,
  decodeNumberAsText,
  formatHexDump,
  guessDisplayFormat,
  possibleDisplayFormats,
} from "./value-kinds.ts";

const encode = (text: string) => new TextEncoder().encode(text);

function int64(value: bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigInt64(0, value);
  return bytes;
}

function float64(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setFloat64(0, value);
  return bytes;
}

test("the console guesses a record value's display format from its bytes", () => {
  assert.equal(guessDisplayFormat(encode('{"a":1}')), "json");
  assert.equal(guessDisplayFormat(encode('{"a":1')), "text");
  assert.equal(guessDisplayFormat(encode('{"a":1'), false), "json");
  assert.equal(guessDisplayFormat(encode("hello")), "text");
  assert.equal(guessDisplayFormat(encode("12345678")), "text");
  assert.equal(guessDisplayFormat(encode("")), "text");
  assert.equal(guessDisplayFormat(encode("grün").subarray(0, 3), false), "text");
  assert.equal(guessDisplayFormat(int64(42n)), "int64");
  assert.equal(guessDisplayFormat(int64(-1n)), "int64");
  assert.equal(guessDisplayFormat(float64(19.99)), "float64");
  assert.equal(guessDisplayFormat(Uint8Array.from([0, 0, 1, 0])), "int32");
  assert.equal(guessDisplayFormat(Uint8Array.from([0xff, 0xff, 0xff, 0xff])), "int32");
  assert.equal(guessDisplayFormat(Buffer.from("café", "latin1")), "text");
  assert.equal(guessDisplayFormat(Buffer.from("Zürich 8", "latin1")), "text");
  assert.equal(guessDisplayFormat(int64(1_797_913_029_379n)), "int64");
  assert.equal(guessDisplayFormat(Uint8Array.from([0, 0, 0, 0, 7, 0xff])), "hex");
  assert.equal(guessDisplayFormat(encode("a longer text \u0007")), "text");
  assert.equal(guessDisplayFormat(Uint8Array.from([...encode("nearly all text"), 0xff])), "text");
});

test("the console displays 64-bit integer values with all digits", () => {
  for (const value of [9_223_372_036_854_775_807n, -9_223_372_036_854_775_808n, 9_007_199_254_740_993n])
    assert.equal(decodeNumberAsText(int64(value), "int64"), String(value));
  assert.equal(decodeNumberAsText(float64(0.1), "float64"), "0.1");
  assert.deepEqual(possibleDisplayFormats(int64(1n)), ["json", "text", "int64", "float64", "hex"]);
});

test("the console displays binary values as lines of hex", () => {
  assert.equal(formatHexDump(decodeBase64("AEE=")), `000000  ${"00 41".padEnd(47)}  ·A`);
});
