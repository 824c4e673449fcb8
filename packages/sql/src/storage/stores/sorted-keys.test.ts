/** The keys of a growing map are found by a search. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { KeyRange } from "./key-ranges.ts";
import { hasKeyWithin, keysWithin } from "./sorted-keys.ts";

const keyOf = (number: number): string => String(number).padStart(6, "0");

test("a range has exactly its keys while the map grows", () => {
  const { random } = createSimulation({ seed: 1 }).world("keys");
  const map = new Map<string, null>();
  for (let round = 0; round < 500; round++) {
    for (let count = random.integer(4) ** 2; count > 0; count--) map.set(keyOf(random.integer(3000)), null);
    const first = random.integer(3000);
    const range: KeyRange = [keyOf(first), keyOf(first + random.integer(20))];
    const expected = [...map.keys()].filter((key) => key >= range[0] && key < range[1]).sort();
    assert.deepEqual(keysWithin(map, range).toSorted(), expected);
    assert.equal(hasKeyWithin(map, range), expected.length > 0);
  }
});

test("many searches between changes take each key from the map once", (t) => {
  const map = new Map(Array.from({ length: 5000 }, (_, at) => [keyOf(2 * at), null]));
  const keys = map.keys();
  const { mock } = t.mock.method(keys, "next");
  t.mock.method(map, "keys", () => keys);
  for (let at = 0; at < 50; at++) {
    map.set(keyOf(2 * at + 1), null);
    assert.equal(keysWithin(map, [keyOf(2 * at), keyOf(2 * at + 2)]).length, 2);
  }
  assert.equal(mock.callCount(), map.size);
});
