/** A stable sort of strings is the reference. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { MemoryFile } from "../../../testing/memory-file.ts";
import { compareKeys } from "../sort-keys.ts";
import { bulkLoad, EntrySorter, type SortedEntries } from "./entry-sorter.ts";

const { random } = createSimulation({ seed: 1 }).world("sorter");

function sort(items: readonly (readonly [key: string, text: string])[], file: MemoryFile | undefined): SortedEntries {
  const sorter = new EntrySorter(() => file);
  for (const [tag, [key, text]] of items.entries()) {
    sorter.add(key, [text], tag);
    if (sorter.isFull) Array.from(sorter.spill());
  }
  for (const work = sorter.finish(); ;) {
    const { done, value } = work.next();
    if (done) return value;
  }
}

for (const place of ["a file", "memory"])
  test(`runs in ${place} are merged stably, also with empty, long and equal keys and large values`, (context) => {
    context.mock.property(bulkLoad, "sliceBytes", 60_000);
    const items = Array.from({ length: 2000 }, (_, at) => {
      const end = Array.from({ length: random.integer(7) }, () => "\0a\xff"[random.integer(3)]).join("");
      const length = at % 700 === 1 ? 30_000 : 252 * random.integer(2);
      return ["k".repeat(length) + end, "v".repeat(at % 500 === 0 ? 40_000 : at % 9)] as const;
    });
    const sorted = sort(items, place === "a file" ? new MemoryFile() : undefined);
    const found: unknown[] = [];
    for (; sorted.entry !== undefined; sorted.advance())
      found.push([sorted.entry.key, sorted.entry.value[0], sorted.tag]);
    const expected = items.map(([key, text], tag) => [key, text, tag] as const);
    assert.deepEqual(
      found,
      expected.sort(([one], [other]) => compareKeys(one, other)),
    );
    assert.equal(sorted.passedShare, 1);
  });

test("a sort spills each byte once, and merges with less than 40 KB of memory for each run", (context) => {
  context.mock.property(bulkLoad, "sliceBytes", 200_000);
  for (const runs of [2, 20]) {
    const file = new MemoryFile();
    const items = Array.from({ length: 200 * runs }, () => [`${random.integer(1e9)}`, "v".repeat(1000)] as const);
    for (const sorted = sort(items, file); sorted.entry !== undefined;) sorted.advance();
    assert(file.size > 1000 * items.length && file.size < 1030 * items.length, `${file.size} bytes`);
    const memory = [...file.readInto].reduce((sum, { byteLength }) => sum + byteLength, 0);
    assert(memory < 40_000 * (runs + 1), `${memory} bytes for ${runs} runs`);
  }
});

test("a merge of large values keeps only those of the current entries in memory", (context) => {
  context.mock.property(bulkLoad, "sliceBytes", 200_000);
  const file = new MemoryFile();
  const items = Array.from({ length: 40 }, (_, at) => [`${(at * 7) % 40}`, `${at}`.padEnd(100_000)] as const);
  const sorted = sort(items, file);
  const memory = [...file.readInto].reduce((sum, { byteLength }) => sum + byteLength, 0);
  assert(memory < 20 * 20_000 + 110_000, `${memory} bytes for 20 runs`);
  for (; sorted.entry !== undefined; sorted.advance())
    assert.deepEqual([sorted.entry.key, sorted.entry.value[0]], items[sorted.tag]);
  assert.equal(sorted.passedShare, 1);
});

test("sorters that take turns share one buffer", (context) => {
  context.mock.property(bulkLoad, "sliceBytes", 200_000);
  const allocated = context.mock.method(Buffer, "allocUnsafeSlow");
  for (let count = 0; count < 20; count++) {
    const sorter = new EntrySorter(() => new MemoryFile());
    while (!sorter.isFull) sorter.add(`${random.integer(1e9)}`, ["v".repeat(1000)], 0);
    Array.from(sorter.spill());
  }
  const large = allocated.mock.calls.filter(({ arguments: [size] }) => size >= bulkLoad.sliceBytes);
  assert(large.length <= 1, `${large.length} buffers`);
});
