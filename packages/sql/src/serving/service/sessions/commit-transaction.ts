/** Makes the changes of a transaction permanent: first its rows, and then the definitions that have waited. */

import { messageOf } from "@samsa/env";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { StatementRunOptions } from "../engine.ts";
import { commitWrites } from "./execute-write.ts";
import { applyDeferred } from "./planned-catalogue.ts";
import { type SessionTransaction, stateOfSession } from "./session-state.ts";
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
  } finally {
    pending.truncate();
  }
  for (const [index, { run }] of deferred.entries())
    try {
      for (const warning of await run()) notify?.(warning);
    } catch (cause) {
      const state = `The transaction's rows are committed, but only ${index} of the ${deferred.length} definitions that waited for COMMIT have run`;
      throw conditionError("transaction_resolution_unknown", `${state}: ${messageOf(cause)}`, { cause });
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
