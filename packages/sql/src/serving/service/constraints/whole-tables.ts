/**
 * Locks and checks whole tables, where locks on single values would be too many: for new constraints, for TRUNCATE, and
 * for a *load* (a large COPY). To *guard* a table is to hold its *fence*, which keeps other servers from writing it.
 */

import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { compileLink } from "../../../language/postgresql/constraints/row-keys.ts";
import type { Constraint } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { RowBatches } from "../../reads/pull/execute-node.ts";
import { uniqueKeysOf } from "../../writes/constraints/changed-values.ts";
import { decodeEach, requireParents, requireUniqueRows, type ScanOptions } from "../../writes/constraints/scan-rows.ts";
import { PendingWrites } from "../../writes/pending-writes.ts";
import { tableLockOf } from "../../writes/row-locks.ts";
import { fetchTableEnds, type TableAccess, withCurrentRows } from "../copy/whole-table.ts";
import { requireUsableSources } from "../sessions/planned-catalogue.ts";
import { stateOfSession } from "../sessions/session-state.ts";
import { type LeasedContext, lockWaitOf, type WriteContext, withLease } from "../sessions/with-lease.ts";
import { contextOfConstraints, guardTables } from "./enforce-constraints.ts";

/** Guards the tables twice. The second round confirms each fence, so this server has held all of them at one time. */
export async function guardTogether(tables: readonly DataSource[], leased: LeasedContext): Promise<void> {
  await guardTables(tables, leased);
  if (tables.length > 1) await guardTables(tables, leased);
}

/** Guards and locks the tables. This waits for the transactions that have written one of them. */
export async function lockTables(tables: readonly DataSource[], leased: LeasedContext): Promise<void> {
  const { lease, session, signal } = leased;
  if (tables.length === 0) return;
  await guardTogether(tables, leased);
  await lease.lock([...new Set(tables.map(({ topic }) => tableLockOf(topic)))].sort(), lockWaitOf(session, signal));
}

/**
 * Calls `work` when the table is locked, and all commits to it can be read. The lock lasts until the session's
 * transaction ends, or else until `work` ends.
 */
export async function withTableLock<Result>(
  access: TableAccess,
  work: (heldLocks: PendingWrites) => Promise<Result>,
): Promise<Result> {
  const lasting = () => stateOfSession(access.session).transaction?.pending ?? access.heldLocks;
  const pending = lasting() ?? new PendingWrites(access.memory.openAccount());
  try {
    await withLease(pending, true, access, (leased) => lockTables([access.source], leased));
    await fetchTableEnds(access);
    return await work(pending);
  } finally {
    // The session can also have ended meanwhile.
    if (lasting() !== pending) pending.truncate();
  }
}

export function withScans(
  context: Omit<LeasedContext, "lease">,
  work: (options: ScanOptions) => Promise<void>,
): Promise<void> {
  const { pending, memory: queryMemory } = context;
  return withCurrentRows(context, (options) => work({ ...options, pending, queryMemory }));
}

export function parentsOf(table: DataSource, context: WriteContext): DataSource[] {
  const { sources } = contextOfConstraints(context).catalogue;
  const parents = table.constraints?.foreignKeys.flatMap(({ parent }) => sources.get(parent) ?? []) ?? [];
  requireUsableSources(parents);
  return parents;
}

/** Like `checkLoads`, after locking the table and its parents. */
export function lockAndCheckLoads(
  access: TableAccess,
  pending: PendingWrites,
  isChosen: (constraint: Constraint) => boolean,
): Promise<void> {
  return withLease(pending, true, access, async (leased) => {
    await lockTables([access.source, ...parentsOf(access.source, access)], leased);
    await checkLoads(access.source, isChosen, leased);
  });
}

/** Checks the transaction's loads of the table against the chosen constraints. The parent tables must not change. */
export async function checkLoads(
  table: DataSource,
  isChosen: (constraint: Constraint) => boolean,
  leased: LeasedContext,
): Promise<void> {
  const { user, pending } = leased;
  const { catalogue, plan } = contextOfConstraints(leased);
  const reads = [table, ...parentsOf(table, leased)].map(({ topic }) => topic);
  if (user !== undefined) await requirePermissions(user, { reads });
  await withScans(leased, async (options) => {
    async function* readLoaded(): RowBatches {
      for await (const records of pending.loadedRecordsOf(table)) yield* decodeEach(table, records, options);
    }
    for (const [unique, key] of uniqueKeysOf(table, plan))
      if (isChosen(unique)) await requireUniqueRows(unique.name, key, options);
    for (const key of table.constraints?.foreignKeys.filter(isChosen) ?? [])
      await requireParents(
        compileLink(key, table, catalogue.sources.get(key.parent) as DataSource),
        readLoaded,
        options,
      );
  });
}
