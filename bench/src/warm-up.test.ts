/** When a warm-up ends. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isWarm } from "./warm-up.ts";

const stepsOf = (costs: number[]): number => costs.findIndex((_, index) => isWarm(costs.slice(0, index + 1))) + 1;

test("a warm-up ends after two steps without a fall, and continues after one slow step or a slow fall", () => {
  assert.equal(stepsOf([1, 1, 1, 1]), 3);
  assert.equal(stepsOf([1.5, 1.6, 1.1, 0.6, 0.62, 0.59, 0.6]), 6);
  assert.equal(stepsOf([1, 0.96, 0.92, 0.88, 0.87, 0.87, 0.87]), 6);
});
