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
  for (const work = sorter.finish(); ; ) {
    const { done, value } = work.next();
    if (done) return value;
  }
}

for (const place of ["a file", "memory"])
  test(`runs in ${place} are merged stably, also with empty, long and equal keys and large values`, (context) => {
    context.mock.property(bulkLoad, "sliceBytes", 60_000);
    const items = Array.from({ length: 2000 }, (_, at) => {
      const end = Array.from({ length: random.integer(7) }, () => "\0a\xff"[random.integer(3)]).join("");
      return ["k".repeat(252 * random.integer(2)) + end, "v".repeat(at % 500 === 0 ? 40_000 : at % 9)] as const;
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
    for (const sorted = sort(items, file); sorted.entry !== undefined; ) sorted.advance();
    assert(file.size > 1000 * items.length && file.size < 1030 * items.length, `${file.size} bytes`);
    const memory = [...file.readInto].reduce((sum, { byteLength }) => sum + byteLength, 0);
    assert(memory < 40_000 * (runs + 1), `${memory} bytes for ${runs} runs`);
  }
});
