/** The rows of a table whose CREATE waits for COMMIT. They stay in the transaction until that statement has run. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import type { PendingRecord } from "../../writes/pending-writes.ts";
import { serialColumnsOf } from "../../writes/table-records.ts";
import { checkLoads, lockTables, parentsOf } from "../constraints/whole-tables.ts";
import { withLockedTable } from "../copy/whole-table.ts";
import { withTransaction } from "./whole-transactions.ts";
import { type WriteContext, withOwner } from "./write-owner.ts";

const recordsPerBlock = 1000;

/**
 * The table exists now, and `records` has the last one of each row. Other sessions have had a moment to write to it, or
 * to delete its parents, so it is written like a large load. The context's session has no transaction.
 */
export async function commitUncommittedRows(
  source: DataSource,
  records: readonly PendingRecord[],
  context: WriteContext,
): Promise<void> {
  const { world, state, kafka } = context;
  const access = { ...context, source, signal: new AbortController().signal };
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
      await withOwner(pending, true, context, async (lease) => {
        const enforcement = { ...access, pending, lease };
        await lockTables([source, ...parentsOf(source, context)], enforcement);
        await checkLoads(source, ({ kind }) => kind === "foreign key", enforcement);
      });
  });
}
