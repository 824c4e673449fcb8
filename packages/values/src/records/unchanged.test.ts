/** Tests the recognition of Debezium's placeholder in lists. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { toRawJsonNumber } from "../json/exact-number.ts";
import { defaultUnavailablePlaceholder, placeholderPredicate } from "./unchanged.ts";

const bytes = [...Buffer.from(defaultUnavailablePlaceholder)];
const unscaled = (byte: number): Buffer => Buffer.from((byte * 100).toString(16), "hex");

test("the default placeholder of a list is recognized after a converter has encoded its bytes as decimals or times", () => {
  const isPlaceholder = placeholderPredicate();
  const encodings: readonly ((byte: number) => unknown)[] = [
    unscaled,
    (byte) => unscaled(byte).toString("base64"),
    (byte) => toRawJsonNumber(`${byte}.00`),
    (byte) => ({ value: unscaled(byte), scale: 2 }),
    (byte) => ({ seconds: 0, nanos: byte * 1e6 }),
    (byte) => new Date(byte),
  ];
  for (const encode of encodings) {
    assert.equal(isPlaceholder(bytes.map(encode)), true);
    for (const other of [bytes.with(27, 99), bytes.with(27, 95), bytes.with(2, 95), bytes.slice(1), bytes.toReversed()])
      assert.equal(isPlaceholder(other.map(encode)), false);
  }
});

test("a list of other numbers, or one with the length of a short placeholder, is no placeholder", () => {
  assert.equal(placeholderPredicate()(bytes.map((byte) => byte + 1)), false);
  assert.equal(placeholderPredicate("NA")(["a", "b"]), false);
});

test("a custom placeholder is recognized in the JSON text of a list, unless it is empty", () => {
  for (const text of ['["NA"]', "[78,65]"]) assert.equal(placeholderPredicate("NA")(text), true);
  assert.equal(placeholderPredicate("")("[]"), false);
});

test("a placeholder is recognized in a Protobuf wrapper, but not in a struct with more fields", () => {
  const [isPlaceholder, value] = [placeholderPredicate(), defaultUnavailablePlaceholder];
  const uuids = [{ value: "b68a35a7-17ad-35b3-af2a-ae46edb4545a" }];
  for (const wrapped of [{ value }, { value: Buffer.from(value) }, [{ value }], uuids])
    assert.equal(isPlaceholder(wrapped), true);
  for (const other of [{ value, id: 1 }, { value: "a" }, { value: { value } }, { value: null }, [null]])
    assert.equal(isPlaceholder(other), false);
});
