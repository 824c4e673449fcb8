/** A store with pages behaves like a sorted map, and its writes stay in proportion to its changes. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row } from "../../common/values/sql-value.ts";
import { groupPrefix, groupPrefixLength, type OperatorStore } from "./operator-store.ts";
import { PagedStore } from "./paged-store.ts";
import { compareKeys, sortKey } from "./sort-keys.ts";

const { random } = createSimulation({ seed: 1 }).world("store");

function openStore(): { store: OperatorStore; rows: InMemoryStoreRows; written: { records: number; bytes: number } } {
  const [rows, written] = [new InMemoryStoreRows(groupPrefixLength), { records: 0, bytes: 0 }];
  const writeChange = (key: Buffer, value: Buffer | null): void => {
    written.records++;
    written.bytes += key.length + (value?.length ?? 0);
  };
  return { store: new PagedStore({ rows, writeChange }), rows, written };
}

test("a store equals a sorted map after random writes, scans that write, range deletions and saves", () => {
  for (const valueLength of [1, 100, 20_000]) {
    const { store, rows } = openStore();
    const model = new Map<string, Row>();
    const between = (first: string, end: string): [string, Row][] =>
      [...model].filter(([key]) => key >= first && key < end).sort((one, other) => compareKeys(one[0], other[0]));
    const put = (key: string, step: number): void => {
      const value = random.integer(5) === 0 ? undefined : [step, "x".repeat(random.integer(valueLength))];
      store.put(key, value);
      if (value === undefined) model.delete(key);
      else model.set(key, value);
    };
    for (let step = 0; step < 150; step++) {
      const prefix = groupPrefix(sortKey(random.integer(4)));
      const anyKey = (): string => prefix + sortKey(random.integer(300));
      for (let count = 2 ** random.integer(8); count > 0; count--) put(anyKey(), step);
      if (random.integer(3) === 0) store.save();
      const [first = "", last = ""] = [anyKey(), anyKey()].sort();
      assert.deepEqual(store.get(first), model.get(first));
      assert.deepEqual(store.lastBefore(prefix, first), between(prefix, first).at(-1));
      const expected = between(first, `${last}\0`);
      const scanned = Array.from(store.scan(first, last), (entry) => {
        if (random.integer(4) === 0) put(random.integer(2) === 0 ? entry[0] : first, step);
        return entry;
      });
      assert.deepEqual(scanned, expected);
      if (random.integer(4) > 0) continue;
      Array.from(store.clear(first, last));
      for (const [key] of between(first, `${last}\0`)) model.delete(key);
      assert.equal(store.size, model.size);
    }
    for (const key of model.keys()) store.put(key, undefined);
    store.save();
    assert.deepEqual([store.size, [...rows.range()].length], [0, 1]);
  }
});

test("neighbouring entries share changelog records, and single changes soon write small pages", () => {
  const { store, written } = openStore();
  const put = (id: number): void => store.put(groupPrefix(sortKey(id)), [id, "x".repeat(40)]);
  for (let id = 0; id < 2000; id++) put(id);
  store.save();
  assert.ok(written.records < 40, `${written.records} records`);
  written.bytes = 0;
  for (let change = 0; change < 2000; change++) {
    put(random.integer(2000));
    store.save();
  }
  assert.ok(written.bytes < 2000 * 500, `${written.bytes} bytes`);
});

test("a change of a small entry does not write its large neighbours", () => {
  const { store, written } = openStore();
  for (const key of "abcd") store.put(groupPrefix(key), ["x".repeat("bd".includes(key) ? 100_000 : 1)]);
  store.save();
  written.bytes = 0;
  for (const key of "ac") store.put(groupPrefix(key), ["y"]);
  store.save();
  assert.ok(written.bytes < 100, `${written.bytes} bytes`);
});
