/** The records of `__transaction_state`; the newest one of each transactional id counts. */
import { ProtocolError } from "@samsa/protocol";
import { transactionLogKey } from "@samsa/protocol/messages/transaction-log-key";
import { type TransactionLogValue, transactionLogValue } from "@samsa/protocol/messages/transaction-log-value";
import { type CoordinatorRecordUnion, createRecordSerde, type RecordSerde } from "../runtime/record-serde.ts";
import { listTopics, toPartitionSet } from "./partition-set.ts";
import { type TransactionMetadata, transactionStatuses, unsetTransactionField } from "./transaction.ts";

const kinds = {
  TransactionLog: { key: transactionLogKey, value: transactionLogValue, valueVersion: 1, isReplaceable: true },
} as const;

export type TransactionRecord = CoordinatorRecordUnion<typeof kinds>;

const oldVersion = 0;
/** Defaults for the fields that the old version of values lacks. */
const notInOldVersion = {
  previousProducerId: unsetTransactionField,
  nextProducerId: unsetTransactionField,
  clientTransactionVersion: 0,
};

/**
 * Brokers before `transaction.version` 1 can only read the old version of values, so that is written until the feature
 * is enabled.
 */
export function transactionRecordSerde(transactionVersion: () => number): RecordSerde<TransactionRecord> {
  const newSerde = createRecordSerde(kinds);
  const oldSerde = createRecordSerde({ TransactionLog: { ...kinds.TransactionLog, valueVersion: oldVersion } });
  return {
    ...newSerde,
    encode(record) {
      const { value } = record;
      if (transactionVersion() > 0 || value === null) return newSerde.encode(record);
      return oldSerde.encode({ ...record, value: { ...value, ...notInOldVersion } });
    },
  };
}

export function transactionToRecord(transaction: TransactionMetadata): TransactionRecord {
  const { transactionalId, status, partitions } = transaction;
  return {
    type: "TransactionLog",
    key: { transactionalId },
    value: {
      producerId: transaction.producerId,
      previousProducerId: transaction.previousProducerId,
      nextProducerId: transaction.nextProducerId,
      producerEpoch: transaction.producerEpoch,
      nextProducerEpoch: unsetTransactionField,
      transactionTimeoutMs: transaction.timeoutMs,
      transactionStatus: transactionStatuses.indexOf(status),
      transactionPartitions:
        status === "Empty"
          ? null
          : listTopics(partitions).map((each) => ({ topic: each.name, partitionIds: each.partitions })),
      transactionLastUpdateTimestampMs: transaction.lastUpdateMs,
      transactionStartTimestampMs: transaction.startMs,
      clientTransactionVersion: transaction.version,
    },
  };
}

export function transactionTombstone({ transactionalId }: TransactionMetadata): TransactionRecord {
  return { type: "TransactionLog", key: { transactionalId }, value: null };
}

export function transactionFromRecord(transactionalId: string, value: TransactionLogValue): TransactionMetadata {
  const status = transactionStatuses[value.transactionStatus];
  if (status === undefined)
    throw new ProtocolError("transactionStatus", `unknown transaction status ${value.transactionStatus}`);
  const partitions = value.transactionPartitions ?? [];
  return {
    transactionalId,
    producerId: Number(value.producerId),
    producerEpoch: value.producerEpoch,
    previousProducerId: Number(value.previousProducerId),
    nextProducerId: Number(value.nextProducerId),
    lastProducerEpoch: unsetTransactionField,
    timeoutMs: value.transactionTimeoutMs,
    status,
    partitions: toPartitionSet(partitions.map(({ topic: name, partitionIds }) => ({ name, partitions: partitionIds }))),
    startMs: Number(value.transactionStartTimestampMs),
    lastUpdateMs: Number(value.transactionLastUpdateTimestampMs),
    version: value.clientTransactionVersion,
  };
}
