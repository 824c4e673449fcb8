/** Makes the changes of a transaction permanent: first its rows, and then the definitions that have waited. */

import { messageOf } from "@samsa/env";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { LocalLease } from "../../writes/write-lease.ts";
import type { StatementRunOptions } from "../engine.ts";
import { commitWrites } from "./execute-write.ts";
import { applyDeferred } from "./planned-catalogue.ts";
import { type DeferredDefinition, type SessionTransaction, stateOfSession } from "./session-state.ts";
import { widenWrittenColumns } from "./widen-columns.ts";
import type { WriteContext } from "./write-owner.ts";

/** The transaction has no changes and no locks afterwards, also after an error. */
export async function commitTransaction(
  transaction: SessionTransaction,
  context: WriteContext,
  notify: StatementRunOptions["onNotice"],
): Promise<void> {
  const { pending, deferred = [] } = transaction;
  transaction.deferred = undefined;
  try {
    stateOfSession(context.session).advisoryLocks.requireHeld();
    requireValidDefinitions(deferred, context);
    if (deferred.length > 0)
      for (const warning of await widenWrittenColumns(pending, deferred, context)) notify?.(warning);
    await commitWrites(pending, context);
    if (deferred.length > 0) await runDefinitions(deferred, pending, notify);
  } finally {
    pending.truncate();
  }
}

/**
 * The locks stay until the last new constraint holds, because a waiting write could break it. Another server has ended
 * them with the commit, and a definition that writes rows again takes its own.
 */
async function runDefinitions(
  deferred: readonly DeferredDefinition[],
  pending: PendingWrites,
  notify: StatementRunOptions["onNotice"],
): Promise<void> {
  const checked = deferred.slice(0, deferred.findLastIndex(({ addsConstraints }) => addsConstraints) + 1);
  const keepsLocks = pending.lease instanceof LocalLease && checked.every(({ unusable }) => unusable.length === 0);
  pending.dropRecords(0);
  for (const [index, { run }] of deferred.entries())
    try {
      const heldLocks = keepsLocks && index < checked.length ? pending : undefined;
      if (heldLocks === undefined) pending.truncate();
      for (const warning of await run(heldLocks)) notify?.(warning);
    } catch (cause) {
      const state = `The transaction's rows are committed, but only ${index} of the ${deferred.length} definitions that waited for COMMIT have run`;
      // With a violation as its cause, a driver would get only that one's message.
      throw conditionError("transaction_resolution_unknown", `${state}: ${messageOf(cause)}`);
    }
}

function requireValidDefinitions(deferred: NonNullable<SessionTransaction["deferred"]>, { state }: WriteContext): void {
  try {
    applyDeferred(state.catalogue, deferred);
  } catch (cause) {
    const reason = `A definition of the transaction is no longer valid, so no row was written: ${messageOf(cause)}`;
    throw conditionError("serialization_failure", reason, { cause });
  }
}
