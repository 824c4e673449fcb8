/** Rates over time, and the predicted lag of a group. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { forecastLag, GroupOffsetTrends } from "./rates.ts";

const orders = { topic: "orders", partition: 0 };

test("a group's consumption rate is unknown during the first seconds of sampling, and after an offset reset", () => {
  const rates = new GroupOffsetTrends();
  rates.add(0, [{ ...orders, offset: 100, endOffset: 500 }]);
  rates.add(5000, [{ ...orders, offset: 200, endOffset: 550 }]);
  assert.equal(rates.of(orders), null);
  rates.add(10_000, [{ ...orders, offset: 300, endOffset: 600 }]);
  assert.deepEqual(rates.of(orders), { readPerSecond: 20, writtenPerSecond: 10, stillForMs: 0 });
  assert.deepEqual(rates.whole, rates.of(orders));
  assert.equal(rates.of({ topic: "orders", partition: 1 }), null);
  rates.add(12_000, [{ ...orders, offset: 0, endOffset: 600 }]);
  assert.equal(rates.of(orders), null);
});

test("a group's consumption rate covers only the last minutes", () => {
  const rates = new GroupOffsetTrends();
  rates.add(0, [{ ...orders, offset: 0, endOffset: 1000 }]);
  for (let seconds = 20; seconds <= 400; seconds++)
    rates.add(seconds * 1000, [{ ...orders, offset: 1000, endOffset: 1000 }]);
  assert.deepEqual(rates.of(orders), { readPerSecond: 0, writtenPerSecond: 0, stillForMs: 380_000 });
});

test("a group that reads its partitions one after the other is reported as catching up", () => {
  const rates = new GroupOffsetTrends();
  const offsets = [0, 0, 0, 0, 0, 0];
  const lagOf = () => offsets.reduce((lag, offset) => lag + 6600 - offset, 0);
  for (let seconds = 0; seconds <= 300; seconds++) {
    // Every 40 seconds it commits 500 records of the next partition.
    if (seconds % 40 === 39) {
      const next = Math.floor(seconds / 40) % 6;
      offsets[next] = (offsets[next] ?? 0) + 500;
    }
    const positions = offsets.map((offset, partition) => ({ topic: "orders", partition, offset, endOffset: 6600 }));
    rates.add(seconds * 1000, positions);
  }
  const outlook = forecastLag(lagOf(), 3_600_000, rates.whole);
  assert(outlook?.kind === "catches-up");
  const expectedMs = (lagOf() / (500 / 40)) * 1000;
  assert(Math.abs(outlook.inMs / expectedMs - 1) < 0.1, `${outlook.inMs} and ${expectedMs}`);
});

test("the lag forecast says whether and when a group catches up", () => {
  const of = (lag: number, readPerSecond: number, writtenPerSecond: number) =>
    forecastLag(lag, 60_000, { readPerSecond, writtenPerSecond, stillForMs: 7000 });
  assert.deepEqual(forecastLag(100, 2000, null), { kind: "keeps-up" });
  assert.equal(forecastLag(100, 60_000, null), null);
  assert.deepEqual(of(0, 0, 0), { kind: "caught-up" });
  assert.deepEqual(of(100, 30, 10), { kind: "catches-up", inMs: 5000 });
  assert.deepEqual(of(100, 10, 10), { kind: "keeps-up" });
  assert.deepEqual(of(100, 10, 30), { kind: "falls-behind" });
  assert.deepEqual(of(100, 0, 30), { kind: "stands-still", forMs: 7000 });
});
