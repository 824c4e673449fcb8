/** The progress of a snapshot whose estimates are right, too high and too low. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { type SnapshotCounts, SnapshotMeter, snapshotTimeLeftMs } from "./snapshot-meter.ts";

test("a snapshot's time left follows its speed and the rows of its unfinished tables, or is unknown", () => {
  let counts: SnapshotCounts | undefined;
  const context = {
    clock: { nowMs: () => 0 } as Clock,
    reportSnapshot: (reported: SnapshotCounts | undefined) => {
      counts = reported;
    },
  };
  const stateAt = (nowMs: number) =>
    counts && [counts.tablesDone, counts.rows, counts.rowsLeft, snapshotTimeLeftMs(counts, nowMs)];
  {
    using meter = new SnapshotMeter(context, new Map(Object.entries({ a: 300, b: 100 })));
    assert.deepEqual(stateAt(2000), [0, 0, 400, undefined]);
    meter.add("a", 100);
    assert.deepEqual(stateAt(10), [0, 100, 300, undefined]);
    assert.deepEqual(stateAt(2000), [0, 100, 300, 6000]);
    meter.finish("a");
    assert.deepEqual(stateAt(2000), [1, 100, 100, 2000]);
    meter.expect("b", 50);
    assert.deepEqual(stateAt(2000), [1, 100, 50, 1000]);
    meter.add("b", 70);
    assert.deepEqual(stateAt(2000), [1, 170, 0, undefined]);
  }
  assert.equal(counts, undefined);
});
