/**
 * Writes under the lock of a whole table, for a large COPY, TRUNCATE or ALTER TABLE, whose rows exceed the memory.
 *
 * The lock is taken at the *lock server*, the one server that keeps all locks, and makes other writers wait. This
 * server then takes the table's exclusive *fence*, after which the brokers refuse the records of its former holder. So
 * the records need not pass through the lock server, and they stay correct if the lock is lost. A *lease* holds a
 * transaction's locks and fences at one server.
 */

import { Deadline } from "@samsa/client/internals";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import { hasSameConstraints } from "../../../language/sources/constraints.ts";
import { checksWrites, type DataSource } from "../../../language/sources/source.ts";
import type { RecordSpool } from "../../copy/record-spool.ts";
import type { CurrentRowsOptions } from "../../writes/current-copy.ts";
import { keptPartitionsInTopic } from "../../writes/current-rows.ts";
import { type KeptPartitions, PendingWrites } from "../../writes/pending-writes.ts";
import { rowNameOf, tableLockOf } from "../../writes/row-locks.ts";
import { needsLease } from "../../writes/table-fences.ts";
import { fetchStableEnds, keyIdentifier, type TableRecord } from "../../writes/table-records.ts";
import type { LocalLease, WriteLease } from "../../writes/write-lease.ts";
import { committedSourceOf } from "../sessions/planned-catalogue.ts";
import { stateOfSession } from "../sessions/session-state.ts";
import { leaseWaitOf, lockWaitOf, type WriteContext, withLease, withOwnLease } from "../sessions/with-lease.ts";

export interface TableAccess extends WriteContext {
  readonly source: DataSource;
  readonly signal: AbortSignal;
}

export interface FencedTable {
  readonly lease: LocalLease;
  /** Writes all records in their order, or none. */
  commit(spools: readonly RecordSpool[], keptPartitions: KeptPartitions): Promise<void>;
}

/** Calls `work` with what it needs to read the table's rows as the session's transaction sees them. */
export async function withCurrentRows<Result>(
  { kafka, forwardQuery, state, session, writer, world, signal, memory }: TableAccess,
  work: (options: CurrentRowsOptions) => Promise<Result>,
): Promise<Result> {
  const { properties } = session;
  using account = memory.openAccount();
  return await work({
    kafka,
    forwardQuery,
    properties,
    signal,
    queries: state.queries,
    epochs: state.epochs,
    isForwarded: false,
    log() {},
    memory: account,
    passBytesMax: memory.passBytesMax,
    tables: writer.tables,
    pending: stateOfSession(session).transaction?.pending,
    deadline: new Deadline(world.clock, waitTimeoutOf(properties), signal),
  });
}

/** Returns the end offsets of the table's topic, once every acknowledged commit can be read. */
export function fetchTableEnds(access: TableAccess): Promise<readonly number[]> {
  return withCurrentRows(access, async (options) => (await fetchStableEnds(access.source.topic, options)).ends);
}

/** Calls `work` again if another server takes the table before the commit. */
export async function withWholeTable<Result>(
  access: TableAccess,
  work: (table: FencedTable) => Promise<Result>,
): Promise<Result> {
  // Another lease would wait for the locks that the open transaction has for constraints.
  const pending = stateOfSession(access.session).transaction?.pending ?? new PendingWrites(access.memory.openAccount());
  try {
    return await withOwnLease(access, async (lease) => {
      await withLease(pending, needsLease(access.source), access, (atLockServer) => lockTable(atLockServer, access));
      return work(await fenceTable(lease, access));
    });
  } finally {
    if (stateOfSession(access.session).transaction?.pending !== pending) pending.truncate();
  }
}

/** Locks the table until the open transaction ends. `work` adds a load to it, and runs again at a new lock server. */
export async function withLockedTable<Result>(
  access: TableAccess,
  pending: PendingWrites,
  work: (lease: WriteLease, ends: readonly number[]) => Promise<Result>,
): Promise<Result> {
  const { source, session, kafka, world, signal } = access;
  try {
    return await withLease(pending, needsLease(source), access, async (lease) => {
      await lockTable(lease, access);
      if (!checksWrites(source)) return work(lease, []);
      const deadline = new Deadline(world.clock, waitTimeoutOf(session.properties), signal);
      return work(lease, (await fetchStableEnds(source.topic, { kafka, signal, deadline })).ends);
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

async function lockTable(lease: WriteLease, { source, session, signal }: TableAccess): Promise<void> {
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
