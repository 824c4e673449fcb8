/** Notices when a consumer with `until: "end"` has finished all records that its partitions had at their assignment. */
import { sleep } from "@samsa/env";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../../offsets/list-offsets.ts";
import { formatTopicPartition, type LogPosition } from "../../offsets/topic-partition.ts";
import type { ConsumerSettings } from "../consumer-options.ts";
import type { ConsumedPartitionState } from "./partition-state.ts";

export interface EndOffsetWatcherOptions {
  readonly cluster: Cluster;
  readonly settings: ConsumerSettings;
  readonly timeoutMs: number;
  /** Aborted when the consumer is closed. */
  readonly signal: AbortSignal;
  readonly partitions: () => readonly ConsumedPartitionState[];
  readonly reached: () => void;
  readonly failed: (error: unknown) => void;
}

/** A timer keeps the check out of the code that runs for each record. */
const checkIntervalMs = 20;

export class EndOffsetWatcher {
  readonly #options: EndOffsetWatcherOptions;
  /** By partition name. They stay when a rebalance assigns the partition again. */
  readonly #ends = new Map<string, LogPosition>();
  /** Each end is requested again only once, so that elections cannot keep the consumer running. */
  readonly #renewed = new Set<string>();
  #isWatching = false;

  constructor(options: EndOffsetWatcherOptions) {
    this.#options = options;
  }

  /** Starts the watch, or continues it after a failure. */
  start(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    this.#watch().catch((error: unknown) => {
      this.#isWatching = false;
      if (!this.#options.signal.aborted) this.#options.failed(error);
    });
  }

  async #watch(): Promise<void> {
    const { cluster, settings, timeoutMs, signal, partitions, reached } = this.#options;
    const { clock } = cluster.world;
    while (!signal.aborted) {
      const unknown = partitions().filter(({ name }) => !this.#ends.has(name));
      if (unknown.length > 0) {
        const listing = { isReadCommitted: settings.isReadCommitted, deadline: new Deadline(clock, timeoutMs, signal) };
        for (const end of await listOffsetsForTimestamp(cluster, unknown, listOffsetsTimestamps.latest, listing))
          this.#ends.set(formatTopicPartition(end), end);
      }
      for (const state of partitions()) this.#dropOutdatedEnd(state);
      if (partitions().length > 0 && partitions().every((state) => this.#isAtEnd(state))) return reached();
      await sleep(clock, checkIntervalMs, { background: true });
    }
  }

  /** An end before records of a later epoch may come from a former leader that did not know of the election. */
  #dropOutdatedEnd({ name, fetchEpoch, highWatermark }: ConsumedPartitionState): void {
    const end = this.#ends.get(name);
    if (end === undefined || end.leaderEpoch < 0 || end.leaderEpoch >= fetchEpoch) return;
    if (highWatermark <= end.offset || this.#renewed.has(name)) return;
    this.#renewed.add(name);
    this.#ends.delete(name);
  }

  /** A position beyond the log may still be reset, so the leader must have accepted it. */
  #isAtEnd({ name, fetchOffset, isPositioned, progress, highWatermark }: ConsumedPartitionState): boolean {
    const end = this.#ends.get(name)?.offset;
    if (end === undefined || fetchOffset === undefined || !isPositioned) return false;
    return progress.doneOffset === end || (progress.doneOffset > end && highWatermark >= progress.doneOffset);
  }
}
