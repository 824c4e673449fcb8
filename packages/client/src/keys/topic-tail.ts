/**
 * The one consumer with which a client follows all keys of a topic. It reads a partition from its end on, from the time
 * when a follower first needs it, and hands each record to the followers of its key. It never waits for a follower.
 *
 * Invariant: outside of `#dispatch`, every committed record below a partition's position has been handed out.
 */
import { Deadline } from "../cluster/deadline.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import type { PartitionReader } from "../consumer/reading/partition-reader.ts";
import type { ConsumedPartitionState } from "../consumer/reading/partition-state.ts";
import { ReplacedLogDetector } from "../consumer/reading/replaced-logs.ts";
import type { Kafka } from "../kafka.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import { LayoutChangedError, lostPositionError, type TopicLayout } from "./key-page.ts";
import { readPages } from "./read-pages.ts";

export interface TailListener {
  readonly key: Buffer;
  readonly layout: TopicLayout;
  /** The partitions that the listener needs. */
  readonly partitions: readonly number[];
  receive(record: RawRecord, partition: number): void;
  /** Called when the topic has more partitions than the listener's layout, or is no longer strict. */
  detach(): void;
  fail(error: unknown): void;
}

/** A broker responds as soon as there are records. */
const fetchWaitMsMax = 5000;
/** How often the tail asks whether keys can be in partitions that it does not read. A fetch does not show that. */
const layoutCheckMs = 5000;

export class TopicTail {
  readonly layout: TopicLayout;
  readonly #kafka: Kafka;
  readonly #reader: PartitionReader;
  readonly #states = new Map<number, ConsumedPartitionState>();
  readonly #starting = new Map<number, Promise<void>>();
  /** By the key's bytes as Latin-1. */
  readonly #listeners = new Map<string, Set<TailListener>>();
  readonly #closing = new AbortController();
  /** The number of followers that need the tail. Its owner closes it at zero. */
  users = 0;

  constructor(kafka: Kafka, layout: TopicLayout) {
    this.#kafka = kafka;
    this.layout = layout;
    const lost = (reason: string): Error => lostPositionError(layout.topic, reason);
    this.#reader = kafka.partitionReader(
      { isolation: "read_committed", fetchWaitMsMax },
      {
        arrived: () => this.#dispatch(),
        outOfRange: (state, isRecreated) =>
          this.#fail(
            state,
            isRecreated === true
              ? new LayoutChangedError(layout.topic)
              : lost(`the records of ${state.name} at offset ${state.fetchOffset} were deleted or replaced`),
          ),
        truncated: (state, { offset }) => this.#fail(state, lost(`${state.name} was truncated to offset ${offset}`)),
        replacedLogs: new ReplacedLogDetector(kafka.cluster),
        failed: (error, state) => this.#fail(state, error),
      },
    );
    this.#watchLayout().catch(() => {});
  }

  /** Resolves when each of the partitions is read, or has failed since. */
  async start(partitions: readonly number[], deadline: Deadline): Promise<void> {
    const missing = partitions.filter((partition) => !this.#states.has(partition));
    if (missing.length === 0) return;
    const starting = missing.map((partition) => {
      const started = this.#starting.get(partition) ?? this.#start(partition);
      this.#starting.set(partition, started);
      return started;
    });
    await deadline.within(Promise.all(starting), `the end of ${this.layout.topic} was not found`);
  }

  /** The offset of the next record that is handed out. Undefined if the partition is not read. */
  position(partition: number): number | undefined {
    return this.#states.get(partition)?.fetchOffset;
  }

  add(listener: TailListener): void {
    const key = listener.key.toString("latin1");
    this.#listeners.set(key, (this.#listeners.get(key) ?? new Set<TailListener>()).add(listener));
  }

  remove(listener: TailListener): void {
    const key = listener.key.toString("latin1");
    const listeners = this.#listeners.get(key);
    if (listeners?.delete(listener) === true && listeners.size === 0) this.#listeners.delete(key);
  }

  close(): void {
    this.#closing.abort();
    this.#reader.close();
  }

  get #deadline(): Deadline {
    return new Deadline(this.#kafka.cluster.world.clock, Number.POSITIVE_INFINITY, this.#closing.signal);
  }

  get #all(): TailListener[] {
    return [...this.#listeners.values()].flatMap((listeners) => [...listeners]);
  }

  async #start(partition: number): Promise<void> {
    const { topic, topicId } = this.layout;
    const options = { isReadCommitted: true, deadline: this.#deadline };
    try {
      const { latest } = listOffsetsTimestamps;
      for (const end of await listOffsetsForTimestamp(this.#kafka.cluster, [{ topic, partition }], latest, options)) {
        const state = this.#reader.add(end);
        state.seek(end.offset, end.leaderEpoch);
        state.topicId = topicId;
        this.#states.set(partition, state);
      }
    } finally {
      this.#starting.delete(partition);
    }
  }

  #dispatch(): void {
    for (const state of this.#states.values())
      try {
        while (state.hasReady) {
          const record = state.take();
          if (record === undefined || record.key === null) continue;
          const listeners = this.#listeners.get(record.key.toString("latin1"));
          if (listeners !== undefined) for (const listener of listeners) listener.receive(record, state.partition);
        }
      } catch (error) {
        this.#fail(state, error);
      }
  }

  /** The next follower of the partition starts at its end again. */
  #fail(state: ConsumedPartitionState, error: unknown): void {
    if (this.#states.get(state.partition) !== state) return;
    for (const listener of this.#all) if (listener.partitions.includes(state.partition)) listener.fail(error);
    this.#states.delete(state.partition);
    this.#reader.remove(state);
  }

  /** Rejects when the tail is closed. */
  async #watchLayout(): Promise<void> {
    const { cluster } = this.#kafka;
    for (const deadline = this.#deadline; ;) {
      await deadline.sleep(layoutCheckMs);
      const strict = this.#all.find(({ layout }) => layout.isStrict);
      await (strict === undefined ? cluster.refreshIfOld(deadline) : this.#checkStrictness(strict)).catch(() => {});
      const known = cluster.metadata.topics.get(this.layout.topic);
      if (known?.id !== this.layout.topicId || known.partitions.length === this.layout.partitionCount) continue;
      for (const listener of this.#all) if (listener.layout.partitionCount < known.partitions.length) listener.detach();
    }
  }

  /** The response for an empty range says whether the topic is strict. It also refreshes outdated metadata. */
  async #checkStrictness({ layout, key, partitions }: TailListener): Promise<void> {
    const { cluster } = this.#kafka;
    const deadline = new Deadline(cluster.world.clock, layoutCheckMs, this.#closing.signal);
    const search = { layout, key, newestFirst: false, recordsMax: 1, deadline: () => deadline };
    const ranges = partitions.map((partition) => ({ partition, from: 0, to: 0 }));
    if ((await readPages(cluster, search, ranges)).every(({ isStrict }) => isStrict)) return;
    for (const listener of this.#all) if (listener.layout.isStrict) listener.detach();
  }
}
