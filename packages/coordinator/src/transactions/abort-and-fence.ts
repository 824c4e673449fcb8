/**
 * Aborts a transaction that its producer did not end, and fences the producer: requests with the old epoch are refused
 * from then on.
 */
import { epochBumpVersion, isLastEpoch, prepareAbortAndFence, type Transaction, unsetValue } from "./transaction.ts";
import type { TransactionState } from "./transaction-state.ts";

/** Returns undefined if a new producer id is needed and none is available yet. */
export function abortAndFence(state: TransactionState, transaction: Transaction): Transaction | undefined {
  const isRaised = state.transactionVersion >= epochBumpVersion;
  const needsProducerId = isRaised && isLastEpoch(transaction.producerEpoch);
  const nextProducerId = needsProducerId ? state.outside.nextProducerId() : unsetValue;
  if (nextProducerId === undefined) return undefined;
  const version = isRaised ? epochBumpVersion : 0;
  return prepareAbortAndFence(transaction, { version, nextProducerId, nowMs: state.services.nowMs() });
}
