/** SELECTs load a block once, within one limit for all stores. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import { blockCache } from "./block-cache.ts";
import { LsmStore } from "./lsm-store.ts";

const keyOf = (index: number): string => `\x01k${10_000 + index}`;
const rowCount = 1000;

/** It has about 60 blocks. */
function openStore(t: TestContext) {
  const rows = new InMemoryStoreRows(() => 1);
  const store = new LsmStore({ rows, writeChange(): void {} });
  const fill = (letter: string): void => {
    for (let index = 0; index < rowCount; index++) store.put(keyOf(index), [letter.repeat(480)]);
    store.save();
  };
  fill("a");
  const { mock } = t.mock.method(rows, "get");
  t.after(() => store.dropCachedBlocks());
  /** Returns the first letters of the rows, and the blocks that it has loaded. */
  const select = (count = rowCount, from: Pick<LsmStore, "take"> = store) => {
    const [before, letters] = [mock.callCount(), new Set<string>()];
    for (let index = 0; index < count; index += 10)
      for (const [, [text]] of from.take([keyOf(index), keyOf(index + 10)], false, 20).entries)
        letters.add(String(text).charAt(0));
    store.save();
    return { letters: [...letters].join(""), loads: mock.callCount() - before };
  };
  return { store, fill, select };
}

/** Other tests of the process have left blocks, which the first admission evicts. */
function limitCache(t: TestContext, bytesMax: number): void {
  const before = blockCache.bytesMax;
  blockCache.bytesMax = bytesMax;
  t.after(() => {
    blockCache.bytesMax = before;
  });
}

test("a second SELECT loads no block, and one after a merge has the new rows", (t) => {
  limitCache(t, Number.POSITIVE_INFINITY);
  const [{ store, fill, select }, others] = [openStore(t), blockCache.bytes];
  assert.equal([...store.scan("\x01")].length, rowCount);
  store.save();
  assert.equal(blockCache.bytes, others, "a writer's scan adds nothing");
  assert(select().loads > 50);
  assert.deepEqual(select(), { letters: "a", loads: 0 });
  const frozen = store.freeze();
  for (const letter of "bcdefg") fill(letter);
  assert.deepEqual([select().letters, select(rowCount, frozen)], ["g", { letters: "a", loads: 0 }]);
  const withFrozen = blockCache.bytes;
  store.thaw();
  assert(blockCache.bytes < withFrozen - 400_000, "deleted blocks leave the cache");
  store.dropCachedBlocks();
  assert.equal(blockCache.bytes, others);
});

test("all stores share one limit, and the scan of one leaves the frequent blocks of another", (t) => {
  limitCache(t, 200_000);
  const [frequent, scanned] = [openStore(t), openStore(t)];
  for (let round = 0; round < 1000 && frequent.select(50).loads > 0; round++);
  for (let round = 0; round < 10; round++) {
    assert.equal(scanned.select().letters, "a");
    assert(blockCache.bytes <= 200_000, `${blockCache.bytes} bytes`);
    assert.equal(frequent.select(50).loads, 0);
  }
});
