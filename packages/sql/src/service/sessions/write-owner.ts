/** Runs the steps of a transaction at the owner of the writes, and continues them if that changes. */

import { Deadline } from "@samsa/client/internals";
import { conditionError } from "../../parser/sql-state.ts";
import { durationSettingMs } from "../../settings/postgresql-settings.ts";
import { waitTimeoutOf } from "../../settings/settings.ts";
import { type PendingWrites, tableLockOf } from "../../writes/pending-writes.ts";
import { needsOwner, OwnerChanged } from "../../writes/table-claims.ts";
import { requireNoConflict, requireNoWriteSince } from "../../writes/write-conflicts.ts";
import type { LeaseWait, LocalLease, WriteLease } from "../../writes/write-lease.ts";
import type { Session } from "../engine.ts";
import type { SqlServiceDependencies } from "../sql-service.ts";

export interface WriteContext extends SqlServiceDependencies {
  readonly session: Session;
}

const ownLeaseTriesMax = 5;

export function leaseWaitOf({ properties }: Session, signal: AbortSignal): LeaseWait {
  return { timeoutMs: waitTimeoutOf(properties), signal };
}

export function lockWaitOf({ properties }: Session, signal: AbortSignal): LeaseWait {
  return { timeoutMs: durationSettingMs(properties, "lock_timeout") || waitTimeoutOf(properties), signal };
}

/** Calls `work` again after each change of the owner. `isOwned` is false if it writes only streams. */
export async function withOwner<Result>(
  pending: PendingWrites,
  isOwned: boolean,
  context: WriteContext,
  work: (lease: WriteLease) => Promise<Result>,
): Promise<Result> {
  const { writer, session, world } = context;
  let deadline: Deadline | undefined;
  for (let failed: WriteLease | undefined; ; ) {
    if (isOwned && (pending.lease === undefined || failed)) pending.lease = await writer.openLease(context, failed);
    const lease = (isOwned && pending.lease) || writer.localLease(context);
    try {
      return await work(lease);
    } catch (error) {
      if (!(error instanceof OwnerChanged)) throw error;
      deadline ??= new Deadline(world.clock, waitTimeoutOf(session.properties));
      if (deadline.isOver || (isOwned && pending.lease !== lease))
        throw conditionError("serialization_failure", "Other servers keep taking over the writes. Try again.");
      failed = lease;
      pending.hasChangedOwner ||= !pending.isEmpty;
    } finally {
      // The session can have ended meanwhile.
      if (pending.lease !== lease) lease.close();
    }
  }
}

/** Calls `work` with a lease of this server, and again if another server takes one of its tables. */
export async function withOwnLease<Result>(
  context: WriteContext,
  work: (lease: LocalLease) => Promise<Result>,
): Promise<Result> {
  for (let tries = 1; ; tries++) {
    const lease = context.writer.localLease(context);
    try {
      return await work(lease);
    } catch (error) {
      if (!(error instanceof OwnerChanged)) throw error;
      if (tries === ownLeaseTriesMax)
        throw conditionError("serialization_failure", "Other servers keep taking over the writes. Try again.");
    } finally {
      lease.close();
    }
  }
}

/** Takes the locks of the transaction at a new owner, and rejects if another one has used the time without them. */
export async function resumeTransaction(
  { records, loads, sources, latest }: PendingWrites,
  lease: WriteLease,
  { session, kafka, world }: WriteContext,
): Promise<void> {
  const { signal } = new AbortController();
  const wait = leaseWaitOf(session, signal);
  for (const source of sources.values()) if (needsOwner(source)) await lease.begin(source, wait);
  const tables = new Set(loads.flatMap(({ source }) => (needsOwner(source) ? tableLockOf(source.topic) : [])));
  await lease.lock([...latest.keys(), ...tables].sort(), lockWaitOf(session, signal));
  const options = { kafka, signal, deadline: new Deadline(world.clock, wait.timeoutMs) };
  await requireNoConflict(records, options);
  await requireNoWriteSince(loads, options);
}
