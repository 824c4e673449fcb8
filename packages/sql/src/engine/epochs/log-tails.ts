/** Follows topics with one partition, all in the same fetches: the epochs, and the progress of each view. */
import type { Kafka } from "@samsa/client";
import {
  type ConsumedPartitionState,
  Deadline,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  type PartitionReader,
  type RawRecord,
} from "@samsa/client/internals";
import { type Logger, messageOf, sleep } from "@samsa/env";

export interface TailListener {
  /** Resolves when the topic exists. It is called again, before the records are read again, if the log was replaced. */
  readonly prepare: () => Promise<void>;
  /** Returns false for a record without a state. */
  readonly take: (record: RawRecord) => boolean;
  /** How far before the end a state is expected. */
  readonly recentOffsets?: number;
  /** Called when the records from before the start are taken. */
  readonly loaded?: () => void;
}

export interface LogTail {
  readonly topic: string;
  readonly listener: TailListener;
  readonly reader: PartitionReader;
  state: ConsumedPartitionState | undefined;
  /** The offsets at the start. The log is read from its first one if its last records have no state. */
  loading: { readonly first: number | undefined; readonly end: number } | undefined;
  hasState: boolean;
  /** Why it cannot be read. */
  problem: string | undefined;
}

const recentOffsets = 64;
const retryMs = 1000;
const timeoutMs = 30_000;
/** A fetch that waits this long is cut when a topic is added. */
const maxWaitMs = 10_000;

export const isLoaded = ({ state, loading }: LogTail): boolean => state !== undefined && loading === undefined;

export class LogTails {
  readonly #kafka: Kafka;
  readonly #changed: () => void;
  readonly #signal: AbortSignal;
  readonly #tails = new Set<LogTail>();
  /** A reader has each partition once, but the versions of a view follow one topic. */
  readonly #readers = new Set<PartitionReader>();
  readonly #createReader: () => PartitionReader;

  constructor(kafka: Kafka, logger: Logger, signal: AbortSignal, changed: () => void) {
    this.#kafka = kafka;
    this.#changed = changed;
    this.#signal = signal;
    const restart = (state?: ConsumedPartitionState): void => {
      for (const tail of this.#tails) if (state === undefined || tail.state === state) this.restart(tail);
    };
    const failed = (error: unknown): void => {
      if (!signal.aborted) logger.warn(`The progress of views cannot be read: ${messageOf(error)}`);
      restart();
    };
    this.#createReader = () =>
      kafka.partitionReader(
        { isolation: "read_committed", maxWaitMs },
        { arrived: () => this.#takeAll(), outOfRange: restart, truncated: restart, failed },
      );
    signal.addEventListener("abort", () => {
      for (const reader of this.#readers) reader.close();
    });
  }

  follow(topic: string, listener: TailListener): LogTail {
    const taken = [...this.#tails].flatMap((each) => (each.topic === topic ? each.reader : []));
    const reader = [...this.#readers].find((each) => !taken.includes(each)) ?? this.#createReader();
    this.#readers.add(reader);
    const tail: LogTail = {
      reader,
      topic,
      listener,
      state: undefined,
      loading: undefined,
      hasState: false,
      problem: undefined,
    };
    this.#tails.add(tail);
    void this.#start(tail, 0);
    return tail;
  }

  restart(tail: LogTail): void {
    if (tail.state === undefined) return;
    tail.reader.remove(tail.state);
    tail.state = undefined;
    void this.#start(tail, retryMs);
  }

  remove(tail: LogTail): void {
    this.#tails.delete(tail);
    if (tail.state !== undefined) tail.reader.remove(tail.state);
    tail.state = undefined;
  }

  async #start(tail: LogTail, firstDelayMs: number): Promise<void> {
    // Each view has a tail, and Node reports more than ten listeners of one signal as a leak.
    const signal = AbortSignal.any([this.#signal]);
    const isWanted = (): boolean => this.#tails.has(tail) && !signal.aborted;
    for (let delayMs = firstDelayMs; tail.state === undefined; delayMs = retryMs) {
      await sleep(this.#kafka.cluster.world.clock, delayMs, { signal });
      if (!isWanted()) return;
      try {
        await tail.listener.prepare();
        const [first, end] = await Promise.all([
          this.#offsetOf(tail, "earliest", signal),
          this.#offsetOf(tail, "latest", signal),
        ]);
        if (!isWanted()) return;
        const offset = Math.max(first, end - (tail.listener.recentOffsets ?? recentOffsets));
        tail.state = tail.reader.add({ topic: tail.topic, partition: 0, offset });
        Object.assign(tail, {
          loading: { first: offset > first ? first : undefined, end },
          hasState: false,
          problem: undefined,
        });
      } catch (error) {
        tail.problem = `The topic ${tail.topic} is not available: ${messageOf(error)}`;
      }
      this.#takeAll();
    }
  }

  async #offsetOf({ topic }: LogTail, at: "earliest" | "latest", signal: AbortSignal): Promise<number> {
    const { cluster } = this.#kafka;
    const how = { isReadCommitted: true, deadline: new Deadline(cluster.world.clock, timeoutMs, signal) };
    const [found] = await listOffsetsForTimestamp(cluster, [{ topic, partition: 0 }], listOffsetsTimestamps[at], how);
    return found?.offset ?? 0;
  }

  #takeAll(): void {
    for (const tail of this.#tails) {
      const { state, loading, listener } = tail;
      while (state?.hasReady) {
        const record = state.take();
        if (record !== undefined && listener.take(record)) tail.hasState = true;
      }
      if (loading === undefined || (state?.fetchOffset ?? -1) < loading.end) continue;
      if (tail.hasState || loading.first === undefined) {
        tail.loading = undefined;
        listener.loaded?.();
      } else {
        state?.seek(loading.first);
        tail.loading = { first: undefined, end: loading.end };
      }
    }
    for (const reader of this.#readers) reader.wake();
    this.#changed();
  }
}
