/**
 * One connector's boundaries, as far as its topics confirm them.
 *
 * Invariant: the connector reports each record in that record's transaction. So a committed record is another writer's
 * if it is still unreported when the progress topic has been read to an end offset that was listed later.
 */
import { type Logger, messageOf } from "@samsa/env";
import { compression, RecordBatchWriter } from "@samsa/protocol/records";
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import { appendBatch } from "../producer/fenced-writer.ts";
import { type PartitionTail, readPartitionTail } from "./partition-tail.ts";
import { shareCalls } from "./share-calls.ts";
import { type ConnectorEvidence, evidenceFor, type IgnoresColumns, isUnread } from "./source-completeness.ts";
import {
  type KeyColumn,
  parseSourceProgressTopic,
  sourceHeartbeatMs,
  sourceProgressKeys,
  type TableFault,
  type TopicProgress,
} from "./source-progress.ts";
import { SourceProgressReader } from "./source-progress-reader.ts";

/** End offsets by topic, then by partition. */
export type TopicEnds = ReadonlyMap<string, readonly number[]>;

export interface SourceBoundary {
  readonly connector: string;
  /**
   * Undefined while the topic has no state that fits the connector's other topics: in a snapshot, or behind a lock.
   * They can be ahead of the last stable offsets for a moment, while the markers of a commit are written.
   */
  readonly ends: readonly number[] | undefined;
  /** It has all that the database committed before this time; 0 if no such time is known yet. */
  readonly completeMs: number;
  readonly fault?: TableFault | undefined;
  readonly partial?: ConnectorEvidence["partial"];
  readonly droppedColumns?: readonly string[];
}

export interface FollowedSourceOptions {
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly changed: () => void;
  readonly failed: () => void;
  readonly describe: (topic: string) => TopicInfo | undefined;
}

const requestTimeoutMs = 5000;
const syncWaitMsMax = 250;
const silenceMs = 2.5 * sourceHeartbeatMs;
const recheckMs = 500;

export class FollowedSource {
  readonly reader: SourceProgressReader;
  readonly #kafka: Kafka;
  readonly #options: FollowedSourceOptions;
  readonly #topicPrefix: string;
  /** By partition. The next report of a topic outdates them. */
  readonly #tails = new WeakMap<TopicProgress, PartitionTail[]>();
  readonly #request = shareCalls(() => this.#appendRequest());
  #mayRequest = true;
  /** Nobody waits for a slow source until it has responded again. */
  #pace: "prompt" | "slow" = "prompt";
  #syncs = 0;
  #publishedMs: number;
  /** By the wall clock: when the last progress record was read. */
  #learntMs = 0;
  #auditedMs = Number.NEGATIVE_INFINITY;
  /** A worker without boundaries has continued the connector. */
  #isSuperseded = false;

  constructor(kafka: Kafka, topic: TopicInfo, options: FollowedSourceOptions) {
    this.#kafka = kafka;
    this.#options = options;
    this.#topicPrefix = parseSourceProgressTopic(topic.name)?.topicPrefix ?? "";
    this.#publishedMs = this.#nowMs;
    const published = (): void => {
      this.#publishedMs = this.#nowMs;
      this.#learntMs = Math.floor(kafka.cluster.world.clock.nowMs());
      this.#isSuperseded = false;
      options.changed();
    };
    this.reader = new SourceProgressReader(kafka, topic, { logger: options.logger, failed: options.failed, published });
  }

  get isSlow(): boolean {
    return this.#pace === "slow";
  }

  writes(topic: string): boolean {
    return this.reader.isLoading ? topic.startsWith(`${this.#topicPrefix}.`) : this.#progressOf(topic) !== undefined;
  }

