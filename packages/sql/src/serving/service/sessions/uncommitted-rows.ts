/**
 * Writes the rows that a transaction has inserted into a table whose CREATE had to wait for COMMIT. That table had no
 * topic, so the rows stayed in the transaction, and are committed separately once the CREATE has run.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import type { PendingRecord } from "../../writes/pending-writes.ts";
import { serialColumnsOf } from "../../writes/table-records.ts";
import { lockAndCheckLoads } from "../constraints/whole-tables.ts";
import { withLockedTable } from "../copy/whole-table.ts";
import { withTransaction } from "./whole-transactions.ts";
import { uncancellable, type WriteContext } from "./with-lease.ts";

const recordsPerBlock = 1000;

/**
 * `records` has the last record of each row. Other sessions have had a moment to write to the new table, or to delete
 * the rows that it refers to. So the whole table is locked and checked, as for a large COPY. The context's session must
 * have no transaction.
 */
export async function commitUncommittedRows(
  source: DataSource,
  records: readonly PendingRecord[],
  context: WriteContext,
): Promise<void> {
  const { world, state, kafka } = context;
  const access = { ...uncancellable(context), source };
  await withTransaction(context, async (pending) => {
    await withLockedTable(access, pending, async (_, ends) => {
      if (await hasRecords(kafka, source.topic))
        throw new Error(`Another session has written to the new table ${defaultSpelling(source.name)} first.`);
      await using stack = new AsyncDisposableStack();
      const spool = stack.use(new RecordSpool(world, state.stateDirectory));
      for (let first = 0; first < records.length; first += recordsPerBlock)
        await spool.add(records.slice(first, first + recordsPerBlock).map((record) => ({ ...record, line: 1 })));
      stack.move();
      const timestamp = Math.floor(world.clock.nowMs());
      pending.addLoad({ source, spool, ends, highest: serialColumnsOf(source), timestamp });
    });
    if (source.constraints?.foreignKeys.length)
      await lockAndCheckLoads(access, pending, ({ kind }) => kind === "foreign key");
  });
}
