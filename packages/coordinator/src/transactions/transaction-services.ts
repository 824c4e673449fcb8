/** What transactions need from outside: producer ids, and writing markers to partitions on any broker. */
import type { ProducerIdAndEpoch } from "../runtime/coordinator-state.ts";
import type { PartitionSet, TopicPartition } from "./partition-set.ts";

export interface TransactionServices {
  /** Can change at runtime. */
  readonly settings: () => TransactionSettings;
  /** Returns undefined if none is available yet; the client must retry. */
  nextProducerId(): number | undefined;
  /** Whether this node has the only replica of the partition, and of the coordinator's. */
  isSyncedAtCommit(at: TopicPartition): boolean;
  /** The partitions of this node in which the producer has an open transaction. */
  openPartitions(producer: ProducerIdAndEpoch): PartitionSet;
  /** Tries each partition once. Calls `done` once for each, with its error code. */
  writeMarker(
    marker: TransactionMarker,
    partitions: readonly TopicPartition[],
    done: (at: TopicPartition, error: number) => void,
  ): void;
}

export interface TransactionMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly isCommit: boolean;
  readonly transactionVersion: number;
}

export interface TransactionSettings {
  /** `transaction.abort.timed.out.transaction.cleanup.interval.ms` */
  readonly timeoutCheckIntervalMs: number;
  /** `transactional.id.expiration.ms` */
  readonly expirationMs: number;
  /** `transaction.remove.expired.transaction.cleanup.interval.ms` */
  readonly expirationCheckIntervalMs: number;
}
