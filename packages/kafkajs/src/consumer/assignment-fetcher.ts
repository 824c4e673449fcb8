/**
 * Finds the start positions of the assigned partitions, and fetches their records.
 *
 * As in kafkajs, a broker gets its next fetch only when the batches of its last response are handled. So a batch begins
 * at the resolved offset without any wait for a prefetch, and it is never older than one fetch.
 */
import type { Kafka as Client } from "@samsa/client";
import {
  type ConsumedPartitionState,
  Fetcher,
  NewPartitionDetector,
  StartPositionResolver,
} from "@samsa/client/consumer-parts";
import { Deadline } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import type { EventsOfConsumer } from "../api/events.ts";
import { specialOffsets } from "../common/constants.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import type { AssignedPartition, GroupGeneration } from "./generation.ts";

export interface AssignmentFetcherOptions {
  readonly context: ReturnType<Client["consumerContext"]>;
  readonly events: InstrumentationEmitter<EventsOfConsumer>;
  /** Whether each topic is read from its beginning. */
  readonly topics: ReadonlyMap<string, boolean>;
  /**
   * Where partitions without a committed offset have started at their end. They start there again if a rebalance or
   * a crash has prevented the commit of that position. Undefined without `autoCommit`.
   */
  readonly firstPositions: Map<string, number> | undefined;
  readonly generation: () => GroupGeneration | undefined;
  readonly mayFetch: () => boolean;
  /** Whether the partition has a batch or a `seek` that is not handled yet. */
  readonly hasWork: (partition: AssignedPartition) => boolean;
  /** Called when the partition has records or an error. */
  readonly arrived: (partition: AssignedPartition) => void;
  /** Called when all partitions have a position or an error. */
  readonly positioned: () => void;
}

/** The client cuts a longer fetch, and with it the connection, when another partition is to be read. */
const uncutWaitMs = 500;

export class AssignmentFetcher {
  readonly #options: AssignmentFetcherOptions;
  /** Undefined without `autoCommit`: a member that never commits would read them again after each rebalance. */
  readonly newPartitions: NewPartitionDetector | undefined;
  readonly #positions: StartPositionResolver;
  readonly #fetcher: Fetcher;
  /** The brokers that have not responded to their last fetch. */
  readonly #fetchingBrokers = new Set<number | undefined>();
  /** The commits of start positions that have not ended. */
  #startCommits = 0;

