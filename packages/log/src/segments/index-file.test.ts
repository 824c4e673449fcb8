/** Index entries on disk and in the tail: a full disk, and reads during changes. */
import assert from "node:assert";
import { test } from "node:test";
import type { File, FileSystem } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { OpenFileCache } from "../files/file-cache.ts";
import { IndexCache } from "./index-cache.ts";
import { IndexFile } from "./index-file.ts";

const newIndex = (cache: OpenFileCache, count?: number): IndexFile =>
  new IndexFile(cache.file("", "index"), new IndexCache({ bytesMax: 10_000 }), 4, count);

function open() {
  const simulation = createSimulation({ seed: 1 });
  const cache = new OpenFileCache(simulation.world("disk").files, { openFilesMax: 4 });
  return { simulation, cache, index: newIndex(cache, 0) };
}

function add(index: IndexFile, value: number): void {
  index.append((buffer, at) => buffer.writeInt32BE(value, at));
}

function entries(index: IndexFile): number[] {
  return Array.from({ length: index.count }, (_, at) =>
    index.entryAt(at, (buffer, start) => buffer.readInt32BE(start)),
  );
}

function numbers(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, at) => from + at);
}

test("index entries are buffered on a full disk and written when there is space", () => {
  const { simulation, cache, index } = open();
  const full = simulation.files("disk").fail({ operations: ["write"], code: "ENOSPC" });
  for (const value of numbers(0, 1000)) add(index, value);
  assert(full.hits > 1);
  assert.deepStrictEqual(entries(index), numbers(0, 1000));
  full.remove();
  for (const value of numbers(1000, 1100)) add(index, value);
  assert.deepStrictEqual(entries(index), numbers(0, 1100));
  index.persistNow();
  assert.deepStrictEqual(entries(newIndex(cache)), numbers(0, 1100));
});

test("an index write error other than a full disk is reported", () => {
  const { simulation, index } = open();
  simulation.files("disk").fail({ operations: ["write"] });
  assert.throws(
    () => {
      for (const value of numbers(0, 1000)) add(index, value);
    },
    { code: "EIO" },
  );
});

test("an index read is discarded if the index was truncated and rewritten to the same length meanwhile", () => {
  const simulation = createSimulation({ seed: 1 });
  const { files } = simulation.world("disk");
  let report = (): void => {};
  // Reads in the thread pool get their data at once, but call back later.
  const lateFiles: FileSystem = Object.create(files, {
    openNow: {
      value: (path: string, mode: "write"): File => {
        const file = files.openNow(path, mode);
        const read: File["read"] = (target, position, done) => {
          const bytesRead = file.readNow(target, position);
          report = () => done(undefined, bytesRead);
        };
        return Object.create(file, {
          read: { value: read },
          readNow: { value: file.readNow.bind(file) },
          writeNow: { value: file.writeNow.bind(file) },
          sizeNow: { value: file.sizeNow.bind(file) },
          truncateNow: { value: file.truncateNow.bind(file) },
        });
      },
    },
  });
  const index = newIndex(new OpenFileCache(lateFiles, { openFilesMax: 4 }), 0);
  for (const value of numbers(0, 10)) add(index, value);
  index.persistNow();
  index.search(
    () => entries(index),
    () => {},
  );
  index.truncateNow(5);
  for (const value of numbers(100, 105)) add(index, value);
  index.persistNow();
  report();
  assert.deepStrictEqual(entries(index), [...numbers(0, 5), ...numbers(100, 105)]);
});

test("a reset index and its file contain only the entries added afterwards", () => {
  for (const count of [0, 3, 20]) {
    const { cache, index } = open();
    for (const value of numbers(0, 10)) add(index, value);
    index.persistNow();
    index.restart();
    assert.strictEqual(index.count, 0);
    for (const value of numbers(50, 50 + count)) add(index, value);
    index.persistNow();
    assert.deepStrictEqual(entries(index), numbers(50, 50 + count));
    assert.deepStrictEqual(entries(newIndex(cache)), numbers(50, 50 + count));
  }
});

const below = (index: IndexFile, value: number): number =>
  index.partitionPoint((buffer, at) => buffer.readInt32BE(at) < value);

test("a search finds each entry while the index grows and its pages are evicted", async () => {
  const { simulation, index } = open();
  for (const value of numbers(0, 9000)) {
    add(index, value);
    if (value % 97 !== 0) continue;
    for (const sought of [0, value >> 1, value, value + 1]) {
      assert.strictEqual(
        await simulation.settle(
          index.find(() => below(index, sought)),
          { eventsMax: 1000 },
        ),
        sought,
      );
      assert.strictEqual(below(index, sought >> 1), sought >> 1);
    }
  }
});

test("a search uses the remaining entries of an index that another program has truncated", () => {
  for (const left of [0, 700, 1024, 4990]) {
    const { index } = open();
    for (const value of numbers(0, 5000)) add(index, value);
    index.persistNow();
    index.file.now().truncateNow(left * 4 + 1);
    assert.deepStrictEqual([below(index, 4999), below(index, 300)], [left, Math.min(left, 300)]);
  }
});

test("a search for a recent entry reads at most two pages, whatever the size of the index", () => {
  for (const count of [10_000, 100_000]) {
    const { simulation, cache, index } = open();
    for (const value of numbers(0, count)) add(index, value);
    index.persistNow();
    simulation.startCounting();
    assert.strictEqual(below(newIndex(cache, count), count - 900), count - 900);
    const { fileBytesRead } = simulation.costs("disk");
    assert(fileBytesRead > 0 && fileBytesRead <= 8192, `${fileBytesRead} bytes for ${count} entries`);
  }
});
