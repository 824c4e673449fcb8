/** The hash against Kafka 4.3.1's `Murmur3.hash128`, and its arithmetic against BigInt's. */
import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { murmur3 } from "./murmur3.ts";
import { MutableUint64 } from "./mutable-uint64.ts";

/** Kafka's hashes, by the number of bytes hashed. Byte i is 255 - 37i, so that many have the highest bit set. */
const kafkas = {
  0: "9d2764a018e329428c3cf3b035938518",
  1: "dd00cc55e8df46660c46987df5436d19",
  7: "321bc6a16696cf4ef4e5c981cbd05c65",
  8: "d437b67d827ece869aa4e9c75eb75c50",
  9: "aea406c4967f507768330945280e3ce8",
  15: "c181cd571bad205cbfc5d1b1834bb42f",
  16: "860bdbd5e2fc26a2533eb2d2b3748b15",
  17: "93aa440aa0116d090c37ab38a4839968",
  31: "8d85b698180a1b9ef0f9460f0316b533",
  32: "ef7097cd66821d4009f8323555d67f57",
  33: "570ff20df7fff1d44bdea1cecaa43c14",
  100: "182369ca8d87eca2975a3b566481b767",
};

test("murmur3 returns Kafka's hash for inputs of each length", () => {
  for (const [length, hash] of Object.entries(kafkas)) {
    const bytes = Buffer.from(Array.from({ length: Number(length) }, (_, i) => (255 - i * 37) & 0xff));
    assert.equal(murmur3(bytes).toString("hex"), hash, `${length} bytes`);
  }
});

function unsigned(word: MutableUint64): bigint {
  return BigInt.asUintN(64, (BigInt(word.high) << 32n) | BigInt(word.low >>> 0));
}

test("MutableUint64 adds, multiplies and rotates like a native 64-bit integer", async () => {
  const word = fc.record({ high: fc.integer(), low: fc.integer() });
  await fc.assert(
    fc.property(word, word, fc.integer({ min: 1, max: 31 }), (a, b, bits) => {
      const [first, second] = [unsigned(new MutableUint64(a.high, a.low)), unsigned(new MutableUint64(b.high, b.low))];
      const result = (change: (changed: MutableUint64) => void): bigint => {
        const changed = new MutableUint64(a.high, a.low);
        change(changed);
        return unsigned(changed);
      };
      assert.equal(
        result((changed) => changed.add(b.high, b.low)),
        BigInt.asUintN(64, first + second),
      );
      assert.equal(
        result((changed) => changed.multiply(b.high, b.low)),
        BigInt.asUintN(64, first * second),
      );
      assert.equal(
        result((changed) => changed.rotateLeft(bits)),
        BigInt.asUintN(64, first << BigInt(bits)) | (first >> BigInt(64 - bits)),
      );
    }),
    { numRuns: 1000 },
  );
});
