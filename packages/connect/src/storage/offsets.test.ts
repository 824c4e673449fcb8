/** The positions of sources, as they are replayed from `connect-offsets`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SourceOffsetStore } from "./offsets.ts";

const partition = { topic: "orders", partition: 0 };
const ownKey = JSON.stringify(["shop", partition]);
const otherKey = JSON.stringify(["shop", { partition: 0, topic: "orders" }]);

test("a source offset survives a tombstone whose JSON key has the same fields in another order", () => {
  const offsets = new SourceOffsetStore();
  offsets.replay(ownKey, '{"offset":7}');
  offsets.replay(otherKey, '{"offset":3}');
  offsets.replay(otherKey, undefined);
  assert.deepEqual(offsets.of("shop"), [{ partition, offset: { offset: 7 } }]);
  assert.ok(offsets.recordsForAllKeys("shop", partition, {}).some(({ key }) => key === ownKey));
});

test("resetting a source offset deletes its records in connect-offsets for every field order of the JSON key", () => {
  const offsets = new SourceOffsetStore();
  for (const key of [ownKey, otherKey]) offsets.replay(key, '{"offset":7}');
  for (const { key } of offsets.recordsForAllKeys("shop", partition, undefined)) offsets.replay(key, undefined);
  assert.deepEqual(offsets.of("shop"), []);
});

test("a running source keeps its latest offset while the worker rereads connect-offsets from the start", async () => {
  const offsets = new SourceOffsetStore();
  offsets.replay(ownKey, '{"offset":7}');
  const replayed = Promise.withResolvers<void>();
  offsets.clear(replayed.promise);
  offsets.replay(ownKey, '{"offset":3}');
  assert.deepEqual(offsets.get("shop", partition), { offset: 7 });
  offsets.replay(ownKey, '{"offset":8}');
  replayed.resolve();
  await replayed.promise;
  assert.deepEqual(offsets.get("shop", partition), { offset: 8 });
});

test("a source offset replaces the previous one of its partition in connect-offsets, even with an earlier timestamp", () => {
  const offsets = new SourceOffsetStore();
  offsets.replay(ownKey, '{"offset":3}', 0, 2000);
  offsets.replay(ownKey, '{"offset":7}', 1, 3000);
  offsets.replay(ownKey, '{"offset":8}', 1, 1000);
  assert.deepEqual(offsets.get("shop", partition), { offset: 8 });
});

test("a tombstone deletes the older copies of its key in other partitions of connect-offsets, in any replay order", () => {
  const records = [
    [ownKey, '{"offset":3}', 0, 1000],
    [ownKey, undefined, 1, 2000],
  ] as const;
  for (const order of [records, records.toReversed()]) {
    const offsets = new SourceOffsetStore();
    for (const [key, text, at, timestampMs] of order) offsets.replay(key, text, at, timestampMs);
    assert.deepEqual([offsets.get("shop", partition), offsets.of("shop")], [undefined, []]);
    // The clock of this worker is behind.
    for (const record of offsets.recordsForAllKeys("shop", partition, { offset: 1 }))
      offsets.replay(record.key, JSON.stringify(record.value), record.partition, 500);
    assert.deepEqual(offsets.get("shop", partition), { offset: 1 });
  }
});

test("the offset store forgets an old tombstone, unless it deletes a copy of its key in another partition", () => {
  const offsets = new SourceOffsetStore();
  const partitionsOf = () => offsets.recordsForAllKeys("shop", partition, {}).map((record) => record.partition);
  offsets.replay(ownKey, '{"offset":3}', 0, 1000);
  offsets.replay(ownKey, undefined, 1, 2000);
  offsets.forgetTombstones(3000);
  assert.deepEqual([offsets.get("shop", partition), partitionsOf()], [undefined, [0, 1]]);
  offsets.replay(ownKey, undefined, 0, 4000);
  offsets.forgetTombstones(3000);
  assert.deepEqual(partitionsOf(), [1, 0]);
  offsets.forgetTombstones(5000);
  assert.deepEqual(partitionsOf(), [undefined]);
});

test("a second replay notifies only the connectors whose last offsets are lost", async () => {
  const keyOf = (connector: string): string => JSON.stringify([connector, {}]);
  const replays: [timestamps: Record<string, number>, expected: string[], isRecreated?: boolean][] = [
    [{ first: 10, second: 20 }, []],
    [{ first: 10, second: 30 }, []],
    [{ first: 10, second: 15 }, ["second"]],
    [{ first: 10 }, ["second"]],
    [{}, ["first", "second"]],
    [{ first: 30 }, [], true],
  ];
  for (const [timestamps, expected, isRecreated] of replays) {
    const offsets = new SourceOffsetStore();
    const notified: string[] = [];
    for (const [connector, timestampMs] of Object.entries({ first: 10, second: 20 })) {
      offsets.replay(keyOf(connector), "{}", 0, timestampMs);
      offsets.onRollback(connector, () => notified.push(connector));
    }
    const replayed = Promise.resolve();
    offsets.clear(replayed, isRecreated);
    for (const [connector, timestampMs] of Object.entries(timestamps))
      offsets.replay(keyOf(connector), "{}", 0, timestampMs);
    await replayed;
    assert.deepEqual(notified, expected);
  }
});
