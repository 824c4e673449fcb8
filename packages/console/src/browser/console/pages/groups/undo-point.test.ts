/** The offsets to which an undo returns after several resets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type CompletedOffsetReset, recordReset } from "./undo-point.ts";

const change = (partition: number, current: number | null, offset: number) => ({
  topic: "a",
  partition,
  current,
  offset,
});
const targetsOf = ({ offsets }: CompletedOffsetReset) => offsets.map(({ partition, before }) => [partition, before]);
const first = recordReset(undefined, [change(0, 500, 0), change(1, null, 0)], 0);

test("an undo after two resets returns to the offsets before the first one", () => {
  const second = recordReset(first, [change(1, 0, 9), change(2, 7, 0)], 1000);
  assert.deepEqual(targetsOf(second), [
    [0, 500],
    [1, null],
    [2, 7],
  ]);
});

test("a reset stands alone if the group has read on, if it is about other partitions, or if it comes much later", () => {
  assert.deepEqual(targetsOf(recordReset(first, [change(0, 80, 0)], 1000)), [[0, 80]]);
  assert.deepEqual(targetsOf(recordReset(first, [change(2, 7, 0)], 1000)), [[2, 7]]);
  assert.deepEqual(targetsOf(recordReset(first, [change(0, 0, 9)], 86_400_000)), [[0, 0]]);
});
