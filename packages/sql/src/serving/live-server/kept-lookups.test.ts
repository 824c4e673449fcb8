/** Which lookups a run takes over from the one before. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KeyRange } from "../../storage/stores/key-ranges.ts";
import type { StoreEntry } from "../../storage/stores/operator-store.ts";
import { bytesOfLookup, KeptLookups, type Lookup } from "./kept-lookups.ts";

/** The range of a key has `key % 3` entries, each in its own batch. */
function run(keys: readonly number[], earlier?: readonly Lookup[], note = "é\0") {
  const rangeOf = (key: number): KeyRange => [`${1000 + key}`, `${1000 + key}\xff`];
  const entriesOf = ([first]: KeyRange): StoreEntry[] =>
    Array.from({ length: (Number(first) - 1000) % 3 }, (_, at) => [`${first}\xfe${at}`, [note, Buffer.from(first)]]);
  const [lookups, ranges] = [new KeptLookups(earlier), keys.map(rangeOf)];
  let reads = 0;
  const batches = lookups.read({ index: undefined, ranges, isBackward: false, count: undefined }, (request) => {
    reads++;
    return request.ranges.flatMap(entriesOf).map((entry) => [entry]);
  });
  assert.deepEqual([...batches].flat(), ranges.flatMap(entriesOf));
  return { reads, kept: lookups.sorted() };
}

test("a run reads and encodes only its new lookups, and forgets those that it no longer needs", () => {
  const first = run([1, 2, 3, 5, 7]);
  const second = run([2, 3, 4, 5], first.kept);
  assert.equal(second.reads, 1);
  assert.equal(second.kept.filter((lookup) => first.kept.includes(lookup)).length, 3);
  assert.equal(run([1, 2, 4, 7], second.kept).reads, 2);
});

test("lookups beyond the limit in bytes are read again, and no part of one is kept", () => {
  const keys = Array.from({ length: 600 }, (_, key) => key);
  for (const note of ["", "x".repeat(5000), "x".repeat(20_000)]) {
    const { kept } = run(keys, undefined, note);
    assert(kept.length > 0 && kept.reduce((sum, lookup) => sum + bytesOfLookup(lookup), 0) <= 16 * 1024);
    assert.equal(run(keys, kept, note).reads, keys.length - kept.length);
  }
});
