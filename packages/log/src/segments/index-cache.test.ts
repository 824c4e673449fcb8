/**
 * The limit for indexes in memory: the least recently used one is dropped, empty ones are not listed, and the total
 * size is not recomputed from all of them.
 */
import assert from "node:assert";
import { test } from "node:test";
import { IndexCache } from "./index-cache.ts";
import type { IndexFile } from "./index-file.ts";

class FakeIndex {
  accesses = 0;
  unloads = 0;
  readonly #bytes: number;

  constructor(bytes: number) {
    this.#bytes = bytes;
  }

  get bytesInMemory(): number {
    this.accesses++;
    return this.#bytes;
  }

  unload(): void {
    this.unloads++;
  }
}

test("the index cache evicts the least recently used index, and does not count empty or evicted indexes", () => {
  const cache = new IndexCache({ bytesMax: 100 });
  const use = (index: FakeIndex) => cache.used(index as unknown as IndexFile);
  const [first, second, third, empty] = [new FakeIndex(40), new FakeIndex(40), new FakeIndex(40), new FakeIndex(0)];
  for (const index of [first, second, empty, first]) use(index);
  use(third);
  assert.deepStrictEqual(
    [first, second, third, empty].map(({ unloads }) => unloads),
    [0, 1, 0, 0],
  );
  cache.forget(first as unknown as IndexFile);
  cache.forget(first as unknown as IndexFile);
  use(second);
  assert.deepStrictEqual([third.unloads, second.unloads], [0, 1]);
  const large = new FakeIndex(500);
  use(large);
  assert.deepStrictEqual([third.unloads, second.unloads, large.unloads], [1, 2, 0]);
});

test("adding an index to the index cache does not scan the other cached indexes", () => {
  const cache = new IndexCache({ bytesMax: 1e9 });
  const many = Array.from({ length: 100 }, () => new FakeIndex(8));
  for (const index of many) cache.used(index as unknown as IndexFile);
  const before = many.reduce((sum, { accesses: looks }) => sum + looks, 0);
  cache.used(new FakeIndex(8) as unknown as IndexFile);
  assert.strictEqual(
    many.reduce((sum, { accesses: looks }) => sum + looks, 0),
    before,
  );
});
