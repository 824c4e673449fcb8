/**
 * Writes the transaction markers to the partitions of an ended transaction. Failed writes are retried for as long as
 * this broker is the coordinator. When all partitions have their marker, the transaction is complete.
 */
import { backoffMs } from "@samsa/env";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import type { CoordinatorServices } from "../runtime/coordinator-state.ts";
import { listPartitions, type TopicPartition } from "./partition-set.ts";
import { completeTransaction, type TransactionMetadata, withExhaustedEpochs } from "./transaction.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionMarker, TransactionServices } from "./transaction-services.ts";

/** The delay doubles with each retry. The first one is about as long as a leader change takes. */
const retryDelayMs = { min: 50, max: 500 };

/** How far the markers of one transaction are written. */
interface MarkerProgress {
  readonly transaction: TransactionMetadata;
  /** Partitions without a marker. */
  readonly missing: Set<TopicPartition>;
  /** Missing partitions to retry. */
  failed: TopicPartition[];
  retries: number;
  /** A partition has seen a later producer epoch than the coordinator. */
  isEpochBehind: boolean;
}

type Change = (transaction: TransactionMetadata) => CoordinatorResult<TransactionRecord, void>;

export class TransactionMarkerWriter {
  readonly #services: CoordinatorServices<TransactionRecord>;
  readonly #outside: TransactionServices;
  readonly #change: Change;

  constructor(services: CoordinatorServices<TransactionRecord>, outside: TransactionServices, change: Change) {
    this.#services = services;
    this.#outside = outside;
    this.#change = change;
  }

  write(transaction: TransactionMetadata): void {
    const partitions = listPartitions(transaction.partitions);
    const progress = { transaction, missing: new Set(partitions), failed: [], retries: 0, isEpochBehind: false };
    this.#try(progress, partitions);
  }

  /** Each partition is handled separately, so one that does not respond does not delay the others. */
  #try(progress: MarkerProgress, partitions: readonly TopicPartition[]): void {
    const { transaction, missing } = progress;
    const existing: TopicPartition[] = [];
    for (const partition of partitions) {
      if (this.#exists(partition)) existing.push(partition);
      else missing.delete(partition);
    }
    if (missing.size === 0) this.#complete(progress);
    if (existing.length === 0) return;
    this.#outside.writeMarker(markerOf(transaction), existing, (partition, error) => {
      if (error === errorCode.INVALID_PRODUCER_EPOCH) progress.isEpochBehind = true;
      if (!this.#isDone(transaction, partition, error)) this.#tryLater(progress, partition);
      else if (missing.delete(partition) && missing.size === 0) this.#complete(progress);
    });
  }

  /** Partitions of deleted topics need no marker. */
  #exists({ topic, partition }: TopicPartition): boolean {
    return this.#services.image().topics.topic(topic)?.partitions.has(partition) === true;
  }

  #isDone({ transactionalId }: TransactionMetadata, { topic, partition }: TopicPartition, error: number): boolean {
    if (error === errorCode.NONE) return true;
    const { logger } = this.#services;
    const what = `${topic}-${partition} refused the transaction marker of ${transactionalId}: ${errorByCode(error).name}`;
    // The partition has seen a later epoch, so it will never accept this marker, and its open transaction is another
    // one.
    const isLate = error === errorCode.INVALID_PRODUCER_EPOCH;
    if (isLate) logger.warn(`${what}; the partition has already seen a later epoch`);
    else logger.debug(what);
    return isLate;
  }

  #tryLater(progress: MarkerProgress, partition: TopicPartition): void {
    progress.failed.push(partition);
    const key = `markers of ${progress.transaction.transactionalId}`;
    if (this.#services.isScheduled(key)) return;
    this.#services.schedule(key, backoffMs(retryDelayMs, progress.retries), () => {
      const { failed } = progress;
      progress.failed = [];
      progress.retries++;
      this.#try(progress, failed);
      return { records: [], response: undefined };
    });
  }

  #complete({ transaction, isEpochBehind }: MarkerProgress): void {
    this.#services.perform(() => {
      const complete = completeTransaction(transaction, this.#services.nowMs());
      return this.#change(isEpochBehind ? withExhaustedEpochs(complete) : complete);
    });
  }
}

function markerOf({ producerId, producerEpoch, status, version }: TransactionMetadata): TransactionMarker {
  return { producerId, producerEpoch, isCommit: status === "PrepareCommit", transactionVersion: version };
}
