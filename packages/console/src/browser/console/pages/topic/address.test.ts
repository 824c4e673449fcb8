/** The state of a view survives a round trip through its address. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatLogPosition, parseLogPosition, parsePartitionFilter, parseRecordLocation } from "./address.ts";

test("a log position survives a round trip through the topic page's URL", () => {
  const positions = [
    "start",
    "end",
    { time: 5 },
    { offset: 12 },
    { partition: 3, offset: 9_007_199_254_740_991 },
  ] as const;
  for (const position of positions) assert.deepEqual(parseLogPosition(formatLogPosition(position)), position);
  for (const text of [null, "", "nowhere", "time:", "offset:-1", "1:2:3"]) assert.equal(parseLogPosition(text), "end");
});

test("a record location and partitions are parsed from the topic page's URL, and invalid text is ignored", () => {
  assert.deepEqual(parseRecordLocation("3:12"), { partition: 3, offset: 12 });
  assert.equal(parseRecordLocation("time:12"), undefined);
  assert.deepEqual(parsePartitionFilter("0,12,x"), new Set([0, 12]));
  assert.equal(parsePartitionFilter(""), undefined);
});
