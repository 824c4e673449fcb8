/**
 * Follows topics with one partition in shared fetches: the epochs, the commit log, and the progress topic of each view.
 * A *tail* is the position in one such topic. Its listener needs only the topic's current state, so a tail begins a
 * little before the end (`searching`). The tail reads the whole topic only if these last records contain no state.
 *
 *     opening ─▶ searching ─▶ loading ─▶ following        Any of them ─▶ removed
 *        ▲           │           │           │
 *        └───────────┴───────────┴───────────┘  a fetch has failed, or the log was replaced
 *
 * A tail is not a `ReplayedTopic`, because that class reads its topic from the start, and with fetches of its own.
 */
import assert from "node:assert";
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
  /** Resolves when the topic exists. Called again whenever the tail restarts, before any record is read again. */
  readonly prepare: () => Promise<void>;
  /** Returns false for a record without a state. */
  readonly take: (record: RawRecord) => boolean;
  /** How far before the end a state is expected. */
  readonly recentOffsets?: number;
  /** If true, a single node syncs each record before the listener gets the record. */
  readonly isDurable?: boolean;
  /** Called when the records from before the start are taken. */
  readonly loaded?: () => void;
}

type Phase =
  | { readonly name: "opening" | "removed" }
  /** No record has had a state so far. `first` and `end` are the log's offsets when the tail was opened. */
  | {
      readonly name: "searching";
      readonly cursor: ConsumedPartitionState;
      readonly first: number;
      readonly end: number;
    }
  | { readonly name: "loading"; readonly cursor: ConsumedPartitionState; readonly end: number }
  | { readonly name: "following"; readonly cursor: ConsumedPartitionState };

/** A short log needs no search, and a search can find a state and reach the end at once. */
const nextPhases: Readonly<Record<Phase["name"], readonly Phase["name"][]>> = {
  opening: ["searching", "loading", "removed"],
  searching: ["loading", "following", "opening", "removed"],
  loading: ["following", "opening", "removed"],
  following: ["opening", "removed"],
  removed: ["removed"],
};

export interface LogTail {
  readonly topic: string;
  readonly listener: TailListener;
  readonly reader: PartitionReader;
  phase: Phase;
  /** Why the tail cannot be opened. */
  problem: string | undefined;
}

const recentOffsets = 64;
const retryMs = 1000;
const timeoutMs = 30_000;
/** Adding a topic interrupts a waiting fetch, so the wait can be long. */
const fetchWaitMsMax = 10_000;

const cursorOf = ({ phase }: LogTail): ConsumedPartitionState | undefined =>
  "cursor" in phase ? phase.cursor : undefined;

export const isLoaded = ({ phase }: LogTail): boolean => phase.name === "following";

/** Undefined unless the tail is open. */
export const fetchOffsetOf = (tail: LogTail): number | undefined => cursorOf(tail)?.fetchOffset;

function enter(tail: LogTail, phase: Phase): void {
  assert(nextPhases[tail.phase.name].includes(phase.name), `a tail cannot go from ${tail.phase.name} to ${phase.name}`);
  const cursor = cursorOf(tail);
  if (cursor !== undefined && !("cursor" in phase)) tail.reader.remove(cursor);
  tail.phase = phase;
}

export class LogTails {
  readonly #kafka: Kafka;
  readonly #changed: () => void;
  readonly #signal: AbortSignal;
  readonly #tails = new Set<LogTail>();
  /**
   * Maps each reader to whether it is durable. A reader can have a partition only once, so each version of a view needs
   * another reader for their shared progress topic.
   */
  readonly #readers = new Map<PartitionReader, boolean>();
  readonly #createReader: (isDurable: boolean) => PartitionReader;

  constructor(kafka: Kafka, logger: Logger, signal: AbortSignal, changed: () => void) {
    this.#kafka = kafka;
    this.#changed = changed;
    this.#signal = signal;
    const restart = (cursor?: ConsumedPartitionState): void => {
      for (const tail of this.#tails) if (cursor === undefined || cursorOf(tail) === cursor) this.restart(tail);
    };
    const failed = (error: unknown): void => {
      if (!signal.aborted) logger.warn(`The progress of views cannot be read: ${messageOf(error)}`);
      restart();
    };
    this.#createReader = (isDurable) =>
      kafka.partitionReader(
        { isolation: "read_committed", fetchWaitMsMax },
        { arrived: () => this.#takeAll(), outOfRange: restart, truncated: restart, failed, isDurable },
      );
    signal.addEventListener("abort", () => {
      for (const reader of this.#readers.keys()) reader.close();
    });
  }

  follow(topic: string, listener: TailListener): LogTail {
    const taken = [...this.#tails].flatMap((each) => (each.topic === topic ? each.reader : []));
    const { isDurable = false } = listener;
    const fits = (each: PartitionReader): boolean => this.#readers.get(each) === isDurable && !taken.includes(each);
    const reader = [...this.#readers.keys()].find(fits) ?? this.#createReader(isDurable);
    this.#readers.set(reader, isDurable);
    const tail: LogTail = { reader, topic, listener, phase: { name: "opening" }, problem: undefined };
    this.#tails.add(tail);
    void this.#open(tail, 0);
    return tail;
  }

  restart(tail: LogTail): void {
    if (cursorOf(tail) === undefined) return;
    enter(tail, { name: "opening" });
    void this.#open(tail, retryMs);
  }

  remove(tail: LogTail): void {
    this.#tails.delete(tail);
    enter(tail, { name: "removed" });
  }

  /** One call runs for each time that the tail enters `opening`. Only `remove` can end that phase meanwhile. */
  async #open(tail: LogTail, firstDelayMs: number): Promise<void> {
    // Each view has a tail, and Node reports more than ten listeners of one signal as a leak.
    const signal = AbortSignal.any([this.#signal]);
    const isWanted = (): boolean => tail.phase.name !== "removed" && !signal.aborted;
    for (let delayMs = firstDelayMs, isOpen = false; !isOpen; delayMs = retryMs) {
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
        const cursor = tail.reader.add({ topic: tail.topic, partition: 0, offset });
        enter(tail, offset > first ? { name: "searching", cursor, first, end } : { name: "loading", cursor, end });
        tail.problem = undefined;
        isOpen = true;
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
    for (const tail of this.#tails) takeFetched(tail);
    for (const reader of this.#readers.keys()) reader.wake();
    this.#changed();
  }
}

function takeFetched(tail: LogTail): void {
  const { phase, listener } = tail;
  if (!("cursor" in phase)) return;
  const { cursor } = phase;
  let hasState = false;
  while (cursor.hasReady) {
    const record = cursor.take();
    if (record !== undefined && listener.take(record)) hasState = true;
  }
  // The listener may have restarted or removed the tail.
  if (phase.name === "following" || tail.phase !== phase) return;
  const isAtEnd = (cursor.fetchOffset ?? -1) >= phase.end;
  if (isAtEnd && (hasState || phase.name === "loading")) {
    enter(tail, { name: "following", cursor });
    listener.loaded?.();
  } else if (phase.name === "searching" && (hasState || isAtEnd)) {
    if (!hasState) cursor.seek(phase.first);
    enter(tail, { name: "loading", cursor, end: phase.end });
  }
}