  constructor(options: AssignmentFetcherOptions) {
    this.#options = options;
    const { context, events, topics, generation } = options;
    const assigned = (state: ConsumedPartitionState) => state as AssignedPartition;
    const failed = (state: ConsumedPartitionState, error: unknown): void => {
      state.fail(error);
      options.arrived(assigned(state));
    };
    this.newPartitions =
      options.firstPositions &&
      new NewPartitionDetector({ cluster: context.cluster, subscription: () => [...topics.keys()] });
    this.#positions = new StartPositionResolver({
      ...context,
      failed,
      newPartitions: this.newPartitions,
      partitions: () => this.#partitions,
      group: () => generation()?.identity,
      found: () => this.#takePositions(),
    });
    const isWaiting = () => this.#partitions.some(({ isPaused, resolved }) => isPaused || resolved === undefined);
    this.#fetcher = new Fetcher({
      ...context,
      failed,
      settings: {
        ...context.settings,
        get fetchWaitMsMax() {
          return Math.min(context.settings.fetchWaitMsMax, isWaiting() ? uncutWaitMs : Number.POSITIVE_INFINITY);
        },
      },
      partitions: () => this.#fetchable(),
      fetching: (nodeId) => {
        this.#fetchingBrokers.add(nodeId);
        const startedMs = performance.now();
        events.emit("FETCH_START", () => ({ nodeId }));
        return () => {
          this.#fetchingBrokers.delete(nodeId);
          events.emit("FETCH", () => ({
            numberOfBatches: 0,
            duration: Math.round(performance.now() - startedMs),
            nodeId,
          }));
        };
      },
      arrived: (state) => options.arrived(assigned(state)),
      outOfRange: (state) => this.#reset(assigned(state)),
      truncated: (state, { offset, leaderEpoch }) =>
        this.#goBack(assigned(state), "its log was truncated", offset, leaderEpoch),
      recreated: (state) => this.#goBack(assigned(state), "its topic was created again", 0),
    });
  }

  /** Notes which partitions exist. Those that are created later are read from their first record. */
  async start(signal: AbortSignal): Promise<void> {
    const { context, topics } = this.#options;
    for (const topic of topics.keys()) context.cluster.trackTopic(topic);
    // After a failure the request is repeated when it is needed.
    await this.newPartitions
      ?.takeSnapshot(new Deadline(context.cluster.world.clock, context.timeoutMs, signal))
      .catch(() => {});
  }

  /** Called when there may be more to read. */
  wake(): void {
    this.#positions.wake();
    this.#fetcher.wake();
  }

  close(): void {
    this.#positions.close();
    this.#fetcher.close();
  }

  get #partitions(): readonly AssignedPartition[] {
    return this.#options.generation()?.partitions ?? [];
  }

  #fetchable(): readonly AssignedPartition[] {
    const { mayFetch, hasWork, context } = this.#options;
    if (!mayFetch()) return [];
    const { topics } = context.cluster.metadata;
    const brokerOf = ({ replica, topic, partition }: AssignedPartition) =>
      replica?.id ?? topics.get(topic)?.partitions[partition]?.leader;
    const busy = new Set(this.#partitions.filter(hasWork).map(brokerOf));
    const fetchable = this.#partitions.filter((each) => each.pendingCommits === 0 && !busy.has(brokerOf(each)));
    for (const partition of fetchable) {
      const { isPaused, isEmpty, fetchOffset, resolved = fetchOffset } = partition;
      if (isPaused || resolved === undefined) continue;
      partition.followsCommits = false;
      if (resolved !== fetchOffset && isEmpty && !this.#fetchingBrokers.has(brokerOf(partition)))
        partition.seek(resolved);
    }
    return fetchable;
  }

  #takePositions(): void {
    const { firstPositions, topics, positioned } = this.#options;
    const started: AssignedPartition[] = [];
    for (const partition of this.#partitions) {
      const { name, topic, fetchOffset, resolved, mayBeCommitted } = partition;
      if (resolved !== undefined || fetchOffset === undefined) continue;
      const isAtEnd = !mayBeCommitted && topics.get(topic) === false;
      const offset = Math.min(fetchOffset, (isAtEnd ? firstPositions?.get(name) : undefined) ?? fetchOffset);
      if (isAtEnd) firstPositions?.set(name, offset);
      else firstPositions?.delete(name);
      if (offset !== fetchOffset) partition.seek(offset);
      partition.resolved = partition.committed = offset;
      if (isAtEnd && firstPositions !== undefined) started.push(partition);
    }
    if (started.length > 0) void this.#commitStarts(started);
    const isPositioned = ({ resolved, hasFailed }: AssignedPartition): boolean => resolved !== undefined || hasFailed;
    if (this.#startCommits === 0 && this.#partitions.every(isPositioned)) positioned();
    this.#fetcher.wake();
  }

  /** Without this commit, the next process would start at the end again and skip a record whose handler has failed. */
  async #commitStarts(partitions: readonly AssignedPartition[]): Promise<void> {
    const { generation, context } = this.#options;
    const starts = partitions.map(({ topic, partition, committed = 0 }) => ({ topic, partition, offset: committed }));
    this.#startCommits++;
    for (const partition of partitions) partition.pendingCommits++;
    const committing = generation();
    await committing
      ?.commitStarts(starts)
      .catch((error: unknown) => context.logger.warn(`The start offsets could not be committed: ${messageOf(error)}`));
    for (const partition of partitions) partition.pendingCommits--;
    this.#startCommits--;
    if (committing === generation()) this.#takePositions();
  }

  #reset(partition: AssignedPartition): void {
    const { context, firstPositions, topics } = this.#options;
    const { topic, name, fetchOffset: offset } = partition;
    context.logger.error("The offset is out of range; resetting it according to fromBeginning", {
      topic,
      partition: partition.partition,
      offset,
    });
    firstPositions?.delete(name);
    partition.reset();
    this.#replaceCommitted(partition, topics.get(topic) ? specialOffsets.earliest : specialOffsets.latest);
    this.#positions.wake();
  }

  #goBack(partition: AssignedPartition, reason: string, offset: number, leaderEpoch?: number): void {
    this.#options.context.logger.warn(`${partition.name} continues at offset ${offset}, because ${reason}`);
    partition.moveTo(offset, leaderEpoch);
    if ((partition.committed ?? 0) > offset) {
      partition.committed = offset;
      this.#replaceCommitted(partition, offset);
    }
    this.#fetcher.wake();
  }

  #replaceCommitted(partition: AssignedPartition, offset: number): void {
    const { generation, context } = this.#options;
    generation()
      ?.replaceCommitted(partition, offset)
      .catch((error: unknown) =>
        context.logger.warn(`The committed offset of ${partition.name} could not be reset: ${messageOf(error)}`),
      );
  }
}
