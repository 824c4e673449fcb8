/** Samsa's tagged fields in Kafka's messages. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeMessage, encodeMessage } from "./codec.ts";
import { fetchRequest } from "./messages/fetch-request.ts";

/** The tag 9095 as a varint, a size of 1, and true. */
const durable = [0x87, 0x47, 1, 1];

const codec = fetchRequest;
const version = codec.flexibleFrom;
const withTags = (...bytes: number[]): Buffer =>
  Buffer.from([...encodeMessage(codec, version, {}).subarray(0, -1), ...bytes]);

test(`a durable ${codec.name} has the tag 9095, which older versions omit`, () => {
  assert.deepEqual(encodeMessage(codec, version, { isDurable: true }), withTags(1, ...durable));
  assert.deepEqual(encodeMessage(codec, version - 1, { isDurable: true }), encodeMessage(codec, version - 1, {}));
});

test(`a ${codec.name} is durable beside another tagged field, but not if that only contains the same bytes`, () => {
  assert.equal(decodeMessage(codec, version, withTags(2, ...durable, 0x88, 0x47, 0)).isDurable, true);
  assert.equal(decodeMessage(codec, version, withTags(1, 99, 5, 1, ...durable)).isDurable, false);
});
