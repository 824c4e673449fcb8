/**
 * The entry to executing a write, which treats TRUNCATE and DELETE without a condition specially. Consumers, sinks and
 * views need a tombstone for each row. A small table is emptied like any DELETE, with a lock for each row. A large
 * table is locked as a whole, and its tombstones wait in a spool on disk until the commit, as a *load* of the
 * transaction.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { requireAllChildren } from "../../../engine/catalogue/constraints/referencing-tables.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { ViewTaskMoved } from "../../../engine/views/task/result-snapshot.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import { fetchWriterSchemas } from "../../../language/sources/writer-schemas.ts";
import type { DeleteAction, WriteRows } from "../../../language/statements/postgresql/write-rows.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import { hasSmallTopic } from "../../reads/pull/restoring-table.ts";
import { hasCurrentCopy } from "../../writes/current-copy.ts";
import { readCurrentKeys, readScatteredKeys } from "../../writes/current-keys.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import type { PlannedWrite } from "../../writes/plan-write.ts";
import { ReadOutdated } from "../../writes/retry-write.ts";
import { reserveNumbers, retireNumbers } from "../../writes/serial-numbers.ts";
import { serialColumnsOf } from "../../writes/table-records.ts";
import { lockTables } from "../constraints/whole-tables.ts";
import { type TableAccess, withCurrentRows, withLockedTable } from "../copy/whole-table.ts";
import { restartSequencesOf } from "../statements/restart-sequence.ts";
import { executeWrite, type WriteResult, type WriteStatementContext } from "./execute-write.ts";
import {
  needsCommitError,
  plannedCatalogueOf,
  requireNoMoveToUncommitted,
  requireUsableSources,
} from "./planned-catalogue.ts";
import { requireWritableSession, stateOfSession } from "./session-state.ts";
import { withTransaction } from "./whole-transactions.ts";
import { leaseWaitOf, withLease } from "./with-lease.ts";

/** Up to this number, the rows are locked one by one and wait in memory. */
const lockedRowsMax = 10_000;

/** Like `executeWrite`, for any statement. */
export async function executeWriteStatement(
  statement: WriteRows,
  plan: PlannedWrite,
  context: WriteStatementContext,
): Promise<WriteResult> {
  const { action, returning } = statement;
  const targets = [plan, ...(plan.others ?? [])].map(({ source }) => source);
  requireUsableSources(targets);
  if (action.command !== "DELETE" && action.command !== "TRUNCATE") return executeWrite(statement, plan, context);
  requireNoMoveToUncommitted(targets, context.session);
  if (action.where ?? action.from ?? returning) return executeWrite(statement, plan, context);
  // Each row needs the actions of its foreign keys.
  if (action.command === "DELETE" && isReferenced(plan.source)) return executeWrite(statement, plan, context);
  const { session, user, onNotice } = context;
  requireWritableSession(session);
  const plans = [...new Map([plan, ...(plan.others ?? [])].map((each) => [each.source.topic, each]))];
  // The tables are locked in sorted order, so two such statements do not deadlock.
  plans.sort(([one], [other]) => (one < other ? -1 : 1));
  const topics = plans.map(([topic]) => topic);
  if (user !== undefined) await requirePermissions(user, { reads: topics, writes: topics });
  const cascaded = plan.others?.slice(action.others?.length).map(({ source }) => defaultSpelling(source.name)) ?? [];
  if (cascaded.length > 0) onNotice?.(`CASCADE also empties ${cascaded.join(", ")}.`);
  const tables = plans.map(([, { source }]) => source);
  const hasForeignKeys = tables.some(isReferenced);
  const uncommitted = hasForeignKeys ? tables.find(isUncommitted) : undefined;
  if (uncommitted !== undefined) throw needsCommitError(uncommitted, "truncated");
  const whole = new Set<PlannedWrite>();
  for (const [, each] of plans)
    if (hasForeignKeys || (await needsTableLock(action, { ...context, source: each.source }))) whole.add(each);
  if (plans.length === 1 && whole.size === 0) return executeWrite(statement, plan, context);
  const isInTransaction = stateOfSession(session).transaction !== undefined;
  return withTransaction(context, async (pending) => {
    if (hasForeignKeys) await withLease(pending, true, context, (leased) => lockTables(tables, leased));
    let count = 0;
    for (const [, each] of plans)
      if (whole.has(each)) count += await addTombstones(action, pending, { ...context, source: each.source });
      else await executeWrite(statement, each, { ...context, planAgain: undefined });
    // Only the locks keep a new foreign key out.
    requireAllChildren(
      [...whole].map(({ source }) => source.name),
      plannedCatalogueOf(context.state.catalogue, session),
    );
    // The commit restarts the sequences too, but the transaction's later statements come before the commit.
    if (action.restartsIdentity && isInTransaction)
      for (const { source } of whole) await restartSequencesOf(source, context);
    return { rows: [], tag: action.command === "TRUNCATE" ? "TRUNCATE TABLE" : `DELETE ${count}` };
  });
}

