/**
 * A transactional id with its producer and its current or last transaction. Immutable: each function returns the next
 * state.
 *
 * From transaction version 2 on (KIP-890), ending a transaction increases the producer epoch, so that late requests of
 * one transaction cannot affect the next.
 */
import { emptyPartitionSet, type PartitionSet, partitionSetUnion } from "./partition-set.ts";

/** Transaction states as Kafka names them; the index is the number in the log. The last two are never written. */
export const transactionStatuses = [
  "Empty",
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "CompleteCommit",
  "CompleteAbort",
  "Dead",
  "PrepareEpochFence",
] as const;

export type TransactionStatus = (typeof transactionStatuses)[number];

export interface TransactionMetadata {
  readonly transactionalId: string;
  readonly producerId: number;
  /** -1: there is no producer yet. */
  readonly producerEpoch: number;
  /** The producer id before the last change. */
  readonly previousProducerId: number;
  /** Replaces the producer id when this transaction is complete, because its epochs are exhausted; -1: none. */
  readonly nextProducerId: number;
  /** The previous epoch, by which repeated requests are recognized; -1: none. Not in the log. */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly status: TransactionStatus;
  readonly partitions: PartitionSet;
  /** -1: no transaction has begun. */
  readonly startMs: number;
  readonly lastUpdateMs: number;
  /** The transaction version of the client that made the last change. */
  readonly version: number;
}

export const unsetTransactionField = -1;
/** From this version on, ending a transaction increases the epoch. */
export const epochBumpTransactionVersion = 2;
/** The highest possible epoch. Producers only get lower ones, so that the last one can still be fenced. */
const highestEpoch = 32_767;

/** Whether the epochs are exhausted, so that producers need a new id. */
export function isProducerEpochExhausted(epoch: number): boolean {
  return epoch >= highestEpoch - 1;
}

/** Whether markers are being written; the transaction cannot change until that is done. */
export function isWritingMarkers({ status }: TransactionMetadata): boolean {
  return status === "PrepareCommit" || status === "PrepareAbort";
}

function changed(
  transaction: TransactionMetadata,
  nowMs: number,
  changes: Partial<TransactionMetadata>,
): TransactionMetadata {
  return { ...transaction, previousProducerId: transaction.producerId, lastUpdateMs: nowMs, ...changes };
}

export function newTransaction(transactionalId: string, producerId: number): TransactionMetadata {
  return {
    transactionalId,
    producerId,
    previousProducerId: unsetTransactionField,
    nextProducerId: unsetTransactionField,
    producerEpoch: unsetTransactionField,
    lastProducerEpoch: unsetTransactionField,
    timeoutMs: 0,
    version: 0,

    status: "Empty",
    partitions: emptyPartitionSet,
    startMs: unsetTransactionField,
    lastUpdateMs: unsetTransactionField,
  };
}

type ProducerOf = Pick<TransactionMetadata, "producerId" | "producerEpoch" | "lastProducerEpoch" | "timeoutMs">;

/** Returns the state with a new producer, which fences any with another epoch. */
export function withNewProducerEpoch(
  transaction: TransactionMetadata,
  producer: ProducerOf,
  nowMs: number,
): TransactionMetadata {
  return changed(transaction, nowMs, {
    ...producer,
    status: "Empty",
    partitions: emptyPartitionSet,
    startMs: unsetTransactionField,
  });
}

export function withAddedPartitions(
  transaction: TransactionMetadata,
  added: PartitionSet,
  { version, nowMs }: { readonly version: number; readonly nowMs: number },
): TransactionMetadata {
  const startMs = transaction.status === "Ongoing" ? transaction.startMs : nowMs;
  const partitions = partitionSetUnion(transaction.partitions, added);
  return changed(transaction, nowMs, { status: "Ongoing", partitions, startMs, version });
}

export interface EndTransactionOptions {
  readonly isCommit: boolean;
  readonly version: number;
  /** Needed when the epochs are exhausted. */
  readonly nextProducerId: number;
  readonly nowMs: number;
}

/** Returns the state after the decision to commit or abort; the markers are still to be written. */
export function prepareCommitOrAbort(
  transaction: TransactionMetadata,
  { isCommit, version, nextProducerId, nowMs }: EndTransactionOptions,
): TransactionMetadata {
  const { producerEpoch, status } = transaction;
  const isRaised = version >= epochBumpTransactionVersion;
  return changed(transaction, nowMs, {
    status: isCommit ? "PrepareCommit" : "PrepareAbort",
    producerEpoch: isRaised ? epochAfter(producerEpoch) : producerEpoch,
    lastProducerEpoch: isRaised ? producerEpoch : transaction.lastProducerEpoch,
    // A transaction without any writes can be aborted too.
    startMs: status === "Ongoing" ? transaction.startMs : nowMs,
    nextProducerId,
    version,
  });
}

/** Returns the state in which the open transaction is aborted and its producer fenced. */
export function prepareAbortAndFence(
  transaction: TransactionMetadata,
  options: Omit<EndTransactionOptions, "isCommit">,
): TransactionMetadata {
  const aborting = prepareCommitOrAbort(transaction, { ...options, isCommit: false });
  if (options.version >= epochBumpTransactionVersion) return aborting;
  return {
    ...aborting,
    producerEpoch: epochAfter(transaction.producerEpoch),
    lastProducerEpoch: unsetTransactionField,
  };
}

function epochAfter(epoch: number): number {
  return Math.min(epoch + 1, highestEpoch);
}

/** Returns the state when every partition has its marker. */
export function completeTransaction(transaction: TransactionMetadata, nowMs: number): TransactionMetadata {
  const { nextProducerId, status } = transaction;
  return changed(transaction, nowMs, {
    status: status === "PrepareCommit" ? "CompleteCommit" : "CompleteAbort",
    partitions: emptyPartitionSet,
    nextProducerId: unsetTransactionField,
    ...(nextProducerId === unsetTransactionField ? {} : { producerId: nextProducerId, producerEpoch: 0 }),
  });
}

/**
 * For a coordinator that has lost the tail of its log. Partitions would refuse each epoch up to the last lost one, so
 * the producer gets the last epoch, and then a new id.
 */
export function withExhaustedEpochs(transaction: TransactionMetadata): TransactionMetadata {
  if (isProducerEpochExhausted(transaction.producerEpoch)) return transaction;
  return { ...transaction, producerEpoch: highestEpoch - 1, lastProducerEpoch: transaction.producerEpoch };
}
