/**
 * Commits a transaction with *loads*: large COPY statements or truncations, whose records wait in a spool.
 *
 * Other commits go through the transaction's *lease* at the *lock server*, the one server that keeps all locks. Large
 * loads are written by this server instead, as one Kafka transaction. It takes the tables' exclusive *fences*, which
 * keep other servers from writing, while the transaction keeps its locks at the lock server. A new fence says nothing
 * about the time before it, so the log is searched for conflicting writes.
 */

import { Deadline } from "@samsa/client/internals";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import { type PendingWrites, pendingBytesOf } from "../../writes/pending-writes.ts";
import { rowNameOf } from "../../writes/row-locks.ts";
import { needsLease } from "../../writes/table-fences.ts";
import { keyIdentifier, type TableRecord } from "../../writes/table-records.ts";
import { requireNoConflict, requireNoWriteSince } from "../../writes/write-conflicts.ts";
import { LocalLease, type WriteLease } from "../../writes/write-lease.ts";
import { checkAgain, checkDeferred } from "../constraints/commit-checks.ts";
import { leaseWaitOf, type WriteContext, withOwnLease } from "./with-lease.ts";

/**
 * Up to this size, as for the tombstones of a small table, records go through the lock server, which so keeps its
 * fence.
 */
const passedBytesMax = 128 * 1024;

/** `requireValid` throws if a table no longer takes the records. */
export async function commitLoads(
  pending: PendingWrites,
  lease: WriteLease,
  context: WriteContext,
  requireValid: () => void,
): Promise<void> {
  const { loads } = pending;
  const records = pending.records.filter(({ source }) => !isUncommitted(source));
  const sources = new Map([...pending.sources].filter(([, source]) => !isUncommitted(source)));
  const { kafka, world, session } = context;
  const { signal } = new AbortController();
  const wait = leaseWaitOf(session, signal);
  const readOptions = () => ({ kafka, signal, deadline: new Deadline(world.clock, wait.timeoutMs) });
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
        requireValid();
      }
    }
  }
  if (sizeBytes <= passedBytesMax) {
    // The lock of a table does not keep out the servers that write it under a shared fence.
    await requireNoWriteSince(loads, readOptions());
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
  await withOwnLease(context, async (own) => {
    for (const source of sources.values()) if (needsLease(source)) await own.beginLoad(source, wait);
    // The lock server has given out the serial numbers, and it is still the same.
    const checked = records.filter(({ basis }) => basis !== "serial");
    await requireNoConflict(checked, readOptions());
    await requireNoWriteSince(loads, readOptions());
    const enforcement = { ...context, pending, lease: own, signal };
    await checkAgain(enforcement, "has locks");
    await checkDeferred(enforcement);
    await commit(own);
  });
}
