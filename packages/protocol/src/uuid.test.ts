/** Converting UUIDs between bytes and Kafka's 22 characters. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { ProtocolError } from "./protocol-error.ts";
import { randomUuid, uuidFromBytes, uuidToBytes, zeroUuid } from "./uuid.ts";

const sixteen = fc.uint8Array({ minLength: 16, maxLength: 16 }).map((bytes) => Buffer.from(bytes));

test("a UUID is formatted as URL-safe base64 without padding", async () => {
  await fc.assert(
    fc.property(sixteen, fc.nat(5), (bytes, before) => {
      const text = uuidFromBytes(Buffer.concat([Buffer.alloc(before), bytes]), before);
      assert.equal(text, bytes.toString("base64url"));
      assert.deepEqual(uuidToBytes(text), bytes);
    }),
  );
  assert.equal(uuidFromBytes(Buffer.alloc(16), 0), zeroUuid);
});

test("an invalid UUID string is rejected", () => {
  for (const text of [
    "",
    "AAAAAAAAAAAAAAAAAAAAA",
    "AAAAAAAAAAAAAAAAAAAAAAA",
    "AAAAAAAAAA+AAAAAAAAAAA",
    "é".repeat(22),
  ]) {
    assert.throws(() => uuidToBytes(text), ProtocolError, text);
  }
  assert.throws(() => uuidToBytes("AAAAAAAAAAAAAAAAAAAAAB"), ProtocolError, "bits behind the last byte");
  assert.throws(() => uuidToBytes("AAAAAAAAAAAAAAAAAAAA!A"), ProtocolError);
});

test("a random UUID is version 4 and does not start with a dash", async () => {
  await fc.assert(
    fc.property(sixteen, (random) => {
      const before = Buffer.from(random);
      const bytes = uuidToBytes(randomUuid(random));
      assert.equal((bytes[6] ?? 0) >> 4, 4);
      assert.equal((bytes[8] ?? 0) >> 6, 2);
      assert.deepEqual(random, before);
    }),
  );
  assert.notEqual(randomUuid(Buffer.alloc(16, 0xf8))[0], "-");
});
