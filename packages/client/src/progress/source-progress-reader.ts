/**
 * Follows the progress topic of one source connector.
 *
 * It does not use `ReplayedTopic`, because after an error it must keep serving its old state until it has read the
 * topic again, and because it notifies its listener after each batch of records.
 */
import { type Logger, messageOf } from "@samsa/env";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import type { Kafka } from "../kafka.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import { FetchPause } from "../replay/fetch-pause.ts";
import { quietTopicWaitMs, TopicReader } from "../replay/topic-reader.ts";
import {
  parseSnapshotProgress,
  parseSourceProgress,
  parseTopicProgress,
  type SnapshotProgress,
  type SourceProgress,
  sourceProgressKeys,
  type TopicProgress,
} from "./source-progress.ts";

const requestTimeoutMs = 5000;
const retryMs = 1000;
const bufferBytes = 2 * 1024 * 1024;

export interface SourceProgressListener {
  readonly logger: Logger;
  readonly published?: () => void;
  readonly requested?: () => void;
  readonly failed?: () => void;
}

class ReplayedProgress {
  source: SourceProgress | undefined;
  snapshot: SnapshotProgress | undefined;
  readonly topics = new Map<string, TopicProgress>();
  position = 0;
  publishedMs = 0;
  readonly #staged = new Map<string, TopicProgress | undefined>();

  /** Returns the record's key. */
  apply(record: RawRecord): string {
    const key = String(record.key);
    const { source, snapshot, topicPrefix } = sourceProgressKeys;
    if (key.startsWith(topicPrefix)) this.#staged.set(key.slice(topicPrefix.length), parseTopicProgress(record.value));
    if (key === snapshot) this.snapshot = parseSnapshotProgress(record.value);
    if (key !== source) return key;
    this.snapshot = undefined;
    this.publishedMs = record.timestamp;
    this.source = parseSourceProgress(record.value);
    for (const [topic, progress] of this.#staged) {
      if (progress === undefined) this.topics.delete(topic);
      else this.topics.set(topic, progress);
    }
    this.#staged.clear();
    return key;
  }
}

export class SourceProgressReader {
  readonly topic: Pick<TopicInfo, "name" | "id">;
  /** For the connector that writes the topic. It ends when somebody waits. */
  readonly pause: FetchPause;
  readonly #kafka: Kafka;
  readonly #listener: SourceProgressListener;
  readonly #closing = new AbortController();
  readonly #waiting = new Set<() => void>();
  #replayed: ReplayedProgress | undefined;

  constructor(kafka: Kafka, topic: Pick<TopicInfo, "name" | "id">, listener: SourceProgressListener) {
    this.#kafka = kafka;
    this.topic = topic;
    this.pause = new FetchPause(kafka.cluster.world.clock);
    this.#listener = listener;
    // It rejects only when it is closed.
    this.#run().catch(() => {});
  }

  get isLoading(): boolean {
    return this.#replayed === undefined && !this.#closing.signal.aborted;
  }

  /** Undefined unless a connector publishes to this very topic. */
  get source(): SourceProgress | undefined {
    const source = this.#replayed?.source;
    return source?.progressTopicId === this.topic.id && !this.#closing.signal.aborted ? source : undefined;
  }

  /** The name of a connector that has no boundary in this very topic yet. */
  get awaitedConnector(): string | undefined {
    return this.source === undefined && !this.#closing.signal.aborted ? this.#replayed?.source?.connector : undefined;
  }

  /** Set for a connector that ends after its snapshot. It has no `source`. */
  get snapshot(): SnapshotProgress | undefined {
    return this.#closing.signal.aborted ? undefined : this.#replayed?.snapshot;
  }

  /** They are valid only with `source`. */
  get topics(): ReadonlyMap<string, TopicProgress> {
    return this.#replayed?.topics ?? new Map();
  }

  /** The timestamp of `source`. */
  get publishedMs(): number {
    return this.#replayed?.publishedMs ?? 0;
  }

  /** The offset of the next record; -1 until it is loaded. */
  get position(): number {
    return this.#replayed?.position ?? -1;
  }

  async listOffset(which: "start" | "stable" | "end", deadline: Deadline): Promise<number> {
    const [found] = await listOffsetsForTimestamp(
      this.#kafka.cluster,
      [{ topic: this.topic.name, partition: 0 }],
      listOffsetsTimestamps[which === "start" ? "earliest" : "latest"],
      { isReadCommitted: which === "stable", deadline },
    );
    return found?.offset ?? 0;
  }

  /** With `end`, it also waits for the outcome of an open transaction. */
  async catchUp(which: "stable" | "end", deadline: Deadline): Promise<void> {
    const offset = await this.listOffset(which, deadline);
    if (!(await this.waitFor(() => this.position >= offset, deadline)))
      throw deadline.endError(`reading ${this.topic.name}`);
  }

  /** Returns false at the deadline, after `ms`, or when the reader is closed. */
  async waitFor(condition: () => boolean, deadline: Deadline, ms?: number): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = (): void => {
      if (this.#closing.signal.aborted || condition()) resolve();
    };
    this.pause.end();
    this.#waiting.add(check);
    check();
    await deadline.wait(promise, ms);
    this.#waiting.delete(check);
    return condition();
  }

  close(): void {
    this.pause.end();
    this.#closing.abort();
    for (const check of this.#waiting) check();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    const deadline = (): Deadline => new Deadline(this.#kafka.cluster.world.clock, requestTimeoutMs, signal);
    while (!signal.aborted) {
      try {
        await this.#replay(deadline());
      } catch (error) {
        if (signal.aborted) return;
        this.#listener.logger.debug(`${this.topic.name} is read again`, { error: messageOf(error) });
        this.#listener.failed?.();
        await deadline().sleep(retryMs);
      }
    }
  }

  async #replay(deadline: Deadline): Promise<void> {
    const [start, end] = await Promise.all([this.listOffset("start", deadline), this.listOffset("stable", deadline)]);
    const replayed = new ReplayedProgress();
    const reader = new TopicReader(this.#kafka, this.topic.name, {
      bufferBytes,
      fetchWaitMsMax: quietTopicWaitMs,
      pause: this.pause,
    });
    reader.add(0, start);
    for await (const { records, nextOffset } of reader.read(this.#closing.signal)) {
      const keys = records.map((record) => replayed.apply(record));
      replayed.position = nextOffset;
      if (nextOffset < end) continue;
      const isFirst = this.#replayed !== replayed;
      this.#replayed = replayed;
      if (isFirst || keys.includes(sourceProgressKeys.source) || keys.includes(sourceProgressKeys.snapshot))
        this.#listener.published?.();
      if (keys.includes(sourceProgressKeys.request) && !isFirst) this.#listener.requested?.();
      for (const check of this.#waiting) check();
    }
  }
}
