/** The count matches what a consumer reads, for random logs with transactions, compaction and deleted records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compression } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { FakePartition, FakeReader } from "../testing/fake-log.ts";
import { arbitraryLogEvent } from "../testing/log-steps.ts";
import { countRecordsBetween } from "./count-consumable-records.ts";

test("the console counts a group's lag in consumable records, and says when the count is only an upper bound", async () => {
  const offset = fc.nat(80);
  const log = fc.array(arbitraryLogEvent, { maxLength: 15, size: "max" });
  await fc.assert(
    fc.property(log, offset, offset, offset, fc.integer({ min: 1, max: 600 }), async (steps, start, a, b, size) => {
      const partition = new FakePartition(0, steps);
      partition.grow(steps.length);
      partition.start = Math.min(start, partition.end);
      const [from, to] = [Math.min(a, b), Math.min(Math.max(a, b), partition.highWatermark)];
      const { records, isExact } = await countRecordsBetween(new FakeReader([partition], size, false), 0, {
        from,
        to,
      });
      const readable = partition.readable.filter((record) => record.offset >= from && record.offset < to).length;
      if (isExact) assert.equal(records, readable);
      else assert(records >= readable);
      assert.equal(isExact, to <= Math.max(from, partition.end));
    }),
    { numRuns: 500 },
  );
});

test("the console's lag count falls back to offset differences once it has read its byte limit", async () => {
  const batch = { producerId: 0, compression: compression.NONE, leavesHeader: false };
  const compacted = { ...batch, records: [0, 1, 2, 3].map((timestamp) => ({ timestamp, isCompacted: timestamp > 0 })) };
  const partition = new FakePartition(0, [compacted, compacted, compacted]);
  partition.grow(3);
  const count = (bytesMax: number) =>
    countRecordsBetween(new FakeReader([partition], 1, false), 0, { from: 0, to: 12, bytesMax });
  assert.deepEqual(await count(1), { records: 1 + 8, isExact: false });
  assert.deepEqual(await count(1000), { records: 3, isExact: true });
});
