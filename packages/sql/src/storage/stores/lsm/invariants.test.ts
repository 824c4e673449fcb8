/** Each assertion of the store fires for a wrong caller or for damaged rows. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import { type Block, BlockBuilder } from "./block.ts";
import { Entry } from "./entry.ts";
import { lastBound } from "./layer.ts";
import { LsmRows, rowKinds } from "./lsm-rows.ts";
import { LsmStore } from "./lsm-store.ts";
import { mergeRuns } from "./merge.ts";
import { Run, type RunContent } from "./run.ts";

const createStorage = () => ({ rows: new InMemoryStoreRows(() => 1), writeChange(): void {} });
const keyOf = (index: number): string => `\x01k${1000 + index}`;

function blockOf(...keys: string[]): Block {
  const blocks: Block[] = [];
  const builder = new BlockBuilder((block) => blocks.push(block));
  for (const key of keys) builder.add(new Entry().setKey(key));
  builder.finish();
  return blocks[0] as Block;
}

/** It has a run of several blocks, and three rows in its journal. */
function createFlushedStore() {
  const storage = createStorage();
  const store = new LsmStore(storage);
  for (let index = 0; index < 502; index++) {
    store.put(keyOf(index), ["x".repeat(100)]);
    if (index >= 499) store.save();
  }
  const rows = new LsmRows(storage);
  const [run] = Run.readAll(rows);
  const readAll = (): number => [...new LsmStore(storage).scan("\x01")].length;
  assert.equal(readAll(), 502);
  return { rows, content: run?.content as RunContent, readAll };
}

test("a block fails an assertion if a key descends or repeats", () => {
  assert.equal(blockOf("a", "ab", "b").count, 3);
  for (const key of ["a", "b"]) assert.throws(() => blockOf("b", key), /keys of a block must ascend/);
});

test("a merge fails an assertion if the blocks of its run overlap", () => {
  const large = (key: string): Block => blockOf(key.padEnd(5000));
  const merge = (...blocks: Block[]) => [
    ...mergeRuns({ blocks, runs: [], isWhole: false, bound: lastBound }, new LsmRows(createStorage())),
  ];
  merge(large("a"), large("b"));
  assert.throws(() => merge(large("b"), large("a")), /blocks of a run must ascend/);
});

test("a run fails an assertion if it lacks the id of a block, or has keys beyond its shard", () => {
  const { rows, content } = createFlushedStore();
  assert.throws(() => new Run(rows, { ...content, blockIds: content.blockIds.slice(1) }, []), /a block for each/);
  assert.throws(() => new Run(rows, { ...content, bound: keyOf(0) }, []), /within its shard/);
});

const damages: Readonly<Record<string, (rows: LsmRows, blockIds: readonly number[]) => unknown>> = {
  "a block is missing": (rows, blockIds) => rows.remove(rowKinds.block, blockIds.slice(1, 2)),
  "a block is that of another id": (rows, [first = 0, second]) =>
    rows.add(rowKinds.block, rows.readBlock(first).bytes, second),
  "the last part of a run is missing": (rows) => rows.add(rowKinds.run, Buffer.of(1, 0)),
  "a row of the journal is missing": (rows) => rows.remove(rowKinds.journal, [1]),
};

for (const [name, damage] of Object.entries(damages))
  test(`a store fails with the remedy if ${name}`, () => {
    const { rows, content, readAll } = createFlushedStore();
    damage(rows, content.blockIds);
    assert.throws(readAll, /REFRESH the view/);
  });
