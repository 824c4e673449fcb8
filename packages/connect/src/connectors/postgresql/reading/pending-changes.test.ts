/** Which records are marked as superseded. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ChangeOrigin, PostgresRecordBuilder } from "../records/change-records.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";
import { PendingChangeBuffer } from "./pending-changes.ts";
import { TablesInSnapshot } from "./tables-in-snapshot.ts";

test("updates of a row that a query has not found are superseded until its deletion, also in later batches", async () => {
  const codec = { schema: { type: "string" } };
  const columns = [{ codec, isKey: true, isInOldRow: true }, { codec }];
  const shape = { tableId: 1, identity: [0], columns } as unknown as PostgresTableMapping;
  const buffer = new PendingChangeBuffer({
    records: { ofChange: () => [{}] } as unknown as PostgresRecordBuilder,
    loading: new TablesInSnapshot([]),
    batchSize: 1,
    skipped: new Set(),
    reselect: async () => [],
  });
  const update = { type: "update", relationId: 1, before: undefined, after: ["2", undefined] } as const;
  for (const [change, isSuperseded] of [
    [{ ...update, before: ["1", null] }, true],
    [update, true],
    [{ ...update, after: ["3", undefined] }, false],
    [{ type: "delete", relationId: 1, before: ["2", null] }, false],
    [{ type: "insert", relationId: 1, after: ["2", "text"] }, false],
    [update, false],
  ] as const) {
    buffer.add(shape, change, { transactionId: 1 } as ChangeOrigin);
    const [record] = await buffer.take();
    assert.equal(record?.headers !== undefined, isSuperseded, JSON.stringify(change));
  }
});
