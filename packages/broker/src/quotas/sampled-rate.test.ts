/** Rates and throttle times as Apache Kafka 4.3.1 computes them, and invariants for random input. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { quotaBurstSeconds, SampledRate } from "./sampled-rate.ts";

test("a client may use ten seconds' worth of its quota in one burst, and is throttled for a larger burst", () => {
  const rate = new SampledRate();
  rate.record(10_000, 0);
  assert.equal(rate.overMs(1000, 0), 0);
  rate.record(500, 0);
  assert.equal(rate.overMs(1000, 0), 500);
  assert.equal(rate.overMs(1000, 499), 1);
  assert.equal(rate.overMs(1000, 500), 0);
  rate.record(1000, 10_500);
  assert.equal(rate.perSecond(10_500), 11_500 / 10.5);
});

test("quota usage older than eleven seconds no longer counts toward a client's rate", () => {
  const rate = new SampledRate();
  rate.record(100_000, 0);
  assert.equal(rate.perSecond(10_999), 100_000 / 10.999);
  assert.equal(rate.perSecond(11_000), 0);
});

/** A small seeded generator. */
function drawing(seed: number): (bound: number) => number {
  let state = seed;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

test("a client that obeys its throttle times never exceeds the quota plus the initial burst", () => {
  for (let seed = 1; seed <= 200; seed++) {
    const draw = drawing(seed);
    const rate = new SampledRate();
    const limit = 1000 + draw(100_000);
    const largest = 1 + draw(limit * 5);
    let [nowMs, sum] = [draw(1_000_000), 0];
    const beganMs = nowMs;
    while (nowMs - beganMs < 120_000) {
      const amount = 1 + draw(largest);
      rate.record(amount, nowMs);
      sum += amount;
      nowMs += rate.overMs(limit, nowMs) + draw(20);
    }
    // Samples are dropped as a whole, up to a tenth of the window too early.
    const valid = limit * (quotaBurstSeconds + (1.1 * (nowMs - beganMs)) / 1000) + largest;
    assert(sum <= valid, `seed ${seed}: ${sum} of ${valid}`);
  }
});
