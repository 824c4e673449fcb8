/** The positions of sources, as they are replayed from `connect-offsets`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SourceOffsetStore } from "./offsets.ts";

const partition = { topic: "orders", partition: 0 };
const ownKey = JSON.stringify(["shop", partition]);
const otherKey = JSON.stringify(["shop", { partition: 0, topic: "orders" }]);

test("an offset remains if a key with another order of its names was reset, whichever is replayed first", () => {
  const offsets = new SourceOffsetStore();
  offsets.replay(ownKey, '{"offset":7}');
  offsets.replay(otherKey, '{"offset":3}');
  offsets.replay(otherKey, undefined);
  assert.deepEqual(offsets.of("shop"), [{ partition, offset: { offset: 7 } }]);
  assert.equal(offsets.record("shop", partition, {}).key, ownKey);
});

test("a reset deletes all keys of a source partition", () => {
  const offsets = new SourceOffsetStore();
  for (const key of [ownKey, otherKey]) offsets.replay(key, '{"offset":7}');
  for (const { key } of offsets.replacingRecords("shop", partition, undefined)) offsets.replay(key, undefined);
  assert.deepEqual(offsets.of("shop"), []);
});

test("a running source gets its latest offsets while the topic is replayed again", async () => {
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
