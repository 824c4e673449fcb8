/** Quantiles compared with the recorded durations. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DurationHistogram } from "./duration-histogram.ts";

test("the duration histogram's quantiles are accurate to 6%, from microseconds to minutes", () => {
  for (const unit of [0.001, 0.02, 1, 100, 2000]) {
    const durations = new DurationHistogram();
    for (let step = 1; step <= 1000; step++) durations.add(step * unit);
    const [median = 0, late = 0] = durations.quantiles([0.5, 0.999], 0);
    for (const [reported, exact] of [
      [median, 500 * unit],
      [late, 999 * unit],
    ] as const)
      assert.ok(Math.abs(reported - exact) <= 0.06 * exact + 0.001, `${reported} for ${exact}`);
  }
});

test("the duration histogram drops old samples after two scrapes that are a minute apart", () => {
  const durations = new DurationHistogram();
  durations.add(5000);
  const medianAt = (nowMs: number) => durations.quantiles([0.5], nowMs)[0] ?? -1;
  assert.ok(medianAt(60_000) > 4000);
  assert.ok(medianAt(100_000) > 4000);
  assert.ok(medianAt(120_000) > 4000);
  assert.equal(medianAt(180_000), 0);
});

test("the duration histogram clamps durations that are outside its range", () => {
  const durations = new DurationHistogram();
  durations.add(-1);
  durations.add(Number.POSITIVE_INFINITY);
  const [least = -1, most = -1] = durations.quantiles([0.5, 1], 0);
  assert.equal(least, 0);
  assert.ok(most > 1_800_000);
});
