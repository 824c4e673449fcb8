/** The keys of one topic as streams of bytes. A client has one such object for each topic, which all callers share. */
import type { Logger } from "@samsa/env";
import { keepRecords } from "../admin/keep-records.ts";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { checkTopicName } from "../producer/placing/encoded-record.ts";
import { type AppendResult, KeyAppender, type RawAppendRecord } from "./key-appender.ts";
import { type FollowerContext, KeyFollower, type RawFollowOptions } from "./key-follower.ts";
import type { HistoryOptions } from "./key-options.ts";
import type { RawKeyRecord, TopicLayout } from "./key-page.ts";
import { hashedPartition, ignoreChangedLayout, KeyReader } from "./key-reader.ts";
import { prepareKeyedTopic } from "./prepare-topic.ts";
import { TopicTail } from "./topic-tail.ts";

export interface KeysContext {
  readonly kafka: Kafka;
  readonly logger: Logger;
  /** The default timeout of a call. */
  readonly timeoutMs: number;
}

/** Each record that waits for a missing topic asks for it again. */
const preparationPauseMs = 10_000;

export class TopicKeys {
  readonly name: string;
  readonly #context: KeysContext;
  readonly #reader: KeyReader;
  readonly #appender: KeyAppender;
  readonly #followerContext: FollowerContext;
  readonly #followers = new Set<KeyFollower>();
  #tail: TopicTail | undefined;
  #preparing: Promise<TopicInfo> | undefined;
  #preparedId: string | undefined;
  /** The id of the prepared topic whose retention an append has checked, and that check. */
  #keptId: string | undefined;
  #keeping: Promise<void> = Promise.resolve();
  #pausedUntilMs = 0;
  #isClosed = false;

