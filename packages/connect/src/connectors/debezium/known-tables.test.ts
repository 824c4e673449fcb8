/** The tables that a source has read are stored with its offsets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SnapshottedTables } from "./known-tables.ts";

for (const count of [2, 50_000]) {
  test(`a database source's list of ${count} captured tables survives a restart, and is only written when it changes`, () => {
    const tables = new Map(Array.from({ length: count }, (_, id) => [`tenant_${id}.orders`, { id }]));
    const first = new SnapshottedTables({ offsetOf: () => undefined }, "shop");
    assert.equal(first.tables, undefined);
    const [batch] = first.store(tables);
    assert(JSON.stringify(batch?.offset).length < 1_000_000);
    const second = new SnapshottedTables({ offsetOf: () => batch?.offset }, "shop");
    assert.deepEqual(second.tables, tables);
    assert.deepEqual(second.store(tables), []);
  });
}
