/**
 * Aborts the open transactions, as if they had timed out. Their records were not synced yet, and a producer that has
 * outlived the node would commit the rest.
 */
import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import { abortAndFenceProducer } from "./abort-and-fence.ts";
import { partitionSetUnion } from "./partition-set.ts";
import { prepareAbortAndFence, type TransactionMetadata, unsetTransactionField } from "./transaction.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

export function abortAfterPowerFailure(state: TransactionCoordinatorState): CoordinatorResult<TransactionRecord, void> {
  const { services, outside } = state;
  const aborted: TransactionMetadata[] = [];
  for (const stored of state.all()) {
    if (stored.status !== "Ongoing") continue;
    // A partition can have kept its records although its addition to the transaction is lost.
    const transaction = { ...stored, partitions: partitionSetUnion(stored.partitions, outside.openPartitions(stored)) };
    // The abort cannot wait for a new producer id, and the old version needs none.
    const oldVersion = { version: 0, nextProducerId: unsetTransactionField, nowMs: services.nowMs() };
    aborted.push(abortAndFenceProducer(state, transaction) ?? prepareAbortAndFence(transaction, oldVersion));
    services.logger.warn(
      `The transaction of ${stored.transactionalId} is aborted, because it may have lost records in a power failure`,
    );
  }
  return state.change(aborted, undefined);
}
