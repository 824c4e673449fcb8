/** A sorted map is the reference. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { type KeyRange, rangeBeyond } from "../key-ranges.ts";
import { groupPrefix, type StoreEntry } from "../operator-store.ts";
import { compareKeys, sortKey } from "../sort-keys.ts";
import { LsmStore } from "./lsm-store.ts";
import { Run } from "./run.ts";
import type { TakenEntries } from "./tree-cursor.ts";

const { random } = createSimulation({ seed: 1 }).world("store");

/** Uses the spare buffer, as rows on disk do. */
class CopyingRows extends InMemoryStoreRows {
  override get(key: Buffer, spare?: Buffer): ReturnType<InMemoryStoreRows["get"]> {
    const row = super.get(key);
    if (row === undefined || spare === undefined || row.value.length > spare.length) return row;
    return { ...row, value: spare.subarray(0, row.value.copy(spare)) };
  }
}

function createStorage() {
  const [rows, written] = [new CopyingRows(() => 1), { records: 0, bytes: 0, largest: 0 }];
  const writeChange = (key: Buffer, value: Buffer | null): void => {
    written.records++;
    written.bytes += key.length + (value?.length ?? 0);
    written.largest = Math.max(written.largest, value?.length ?? 0);
  };
  return { rows, writeChange, written };
}

for (const [keyLength, valueLength] of [
  [0, 100],
  [300, 20_000],
  [9000, 1],
] as const)
  test(`a store equals a sorted map after random writes, merges and restarts (keys of ${keyLength}, values of ${valueLength} bytes)`, () => {
    const storage = createStorage();
    const model = new Map<string, Row>();
    let store = new LsmStore(storage);
    const padding = "k".repeat(keyLength);
    const anyKey = (): string => sortKey(random.integer(valueLength === 100 ? 3000 : 500)) + padding;
    const between = (first: string, end: string) =>
      [...model].filter(([key]) => key >= first && key < end).sort((one, other) => compareKeys(one[0], other[0]));
    const brief = (entries: readonly (StoreEntry | undefined)[]) =>
      entries.map((each) => each && each[0].slice(0, 4) + each[1][0]).join();
    let writes = 0;
    const put = (key: string): void => {
      const value = random.integer(8) === 0 ? undefined : [writes++, "x".repeat(random.integer(valueLength))];
      store.put(key, value);
      if (value === undefined) model.delete(key);
      else model.set(key, value);
    };
    for (let step = 0; step < 60; step++) {
      for (let count = 2 ** random.integer(valueLength === 100 ? 11 : 8); count > 0; count--) put(anyKey());
      if (random.integer(3) > 0) {
        for (const _ of store.saveIncrementally())
          for (const key of [anyKey()]) assert.equal(store.get(key)?.[0], model.get(key)?.[0]);
        if (random.integer(3) === 0) store = new LsmStore(storage);
      }
      const [first = "", last = ""] = [anyKey(), anyKey()].sort();
      assert.deepEqual(store.get(first), model.get(first));
      assert.equal(
        brief(store.take([first, last], true, 20).entries),
        brief(between(first, last).reverse().slice(0, 20)),
      );
      for (const range of [[first, last] as const, ["", "\xff"] as const])
        for (const isBackward of [false, true]) {
          const taken: StoreEntry[] = [];
          for (let rest: KeyRange | undefined = range; rest !== undefined;) {
            const { entries, lastKey }: TakenEntries = store.take(rest, isBackward, 300);
            taken.push(...entries);
            rest = lastKey === undefined ? undefined : rangeBeyond(range, lastKey, isBackward);
          }
          assert.equal(brief(isBackward ? taken.reverse() : taken), brief(between(...range)));
        }
      const expected = between(first, `${last}\0`);
      const scanned = Array.from(store.scan(first, last), (entry) => {
        if (random.integer(20) === 0) put(random.integer(2) === 0 ? entry[0] : first);
        return entry;
      });
      assert.equal(brief(scanned), brief(expected));
      assert.equal(store.size, model.size);
      if (random.integer(10) > 0) continue;
      Array.from(store.clear(first, last));
      for (const [key] of between(first, `${last}\0`)) model.delete(key);
    }
    assert(storage.written.largest < 300_000);
  });

