/** The topic of a table. It may be created later or get more partitions, and counts as empty while it is missing. */

import { sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { Deadline } from "../cluster/deadline.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import { DeletionWatch } from "../consumer/reading/deletion-watch.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import { ViewSteps } from "../progress/view-steps.ts";
import { DeleteRetentions } from "../replay/delete-retentions.ts";
import type { EndOffsets, ReplayedBatch, ReplaySource } from "../replay/replayed-topic.ts";
import { MissedDeletionsError, TopicReader } from "../replay/topic-reader.ts";
import { waitUntilDeserializable } from "../values/prepare-record.ts";
import { requireLastingTopic } from "./expiring-topic.ts";
import { WholeSteps, type WholeStepsOptions } from "./whole-steps.ts";

export interface TableSourceOptions extends WholeStepsOptions {
  readonly kafka: Kafka;
  /** The default timeout of a call. */
  readonly timeoutMs: number;
  /** Whether the rows are wrong without the topic's first records. */
  readonly needsHistory: boolean;
  /** Whether it has the last row of each key of the topic, so that a new read loses nothing. */
  readonly hasLatestRows: boolean;
  readonly allowsExpiry: boolean;
  /** Returns a promise if the record cannot be deserialized yet. */
  readonly prepare: (record: RawRecord) => Promise<unknown> | undefined;
}

const discoveryIntervalMs = { missing: 1000, direct: 5000, gateway: 30_000 };
const bufferBytes = 4_194_304;

export class TableSource implements ReplaySource<RawRecord> {
  readonly name: string;
  topicId: string | undefined;
  /** Whether the last read has ended because it may have missed deletions. */
  hasMissedDeletions = false;
  readonly #options: TableSourceOptions;
  /** The first offset of each known partition. */
  #starts = new Map<number, number>();
  #reader: TopicReader | undefined;
  #wasMissing = false;

  constructor(name: string, options: TableSourceOptions) {
    this.name = name;
    this.#options = options;
  }

  /** The end of the committed records in the last response for each partition; -1 before the first one. */
  get knownEnds(): EndOffsets {
    const endOf = (partition: number): number => this.#reader?.partitions.get(partition)?.lastStableOffset ?? -1;
    return new Map(Array.from(this.#starts.keys(), (partition) => [partition, endOf(partition)]));
  }

  async open(deadline?: Deadline): Promise<EndOffsets> {
    const { logger } = this.#options;
    this.topicId = undefined;
    this.#starts = new Map();
    const ends = await this.ends(this.#deadline(deadline?.signal, deadline?.leftMs));
    this.#wasMissing = ends.size === 0;
    if (this.#wasMissing) logger.warn(`The topic ${this.name} does not exist yet, so its table is empty`);
    return ends;
  }

  /** Returns the high watermarks, because a commit is acknowledged before its markers are written. */
  async ends(deadline: Deadline = this.#deadline()): Promise<EndOffsets> {
    return this.#offsets(await this.#discover(deadline), "latest", deadline);
  }

  async isReplaced(): Promise<boolean> {
    return (await this.#reader?.isReplaced()) === true;
  }

  async *read(signal: AbortSignal): AsyncGenerator<ReplayedBatch<RawRecord>, void, undefined> {
    const { kafka, logger, prepare, hasLatestRows } = this.#options;
    const watching = {
      topic: this.name,
      logger,
      retentions: new DeleteRetentions(kafka),
      isRepeated: this.hasMissedDeletions,
    };
    const reader = new TopicReader(kafka, this.name, {
      ...(!kafka.cluster.isBehindGateway && { bufferBytes }),
      // The program sees a new load, so it happens only if the setting demands it.
      watchDeletions: hasLatestRows ? () => new DeletionWatch({ ...watching, losesAt: "retention" }) : undefined,
    });
    const ending = new AbortController();
    this.#reader = reader;
    for (const [partition, offset] of this.#starts) reader.add(partition, offset);
    void this.#keepDiscovering(ending.signal);
    let steps: WholeSteps | undefined;
    try {
      for await (const batch of reader.read(signal)) {
        for (const record of batch.records) {
          const preparing = prepare(record);
          if (preparing !== undefined && !(await waitUntilDeserializable(signal, preparing))) return;
        }
        steps ??= new WholeSteps(new ViewSteps(kafka, this.name, this.topicId ?? ""), reader.partitions, this.#options);
        yield* steps.add(batch, signal);
      }
    } catch (error) {
      this.hasMissedDeletions = error instanceof MissedDeletionsError;
      throw error;
    } finally {
      this.#reader = undefined;
      ending.abort();
    }
  }

  async #keepDiscovering(signal: AbortSignal): Promise<void> {
    const { kafka, logger } = this.#options;
    const { world, isBehindGateway } = kafka.cluster;
    for (;;) {
      const route = isBehindGateway ? "gateway" : "direct";
      await sleep(world.clock, discoveryIntervalMs[this.#starts.size === 0 ? "missing" : route], { signal });
      if (signal.aborted) return;
      await this.#discover(this.#deadline(signal)).catch((error: unknown) =>
        logger.debug("A table could not look for new partitions", { topic: this.name, error }),
      );
    }
  }

  /** Returns the topic's partitions, and starts to read the new ones. */
  async #discover(deadline: Deadline): Promise<number[]> {
    const { cluster } = this.#options.kafka;
    const starts = this.#starts;
    const { topics, errors } = await cluster.uncachedMetadata([this.name], deadline);
    const topic = topics.get(this.name);
    if (topic === undefined) {
      const error = KafkaError.ofCode(
        errors.get(this.name) ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION,
        `reading ${this.name}`,
        null,
        "READ",
      );
      if (!error.retriable) throw error;
      return [...starts.keys()];
    }
    this.topicId ??= topic.id;
    if (topic.id !== this.topicId) this.#reader?.failAsDeleted();
    const partitions = [...topic.partitions.keys()];
    const added = partitions.filter((partition) => !starts.has(partition));
    const firstOffsets = await this.#offsets(added, "earliest", deadline);
    if (starts.size === 0 && !this.#options.allowsExpiry) await this.#checkRetention(firstOffsets, deadline);
    for (const [partition, offset] of firstOffsets) {
      starts.set(partition, offset);
      if (starts === this.#starts) this.#reader?.add(partition, offset);
    }
    return partitions;
  }

  /** The refusal of a topic that is created after the table has loaded makes the table fail. */
  async #checkRetention(firstOffsets: EndOffsets, deadline: Deadline): Promise<void> {
    const { kafka, logger, needsHistory, hasLatestRows } = this.#options;
    const hasLostRecords = [...firstOffsets.values()].some((offset) => offset > 0);
    const topic = { name: this.name, needsHistory, hasLatestRows, hasLostRecords, wasMissing: this.#wasMissing };
    try {
      const checking = requireLastingTopic(kafka, topic, logger, deadline.remaining);
      await deadline.within(checking, `the settings of ${this.name} were not read`);
    } catch (error) {
      if (KafkaError.is(error) && error.code === "BAD_OPTION") this.#reader?.fail(error);
      throw error;
    }
  }

  async #offsets(partitions: readonly number[], at: "earliest" | "latest", deadline: Deadline): Promise<EndOffsets> {
    if (partitions.length === 0) return new Map();
    const requested = partitions.map((partition) => ({ topic: this.name, partition }));
    const options = { isReadCommitted: false, deadline };
    const found = await listOffsetsForTimestamp(
      this.#options.kafka.cluster,
      requested,
      listOffsetsTimestamps[at],
      options,
    );
    return new Map(found.map(({ partition, offset }) => [partition, offset]));
  }

  #deadline(signal?: AbortSignal, leftMs: number = Number.POSITIVE_INFINITY): Deadline {
    const { kafka, timeoutMs } = this.#options;
    return new Deadline(kafka.cluster.world.clock, Math.min(timeoutMs, Math.ceil(leftMs)), signal);
  }
}
