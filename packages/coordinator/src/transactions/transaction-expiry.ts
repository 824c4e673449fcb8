/** Periodic cleanup: aborts transactions that have timed out, and removes transactional ids that have expired. */
import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import { abortAndFenceProducer } from "./abort-and-fence.ts";
import { isWritingMarkers, type TransactionMetadata } from "./transaction.ts";
import { type TransactionRecord, transactionTombstone } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

export function abortTimedOutTransactions(
  state: TransactionCoordinatorState,
): CoordinatorResult<TransactionRecord, void> {
  const aborted: TransactionMetadata[] = [];
  for (const transaction of state.all()) {
    const { timeoutMs, transactionalId } = transaction;
    const ongoingMs = state.ongoingMs(transactionalId);
    if (ongoingMs === undefined || ongoingMs <= timeoutMs) continue;
    const next = abortAndFenceProducer(state, transaction);
    // No producer id is available yet, so the next run aborts it.
    if (next === undefined) continue;
    aborted.push(next);
    state.services.logger.info(`The transaction of ${transactionalId} took longer than ${timeoutMs} ms and is aborted`);
  }
  return state.change(aborted, undefined);
}

export function removeExpiredTransactionalIds(
  state: TransactionCoordinatorState,
): CoordinatorResult<TransactionRecord, void> {
  const unusedSinceMs = state.services.nowMs() - state.outside.settings().expirationMs;
  const records: TransactionRecord[] = [];
  for (const transaction of state.all()) {
    const isAtRest = transaction.status !== "Ongoing" && !isWritingMarkers(transaction);
    if (isAtRest && transaction.lastUpdateMs <= unusedSinceMs) records.push(transactionTombstone(transaction));
  }
  return { records, response: undefined, isDivisible: true };
}
