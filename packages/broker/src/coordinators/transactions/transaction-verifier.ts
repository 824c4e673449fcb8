/**
 * Admits records of a transaction to partitions only if they belong to its coordinator's open transaction (KIP-890), so
 * that no transaction hangs.
 *
 * Clients before transaction version 2 add the partitions themselves, and the coordinator verifies that they did. For
 * all others the broker adds the partitions here. If their previous transaction is still ending, which takes a moment,
 * the records wait.
 *
 * Invariant: the records of one producer are admitted in the order of their arrival.
 */
import {
  listPartitions,
  type PartitionSet,
  type PartitionVerificationResult,
  type TopicPartition,
  type TransactionPartitions,
} from "@samsa/coordinator";
import { backoffMs, type Clock, sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { AddPartitionsToTxnClient } from "./add-partitions-requests.ts";

export interface TransactionalWriteToVerify extends Omit<TransactionPartitions, "version"> {
  /** Whether the broker adds the partitions: from Produce 12 and TxnOffsetCommit 5 on. */
  readonly isAddedHere: boolean;
  /** Whether the client knows TRANSACTION_ABORTABLE: from Produce 11 and TxnOffsetCommit 4 on. */
  readonly knowsAbortable: boolean;
  /** Checked when it is the write's turn: earlier writes may have added all of the partitions meanwhile. */
  readonly isOpen?: () => boolean;
}

/** Returns the error code for one of the requested partitions. */
export type VerificationErrorLookup = (topic: string, partition: number) => number;

export interface TransactionVerifierOptions {
  readonly clock: Clock;
  /** The coordinator of the transaction, on this or another broker. */
  readonly coordinator: Pick<AddPartitionsToTxnClient, "add" | "verify">;
  /** The leader epoch of a partition; undefined if the partition is not here. */
  readonly leaderEpochOf: (at: TopicPartition) => number | undefined;
  readonly settings: () => TransactionVerifierSettings;
}

export interface TransactionVerifierSettings {
  /** `transaction.partition.verification.enable` */
  readonly isVerified: boolean;
  /** `add.partitions.to.txn.retry.backoff.max.ms`: how long to wait for a transaction that is ending. */
  readonly waitMsMax: number;
  /** `add.partitions.to.txn.retry.backoff.ms` */
  readonly retryDelayMsMax: number;
}

/** The pending admissions of one producer. */
interface PendingWrites {
  newest: Promise<unknown>;
  /** The number of markers that were appended meanwhile. */
  markers: number;
}

const raisedEpochVersion = 2;
/** Markers on the same broker take about as long. */
const firstRetryDelayMs = 1;
const admitted: VerificationErrorLookup = () => errorCode.NONE;

export class TransactionVerifier {
  readonly #options: TransactionVerifierOptions;
  /** The pending admissions by producer id. */
  readonly #pending = new Map<number, PendingWrites>();

  constructor(options: TransactionVerifierOptions) {
    this.#options = options;
  }

  admit(write: TransactionalWriteToVerify): Promise<VerificationErrorLookup> {
    const { producerId } = write;
    const pending = this.#pending.get(producerId) ?? { newest: Promise.resolve(), markers: 0 };
    this.#pending.set(producerId, pending);
    const send = (): Promise<VerificationErrorLookup> => this.#request(write, pending);
    const admission = pending.newest.then(send, send);
    pending.newest = admission;
    const forget = (): void => {
      if (pending.newest === admission) this.#pending.delete(producerId);
    };
    admission.then(forget, forget);
    return admission;
  }

  /** Whether records of the producer are waiting. Its later records have to wait behind them, to keep their order. */
  isAwaited(producerId: number): boolean {
    return this.#pending.has(producerId);
  }

  /** A marker of the producer is about to be appended. */
  transactionEnds(producerId: number): void {
    const pending = this.#pending.get(producerId);
    if (pending !== undefined) pending.markers++;
  }

  async #request(write: TransactionalWriteToVerify, pending: PendingWrites): Promise<VerificationErrorLookup> {
    if (write.isOpen?.() === true) return admitted;
    if (write.isAddedHere) {
      const error = errorForClient(await this.#add(write), write);
      return () => error;
    }
    if (!this.#options.settings().isVerified) return admitted;
    const { markers } = pending;
    const leaderEpochs = this.#leaderEpochsOf(write);
    const verification = await this.#options.coordinator.verify(write);
    // Old clients keep their epoch in the next transaction, so a late record would open a transaction that nobody ends.
    if (pending.markers > markers) return () => errorCode.INVALID_TXN_STATE;
    // Another leader may have written the marker, so the client must retry, and the records are verified again.
    if (this.#leaderEpochsOf(write) !== leaderEpochs) return () => errorCode.NOT_LEADER_OR_FOLLOWER;
    return admissionOf(verification, write);
  }

  #leaderEpochsOf({ partitions }: TransactionalWriteToVerify): string {
    return listPartitions(partitions)
      .map((at) => this.#options.leaderEpochOf(at))
      .join();
  }

  async #add(write: TransactionalWriteToVerify): Promise<number> {
    const { clock, settings, coordinator } = this.#options;
    const { waitMsMax, retryDelayMsMax } = settings();
    const deadlineMs = clock.monotonicMs() + waitMsMax;
    for (let retries = 0; ; retries++) {
      const error = await coordinator.add({ ...write, version: raisedEpochVersion });
      if (error !== errorCode.CONCURRENT_TRANSACTIONS || clock.monotonicMs() >= deadlineMs) return error;
      await sleep(clock, backoffMs({ min: firstRetryDelayMs, max: retryDelayMsMax }, retries));
    }
  }
}

function admissionOf(
  verification: PartitionVerificationResult,
  write: TransactionalWriteToVerify,
): VerificationErrorLookup {
  const error = errorForClient(verification.errorCode, write);
  const absent = errorForClient(errorCode.TRANSACTION_ABORTABLE, write);
  return (topic, partition) => (isIn(verification.absent, topic, partition) ? absent : error);
}

function isIn(partitions: PartitionSet, topic: string, partition: number): boolean {
  return partitions.get(topic)?.has(partition) === true;
}

/** For writes, clients know only the old error code of fenced producers, and some do not know TRANSACTION_ABORTABLE. */
function errorForClient(error: number, { knowsAbortable }: TransactionalWriteToVerify): number {
  if (error === errorCode.PRODUCER_FENCED) return errorCode.INVALID_PRODUCER_EPOCH;
  const isUnknown = error === errorCode.TRANSACTION_ABORTABLE && !knowsAbortable;
  return isUnknown ? errorCode.INVALID_TXN_STATE : error;
}
