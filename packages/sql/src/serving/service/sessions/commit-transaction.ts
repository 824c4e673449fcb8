/**
 * Makes the changes of a transaction permanent. Its rows are committed first. Then its *deferred definitions* run: the
 * statements such as DROP TABLE that have waited for COMMIT, because a rollback could not undo them. If one of them
 * creates a table, the transaction's rows for that table are written directly afterwards.
 *
 * These steps are not atomic together. If a definition fails, the error says what has taken effect.
 */

import { messageOf } from "@samsa/env";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError, conditionOf } from "../../../common/parser/sql-state.ts";
import { type Catalogue, findSource } from "../../../engine/catalogue/catalogue.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import type { PendingRecord, PendingWrites } from "../../writes/pending-writes.ts";
import { serialColumnsOf } from "../../writes/table-records.ts";
import { LocalLease } from "../../writes/write-lease.ts";
import { lockAndCheckLoads } from "../constraints/whole-tables.ts";
import { withLockedTable } from "../copy/whole-table.ts";
import type { StatementRunOptions } from "../engine.ts";
import { commitWrites } from "./commit-writes.ts";
import { requireReplacedKeys } from "./dropped-keys.ts";
import { applyDeferred } from "./planned-catalogue.ts";
import { type DeferredDefinition, type SessionTransaction, stateOfSession } from "./session-state.ts";
import { withTransaction } from "./whole-transactions.ts";
import { widenWrittenColumns } from "./widen-columns.ts";
import { uncancellable, type WriteContext } from "./with-lease.ts";

const recordsPerBlock = 1000;

/** The transaction has no changes and no locks afterwards, also after an error. */
export async function commitTransaction(
  transaction: SessionTransaction,
  context: WriteContext,
  notify: StatementRunOptions["onNotice"],
): Promise<void> {
  const { pending, deferred = [] } = transaction;
  transaction.deferred = undefined;
  try {
    stateOfSession(context.session).advisoryLocks.requireHeld();
    requireReplacedKeys(transaction.droppedKeys, catalogueAfter(deferred, context));
    if (deferred.length > 0)
      for (const warning of await widenWrittenColumns(pending, deferred, context)) notify?.(warning);
    await commitWrites(pending, context);
    transaction.undos.length = 0;
    transaction.created.clear();
    if (deferred.length > 0) await runDefinitions(deferred, pending, context, notify);
  } catch (error) {
    // The rows may be committed, so the columns and constraints that the transaction has added must not be undone.
    if (conditionOf(error) === "transaction_resolution_unknown") transaction.undos.length = 0;
    throw error;
  } finally {
    pending.truncate();
  }
}

/**
 * The locks stay until the last new constraint holds, because a waiting write could break that constraint. They cannot
 * stay if another server kept them, as it has released them at the commit, or if a definition writes rows and so takes
 * its own locks.
 */
async function runDefinitions(
  deferred: readonly DeferredDefinition[],
  pending: PendingWrites,
  context: WriteContext,
  notify: StatementRunOptions["onNotice"],
): Promise<void> {
  const checked = deferred.slice(0, deferred.findLastIndex(({ addsConstraints }) => addsConstraints) + 1);
  const keepsLocks =
    pending.lease instanceof LocalLease &&
    checked.every(({ unusable, newTable }) => unusable.length === 0 && !newTable);
  const uncommitted = [...pending.latest.values()].filter(({ source, value }) => value && isUncommitted(source));
  const rows = Map.groupBy(uncommitted, ({ source }) => source.topic);
  const session = { properties: context.session.properties, variables: context.session.variables };
  pending.dropRecords(0);
  for (const [index, { run, newTable }] of deferred.entries())
    try {
      const heldLocks = keepsLocks && index < checked.length ? pending : undefined;
      if (heldLocks === undefined) pending.truncate();
      for (const warning of await run(heldLocks)) notify?.(warning);
      const own = rows.get(newTable?.topic ?? "");
      if (newTable === undefined || own === undefined) continue;
      const table = findSource({ name: newTable.name, at: { start: 0, end: 0 } }, context.state.catalogue);
      await commitUncommittedRows(table, own, { ...context, session });
      rows.delete(newTable.topic);
    } catch (cause) {
      const lacking = Array.from(rows.values(), ([record]) => defaultSpelling(record?.source.name ?? "")).join(", ");
      const state = `The transaction's rows are committed${lacking && `, except those of ${lacking}`}, but only ${index} of the ${deferred.length} definitions that waited for COMMIT have run`;
      // The error has no `cause`, because a driver would then get only the message of a violated constraint.
      throw conditionError("transaction_resolution_unknown", `${state}: ${messageOf(cause)}`);
    }
}

/**
 * Writes the rows that the transaction has inserted into a table whose CREATE had to wait for COMMIT. That table had no
 * topic, so the rows stayed in the transaction, and are committed separately once the CREATE has run.
 *
 * `records` has the last record of each row. Other sessions have had a moment to write to the new table, or to delete
 * the rows that it refers to. So the whole table is locked and checked, as for a large COPY. The context's session must
 * have no transaction.
 */
async function commitUncommittedRows(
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

/** Throws if another session has made one of the definitions invalid. */
function catalogueAfter(deferred: readonly DeferredDefinition[], { state }: WriteContext): Catalogue {
  try {
    return applyDeferred(state.catalogue, deferred);
  } catch (cause) {
    const reason = `A definition of the transaction is no longer valid, so no row was written: ${messageOf(cause)}`;
    throw conditionError("serialization_failure", reason, { cause });
  }
}
