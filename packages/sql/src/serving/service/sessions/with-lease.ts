/**
 * Runs a transaction's work with its *lease*, which holds its locks at the *lock server*: the one server that keeps all
 * locks, whichever servers have the tables' copies. If another server becomes the lock server, the locks are lost. The
 * transaction then opens a new lease, and at its commit locks its rows again and checks that nobody has written them.
 */

import { Deadline } from "@samsa/client/internals";
import { durationSettingMs } from "../../../language/settings/postgresql-settings.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import { lockNamerOf } from "../../writes/caseless-keys.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { LeaseLost, retryWrite, takeoversError } from "../../writes/retry-write.ts";
import { tableLockOf } from "../../writes/row-locks.ts";
import { needsLease } from "../../writes/table-fences.ts";
import { lostLockError, requireNoConflict, requireNoWriteSince } from "../../writes/write-conflicts.ts";
import type { LeaseWait, LocalLease, WriteLease } from "../../writes/write-lease.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";
import type { Session } from "../engine.ts";

export interface WriteContext extends SqlServiceDependencies {
  readonly session: Session;
  /** The transaction whose COMMIT runs this definition. It still has its locks, but no records any more. */
  readonly heldLocks?: PendingWrites | undefined;
}

export function leaseWaitOf({ properties }: Session, signal: AbortSignal): LeaseWait {
  return { timeoutMs: waitTimeoutOf(properties), signal };
}

export function lockWaitOf({ properties }: Session, signal: AbortSignal): LeaseWait {
  return { timeoutMs: durationSettingMs(properties, "lock_timeout") || waitTimeoutOf(properties), signal };
}

/**
 * Calls `work` with the transaction's lease, and again after LeaseLost or ReadOutdated. `needsLocks` is false if the
 * work writes only streams, which need no lock server.
 */
export function withLease<Result>(
  pending: PendingWrites,
  needsLocks: boolean,
  context: WriteContext,
  work: (lease: WriteLease) => Promise<Result>,
): Promise<Result> {
  const { writer, session, world } = context;
  let lease: WriteLease | undefined;
  return retryWrite(world, waitTimeoutOf(session.properties), async (previous) => {
    // The session has ended meanwhile.
    if (needsLocks && previous !== undefined && pending.lease !== lease) throw takeoversError();
    const failed = previous instanceof LeaseLost ? lease : undefined;
    const [locked] = pending.locked.values();
    if (failed !== undefined && locked !== undefined) throw lostLockError(locked);
    if (failed !== undefined) pending.hasLostLease ||= !pending.isEmpty;
    if (needsLocks && (pending.lease === undefined || failed)) pending.lease = await writer.openLease(context, failed);
    lease = (needsLocks && pending.lease) || writer.localLease(context);
    try {
      return await work(lease);
    } finally {
      if (pending.lease !== lease) lease.close();
    }
  });
}

/** Calls `work` with a lease of this server, and again if another server takes one of its tables. */
export function withOwnLease<Result>(
  context: WriteContext,
  work: (lease: LocalLease) => Promise<Result>,
): Promise<Result> {
  return retryWrite(context.world, waitTimeoutOf(context.session.properties), () => {
    const lease = context.writer.localLease(context);
    return work(lease).finally(() => lease.close());
  });
}

/**
 * Takes the transaction's locks at a new lock server. Rejects if another transaction has written its rows meanwhile.
 */
export async function resumeTransaction(
  { records, loads, sources, latest }: PendingWrites,
  lease: WriteLease,
  { session, kafka, world }: WriteContext,
): Promise<void> {
  const { signal } = new AbortController();
  const wait = leaseWaitOf(session, signal);
  for (const source of sources.values()) if (needsLease(source)) await lease.begin(source, wait);
  const tables = new Set(loads.flatMap(({ source }) => (needsLease(source) ? tableLockOf(source.topic) : [])));
  const rows = [...Map.groupBy(latest.values(), ({ source }) => source)].flatMap(([source, own]) => {
    const lockOf = lockNamerOf(source);
    return own.map(({ key }) => lockOf(key as Buffer));
  });
  await lease.lock([...rows, ...tables].sort(), lockWaitOf(session, signal));
  const options = { kafka, signal, deadline: new Deadline(world.clock, wait.timeoutMs) };
  await requireNoConflict(records, options);
  await requireNoWriteSince(loads, options);
}