const isReferenced = ({ constraints }: DataSource): boolean => Boolean(constraints?.references.length);

async function needsTableLock({ restartsIdentity }: DeleteAction, access: TableAccess): Promise<boolean> {
  const { source, session, kafka } = access;
  const restarts = restartsIdentity === true && serialColumnsOf(source).size > 0;
  if (restarts && isUncommitted(source)) throw needsCommitError(source, "truncated");
  if (restarts || isUncommitted(source)) return restarts;
  if (stateOfSession(session).transaction?.pending.loadsOf(source.topic).length) return true;
  if (await hasSmallTopic(kafka, source)) return false;
  await fetchWriterSchemas(source);
  return withCurrentRows(access, async (options) => {
    const cached = hasCurrentCopy(source) ? undefined : (await options.tables.current(source, options)).latest;
    if (cached !== undefined) return cached.items.size > lockedRowsMax;
    let count = 0;
    for await (const keys of readCurrentKeys(source, options)) {
      count += keys.length;
      if (count > lockedRowsMax) return true;
    }
    return false;
  }).catch((error: unknown) => error instanceof ViewTaskMoved || Promise.reject(error));
}

/** Returns the number of rows. */
function addTombstones(
  { restartsIdentity }: DeleteAction,
  pending: PendingWrites,
  access: TableAccess,
): Promise<number> {
  const { source, world, state, session, signal } = access;
  return withLockedTable(access, pending, async (lease, ends) => {
    await using stack = new AsyncDisposableStack();
    const spool = stack.use(new RecordSpool(world, state.stateDirectory));
    const timestamp = Math.floor(world.clock.nowMs());
    let count = 0;
    await fetchWriterSchemas(source);
    await withCurrentRows(access, async (options) => {
      const atLockServer = { lease, wait: leaseWaitOf(session, signal) };
      for (const column of restartsIdentity ? [] : serialColumnsOf(source).keys()) {
        const next = await reserveNumbers(source, { column, count: 0, above: 0n }, atLockServer, options);
        await retireNumbers(source, { column, highest: next - 1n }, atLockServer);
      }
      async function addAll(batches: ReturnType<typeof readCurrentKeys>): Promise<void> {
        for await (const keys of batches)
          if (keys.length > 0)
            await spool.add(keys.map(({ key, partition }) => ({ key, value: null, line: partition, timestamp })));
      }
      await addAll(readCurrentKeys(source, options));
      count = spool.count;
      await addAll(readScatteredKeys(source, options));
    }).catch((error: unknown) => Promise.reject(error instanceof ViewTaskMoved ? new ReadOutdated() : error));
    stack.move();
    pending.addLoad({
      source,
      spool,
      ends: source.ownsTopic ? ends : undefined,
      highest: serialColumnsOf(source),
      truncation: restartsIdentity ? "restart identity" : "continue identity",
      timestamp,
    });
    return count;
  });
}
