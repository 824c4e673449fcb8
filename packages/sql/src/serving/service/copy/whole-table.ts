/**
 * Writes under the lock of a whole table, for a large COPY, TRUNCATE or ALTER TABLE, whose rows exceed the memory.
 *
 * The lock is taken at the *lock server*, the one server that keeps all locks, and makes other writers wait. This
 * server then takes the table's exclusive *fence*, after which the brokers refuse the records of its former holder. So
 * the records need not pass through the lock server, and they stay correct if the lock is lost. A *lease* holds a
 * transaction's locks and fences at one server.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { hasSameConstraints } from "../../../language/sources/constraints.ts";
import { checksWrites, type DataSource } from "../../../language/sources/source.ts";
import type { RecordSpool } from "../../copy/record-spool.ts";
import type { MemoryAccount } from "../../reads/query-memory.ts";
import type { EpochReadOptions } from "../../reads/views/common-epoch.ts";
import type { CurrentRowsOptions } from "../../writes/current-copy.ts";
import { keptPartitionsInTopic } from "../../writes/current-rows.ts";
import { type KeptPartitions, PendingWrites } from "../../writes/pending-writes.ts";
import { rowNameOf, tableLockOf } from "../../writes/row-locks.ts";
import { needsLease } from "../../writes/table-fences.ts";
import { fetchStableEnds, keyIdentifier, type TableRecord } from "../../writes/table-records.ts";
import type { LocalLease, WriteLease } from "../../writes/write-lease.ts";
import { committedSourceOf } from "../sessions/planned-catalogue.ts";
import { stateOfSession } from "../sessions/session-state.ts";
import {
  type CancellableContext,
  type LeasedContext,
  leaseWaitOf,
  lockWaitOf,
  readOptionsOf,
  withLease,
  withOwnLease,
} from "../sessions/with-lease.ts";

export interface TableAccess extends CancellableContext {
  readonly source: DataSource;
}

export interface FencedTable {
  readonly lease: LocalLease;
  /** Writes all records in their order, or none. */
  commit(spools: readonly RecordSpool[], keptPartitions: KeptPartitions): Promise<void>;
}

/** Calls `work` with what it needs to read rows as the session's transaction sees them. */
export async function withCurrentRows<Result>(
  context: CancellableContext,
  work: (options: CurrentRowsOptions) => Promise<Result>,
): Promise<Result> {
  using memory = context.memory.openAccount();
  return await work({
    ...epochReadOptionsOf(context, memory),
    ...readOptionsOf(context),
    passBytesMax: context.memory.passBytesMax,
    tables: context.writer.tables,
    pending: stateOfSession(context.session).transaction?.pending,
  });
}

/** With these options, a read reports no bad records. */
export function epochReadOptionsOf(context: CancellableContext, memory: MemoryAccount): EpochReadOptions {
  const { kafka, forwardQuery, signal, state, session } = context;
  const [{ queries, epochs }, { properties }] = [state, session];
  return { kafka, forwardQuery, signal, queries, epochs, properties, memory, isForwarded: false, log() {} };
}

/** Returns the end offsets of the table's topic, once every acknowledged commit can be read. */
export async function fetchTableEnds(access: TableAccess): Promise<readonly number[]> {
  return (await fetchStableEnds(access.source.topic, readOptionsOf(access))).ends;
}

/** Calls `work` again if another server takes the table before the commit. */
export async function withWholeTable<Result>(
  access: TableAccess,
  work: (table: FencedTable) => Promise<Result>,
): Promise<Result> {
  // Another lease would wait for the locks that the open transaction has for constraints.
  const lasting = () => stateOfSession(access.session).transaction?.pending ?? access.heldLocks;
  const pending = lasting() ?? new PendingWrites(access.memory.openAccount());
  try {
    return await withOwnLease(access, async (lease) => {
      await withLease(pending, needsLease(access.source), access, lockTable);
      return work(await fenceTable(lease, access));
    });
  } finally {
    if (lasting() !== pending) pending.truncate();
  }
}

/** Locks the table until the open transaction ends. `work` adds a load to it, and runs again at a new lock server. */
export async function withLockedTable<Result>(
  access: TableAccess,
  pending: PendingWrites,
  work: (lease: WriteLease, ends: readonly number[]) => Promise<Result>,
): Promise<Result> {
  const { source, session } = access;
  try {
    return await withLease(pending, needsLease(source), access, async (leased) => {
      await lockTable(leased);
      return work(leased.lease, checksWrites(source) ? await fetchTableEnds(access) : []);
    });
  } finally {
    // The session can have ended meanwhile.
    if (stateOfSession(session).transaction?.pending !== pending) pending.truncate();
  }
}

/**
 * Returns the partitions of the rows that are not where their key's hash points. It reads the whole topic, unless this
 * server has done so, and waits for the open commits of the former lock server.
 */
export function fetchKeptPartitions(access: TableAccess): Promise<KeptPartitions> {
  return withCurrentRows(access, (options) => keptPartitionsInTopic(access.source, options));
}

async function lockTable({ lease, source, session, signal }: TableAccess & LeasedContext): Promise<void> {
  if (!needsLease(source)) return;
  await lease.begin(source, leaseWaitOf(session, signal));
  await lease.lock([tableLockOf(source.topic)], lockWaitOf(session, signal));
}

async function fenceTable(lease: LocalLease, access: TableAccess): Promise<FencedTable> {
  const { source, session, signal, world } = access;
  if (needsLease(source)) await lease.beginLoad(source, leaseWaitOf(session, signal));
  const idOf = keyIdentifier(source);
  async function* batchesOf(spools: readonly RecordSpool[], kept: KeptPartitions): AsyncGenerator<TableRecord[]> {
    for (const spool of spools)
      for await (const batch of spool.batches()) {
        const nowMs = Math.floor(world.clock.nowMs());
        yield batch.map(({ key, value, timestamp = nowMs }) => {
          const keptPartition = key !== null && kept.size > 0 ? kept.get(rowNameOf(source, idOf(key))) : undefined;
          return { source, key, value, timestamp, keptPartition, headers: undefined };
        });
        signal.throwIfAborted();
        requireUnchanged(access);
      }
  }
  return {
    lease,
    async commit(spools, keptPartitions) {
      const { written, freshSources } = stateOfSession(session);
      written.add(source.topic);
      freshSources.clear();
      const sizeBytes = spools.reduce((sum, spool) => sum + spool.sizeBytes, 0);
      await lease.load({ topics: [source.topic], sizeBytes, batches: () => batchesOf(spools, keptPartitions) });
    },
  };
}

export function requireUnchanged(access: TableAccess): void {
  const source = committedSourceOf(access.source);
  const now = access.state.catalogue.sources.get(source.name);
  const layoutOf = ({ topic, columns }: DataSource): string =>
    JSON.stringify([topic, columns.map(({ name, role, type }) => [name, role, type])]);
  if (now !== source && (now === undefined || layoutOf(now) !== layoutOf(source) || !hasSameConstraints(now, source)))
    throw conditionError("serialization_failure", `${defaultSpelling(source.name)} was dropped or changed meanwhile.`);
}
