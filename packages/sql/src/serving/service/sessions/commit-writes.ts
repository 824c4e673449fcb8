/**
 * Commits the rows of a transaction, after the checks that were left for COMMIT. The records usually go through the
 * transaction's *lease* at the *lock server*, the one server that keeps all locks.
 *
 * *Loads* are large COPY statements or truncations, whose records wait in a spool. Large loads are written by this
 * server instead, as one Kafka transaction. It takes the tables' exclusive *fences*, which keep other servers from
 * writing, while the transaction keeps its locks at the lock server. A new fence says nothing about the time before it,
 * so the log is searched for conflicting writes.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { isSameType } from "../../../common/values/sql-type.ts";
import { isWiderKey } from "../../../engine/catalogue/wider-types.ts";
import { isGuarded } from "../../../language/sources/constraints.ts";
import { fieldNamesOf, sameColumnIn } from "../../../language/sources/record-fields.ts";
import type { SourceColumn } from "../../../language/sources/source.ts";
import { isUncommitted, topicAfterCommit } from "../../../language/sources/uncommitted-tables.ts";
import { fieldNameOf } from "../../../storage/formats/row-format.ts";
import { lockNamerOf } from "../../writes/caseless-keys.ts";
import { type PendingRecord, type PendingWrites, pendingBytesOf } from "../../writes/pending-writes.ts";
import { rowNameOf, tableLockOf } from "../../writes/row-locks.ts";
import { tableChangedError } from "../../writes/served-leases.ts";
import { needsLease } from "../../writes/table-fences.ts";
import { keyIdentifier, type TableRecord } from "../../writes/table-records.ts";
import { requireNoConflict, requireNoWriteSince } from "../../writes/write-conflicts.ts";
import { LocalLease } from "../../writes/write-lease.ts";
import { checkAgain, checkDeferred } from "../constraints/commit-checks.ts";
import { restartSequencesOf } from "../statements/restart-sequence.ts";
import { committedSourceOf } from "./planned-catalogue.ts";
import { stateOfSession } from "./session-state.ts";
import {
  type LeasedContext,
  leaseWaitOf,
  lockWaitOf,
  readOptionsOf,
  uncancellable,
  type WriteContext,
  withLease,
  withOwnLease,
} from "./with-lease.ts";

/**
 * Up to this size, as for the tombstones of a small table, records go through the lock server, which so keeps its
 * fence.
 */
const passedBytesMax = 128 * 1024;

export async function commitWrites(pending: PendingWrites, context: WriteContext): Promise<void> {
  const needsLocks = [...pending.sources.values()].some(needsLease) || pending.locked.size > 0;
  await withLease(pending, needsLocks, uncancellable(context), commitUnderLease);
  const restarted = pending.loads.filter(({ truncation }) => truncation === "restart identity");
  for (const { source } of restarted) await restartSequencesOf(source, context);
}

/** One attempt to commit. The context must be `uncancellable`. */
export async function commitUnderLease(leased: LeasedContext): Promise<void> {
  const { pending, lease, session } = leased;
  const { records, loads, sources } = pending;
  if (pending.isEmpty) return;
  requireKeptColumns(leased);
  const { written, freshSources } = stateOfSession(session);
  for (const topic of sources.keys()) written.add(topicAfterCommit(topic));
  freshSources.clear();
  if (pending.hasLostLease) {
    await resumeTransaction(leased);
    await checkAgain(leased, "needs locks");
  }
  if ([...sources.values()].some(isGuarded)) await checkDeferred(leased);
  const committed = records.filter(({ source }) => !isUncommitted(source));
  if (loads.length > 0) await commitLoads(committed, leased);
  else if (committed.length > 0) await lease.commit(committed);
}

