/** Offsets of groups are translated exactly within runs, and never beyond a record that was not read. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { OffsetSyncStore } from "./offset-syncs.ts";

test("translated group offsets skip no record, and repeat no record within a contiguous range", async () => {
  const steps = fc.array(fc.record({ gap: fc.nat(2), markers: fc.nat(2), length: fc.integer({ min: 1, max: 4 }) }), {
    minLength: 1,
    maxLength: 20,
    size: "max",
  });
  await fc.assert(
    fc.property(steps, fc.boolean(), (runs, hasSince) => {
      const syncs = new OffsetSyncStore();
      /** The offsets of each record in both clusters. */
      const records: { readonly up: number; readonly down: number }[] = [];
      let [up, down] = [0, 0];
      for (const { gap, markers, length } of runs) {
        up += gap;
        down += markers;
        const since = up;
        for (let index = 0; index < length; index++) records.push({ up: up++, down: down++ });
        syncs.add({
          topic: "t",
          partition: 0,
          upstream: up - 1,
          downstream: down - 1,
          since: hasSince ? since : up - 1,
        });
      }
      for (let offset = 0; offset <= up + 2; offset++) {
        const translated = syncs.translate({ topic: "t", partition: 0 }, offset);
        const next = records.find((record) => record.up >= offset);
        // Otherwise a group would go back although nothing is lost.
        assert.ok((syncs.firstUnread({ topic: "t", partition: 0 }, offset) ?? -1) >= (next?.down ?? down));
        if (translated === undefined) continue;
        if (next !== undefined) assert.ok(translated <= next.down);
        const again = records.filter((record) => record.up < offset && record.down >= translated);
        if (hasSince) assert.deepEqual(again, []);
      }
    }),
  );
});

/** Runs of ten records, each followed by a transaction marker in the target. */
function withRuns(syncs: OffsetSyncStore, count: number): OffsetSyncStore {
  for (let run = 0; run < count; run++)
    syncs.add({ topic: "t", partition: 0, since: run * 10, upstream: run * 10 + 9, downstream: run * 11 + 9 });
  return syncs;
}

test("an offset far behind the mirror's position is translated exactly", () => {
  assert.equal(withRuns(new OffsetSyncStore(), 20_000).translate({ topic: "t", partition: 0 }, 70_155), 7015 * 11 + 5);
});

test("the mirror's offset translation skips no record and repeats few, even beyond its limit of stored offset syncs", () => {
  const syncs = withRuns(new OffsetSyncStore(1000), 20_000);
  for (let offset = 0; offset < 200_000; offset += 777) {
    const repeated = offset + Math.floor(offset / 10) - (syncs.translate({ topic: "t", partition: 0 }, offset) ?? -1e9);
    assert.ok(repeated >= 0 && repeated < 1000, `${repeated} records are repeated at ${offset}`);
  }
});

test("offset syncs of a deleted topic are not used for a recreated topic, in either cluster", () => {
  const syncs = new OffsetSyncStore();
  const synced = { topic: "t", partition: 0, topicId: "a", targetTopicId: "b" };
  syncs.add({ ...synced, since: 0, upstream: 4, downstream: 4 });
  assert.equal(syncs.translate({ ...synced, topicId: "c" }, 3), undefined);
  assert.equal(syncs.translate({ ...synced, targetTopicId: "c" }, 3), undefined);
  syncs.add({ ...synced, topicId: "c", since: 0, upstream: 7, downstream: 13 });
  assert.equal(syncs.translate({ ...synced, topicId: "c" }, 3), 9);
});

test("offset syncs of records that are copied again replace the earlier ones, also if their offsets are higher", () => {
  const synced = { topic: "t", partition: 0 };
  const syncs = withRuns(new OffsetSyncStore(), 10);
  // The target has lost all from the source's offset 25 on, and gets it again without markers.
  syncs.add({ ...synced, since: 25, upstream: 124, downstream: 126 });
  assert.deepEqual(
    [15, 24, 25, 95].map((offset) => syncs.translate(synced, offset)),
    [16, 26, 27, 97],
  );
});
