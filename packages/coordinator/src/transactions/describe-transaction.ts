/** DescribeTransactions for one transactional id. */
import { errorCode } from "@samsa/protocol";
import type { DescribeTransactionsResponseTransactionState } from "@samsa/protocol/messages/describe-transactions-response";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

interface Description extends DescribeTransactionsResponseTransactionState {
  /** The version of the client that made the last change. */
  readonly transactionVersion?: number;
}

export const describeTransaction: CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  string,
  Description
> = {
  isReport: true,
  handle(state, transactionalId) {
    const transaction = state.get(transactionalId);
    if (transaction === undefined)
      return { records: [], response: unknown(transactionalId, errorCode.TRANSACTIONAL_ID_NOT_FOUND) };
    const { status, timeoutMs, startMs, producerId, producerEpoch, partitions } = transaction;
    const response = {
      errorCode: errorCode.NONE,
      transactionalId,
      transactionState: status,
      transactionTimeoutMs: timeoutMs,
      transactionStartTimeMs: startMs,
      producerId,
      producerEpoch,
      transactionVersion: transaction.version,
      topics: Array.from(partitions, ([topic, indexes]) => ({ topic, partitions: [...indexes] })),
    };
    return { records: [], response };
  },
  refuse: (transactionalId, error) => unknown(transactionalId, error),
};

function unknown(transactionalId: string, error: number): Description {
  const nothing = { transactionTimeoutMs: 0, transactionStartTimeMs: 0, producerId: 0, producerEpoch: 0 };
  return { errorCode: error, transactionalId, transactionState: "", ...nothing, topics: [] };
}