/** Throws if a table no longer takes the transaction's records. */
function requireKeptColumns({ pending, state }: LeasedContext): void {
  for (const { name, topic, columns } of Array.from(pending.sources.values(), committedSourceOf)) {
    if (isUncommitted({ topic })) continue;
    const now = state.catalogue.sources.get(name);
    const isKept = (old: SourceColumn): boolean => {
      // A migrated table reads the records of all its earlier versions.
      const migrated = now?.droppedFields && [...now.droppedFields, ...now.columns.flatMap(fieldNamesOf)];
      if (migrated) return migrated.includes(fieldNameOf(old));
      const same = now && sameColumnIn(now, old);
      return same?.role === old.role && (isSameType(same.type, old.type) || isWiderKey(same.type, old.type));
    };
    if (now?.topic !== topic || !columns.every(isKept)) throw tableChangedError(name);
  }
}

/**
 * Takes the transaction's locks at a new lock server. Rejects if another transaction has written its rows meanwhile.
 */
async function resumeTransaction(leased: LeasedContext): Promise<void> {
  const { pending, lease, session, signal } = leased;
  const { records, loads, sources, latest } = pending;
  const wait = leaseWaitOf(session, signal);
  for (const source of sources.values()) if (needsLease(source)) await lease.begin(source, wait);
  const tables = new Set(loads.flatMap(({ source }) => (needsLease(source) ? tableLockOf(source.topic) : [])));
  const rows = [...Map.groupBy(latest.values(), ({ source }) => source)].flatMap(([source, own]) => {
    const lockOf = lockNamerOf(source);
    return own.map(({ key }) => lockOf(key as Buffer));
  });
  await lease.lock([...rows, ...tables].sort(), lockWaitOf(session, signal));
  const options = readOptionsOf(leased);
  await requireNoConflict(records, options);
  await requireNoWriteSince(loads, options);
}

/** Commits the transaction's loads together with `records`, its other writes. */
async function commitLoads(records: readonly PendingRecord[], leased: LeasedContext): Promise<void> {
  const { pending, lease, session, signal } = leased;
  const { loads } = pending;
  const sources = new Map([...pending.sources].filter(([, source]) => !isUncommitted(source)));
  const sizeBytes =
    loads.reduce((sum, { spool }) => sum + spool.sizeBytes, 0) +
    records.reduce((sum, record) => sum + pendingBytesOf(record), 0);
  async function* batches(): AsyncGenerator<readonly TableRecord[]> {
    for (const [topic, source] of sources) {
      const kept = pending.loadsOf(topic).flatMap(({ keptPartitions }) => (keptPartitions?.size ? keptPartitions : []));
      const idOf = keyIdentifier(source);
      const withPartition = (record: TableRecord): TableRecord => {
        if (record.key === null) return record;
        const row = rowNameOf(source, idOf(record.key));
        return {
          ...record,
          keptPartition: kept.reduce((found, each) => found ?? each.get(row), record.keptPartition),
        };
      };
      for await (const batch of pending.allRecordsOf(topic)) {
        yield kept.length > 0 ? batch.map(withPartition) : batch;
        requireKeptColumns(leased);
      }
    }
  }
  if (sizeBytes <= passedBytesMax) {
    // The lock of a table does not keep out the servers that write it under a shared fence.
    await requireNoWriteSince(loads, readOptionsOf(leased));
    const all: TableRecord[] = [];
    for await (const batch of batches()) all.push(...batch);
    return lease.commit(all);
  }
  const commit = (own: LocalLease): Promise<void> => own.load({ topics: [...sources.keys()], sizeBytes, batches });
  if (lease instanceof LocalLease && !lease.hasSharedFence) return commit(lease);
  if (pending.locked.size > 0)
    throw conditionError(
      "feature_not_supported",
      "A transaction with FOR UPDATE and a large load is only supported on the server that owns the writes.",
    );
  await withOwnLease(leased, async (own) => {
    for (const source of sources.values())
      if (needsLease(source)) await own.beginLoad(source, leaseWaitOf(session, signal));
    // The lock server has given out the serial numbers, and it is still the same.
    const checked = records.filter(({ basis }) => basis !== "serial");
    await requireNoConflict(checked, readOptionsOf(leased));
    await requireNoWriteSince(loads, readOptionsOf(leased));
    await checkAgain({ ...leased, lease: own }, "has locks");
    await checkDeferred({ ...leased, lease: own });
    await commit(own);
  });
}