  constructor(context: KeysContext, name: string) {
    checkTopicName(name);
    const { cluster } = context.kafka;
    this.name = name;
    this.#context = context;
    this.#reader = new KeyReader(cluster, (deadline) => this.#findTopic(deadline));
    this.#appender = new KeyAppender(cluster, name, this.#reader);
    const releaseTail = (tail: TopicTail): void => {
      if (--tail.users > 0) return;
      tail.close();
      if (this.#tail === tail) this.#tail = undefined;
    };
    this.#followerContext = { cluster, reader: this.#reader, useTail: (layout) => this.#useTail(layout), releaseTail };
  }

  /** Yields the key's committed records, in lists that are not empty. */
  async *history(key: Buffer, options: HistoryOptions = {}): AsyncGenerator<RawKeyRecord[], void> {
    const { after, limit, newestFirst } = options;
    const whole = this.#deadline(options);
    // A scan or a slow caller can take any time, so the client's timeout applies to each request.
    const deadline = options.timeoutMs === undefined ? () => this.#deadline(options) : () => whole;
    const isContinued = typeof after === "number";
    for (let hasYielded = false; ;)
      try {
        const target = await this.#reader.target(key, deadline);
        const isObvious = target.layout.partitionCount === 1;
        const partition = isObvious ? hashedPartition(target) : await this.#reader.locate(target);
        const range = { partition, from: (after ?? -1) + 1, to: undefined };
        for await (const records of this.#reader.range(target, range, { limit, newestFirst, isContinued })) {
          hasYielded = true;
          yield records;
        }
        return;
      } catch (error) {
        if (hasYielded) throw error;
        ignoreChangedLayout(error);
      }
  }

  async last(key: Buffer, options: CallOptions = {}): Promise<RawKeyRecord | undefined> {
    for await (const [record] of this.history(key, { ...options, limit: 1, newestFirst: true })) return record;
    return undefined;
  }

  /**
   * Yields the key's records until the signal aborts or the client closes. A list is empty when the follower has caught
   * up with the history.
   */
  async *follow(key: Buffer, options: RawFollowOptions = {}): AsyncGenerator<RawKeyRecord[], void> {
    const { signal } = options;
    if (signal?.aborted === true || this.#isClosed) return;
    const follower = new KeyFollower(this.#followerContext, key, options);
    const end = (): void => follower.end();
    this.#followers.add(follower);
    signal?.addEventListener("abort", end);
    try {
      yield* follower.records();
    } finally {
      signal?.removeEventListener("abort", end);
      this.#followers.delete(follower);
      end();
    }
  }

  /** Rejects with APPEND_CONFLICT unless the key's last record has the offset `after`. Null stands for no record. */
  async append(
    key: Buffer,
    records: readonly RawAppendRecord[],
    options: CallOptions & { readonly after: number | null },
  ): Promise<AppendResult> {
    if (this.#isClosed) throw new KafkaError("CLOSED", "the client is closed");
    const deadline = this.#deadline(options);
    const result = await this.#appender.append(key, records, options.after, deadline);
    if (this.#keptId !== this.#preparedId) await deadline.wait(this.#keepRecords());
    return result;
  }

  /**
   * A decision that rests on a key's history would be wrong once the cluster's retention has deleted a part of it. A
   * reader leaves the retention alone, because its topic may be large and belong to others. Never rejects.
   */
  #keepRecords(): Promise<void> {
    const { kafka, logger } = this.#context;
    this.#keptId = this.#preparedId;
    this.#keeping = keepRecords(kafka, [this.name], logger).catch((error: unknown) => {
      this.#keptId = undefined;
      logger.debug("The retention of a keyed topic is checked again at the next append", { topic: this.name, error });
    });
    return this.#keeping;
  }

  /** Prepares the topic for `send`, which does not wait for that. It rejects at most once in a while. */
  async prepareInBackground(): Promise<void> {
    const { clock } = this.#context.kafka.cluster.world;
    if (clock.monotonicMs() < this.#pausedUntilMs) return;
    this.#pausedUntilMs = Number.POSITIVE_INFINITY;
    try {
      await this.#findTopic(this.#deadline({}));
      this.#pausedUntilMs = 0;
    } catch (error) {
      this.#pausedUntilMs = clock.monotonicMs() + preparationPauseMs;
      if (!this.#isClosed) throw error;
    }
  }

  /** Ends the followers, and waits for the appends. */
  async close(options: CallOptions): Promise<void> {
    this.#isClosed = true;
    for (const follower of this.#followers) follower.end();
    await this.#deadline(options).wait(this.#appender.whenIdle().then(() => this.#keeping));
  }

  async #prepare(): Promise<TopicInfo> {
    const { kafka, logger } = this.#context;
    const deadline = this.#deadline({});
    await prepareKeyedTopic(kafka, this.name, logger, deadline);
    const topic = await kafka.cluster.topic(this.name, deadline);
    this.#preparedId = topic.id;
    return topic;
  }

  /** Only a topic that was declared with `keyed` is created or changed. */
  async #findTopic(deadline: Deadline): Promise<TopicInfo> {
    const { cluster } = this.#context.kafka;
    if (!cluster.keyedTopics.has(this.name)) return await cluster.topic(this.name, deadline);
    const known = cluster.metadata.topics.get(this.name);
    if (known !== undefined && known.id === this.#preparedId) return known;
    return await cluster.persist(`preparing the topic ${this.name}`, deadline, () => {
      this.#preparing ??= this.#prepare().finally(() => {
        this.#preparing = undefined;
      });
      return deadline.within(this.#preparing, `the topic ${this.name} was not ready`);
    });
  }

  #useTail(layout: TopicLayout): TopicTail {
    if (this.#tail?.layout.topicId !== layout.topicId) this.#tail = new TopicTail(this.#context.kafka, layout);
    this.#tail.users++;
    return this.#tail;
  }

  #deadline({ timeoutMs = this.#context.timeoutMs, signal }: CallOptions): Deadline {
    return new Deadline(this.#context.kafka.cluster.world.clock, timeoutMs, signal);
  }
}
