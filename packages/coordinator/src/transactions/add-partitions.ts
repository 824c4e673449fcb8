/** AddPartitionsToTxn: adds partitions to a producer's transaction, which begins with the first of them. */
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { toTransactionClientErrorCode } from "./client-errors.ts";
import { type PartitionSet, partitionSetDifference } from "./partition-set.ts";
import { isWritingMarkers, type TransactionMetadata, withAddedPartitions } from "./transaction.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

export interface TransactionPartitions {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: PartitionSet;
  /** The client's transaction version. */
  readonly version: number;
}

/** The response is an error code. */
export const addPartitionsToTransaction: CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  TransactionPartitions,
  number
> = {
  handle(state, request) {
    const transaction = state.get(request.transactionalId);
    const error = problem(transaction, request);
    if (error !== errorCode.NONE || transaction === undefined) return { records: [], response: error };
    const isKnown =
      transaction.status === "Ongoing" && partitionSetDifference(request.partitions, transaction.partitions).size === 0;
    if (isKnown) return { records: [], response: errorCode.NONE };
    const options = { version: request.version, nowMs: state.services.nowMs() };
    return state.change([withAddedPartitions(transaction, request.partitions, options)], errorCode.NONE);
  },
  refuse: (_request, error) => toTransactionClientErrorCode(error),
};

function problem(transaction: TransactionMetadata | undefined, request: TransactionPartitions): number {
  if (transaction === undefined) return errorCode.INVALID_PRODUCER_ID_MAPPING;
  // Checked first: ending a transaction may increase the epoch, and the producer would then seem to be fenced.
  if (isWritingMarkers(transaction)) return errorCode.CONCURRENT_TRANSACTIONS;
  if (transaction.producerId !== request.producerId) return errorCode.INVALID_PRODUCER_ID_MAPPING;
  return transaction.producerEpoch === request.producerEpoch ? errorCode.NONE : errorCode.PRODUCER_FENCED;
}