  /** Whether the connector has no boundary yet, and the topic is one of its tables by the restored list or by its name. */
  isAwaitedFor(topic: string): boolean {
    return this.reader.awaitedConnector !== undefined && (this.reader.topics.has(topic) || this.#mayWrite(topic));
  }

  /** Whether the connector reports only its snapshot, and the topic is one of its tables by its import or by its name. */
  takesSnapshotOf(topic: string, importedFrom: string | undefined): boolean {
    const { snapshot } = this.reader;
    if (snapshot === undefined) return false;
    return importedFrom === undefined ? this.#mayWrite(topic) : importedFrom === snapshot.connector;
  }

  /** Whether the topic's name is `PREFIX.SCHEMA.TABLE`. */
  #mayWrite(topic: string): boolean {
    return topic.startsWith(`${this.#topicPrefix}.`) && topic.includes(".", this.#topicPrefix.length + 1);
  }

  /** Unlike a boundary, it also holds for a topic that counts record by record. */
  evidenceOf(topic: string): ConnectorEvidence | undefined {
    const connector = this.connector;
    const unknown = (cause: string): ConnectorEvidence => {
      const reason = `The connector ${connector} ${cause}.`;
      return { connector, ends: undefined, completeMs: 0, fault: { kind: "unknown", reason } };
    };
    const { snapshot } = this.reader;
    if (snapshot !== undefined) {
      const reason = snapshot.differences?.[topic] ?? snapshot.differences?.[""];
      if (reason === undefined && snapshot.state === "running")
        return unknown("has not finished its snapshot. samsa connect shows its state");
      const evidence =
        reason === undefined ? { endedMs: this.#learntMs } : { fault: { kind: "differs", reason } as const };
      return { connector, ends: undefined, completeMs: 0, ...evidence };
    }
    if (this.isAwaitedFor(topic)) return unknown("has published no progress yet. samsa connect shows its state");
    if (!this.writes(topic))
      return this.reader.source !== undefined && this.reader.topics.has(topic) && this.faultOf(topic) === undefined
        ? unknown(`has published no progress for the present records of ${topic}`)
        : undefined;
    if (!this.#hasOtherRecords(topic)) return this.#reportOf(topic, 0);
    // The other writer has taken over a removed table.
    if (this.faultOf(topic)?.kind === "removed") return undefined;
    return this.#isSilent ? unknown(`is silent, and another producer writes ${topic}`) : this.#reportOf(topic, 0);
  }

  boundaryOf(topic: string, partitions: number): SourceBoundary | undefined {
    return this.writes(topic) && !this.#hasOtherRecords(topic) ? this.#reportOf(topic, partitions) : undefined;
  }

  /** Reads the boundaries that are visible now, and compares them with the topics. It never rejects or waits long. */
  async sync(stableEnds: TopicEnds): Promise<void> {
    if (this.#pace === "slow" && this.#syncs > 0) return;
    void this.#auditIfSilent().catch((error) => this.#log(error));
    const deadline = this.#deadline();
    this.#syncs++;
    const syncing = this.reader
      .catchUp("stable", deadline)
      .then(() => this.#readTails(stableEnds, deadline))
      .then(() => {
        this.#pace = "prompt";
      })
      .catch((error) => this.#log(error))
      .finally(() => this.#syncs--);
    if (this.#pace === "slow") return;
    await deadline.within(syncing, "no boundary was read", syncWaitMsMax).catch(() => {
      this.#pace = "slow";
    });
  }

  /**
   * Resolves when the topics have all that the database has committed by now, are not read, or have lost their
   * boundaries. The connector need not have listed them yet.
   */
  async waitUntilFresh(stableEnds: TopicEnds, deadline: Deadline, ignoresColumns?: IgnoresColumns): Promise<void> {
    let offset: number | undefined;
    let failure: KafkaError | undefined;
    const isBehind = (topic: string): boolean => {
      const { source, snapshot } = this.reader;
      if (snapshot !== undefined) return snapshot.state === "running";
      if (this.isAwaitedFor(topic)) return true;
      if ((source === undefined && !this.writes(topic)) || this.#isSuperseded) return false;
      if (this.#isSilent && this.#hasOtherRecords(topic)) return false;
      if (offset === undefined || (source?.completeOffset ?? 0) <= offset) return true;
      const { ends } = evidenceFor(topic, this.#reportOf(topic, 0), ignoresColumns);
      return this.writes(topic) && ends === undefined && !isUnread(this.faultOf(topic));
    };
    const findBehind = (): string | undefined => [...stableEnds.keys()].find(isBehind);
    for (let topic = findBehind(); topic !== undefined; topic = findBehind()) {
      const reason = this.#progressOf(topic)?.ends === null ? ", whose table is in a snapshot or locked," : "";
      const update = this.isAwaitedFor(topic) ? "to start and update" : "to update";
      const goal = this.reader.snapshot === undefined ? update : "to finish its snapshot of";
      deadline.throwIfEnded(`waiting for connector ${this.connector} ${goal} ${topic}${reason}`, failure);
      try {
        offset ??= await deadline.within(this.#request(), `${this.reader.topic.name} took no request`);
      } catch (error) {
        if (!KafkaError.is(error)) throw error;
        failure = error;
        this.#options.failed();
      }
      if (await this.reader.waitFor(() => findBehind() === undefined, deadline, recheckMs)) break;
      await deadline.wait(this.sync(stableEnds));
    }
    // A closed reader has no topics left to wait for.
    this.#deadline().check();
    await this.#readTails(stableEnds, deadline);
  }

  get connector(): string {
    return (this.reader.source ?? this.reader.snapshot)?.connector ?? this.reader.awaitedConnector ?? this.#topicPrefix;
  }

  get #nowMs(): number {
    return this.#kafka.cluster.world.clock.monotonicMs();
  }

  get #isSilent(): boolean {
    return this.#nowMs - this.#publishedMs >= silenceMs;
  }

  #deadline(): Deadline {
    return new Deadline(this.#kafka.cluster.world.clock, requestTimeoutMs, this.#options.signal);
  }

  #log(error: unknown): void {
    this.#options.logger.debug(`The boundaries of ${this.connector} are not checked`, { error: messageOf(error) });
  }

  #progressOf(topic: string): TopicProgress | undefined {
    if (this.reader.source === undefined || this.#isSuperseded) return undefined;
    const progress = this.reader.topics.get(topic);
    const id = this.#options.describe(topic)?.id;
    return id === undefined || progress?.topicId === "" || progress?.topicId === id ? progress : undefined;
  }

  faultOf(topic: string): TableFault | undefined {
    return this.reader.source?.reportsFaults ? this.reader.topics.get(topic)?.fault : undefined;
  }

  droppedColumnsOf(topic: string): readonly string[] {
    return (this.reader.source?.reportsFaults && this.#progressOf(topic)?.droppedColumns) || [];
  }

  newKeyOf(topic: string): readonly KeyColumn[] | undefined {
    return this.reader.source?.reportsFaults ? this.#progressOf(topic)?.newKey : undefined;
  }

  descendantsOf(topic: string): readonly string[] | undefined {
    return this.reader.source?.reportsFaults ? this.#progressOf(topic)?.descendants : undefined;
  }

  hasRowSecurity(topic: string): boolean {
    return this.reader.topics.get(topic)?.hasRowSecurity === true;
  }

  #reportOf(topic: string, partitions: number): SourceBoundary {
    const [connector, progress, fault] = [this.connector, this.#progressOf(topic), this.faultOf(topic)];
    const completeMs = (progress?.ends && fault === undefined ? this.reader.source : progress)?.completeMs ?? 0;
    // Exactly the reported ends: all servers must agree on them, whichever aborted records they have seen.
    const padded = (ends: readonly number[]): number[] =>
      Array.from({ length: Math.max(partitions, ends.length) }, (_, partition) => ends[partition] ?? 0);
    const droppedColumns = this.droppedColumnsOf(topic);
    const known = { connector, completeMs, fault, ...(droppedColumns.length > 0 && { droppedColumns }) };
    if (progress?.ends) return { ...known, ends: padded(progress.ends) };
    const { source } = this.reader;
    const partial =
      source?.reportsFaults && progress?.partial
        ? {
            ...progress.partial,
            ends: padded(progress.partial.ends),
            completeMs: fault ? completeMs : source.completeMs,
          }
        : undefined;
    return { ...known, ends: undefined, ...(partial && { partial }) };
  }

  #tailsOf(topic: string): readonly PartitionTail[] {
    const progress = this.#progressOf(topic);
    return (progress && this.#tails.get(progress)) ?? [];
  }

  #hasOtherRecords(topic: string): boolean {
    return this.#tailsOf(topic).some(({ content }) => content !== "empty");
  }

  /** Reads the partitions that are longer than reported. Shorter ones are usual while the connector writes. */
  async #readTails(stableEnds: TopicEnds, deadline: Deadline, { includesShorter = false } = {}): Promise<void> {
    const findUnexplained = () =>
      [...stableEnds].flatMap(([topic, ends]) => {
        const progress = this.#progressOf(topic);
        if (progress === undefined || this.#hasOtherRecords(topic)) return [];
        return ends.flatMap((end, partition) => {
          const offset = this.#tails.get(progress)?.[partition]?.end ?? progress.written[partition] ?? 0;
          const differs = includesShorter ? end !== offset : end > offset;
          return differs ? [{ progress, from: { topic, partition, offset }, end }] : [];
        });
      });
    if (findUnexplained().length === 0) return;
    await this.reader.catchUp("end", deadline);
    for (const { progress, from, end } of findUnexplained()) {
      const tail = await readPartitionTail(this.#kafka.cluster, from, end, deadline);
      const tails = this.#tails.get(progress) ?? [];
      tails[from.partition] = tail;
      this.#tails.set(progress, tails);
      if (tail.content !== "empty" || tail.end > from.offset) this.#options.changed();
    }
  }

  /** An older worker may finish a transaction of the database in topics that nobody here reads. */
  async #auditIfSilent(): Promise<void> {
    if (!this.#isSilent || this.#isSuperseded || this.#nowMs - this.#auditedMs < sourceHeartbeatMs) return;
    this.#auditedMs = this.#nowMs;
    const deadline = this.#deadline();
    const known = [...this.reader.topics.keys()].filter((topic) => this.writes(topic) && this.#options.describe(topic));
    if (known.length === 0) return;
    const names = [...(await permittedTopics(this.#kafka, known, "READ"))];
    const topics = names.flatMap((name) => this.#options.describe(name) ?? []);
    await this.#readTails(await listStableEnds(this.#kafka, topics, deadline), deadline, { includesShorter: true });
    const tails = names.flatMap((topic) => this.#tailsOf(topic));
    this.#isSuperseded ||= this.#isSilent && tails.some(({ content }) => content === "transactions");
    if (this.#isSuperseded) this.#options.changed();
  }

  /** Returns its offset. Without the permission, the connector's next heartbeat stands in for it. */
  async #appendRequest(): Promise<number> {
    const { cluster } = this.#kafka;
    if (!this.#mayRequest) return this.reader.listOffset("end", this.#deadline());
    const batch = new RecordBatchWriter(128);
    batch.append(cluster.world.clock.nowMs(), sourceProgressKeys.request, "");
    const anonymous = { producerId: -1, producerEpoch: -1, baseSequence: -1, isTransactional: false };
    const bytes = batch.finish({ compression: compression.NONE, ...anonymous });
    try {
      const options = { deadline: this.#deadline() };
      const { topic, position } = this.reader;
      const offset = await appendBatch(cluster, { topic: topic.name, partition: 0 }, bytes, options);
      // The records of the former topic would pass for a response.
      if (offset < position) throw new KafkaError("UNKNOWN_TOPIC_ID", `${topic.name} was created again.`);
      return offset;
    } catch (error) {
      if (!KafkaError.is(error) || error.code !== "TOPIC_AUTHORIZATION_FAILED") throw error;
      this.#mayRequest = false;
      return this.#appendRequest();
    }
  }
}

export async function listStableEnds(
  kafka: Kafka,
  topics: readonly TopicInfo[],
  deadline: Deadline,
): Promise<TopicEnds> {
  const all = topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })));
  const options = { isReadCommitted: true, deadline };
  const found = await listOffsetsForTimestamp(kafka.cluster, all, listOffsetsTimestamps.latest, options);
  const ends = new Map<string, number[]>(topics.map(({ name }) => [name, []]));
  for (const { topic, offset } of found.toSorted((a, b) => a.partition - b.partition)) ends.get(topic)?.push(offset);
  return ends;
}
