/** When a gap in the offsets can be a missed deletion. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DeletionWatch, type DeletionWatchOptions, type ReaderPhase } from "./deletion-watch.ts";

function watchOf(retentionMs: number | undefined, options: Partial<DeletionWatchOptions> = {}, phase?: ReaderPhase) {
  const seen = { lookups: 0, warnings: 0 };
  const retentions = {
    async of() {
      seen.lookups++;
      return retentionMs;
    },
  };
  const logger = { warn: () => void seen.warnings++ };
  const watch = new DeletionWatch({ topic: "t", retentions, logger, losesAt: "retention", ...options }, phase);
  /** The log ends at 100. */
  const isLost = async (timeMs: number, nextOffset: number, hasGap = true, requestedMs = timeMs): Promise<boolean> => {
    watch.fetched({ requestedMs, arrivedMs: timeMs, nextOffset, lastStableOffset: 100, hasGap });
    return (await watch.check()) === true;
  };
  return { seen, isLost };
}

test("a quick load, and a reader without gaps, need no setting", async () => {
  const { seen, isLost } = watchOf(0);
  assert.deepEqual(
    [await isLost(5000, 10), await isLost(5500, 20), await isLost(9e9, 100, false)],
    [false, false, false],
  );
  assert.equal(seen.lookups, 0);
});

test("a load that takes longer than deletions are kept starts again once, and then warns once", async () => {
  for (const isRepeated of [false, true]) {
    const { seen, isLost } = watchOf(5000, { isRepeated });
    assert.deepEqual(
      [await isLost(0, 10), await isLost(5000, 20), await isLost(5001, 30)],
      [false, false, !isRepeated],
    );
    await isLost(6000, 40);
    assert.equal(seen.warnings, Number(isRepeated));
  }
});

test("an interrupted load continues while the deletions since its start are kept", async () => {
  const resumed = () => watchOf(5000, { losesAt: "any gap" }, { name: "loading", sinceMs: 0 });
  assert.deepEqual([await resumed().isLost(4000, 50), await resumed().isLost(6000, 50)], [false, true]);
});

test("a response that was read after a pause counts from its request", async () => {
  const { isLost } = watchOf(5000);
  assert.deepEqual([await isLost(9000, 100, false, 0), await isLost(9001, 100)], [false, true]);
});

test("without the setting, a load assumes a day, and a reader that has had all records starts again", async () => {
  const { isLost } = watchOf(undefined);
  assert.deepEqual([await isLost(0, 10), await isLost(60_000, 100), await isLost(62_000, 100)], [false, false, true]);
});
