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
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { tableLockOf } from "../../writes/row-locks.ts";
import { type TableAccess, withCurrentRows } from "../copy/whole-table.ts";
import { requireUsableSources } from "../sessions/planned-catalogue.ts";
import { lockWaitOf, type WriteContext, withLease } from "../sessions/with-lease.ts";
import { contextOfConstraints, type Enforcement, guardTables } from "./enforce-constraints.ts";

/** Guards the tables twice. The second round confirms each fence, so this server has held all of them at one time. */
export async function guardTogether(tables: readonly DataSource[], enforcement: Enforcement): Promise<void> {
  await guardTables(tables, enforcement);
  if (tables.length > 1) await guardTables(tables, enforcement);
}

/** Guards and locks the tables. This waits for the transactions that have written one of them. */
export async function lockTables(tables: readonly DataSource[], enforcement: Enforcement): Promise<void> {
  const { lease, session, signal } = enforcement;
  if (tables.length === 0) return;
  await guardTogether(tables, enforcement);
  await lease.lock([...new Set(tables.map(({ topic }) => tableLockOf(topic)))].sort(), lockWaitOf(session, signal));
}

export function withScans(
  source: DataSource,
  enforcement: Omit<Enforcement, "lease">,
  work: (options: ScanOptions) => Promise<void>,
): Promise<void> {
  const { pending, memory: queryMemory } = enforcement;
  return withCurrentRows({ ...enforcement, source }, (options) => work({ ...options, pending, queryMemory }));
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
  return withLease(pending, true, access, async (lease) => {
    const enforcement = { ...access, pending, lease };
    await lockTables([access.source, ...parentsOf(access.source, access)], enforcement);
    await checkLoads(access.source, isChosen, enforcement);
  });
}

/** Checks the transaction's loads of the table against the chosen constraints. The parent tables must not change. */
export async function checkLoads(
  table: DataSource,
  isChosen: (constraint: Constraint) => boolean,
  enforcement: Enforcement,
): Promise<void> {
  const { user, pending } = enforcement;
  const { catalogue, plan } = contextOfConstraints(enforcement);
  const reads = [table, ...parentsOf(table, enforcement)].map(({ topic }) => topic);
  if (user !== undefined) await requirePermissions(user, { reads });
  await withScans(table, enforcement, async (options) => {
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
