/** The limit for index pages in memory, and what a search reads. */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { OpenFileCache } from "../files/file-cache.ts";
import { IndexCache, type IndexPage } from "./index-cache.ts";
import { LogSegment } from "./segment.ts";

test("the index cache evicts the oldest page that was not used again", () => {
  const cache = new IndexCache({ bytesMax: 14_000 });
  const pages = new Map<number, IndexPage>();
  const add = (number: number): void => cache.add({ pages, number, bytes: Buffer.alloc(4096), isUsed: number === 0 });
  for (const number of [0, 1, 2, 2, 3]) add(number);
  assert.deepStrictEqual([...pages.keys()], [0, 2, 3]);
  for (const page of pages.values()) cache.remove(page);
  assert.strictEqual(cache.sizeInBytes, 0);
});

test("the pages of offset, time and transaction indexes share the cache's limit", () => {
  const { files } = createSimulation({ seed: 1 }).world("disk");
  const indexCache = new IndexCache({ bytesMax: 20_000 });
  const segment = new LogSegment(
    { fileCache: new OpenFileCache(files, { openFilesMax: 4 }), indexCache },
    {
      directory: "",
      baseOffset: 0,
      sizeInBytes: 0,
      indexEntries: 0,
      hasTransactionIndex: false,
      createdMs: 0,
      modifiedMs: 0,
      rollJitterMs: 0,
    },
  );
  const { offsetIndex, timeIndex, transactionIndex } = segment;
  for (let offset = 1; offset <= 3000; offset++) {
    offsetIndex.appendEntry(offset, offset);
    timeIndex.maybeAppend(offset, offset);
    transactionIndex.appendEntry({ producerId: 1, firstOffset: offset, lastOffset: offset, lastStableOffset: offset });
  }
  const searches = [
    (offset: number) => offsetIndex.lookup(offset),
    (offset: number) => timeIndex.lookup(offset)?.offset,
    (offset: number) => transactionIndex.entryOfMarker(offset)?.lastOffset,
  ];
  for (const search of searches) {
    for (let offset = 1; offset <= 3000; offset += 100) assert.strictEqual(search(offset), offset);
    assert(indexCache.sizeInBytes > 10_000 && indexCache.sizeInBytes <= 20_000, String(indexCache.sizeInBytes));
    for (const index of segment.indexes) index.unload();
    assert.strictEqual(indexCache.sizeInBytes, 0);
  }
});
