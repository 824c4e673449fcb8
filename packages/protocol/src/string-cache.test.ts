/** The cache of recent strings never returns a wrong one. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { cachedAsciiString, cachedStringLengthMax } from "./string-cache.ts";
import { uuidFromBytes } from "./uuid.ts";

function textOf(text: string, before = 0): string | undefined {
  const bytes = Buffer.concat([Buffer.alloc(before, "<"), Buffer.from(text), Buffer.from(">")]);
  return cachedAsciiString(bytes, before, bytes.length - before - 1);
}

test("the string cache returns the string that the bytes encode, regardless of earlier reads", async () => {
  const few = fc.string({ unit: fc.constantFrom("a", "b", "é", "0"), maxLength: 6 });
  const any = fc.string({ unit: "grapheme", maxLength: cachedStringLengthMax / 8, size: "max" });
  const long = fc.string({
    unit: fc.constantFrom("a", "b"),
    minLength: 11,
    maxLength: cachedStringLengthMax,
    size: "max",
  });
  const texts = fc.array(fc.tuple(fc.oneof(few, any, long), fc.nat(3)), { maxLength: 40, size: "max" });
  await fc.assert(
    fc.property(texts, (list) => {
      for (const [text, before] of list) {
        const isAscii = Buffer.byteLength(text) === text.length;
        assert.strictEqual(textOf(text, before), isAscii ? text : undefined);
      }
    }),
  );
});

test("the string cache returns distinct strings for different bytes that collide in one slot", () => {
  // More than the cache can contain.
  const names = Array.from({ length: 3000 }, (_, index) => `topic-${index}`);
  const longer = names.map((name) => name.padEnd(cachedStringLengthMax, "-of-many-"));
  for (const name of [...names, ...longer, ...names.reverse(), ...longer.reverse()]) {
    assert.strictEqual(textOf(name), name);
  }
});

test("the UUID cache returns distinct UUIDs for different bytes that collide in one slot", () => {
  const ids = Array.from({ length: 3000 }, (_, index) => {
    const bytes = Buffer.alloc(16);
    bytes.writeUInt32BE(Math.imul(index, 0x9e3779b1) >>> 0, (index % 4) * 4);
    return bytes;
  });
  for (const bytes of [...ids, ...ids.reverse()]) {
    assert.strictEqual(uuidFromBytes(bytes, 0), bytes.toString("base64url"));
  }
});
