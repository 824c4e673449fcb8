/** `OffsetSet` against a set of numbers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { OffsetSet } from "./offset-set.ts";

test("an offset set merges any three ranges like a set of their offsets", () => {
  const offsets = [0, 1, 2, 3, 4, 5, 6];
  const ranges = offsets.flatMap((start) => offsets.slice(start).map((end) => [start, end] as const));
  for (const added of ranges.flatMap((a) => ranges.flatMap((b) => ranges.map((c) => [a, b, c])))) {
    const set = new OffsetSet();
    for (const [start, end] of added) set.add(start, end);
    const expected = offsets.filter((offset) => added.some(([start, end]) => start <= offset && offset < end));
    const runs = expected.filter((offset) => !expected.includes(offset - 1)).length;
    assert.equal(offsets.filter((offset) => set.has(offset)).join(), expected.join());
    assert(set.size === expected.length && set.ranges.length === runs);
  }
});
