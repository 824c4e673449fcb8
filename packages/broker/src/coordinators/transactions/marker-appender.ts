/**
 * Ends a producer's transaction in a partition that this broker leads: appends a control batch if the partition's
 * producer state allows it. If the partition belongs to a group coordinator, that is notified.
 */
import type { TopicPartition, TransactionMarker } from "@samsa/coordinator";
import type { Clock } from "@samsa/env";
import { remappedProducerIdBase } from "@samsa/metadata/configuration";
import { errorCode } from "@samsa/protocol";
import { buildControlBatch } from "@samsa/protocol/records";
import { whenDurable } from "../../partitions/only-copy.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";
import type { GroupCoordinator } from "../group-coordinator.ts";
import type { TransactionVerifier } from "./transaction-verifier.ts";

export interface MarkerWithCoordinatorEpoch extends TransactionMarker {
  /** A partition refuses markers with a lower coordinator epoch than it has seen. */
  readonly coordinatorEpoch: number;
  /** For a marker that no coordinator has sent; see `AppendRequest`. */
  readonly endsTransactionBelow?: number;
}

export interface TransactionMarkerAppenderOptions {
  readonly clock: Clock;
  readonly partitions: HostedPartitions;
  readonly groups: GroupCoordinator;
  readonly admission: TransactionVerifier;
}

export class TransactionMarkerAppender {
  readonly #options: TransactionMarkerAppenderOptions;

  constructor(options: TransactionMarkerAppenderOptions) {
    this.#options = options;
  }

  /** Resolves with an error code. */
  async append(marker: MarkerWithCoordinatorEpoch, at: TopicPartition): Promise<number> {
    const { partitions, groups, admission } = this.#options;
    const partition = partitions.get(at.topic, at.partition);
    if (partition === undefined) {
      // As in Kafka, a partition without a log here is unknown.
      return partitions.offlineError(at.topic, at.partition) ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    const leaderError = partition.checkLeader(-1);
    if (leaderError !== errorCode.NONE) return leaderError;
    // A marker would take the offset of a copied record. This cluster's producers have written nothing there.
    if (partition.log.config.isBeingRestored)
      return marker.producerId < remappedProducerIdBase ? errorCode.NONE : partition.checkRestored();
    if (partition.underMinInSyncReplicas) return errorCode.NOT_ENOUGH_REPLICAS;
    admission.transactionEnds(marker.producerId);
    const { transactionVersion, endsTransactionBelow } = marker;
    const records = this.#batchOf(marker);
    const request = {
      records,
      owner: undefined,
      origin: "coordinator",
      transactionVersion,
      endsTransactionBelow,
    } as const;
    return new Promise((resolve) => {
      partition.append(request, ({ error, lastOffset }) => {
        if (error !== errorCode.NONE) {
          resolve(error);
          return;
        }
        const isOfGroups = at.topic === groups.topic.name;
        const committed = isOfGroups ? groups.markerWritten(at.partition, marker, marker.isCommit) : undefined;
        const done = (commitError: number): void => {
          if (commitError === errorCode.NONE) committed?.();
          resolve(commitError);
        };
        // The coordinator forgets the transaction next, so a lost marker would leave it open for ever.
        whenDurable(partition, lastOffset + 1, done);
      });
    });
  }

  #batchOf({ producerId, producerEpoch, isCommit, coordinatorEpoch }: MarkerWithCoordinatorEpoch): Buffer {
    return buildControlBatch({
      records: [{ type: isCommit ? "COMMIT" : "ABORT", message: { coordinatorEpoch } }],
      timestamp: this.#options.clock.nowMs(),
      producerId,
      producerEpoch,
      isTransactional: true,
    });
  }
}
