/** The estimate of the time that long work still needs. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { TimeLeft } from "./time-left.ts";

test("the time left follows the rate of the last minute, and is unknown unless the work has become less", () => {
  const time = new TimeLeft();
  assert.equal(time.estimate(1000, 0), undefined);
  assert.equal(time.estimate(1000, 1000), undefined);
  assert.equal(time.estimate(800, 2000), 8);
  assert.equal(time.estimate(700, 62_000), 420);
  assert.equal(time.estimate(900, 63_000), undefined);
  assert.equal(time.estimate(0, 64_000), undefined);
});
