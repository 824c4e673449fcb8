/** Which time releases final results when all partitions are idle. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { resolveWatermarkSettings, type WatermarkOptions } from "../graph/watermark-settings.ts";
import { timeOfIdleSources } from "./idle-time.ts";

test("a jump closes no window of an idle partition before the clock has reached it", () => {
  const [watermarkMs, jumpMs] = [1000, 300_000];
  const source = { watermarkMs, isIdle: true, unconfirmed: { jumpMs, highestMs: jumpMs, writers: undefined } };
  const timeAt = (nowMs: number, options: WatermarkOptions = {}): number =>
    timeOfIdleSources([source], resolveWatermarkSettings(options) ?? assert.fail(), nowMs);
  assert.equal(timeAt(10_000), watermarkMs);
  assert.equal(timeAt(jumpMs), jumpMs);
  assert.equal(timeAt(10_000, { maxAheadMs: 3_600_000 }), jumpMs);
});
