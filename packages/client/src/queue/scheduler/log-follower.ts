/**
 * Follows the end of a queue's scheduler log for one worker. The worker learns from it whether its starts count, which
 * of its jobs are cancelled, and whether the queue is paused.
 *
 * The follower is `open` from `open` until `follow` ends. Listeners are told when it ends, because they may miss entries.
 */
import type { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { DelayMoverContext } from "../delay-mover.ts";
import type { PartitionRange } from "../offset-ranges.ts";
import { isControlEntry, isJobEntry, type LogEntry, readEntry } from "./job-events.ts";
import { applyToControl, initialControl, type QueueControl } from "./log-state.ts";
import { LogReader } from "./read-log.ts";
import { RecentChanges } from "./recent-changes.ts";

/** A broker responds as soon as there are records. */
const fetchWaitMsMax = 10_000;
const bufferBytes = 8 * 1_048_576;

export interface LogListener {
  /** The follower's state does not include the entry yet. */
  receive(entry: LogEntry): void;
  /** Called after the entries of a response. */
  caughtUp?(): void;
  ended(): void;
}

export class LogFollower {
  readonly reader: LogReader;
  readonly #context: DelayMoverContext;
  readonly #listeners = new Set<LogListener>();
  readonly #byKey = new Map<string, readonly LogListener[]>();
  #range: PartitionRange | undefined;
  #opening = Promise.withResolvers<void>();
  /** The offset after the last record that was read. */
  position = 0;
  control: QueueControl = initialControl;
  changes: RecentChanges = new RecentChanges(Number.POSITIVE_INFINITY);

  constructor(context: DelayMoverContext) {
    this.#context = context;
    this.reader = new LogReader(context.kafka, context.queue);
  }

  /** The log up to the position; undefined unless the follower is open. */
  get range(): PartitionRange | undefined {
    return this.#range && { ...this.#range, end: this.position };
  }

  get isOpen(): boolean {
    return this.#range !== undefined;
  }

  get whenOpen(): Promise<void> {
    return this.#opening.promise;
  }

  /** The result stops the listener. */
  listen(listener: LogListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  listenToKey(key: string, listener: LogListener): () => void {
    this.#byKey.set(key, [...(this.#byKey.get(key) ?? []), listener]);
    return () => {
      const others = this.#byKey.get(key)?.filter((each) => each !== listener) ?? [];
      if (others.length === 0) this.#byKey.delete(key);
      else this.#byKey.set(key, others);
    };
  }

  /** Runs until the deadline ends. It calls `opened` when it knows the state of the queue, and before the next entry. */
  async follow(stopping: Deadline, opened: (range: PartitionRange) => Promise<void>): Promise<void> {
    const range = await this.reader.range();
    if (range === undefined) return;
    this.control = await this.reader.control(range.end, stopping);
    this.position = range.end;
    this.changes = new RecentChanges(range.end);
    await opened(range);
    stopping.check();
    const { kafka } = this.#context;
    const { topic, topicId } = range;
    const replaced = new KafkaError("OFFSET_OUT_OF_RANGE", `records of ${topic} were deleted or replaced`);
    const consumer = kafka.consumer({
      partitions: [{ topic, partition: 0, offset: range.end }],
      from: "none",
      fetchWaitMsMax,
      bufferBytes,
    });
    const close = (): void => void consumer.close().catch(() => {});
    stopping.signal?.addEventListener("abort", close);
    this.#range = range;
    this.#opening.resolve();
    try {
      for await (const records of consumer.batches({ recordsMax: 1000 })) {
        const isSameTopic = (kafka.cluster.metadata.topics.get(topic)?.id ?? topicId) === topicId;
        if (!isSameTopic || (records[0]?.offset ?? 0) < this.position) throw replaced;
        for (const record of records) {
          const entry = readEntry(record);
          if (entry !== undefined) this.#apply(entry);
          this.position = record.offset + 1;
        }
        for (const listener of this.#listeners) listener.caughtUp?.();
      }
    } finally {
      this.#range = undefined;
      this.#opening = Promise.withResolvers();
      for (const listener of [...this.#listeners, ...[...this.#byKey.values()].flat()]) listener.ended();
      stopping.signal?.removeEventListener("abort", close);
      await consumer.close();
    }
  }

  #apply(entry: LogEntry): void {
    const ofKey = this.#byKey.get(entry.key);
    if (ofKey !== undefined) for (const listener of ofKey) listener.receive(entry);
    for (const listener of this.#listeners) listener.receive(entry);
    if (isJobEntry(entry)) this.changes.apply(entry);
    else if (isControlEntry(entry)) this.control = applyToControl(this.control, entry);
  }
}
