/**
 * Whether partitions are in a producer's open transaction. Brokers check this before they write records of clients that
 * add partitions themselves (KIP-890, part 1).
 */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { TransactionPartitions } from "./add-partitions.ts";
import { emptyPartitionSet, type PartitionSet, partitionSetDifference } from "./partition-set.ts";
import { isWritingMarkers, type TransactionMetadata } from "./transaction.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

export interface PartitionVerificationResult {
  /** The error code for all partitions. */
  readonly errorCode: number;
  /** If there is no error: the partitions that are not in the transaction. */
  readonly absent: PartitionSet;
}

export const verifyPartitionsInTransaction: CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  Omit<TransactionPartitions, "version">,
  PartitionVerificationResult
> = {
  handle(state, request) {
    const transaction = state.get(request.transactionalId);
    const error = problem(transaction, request);
    const absent =
      error === errorCode.NONE
        ? partitionSetDifference(request.partitions, transaction?.partitions)
        : emptyPartitionSet;
    return { records: [], response: { errorCode: error, absent } };
  },
  refuse: (_request, error) => ({ errorCode: error, absent: emptyPartitionSet }),
};

function problem(
  transaction: TransactionMetadata | undefined,
  request: Omit<TransactionPartitions, "version">,
): number {
  if (transaction?.producerId !== request.producerId) return errorCode.INVALID_PRODUCER_ID_MAPPING;
  if (transaction.producerEpoch !== request.producerEpoch) return errorCode.PRODUCER_FENCED;
  return isWritingMarkers(transaction) ? errorCode.CONCURRENT_TRANSACTIONS : errorCode.NONE;
}
