/**
 * Runs a transaction's work with its *lease*, which holds its locks at the *lock server*: the one server that keeps all
 * locks, whichever servers have the tables' copies. If another server becomes the lock server, the locks are lost. The
 * transaction then opens a new lease, and at its commit locks its rows again and checks that nobody has written them.
 */

import { Deadline } from "@samsa/client/internals";
import { durationSettingMs } from "../../../language/settings/postgresql-settings.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { LeaseLost, retryWrite, takeoversError } from "../../writes/retry-write.ts";
import type { TableReadOptions } from "../../writes/table-records.ts";
import { lostLockError } from "../../writes/write-conflicts.ts";
import type { LeaseWait, LocalLease, WriteLease } from "../../writes/write-lease.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";
import type { Session } from "../engine.ts";

export interface WriteContext extends SqlServiceDependencies {
  readonly session: Session;
  /** Locks without records, which this definition runs under: those of the COMMIT that runs it, or its own. */
  readonly heldLocks?: PendingWrites | undefined;
}

export interface CancellableContext extends WriteContext {
  readonly signal: AbortSignal;
}

/** The context of work within a transaction: `pending` has its uncommitted writes, and `lease` its locks. */
export interface LeasedContext extends CancellableContext {
  readonly pending: PendingWrites;
  readonly lease: WriteLease;
}

/** For work that must run to its end, such as a commit or a rollback. */
export function uncancellable<Context extends WriteContext>(context: Context): Context & CancellableContext {
  return { ...context, signal: new AbortController().signal };
}

/** Each call begins a new deadline. */
export function readOptionsOf({ kafka, world, session, signal }: CancellableContext): TableReadOptions {
  return { kafka, signal, deadline: new Deadline(world.clock, waitTimeoutOf(session.properties), signal) };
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
export function withLease<Context extends CancellableContext, Result>(
  pending: PendingWrites,
  needsLocks: boolean,
  context: Context,
  work: (leased: Context & LeasedContext) => Promise<Result>,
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
      return await work({ ...context, pending, lease });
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
