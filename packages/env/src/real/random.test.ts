/** Real random numbers are within their bounds. */
import assert from "node:assert";
import { test } from "node:test";
import { realRandom } from "./random.ts";

test("random integers are in [0, bound) and include both ends", () => {
  const seen = new Set(Array.from({ length: 400 }, () => realRandom.integer(4)));
  assert.deepEqual([...seen].sort(), [0, 1, 2, 3]);
  assert.equal(realRandom.integer(1), 0);
  assert.ok(realRandom.integer(2 ** 48 - 1) < 2 ** 48);
});

test("a random integer can have the greatest bound, 2^48", () => {
  const drawn = Array.from({ length: 100 }, () => realRandom.integer(2 ** 48));
  assert.ok(drawn.every((each) => Number.isInteger(each) && each >= 0 && each < 2 ** 48));
  assert.ok(drawn.some((each) => each >= 2 ** 47));
});

test("random bytes have the requested length and differ between calls", () => {
  assert.equal(realRandom.bytes(0).length, 0);
  assert.ok(!realRandom.bytes(16).equals(realRandom.bytes(16)));
});
