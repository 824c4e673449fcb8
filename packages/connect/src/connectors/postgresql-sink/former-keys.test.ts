/** Keys that the first release stored in another form. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import type { Schema } from "../../connector/index.ts";
import { formerKeyOf } from "./former-keys.ts";

function formerValueOf(value: unknown, type: string, name: string, schema?: Schema): unknown {
  const key = new Map([["id", { value, schema, type: parseType(type), sourceType: undefined }]]);
  return formerKeyOf(key, new Map([["id", { name, length: undefined }]]))?.get("id")?.value;
}

test("a key of bytes has a former form only if it is base64 for a bytea column", () => {
  assert.equal(formerValueOf("YWJj", "bytes", "bytea"), "\\x59574a6a");
  assert.equal(formerValueOf("AAAB", "bytes", "bytea"), "\\xAAAB");
  assert.equal(formerValueOf("AB", "bytes as hex", "bytea"), undefined);
  assert.deepEqual(formerValueOf(["YWJj"], "list<bytes>", "_bytea"), ["\\x59574a6a"]);
  assert.equal(formerValueOf("", "bytes", "bytea"), undefined);
  assert.equal(formerValueOf("YWJj", "bytes", "text"), undefined);
  assert.equal(formerValueOf("616263", "bytes as hex", "bytea"), undefined);
  assert.equal(formerValueOf(Buffer.of(7), "bytes", "bytea"), undefined);
});

test("a float32 key has a former form only in a column that stores more digits", () => {
  assert.equal(formerValueOf(1.1, "float32", "float8", { type: "float" }), Math.fround(1.1));
  assert.equal(formerValueOf(1.1, "float32", "float4", { type: "float" }), undefined);
  assert.equal(formerValueOf(1.5, "float32", "float8", { type: "float" }), undefined);
});
