/**
 * Reads partitions for a caller that assigns them and stores offsets itself, such as a streams application. Records are
 * not deserialized, and nothing is committed.
 */
import type { Logger } from "@samsa/env";
import type { Cluster } from "../../cluster/cluster.ts";
import type { LogPosition, TopicPartitionOffset } from "../../offsets/topic-partition.ts";
import type { ConsumerSettings } from "../consumer-options.ts";
import { Fetcher } from "./fetcher.ts";
import { ConsumedPartitionState } from "./partition-state.ts";
import type { ReplacedLogDetector } from "./replaced-logs.ts";

export interface PartitionReaderOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ConsumerSettings;
  /** Called when records have arrived. */
  readonly arrived: () => void;
  /** Called before that, if compaction has removed records among them. */
  readonly compacted?: ((partition: ConsumedPartitionState) => void) | undefined;
  /** Called when the position is not in the log. The owner must then `seek`. */
  readonly outOfRange: (partition: ConsumedPartitionState, isRecreated?: boolean) => void;
  /**
   * Called when the last records that were read have been replaced by others in the log. Without this function the
   * reader continues with the others.
   */
  readonly truncated?: (partition: ConsumedPartitionState, position: LogPosition) => void;
  /** With it, `outOfRange` is also called for a position in a replaced log. */
  readonly replacedLogs?: ReplacedLogDetector;
  /** Brokers first sync records that have no other replica. */
  readonly isDurable?: boolean;
  readonly failed: (error: unknown, partition: ConsumedPartitionState) => void;
  readonly closed: () => void;
}

export class PartitionReader {
  readonly #options: PartitionReaderOptions;
  readonly #partitions = new Set<ConsumedPartitionState>();
  readonly #fetcher: Fetcher;
  #isSuspended = false;

  constructor(options: PartitionReaderOptions) {
    this.#options = options;
    const failed = (partition: ConsumedPartitionState, error: unknown): void => {
      this.#partitions.delete(partition);
      options.failed(error, partition);
    };
    const recreated = (partition: ConsumedPartitionState): void => options.outOfRange(partition, true);
    const truncated =
      options.truncated ??
      ((partition: ConsumedPartitionState, { offset, leaderEpoch }: LogPosition) =>
        partition.seek(offset, leaderEpoch));
    const partitions = () => (this.#isSuspended ? [] : this.#partitions);
    this.#fetcher = new Fetcher({ ...options, truncated, recreated, partitions, failed });
    this.#fetcher.replacedLogs = options.replacedLogs;
    this.#fetcher.isDurable = options.isDurable === true;
  }

  /**
   * Starts to read at the offset. The caller takes the records from the returned state, and calls `wake` when there is
   * free memory again.
   */
  add(from: TopicPartitionOffset): ConsumedPartitionState {
    const state = new ConsumedPartitionState(from);
    state.seek(from.offset);
    this.#partitions.add(state);
    this.#options.cluster.trackTopic(from.topic);
    this.#fetcher.wake();
    return state;
  }

  remove(state: ConsumedPartitionState): void {
    state.transition("unassigned");
    this.#partitions.delete(state);
    this.#fetcher.wake();
  }

  /** A suspended reader starts no fetch, and keeps its records and sessions. */
  suspend(isSuspended: boolean): void {
    if (this.#isSuspended && !isSuspended) this.wake();
    this.#isSuspended = isSuspended;
  }

  wake(): void {
    this.#fetcher.wake();
  }

  close(): void {
    for (const state of [...this.#partitions]) this.remove(state);
    this.#fetcher.close();
    this.#options.closed();
  }
}
