/**
 * Aborts a transaction that its producer did not end, and fences the producer: requests with the old epoch are refused
 * from then on.
 */
import {
  epochBumpTransactionVersion,
  isProducerEpochExhausted,
  prepareAbortAndFence,
  type TransactionMetadata,
  unsetTransactionField,
} from "./transaction.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

/** Returns undefined if a new producer id is needed and none is available yet. */
export function abortAndFenceProducer(
  state: TransactionCoordinatorState,
  transaction: TransactionMetadata,
): TransactionMetadata | undefined {
  const isRaised = state.transactionVersion >= epochBumpTransactionVersion;
  const needsProducerId = isRaised && isProducerEpochExhausted(transaction.producerEpoch);
  const nextProducerId = needsProducerId ? state.outside.nextProducerId() : unsetTransactionField;
  if (nextProducerId === undefined) return undefined;
  const version = isRaised ? epochBumpTransactionVersion : 0;
  return prepareAbortAndFence(transaction, { version, nextProducerId, nowMs: state.services.nowMs() });
}
