/** Which records are marked as superseded, and where queried values end a batch. */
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
    loading: new TablesInSnapshot({ unfinished: [] }),
    batchSize: 1,
    skipped: new Set(),
    reselect: async () => [[undefined]],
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
    const [record] = (await buffer.take()).records;
    assert.equal(record?.headers !== undefined, isSuperseded, JSON.stringify(change));
  }
});

/** Returns the batches of updates that alternate between two tables, and whose unchanged values have this size. */
async function batchesOf(updates: number, valueBytes: number): Promise<{ ids: unknown[]; restAt: unknown }[]> {
  const codec = { schema: { type: "string" } };
  const columns = [{ codec, isKey: true, isInOldRow: true }, { codec }];
  const shapes = [1, 2].map((tableId) => ({ tableId, identity: [0], columns }) as unknown as PostgresTableMapping);
  const buffer = new PendingChangeBuffer({
    records: {
      ofChange: (_: unknown, { after }: { after: unknown[] }) => [after[1]],
    } as unknown as PostgresRecordBuilder,
    loading: new TablesInSnapshot({ unfinished: [] }),
    batchSize: updates,
    writesWholeRows: true,
    skipped: new Set(),
    reselect: async (groups) =>
      groups.map(({ tuples, bytesMax }) => tuples.slice(0, Math.ceil(bytesMax / valueBytes)).map(([id]) => [id, id])),
  });
  for (let id = 0; id < updates; id++) {
    const update = { type: "update", relationId: 1, before: undefined, after: [String(id), undefined] } as const;
    const start = { lsn: 0n, partial: { commitLsn: 1n, changes: id } };
    buffer.add(shapes[id % 2] as PostgresTableMapping, update, { transactionId: 1 } as ChangeOrigin, start);
  }
  const batches = [];
  for (let isLast = false; !isLast;) {
    const { records, rest } = await buffer.take();
    batches.push({ ids: records, restAt: (rest?.partial as { changes: number } | undefined)?.changes });
    isLast = rest === undefined;
  }
  return batches;
}

test("queried values end a batch by their size, and its position is that before the next change", async () => {
  assert.equal((await batchesOf(2000, 4096)).length, 1);
  assert.deepEqual(await batchesOf(5, 16 * 1024 * 1024), [
    { ids: ["0", "1"], restAt: 2 },
    { ids: ["2", "3"], restAt: 4 },
    { ids: ["4"], restAt: undefined },
  ]);
});