test("a change with a random key writes a few times its size in few records, also at ten times the entries", () => {
  for (const count of [2000, 20_000]) {
    const storage = createStorage();
    const store = new LsmStore(storage);
    const put = (id: number): void => store.put(sortKey(id), ["x".repeat(93)]);
    for (let id = 0; id < count; id++) {
      put(id);
      if (id % 500 === 499) store.save();
    }
    assert(storage.written.bytes < 140 * count, `ascending keys wrote ${storage.written.bytes} bytes`);
    Object.assign(storage.written, { records: 0, bytes: 0 });
    for (let change = 1; change <= 10_000; change++) {
      put(random.integer(count));
      if (change % 20 === 0) store.save();
    }
    assert(storage.written.bytes < 4 * 100 * 10_000 && storage.written.records < 2000, JSON.stringify(storage.written));
    Array.from(store.clear("\0", ""));
    store.save();
    assert.equal([...storage.rows.range()].length, 1);
  }
});

test("reading the first entry of a queue does not pass all deleted ones again", (t) => {
  const store = new LsmStore(createStorage());
  for (let id = 0; id < 20_000; id++) store.put(sortKey(id), [id]);
  store.save();
  for (let id = 0; id < 1000; id++) store.put(sortKey(id), undefined);
  for (let id = 1000; id < 1060; id++) store.put(store.scan("\0", "").next().value?.[0] ?? "", undefined);
  const { mock } = t.mock.method(Run.prototype, "step");
  assert.deepEqual(store.scan("\0", "").next().value?.[1], [1060]);
  assert(mock.callCount() < 60);
});

test("a lookup and the scan of a group read about one block, also after many small flushes", (t) => {
  const storage = createStorage();
  let store = new LsmStore(storage);
  const prefixOf = (group: number): string => groupPrefix(sortKey(group));
  const groups = Array.from({ length: 20_000 }, (): number[] => []);
  for (let count = 0; count < 30_000; count++) {
    const group = count < groups.length ? count : random.integer(groups.length);
    groups[group]?.push(count);
    store.put(prefixOf(group) + sortKey(count), [count, "x".repeat(80)]);
    if (count >= groups.length && count % 100 === 99) store.save();
  }
  store = new LsmStore(storage);
  for (const [group, counts] of groups.entries())
    assert.equal(Array.from(store.scan(prefixOf(group)), ([, [count]]) => count).join(), counts.join());
  const { mock } = t.mock.method(storage.rows, "get");
  for (let group = 0; group < groups.length; group += 100) {
    store.save();
    Array.from(store.scan(prefixOf(group)));
    assert.equal(store.get(prefixOf(group) + sortKey(group))?.[0], group);
  }
  assert(mock.callCount() < 2 * 200, `${mock.callCount()} blocks`);
});

test("frequent lookups in an index skip the runs that lack their value, and still find all entries", (t) => {
  const storage = createStorage();
  const store = new LsmStore(storage);
  const prefixOf = (value: number): string => `\x01${sortKey(1)}${sortKey(value)}`;
  const expected = Array.from({ length: 8000 }, (): number[] => []);
  const add = (id: number): void => {
    const value = random.integer(expected.length);
    expected[value]?.push(id);
    store.put(prefixOf(value) + sortKey(id), [id, "x".repeat(80)]);
  };
  const lookUp = (value: number): void => {
    const isBackward = value % 2 === 0;
    const { entries } = store.take([prefixOf(value), `${prefixOf(value)}\xff`], isBackward, 100);
    assert.equal((isBackward ? entries.reverse() : entries).map(([, [id]]) => id).join(), expected[value]?.join());
    store.save();
  };
  for (let id = 0; id < 8000; id++) {
    add(id);
    if (id >= 5000 && id % 400 === 399) store.save();
    if (id >= 5000 && id % 400 === 0) for (let count = 0; count < 100; count++) lookUp(random.integer(expected.length));
  }
  for (const value of expected.keys()) lookUp(value);
  const { mock } = t.mock.method(storage.rows, "get");
  for (let value = 0; value < expected.length; value += 41) lookUp(value);
  assert(mock.callCount() < 1.5 * 200, `${mock.callCount()} blocks`);
});

test("values with bytes stay the same when the buffers of their blocks are reused", () => {
  const store = new LsmStore(createStorage());
  const rows = Array.from({ length: 2000 }, (_, id) => [Buffer.alloc(1000, id)]);
  for (const [id, row] of rows.entries()) store.put(sortKey(id), row);
  store.save();
  const found = rows.map((_, id) => store.get(sortKey(id))?.[0] as Buffer);
  assert(rows.every(([bytes], id) => bytes?.equals(found[id] as Buffer)));
});
