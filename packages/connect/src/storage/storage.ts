/** Connect's three topics together: what they say, and the way to write to them. The leader writes the configurations. */
import type { Kafka, Producer } from "@samsa/client";
import { FetchPause, type ReplayedTopic } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import type { SourceStorage } from "../tasks/source-task.ts";
import { type ConfigRecordWriter, ConfigurationWriter } from "./configuration-writer.ts";
import { ConfigStore, type ConfigStoreEvents, type RecordToStore } from "./configurations.ts";
import { SourceOffsetStore } from "./offsets.ts";
import { type ConnectorOrTaskStatus, StatusStore } from "./statuses.ts";
import { createStorageTopic, type StorageTopicSettings } from "./storage-topic.ts";

export interface StorageTopics {
  readonly configs: StorageTopicSettings;
  readonly offsets: StorageTopicSettings;
  readonly statuses: StorageTopicSettings;
}

export interface WorkerStorageOptions {
  readonly topics: StorageTopics;
  readonly groupId: string;
  readonly events: ConfigStoreEvents;
  /** Called for each state of a task. */
  readonly reported: (connector: string, task: number, status: ConnectorOrTaskStatus | undefined) => void;
  /** Rejects unless this worker is the leader. */
  readonly requireLeader: () => Promise<void>;
}

/** Clients wait for the response. */
const storingMsMax = 20_000;
/** So long after somebody has needed the newest offsets, their replay does not pause. */
const promptReplayMs = 2000;
/** The default of `delete.retention.ms`. Until then, a deleted key stays in its partition of the offsets topic. */
const tombstoneMs = 86_400_000;

export class WorkerStorage {
  readonly configurations: ConfigStore;
  readonly offsets: SourceOffsetStore = new SourceOffsetStore();
  readonly statuses: StatusStore;
  /** Resolves when the notes from before `open` are replayed, also those behind open transactions. */
  notesLoaded: Promise<void> = Promise.resolve();
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #producer: Producer<string | null, string | null>;
  readonly #writer: ConfigurationWriter;
  readonly #configsTopic: ReplayedTopic;
  readonly #offsetsTopic: ReplayedTopic;
  readonly #offsetsPause: FetchPause;
  readonly #statusesTopic: ReplayedTopic;
  /** The number of partitions of the offsets topic that are replayed. */
  #offsetPartitions: number | undefined;

  constructor(kafka: Kafka, logger: Logger, options: WorkerStorageOptions) {
    const { topics, groupId, events, reported, requireLeader } = options;
    this.#kafka = kafka;
    this.#logger = logger;
    this.#offsetsPause = new FetchPause(kafka.cluster.world.clock);
    this.#producer = kafka.producer({ deliveryTimeoutMs: storingMsMax });
    this.configurations = new ConfigStore(events);
    this.statuses = new StatusStore(reported);
    this.#configsTopic = createStorageTopic(kafka, logger, topics.configs, this.configurations);
    // The transaction of a killed task stays open until its successor fences it, which may need this worker.
    this.#offsetsTopic = createStorageTopic(kafka, logger, topics.offsets, this.offsets, {
      openIsolation: "read_committed",
      pause: this.#offsetsPause,
    });
    this.#statusesTopic = createStorageTopic(kafka, logger, topics.statuses, this.statuses);
    const caughtUp = () => this.#configsTopic.caughtUp();
    this.#writer = new ConfigurationWriter(kafka, { topic: topics.configs.name, groupId, requireLeader, caughtUp });
  }

  /** Resolves when all topics are replayed, that of the offsets up to its open transactions. */
  async open(): Promise<void> {
    await Promise.all([this.#configsTopic, this.#offsetsTopic, this.#statusesTopic].map((topic) => topic.open()));
    this.#offsetPartitions = await this.#countOffsetPartitions();
    // An offline partition must not stop the sinks.
    this.notesLoaded = this.#offsetsTopic.caughtUp().catch(() => {});
  }

  /** Changes configurations. They are decided one after the other. */
  configure<Result>(decide: (write: ConfigRecordWriter) => Promise<Result>): Promise<Result> {
    return this.#writer.change(decide);
  }

  /** Resolves when all configurations that are stored are replayed. */
  configurationsCaughtUp(): Promise<void> {
    return this.#configsTopic.caughtUp();
  }

  async storeOffsets(records: readonly RecordToStore[]): Promise<void> {
    await this.#store(this.#offsetsTopic, records);
    this.#offsetsPause.end(promptReplayMs);
    await this.#offsetsTopic.caughtUp();
  }

  /** For states that nobody waits for. */
  notice(records: readonly RecordToStore[]): void {
    this.#store(this.#statusesTopic, records).catch((error: unknown) =>
      this.#logger.warn(`A status could not be stored: ${messageWithCauses(error)}`),
    );
  }

  async storeStatuses(records: readonly RecordToStore[]): Promise<void> {
    await this.#store(this.#statusesTopic, records);
    await this.#statusesTopic.caughtUp();
  }

  get topicNames(): readonly string[] {
    return [this.#configsTopic, this.#offsetsTopic, this.#statusesTopic].map(({ name }) => name);
  }

  get ofSources(): SourceStorage {
    return {
      offsets: this.offsets,
      topic: this.#offsetsTopic.name,
      topics: this.topicNames,
      caughtUp: () => this.#offsetsCaughtUp(),
      noteWrite: (isReadBack) => (isReadBack ? this.#offsetsPause.end(promptReplayMs) : this.#offsetsPause.noteWrite()),
    };
  }

  async #offsetsCaughtUp(): Promise<void> {
    const topic = this.#offsetsTopic;
    this.#offsetsPause.end(promptReplayMs);
    const count = await this.#countOffsetPartitions();
    this.#offsetPartitions ??= count;
    if (count !== undefined && count > (this.#offsetPartitions ?? count))
      throw new ConnectError(500, `Partitions were added to ${topic.name}. Restart the worker, so that it reads them.`);
    await topic.caughtUp();
    this.offsets.forgetTombstones(this.#kafka.cluster.world.clock.nowMs() - tombstoneMs);
  }

  /** Undefined if the broker does not know the new topic yet. */
  async #countOffsetPartitions(): Promise<number | undefined> {
    const [topic] = await this.#kafka.admin().topics.describe([this.#offsetsTopic.name]);
    return topic === undefined || topic.error !== undefined ? undefined : topic.partitions.length;
  }

  async close(): Promise<void> {
    await this.#producer.close().catch((error: unknown) => this.#logger.warn(messageWithCauses(error)));
    for (const topic of [this.#configsTopic, this.#offsetsTopic, this.#statusesTopic]) topic.close();
  }

  async #store(topic: ReplayedTopic, records: readonly RecordToStore[]): Promise<void> {
    if (records.length === 0) return;
    await this.#producer.send(
      topic.name,
      records.map(({ value, ...location }) => ({
        ...location,
        value: value === undefined ? null : JSON.stringify(value),
      })),
    );
  }
}
