/** Changes of tables whose snapshot is in progress. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Change } from "../pgoutput.ts";
import type { TableMapping } from "../records/table-shape.ts";
import { TablesInSnapshot } from "./loading-tables.ts";

const keyless = { schema: "public", table: "items", identity: [0], keySchema: undefined } as unknown as TableMapping;
const keyed: TableMapping = { ...keyless, keySchema: { type: "struct" } };
const change: Change = { type: "delete", relationId: 1, before: ["7"] };
const records = [{ value: { value: "deletion" } }];

/** The snapshot contains the transactions before 100. */
function restarted(): TablesInSnapshot {
  const loading = new TablesInSnapshot(["public.items"]);
  loading.claim([keyed]);
  assert(loading.begin("100:100:"));
  return loading;
}

test("a restarted snapshot emits all deletes of a keyed table and skips rows that have changed since", () => {
  const loading = restarted();
  assert.deepEqual(loading.admit({ shape: keyed, change, transactionId: 99 }, records), records);
  assert.equal(loading.isOutdated(keyed, ["7"]), false);
  assert.deepEqual(loading.admit({ shape: keyed, change, transactionId: 100 }, records), records);
  assert.deepEqual([loading.isOutdated(keyed, ["7"]), loading.isOutdated(keyed, ["8"])], [true, false]);
});

test("changes of a keyless table are emitted after its snapshot rows, unless the snapshot contains them", () => {
  const loading = restarted();
  for (const transactionId of [99, 100])
    assert.deepEqual(loading.admit({ shape: keyless, change, transactionId }, records), []);
  assert.deepEqual(loading.finish("public.items"), records);
  assert.deepEqual(loading.unfinished, []);
});

test("after a primary key is redefined, a table's later changes come after its truncate record and its new snapshot", () => {
  const loading = new TablesInSnapshot(["public.items"]);
  loading.markRekeyed(keyed);
  loading.claim([keyed]);
  assert(loading.begin("100:100:"));
  assert.deepEqual([loading.needsTruncate(keyed), restarted().needsTruncate(keyed)], [true, false]);
  assert.deepEqual(loading.admit({ shape: keyed, change, transactionId: 100 }, records), []);
  assert.equal(loading.isOutdated(keyed, ["7"]), false);
  assert.deepEqual(loading.finish("public.items"), records);
});
