/** Compares rows in memory with a plain sorted list. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { StoreRow } from "../rows.ts";
import { InMemoryStoreRows } from "./memory-rows.ts";

/** The group is the first byte. */
const keyOf = (group: number, order: number): Buffer => Buffer.from([group, order, 255 - order]);
const namesOf = (rows: Iterable<StoreRow>): string[] =>
  Array.from(rows, ([key, { value }]) => `${key.toString("hex")}=${value}`);

test("after random puts and deletes, range scans of an in-memory store return rows in key order", () => {
  const { random } = createSimulation({ seed: 5 }).world("rows");
  const rows = new InMemoryStoreRows(() => 1);
  const expected = new Map<string, string>();
  const sorted = (): string[] => Array.from(expected, ([key, value]) => `${key}=${value}`).sort();
  for (let step = 0; step < 2000; step++) {
    const group = 100 + random.integer(100);
    const key = keyOf(group, random.integer(256));
    if (random.integer(3) === 0) {
      rows.set(key, null);
      expected.delete(key.toString("hex"));
    } else {
      rows.set(key, { value: Buffer.from(String(step)), timestamp: step });
      expected.set(key.toString("hex"), String(step));
    }
    const [first, last] = [keyOf(group, 30), keyOf(group, 200)];
    const isIn = (row: string): boolean => row >= first.toString("hex") && row < `${last.toString("hex")}=~`;
    const between = sorted().filter(isIn);
    assert.deepEqual(namesOf(rows.between(first, last)), between);
    const lastRow = rows.lastBetween(first, last);
    assert.deepEqual(namesOf(lastRow === undefined ? [] : [lastRow]), between.slice(-1));
  }
  assert.deepEqual(namesOf(rows.range()), sorted());
  const from = keyOf(150, 0);
  const to = Buffer.from(sorted()[600]?.slice(0, 6) ?? "", "hex");
  const within = sorted().filter((row) => row >= from.toString("hex") && row < `${to.toString("hex")}=~`);
  assert.deepEqual(namesOf(rows.range({ from, to })), within);
  assert.deepEqual(namesOf(rows.range({ from, to, isReversed: true })), within.toReversed());
  rows.removeWhere((key) => (key[0] as number) < 150);
  assert.deepEqual(
    namesOf(rows.range()),
    sorted().filter((row) => row >= "96"),
  );
});
