/** Reads the committed records of a topic from its start, in slices that leave time for other work. */
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import type { DeletionWatch } from "../consumer/reading/deletion-watch.ts";
import type { ConsumedPartitionState } from "../consumer/reading/partition-state.ts";
import { ReplacedLogDetector } from "../consumer/reading/replaced-logs.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import type { FetchPause } from "./fetch-pause.ts";
import type { ReplayedBatch } from "./replayed-topic.ts";

/** For one partition in one turn of the event loop. */
const sliceRecordsMax = 1000;

/** For the readers of a server that mostly wait. A broker responds as soon as there are records. */
export const quietTopicWaitMs = 5000;

export interface TopicReaderOptions {
  readonly bufferBytes?: number;
  readonly fetchWaitMsMax?: number;
  readonly pause?: FetchPause | undefined;
  /** Returns the watch of a partition. With it, `read` throws MissedDeletionsError instead of going past such a loss. */
  readonly watchDeletions?: (() => DeletionWatch) | undefined;
}

export class MissedDeletionsError extends KafkaError {
  constructor(partition: string) {
    super("OFFSET_OUT_OF_RANGE", `Compaction may have removed deletions from ${partition} before they were read.`);
  }
}

export class TopicReader {
  readonly #kafka: Kafka;
  readonly #topic: string;
  readonly #detector: ReplacedLogDetector;
  readonly #reader: ReturnType<Kafka["partitionReader"]>;
  readonly #states = new Map<number, ConsumedPartitionState>();
  readonly #watchDeletions: TopicReaderOptions["watchDeletions"];
  #arrival = Promise.withResolvers<void>();
  #failure: { readonly error: unknown } | undefined;
  #isClosed = false;

  constructor(kafka: Kafka, topic: string, { watchDeletions, pause, ...options }: TopicReaderOptions = {}) {
    this.#watchDeletions = watchDeletions;
    this.#kafka = kafka;
    this.#topic = topic;
    this.#detector = new ReplacedLogDetector(kafka.cluster);
    this.#reader = kafka.partitionReader(
      { ...options, isolation: "read_committed" },
      {
        arrived: () => this.#arrival.resolve(),
        outOfRange: () => this.failAsDeleted(),
        truncated: () => this.#failAsTruncated(),
        replacedLogs: this.#detector,
        failed: (error) => this.fail(error),
      },
    );
    if (pause !== undefined) pause.suspend = (isSuspended) => this.#reader.suspend(isSuspended && !this.#isBehind);
  }

  get partitions(): ReadonlyMap<number, ConsumedPartitionState> {
    return this.#states;
  }

  /** Does nothing if the partition is read already. */
  add(partition: number, offset: number): void {
    if (this.#isClosed || this.#states.has(partition)) return;
    const state = this.#reader.add({ topic: this.#topic, partition, offset });
    state.compactedBefore = 0;
    state.deletionWatch = this.#watchDeletions?.();
    this.#states.set(partition, state);
    this.#arrival.resolve();
  }

  /** Whether the log has other records than those that were read. `read` then throws. */
  async isReplaced(): Promise<boolean> {
    const replaced = await Promise.all(Array.from(this.#states.values(), (state) => this.#detector.isReplaced(state)));
    if (replaced.includes(true)) this.#failAsTruncated();
    return this.#failure !== undefined;
  }

  /** `read` throws the error. */
  fail(error: unknown): void {
    this.#failure = { error };
    this.#arrival.resolve();
  }

  failAsDeleted(): void {
    this.fail(new KafkaError("OFFSET_OUT_OF_RANGE", `The topic ${this.#topic} was deleted, or its records were.`));
  }

  /** It can be called once, and closes the reader at its end. */
  async *read(signal: AbortSignal): AsyncGenerator<ReplayedBatch<RawRecord>, void, undefined> {
    const wake = (): void => this.#arrival.resolve();
    signal.addEventListener("abort", wake);
    try {
      while (!signal.aborted) {
        this.#arrival = Promise.withResolvers();
        if (this.#failure !== undefined) throw this.#failure.error;
        const states = [...this.#states.values()];
        for (const state of states) {
          for (let check = state.deletionWatch?.check(); check !== undefined; check = state.deletionWatch?.check())
            if (await check) throw new MissedDeletionsError(state.name);
          yield takeSlice(state);
        }
        if (states.some(({ hasReady }) => hasReady)) this.#kafka.cluster.world.clock.defer(wake);
        else this.#reader.wake();
        await this.#arrival.promise;
      }
    } finally {
      this.#isClosed = true;
      signal.removeEventListener("abort", wake);
      this.#reader.close();
    }
  }

  get #isBehind(): boolean {
    for (const { fetchOffset = 0, lastStableOffset } of this.#states.values())
      if (fetchOffset < lastStableOffset) return true;
    return false;
  }

  #failAsTruncated(): void {
    this.fail(new KafkaError("OFFSET_OUT_OF_RANGE", `The last records of ${this.#topic} were lost.`));
  }
}

function takeSlice(state: ConsumedPartitionState): ReplayedBatch<RawRecord> {
  const records: RawRecord[] = [];
  while (state.hasReady && records.length < sliceRecordsMax) {
    const record = state.take();
    if (record !== undefined) records.push(record);
  }
  const nextOffset = state.hasReady ? (records.at(-1)?.offset ?? -1) + 1 : (state.fetchOffset ?? 0);
  return { partition: state.partition, records, nextOffset };
}
