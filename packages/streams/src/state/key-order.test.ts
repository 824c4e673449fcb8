/** How much work sorting the keys takes. The tests of whole stores check the order itself. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { createKeyHashFunction } from "./key-hash.ts";
import { SortedKeyIndex } from "./key-order.ts";
import { RowHashTable } from "./row-table.ts";

class WatchedTable extends RowHashTable {
  looks = 0;

  override keyOf(entry: number): Buffer {
    this.looks++;
    return super.keyOf(entry);
  }
}

test("repeated range scans of a state store sort only the keys added since the previous scan", () => {
  const rows = 5000;
  const { random } = createSimulation({ seed: 1 }).world("state");
  const table = new WatchedTable(createKeyHashFunction(random));
  const order = new SortedKeyIndex(table, () => 1);
  const ids: string[] = [];
  for (let row = 0; row < rows; row++) {
    const id = `${random.integer(5)} ${String(random.integer(1e9)).padStart(9, "0")}`;
    const key = Buffer.from(id);
    if (table.get(key) === undefined) ids.push(id);
    table.set(key, { value: key, timestamp: 0 });
    if (row % 100 !== 0) continue;
    const range = { from: key, to: key };
    assert.deepEqual([...order.range(range)], [id]);
    assert.deepEqual([...order.inGroup(key, range)], [id]);
  }
  assert.deepEqual([...order.range({})], ids.sort());
  assert.deepEqual([...order.range({ isReversed: true })], ids.toReversed());
  assert(table.looks <= 2 * rows, `${table.looks} looks at ${rows} keys`);
});

test("a scan of a group whose row keeps moving to another key visits none of the deleted keys", () => {
  const table = new RowHashTable(createKeyHashFunction(createSimulation({ seed: 1 }).world("state").random));
  const order = new SortedKeyIndex(table, () => 1);
  const keyOf = (step: number): Buffer => Buffer.from(`g${step % 20}`);
  for (let step = 1; step < 50; step++) {
    const key = keyOf(step);
    for (const entry of [table.set(keyOf(step - 1), null), table.set(key, { value: key, timestamp: 0 })])
      if (entry !== undefined) order.toggled(entry);
    if (step % 3 > 0) assert.deepEqual([...order.inGroup(key, {})], [String(key)]);
  }
});
