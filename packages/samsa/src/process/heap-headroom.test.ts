/**
 * A small heap gets room to grow, a large one does not. Whether V8 obeys can only be seen with `--trace-gc`: no heap in
 * a test grows as evenly as a broker's.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { HeapGrowthCalculator, heapHeadroomBytes } from "./heap-headroom.ts";

const mb = 1024 * 1024;

test("HeapGrowthCalculator lets a small heap grow by about the same number of bytes, whatever its live size", () => {
  for (const liveBytes of [8 * mb, 14 * mb, 20 * mb, heapHeadroomBytes]) {
    const percent = new HeapGrowthCalculator().update(liveBytes) ?? 0;
    const growth = (liveBytes * percent) / 100;
    assert(growth <= heapHeadroomBytes, `${liveBytes} bytes grow by ${growth}`);
    assert(growth > heapHeadroomBytes - liveBytes / 2, `${liveBytes} bytes grow by ${growth}`);
  }
});

test("HeapGrowthCalculator restores V8's default heap growth at once when the heap becomes very large", () => {
  const growth = new HeapGrowthCalculator();
  assert.notEqual(growth.update(14 * mb), undefined);
  assert.equal(growth.update(60 * mb), undefined, "it may be garbage yet");
  assert.equal(growth.update(100 * mb), 0, "garbage alone cannot be so much");
  assert.equal(growth.update(101 * mb), undefined, "it is not told twice");
});

test("HeapGrowthCalculator lets a heap double after it has stayed above the headroom for 60 samples", () => {
  const growth = new HeapGrowthCalculator();
  growth.update(14 * mb);
  const updates = Array.from({ length: 60 }, () => growth.update(50 * mb));
  assert.deepEqual(updates, [...new Array(59).fill(undefined), 100]);
});

test("HeapGrowthCalculator does not count uncollected garbage as live memory", () => {
  const growth = new HeapGrowthCalculator();
  const percent = growth.update(14 * mb);
  assert.notEqual(percent, undefined);
  for (const used of [20, 27, 33, 40, 44]) assert.equal(growth.update(used * mb), undefined);
});
