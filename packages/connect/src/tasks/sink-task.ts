/**
 * Writes records from Kafka to a sink, as a member of the group `connect-NAME`.
 *
 * Invariant: an offset is committed only when all records before it are written or left out on purpose.
 */

import type { Consumer, KafkaError, Producer, TopicPartition } from "@samsa/client";
import { ReplacedLogDetector } from "@samsa/client/internals";
import { createProblem, type Problem } from "@samsa/health/problems";
import { typesHeaderName } from "@samsa/values";
import type {
  OpenSink,
  PartitionOffset,
  SettingDefinitions,
  SinkConnector,
  SinkContext,
  SinkRecord,
} from "../connector/index.ts";
import { RecordRefused } from "../connector/index.ts";
import { openSink } from "../connector/open-sink.ts";
import type { ReadAheadContext } from "../connector/read-ahead.ts";
import { computeRecordFingerprint, type FingerprintingSink } from "../connector/rows/record-fingerprint.ts";
import { filterOfDeletedTopics } from "../connector/topics/deleted-topics.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import { withPlainValues } from "../transforms/custom-transform.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { BadRecordReporter, deadLetterWithoutPayload, type FailureStage } from "./bad-records.ts";
import type { ConsumedBytes, InterceptedSink, SinkBatch, SinkInterceptor, SinkTaskParts } from "./interceptors.ts";
import { readRecordsAhead } from "./read-ahead.ts";
import { isRecordRejectedError } from "./refused-records.ts";
import type { RoutedRecord } from "./send-records.ts";
import { createStartOffsetCommitter, createWrittenPartitions } from "./sink-start-offsets.ts";
import { SinkSteps } from "./sink-steps.ts";
import { SinkSubscription } from "./sink-subscription.ts";
import { SinkTables } from "./sink-tables.ts";
import { createConnectorContext, raceWithAbort, type TaskContext, taskStopTimeoutMs } from "./task-context.ts";
import { MissingTopicCreator } from "./topics.ts";
import { DeclaredTypesReader } from "./types-header.ts";

type Converted = SinkBatch["converted"][number];

/** The lag that others see is that of the committed offsets. */
const sinkCommitIntervalMs = 1000;
const deadLetterBytesMax = 2 ** 30;
/** A batch for a sink ends with the record that reaches this size, after decompression. */
export const sinkBatchBytesMax = 4 * 1024 * 1024;

export async function runSinkTask(
  context: TaskContext,
  connector: InterceptedSink,
  storage: SinkTaskParts["storage"],
): Promise<void> {
  const { kafka, configuration, connectorName, signal } = context;
  const { framework } = configuration;
  const group = sinkGroupId(connectorName, framework);
  const commitStartOffsets = await createStartOffsetCommitter(context, group, storage.own);
  let newlyAssigned: readonly TopicPartition[] = [];
  const sink: OpenSink = await openUnlessStopped(connector, context, {
    commitOffsets: (offsets) => commitOffsets(context, group, consumer, offsets),
    readAhead: (record, offsets) => readRecordsAhead(context, record, offsets, (each) => task.preview(each)),
    failsAlone: (topic) => storage.definitions.of(topic) !== undefined,
    confirmOwnership: () => context.confirmed().then(() => signal.throwIfAborted()),
    requireCurrentBatch: () => task.requireCurrentBatch(),
    committedOffsets: () => fetchGroupOffsets(kafka, group, newlyAssigned),
    ofDeletedTopics: (items, timeoutMs) => filterOfDeletedTopics(kafka, group, items, timeoutMs),
    isUpgraded: context.isUpgraded,
    isOnlyTask: framework["tasks.max"] === 1,
    writtenPartitions: createWrittenPartitions(storage.own),
  });
  const subscription = new SinkSubscription(context, storage);
  // After a crash the task gets its partitions back at once, not when the session of its former self has expired.
  const instanceId = `${sinkInstanceIdPrefix(connectorName)}${context.task}`;
  /** The group's offsets of the partitions that continue at an offset of the sink's own. */
  const committed = new Map<string, number>();
  const consumer = kafka.consumer({
    group,
    instanceId,
    topics: await subscription.first(),
    from: framework["consumer.override.auto.offset.reset"].toLowerCase() as "earliest",
    ...(connector.commitsOffsets === true ? { autoCommit: false } : { commitIntervalMs: sinkCommitIntervalMs }),
    isolation: framework["consumer.override.isolation.level"].toLowerCase() as "read_committed",
    onAssigned: async (partitions) => {
      newlyAssigned = partitions;
      for (const { topic } of partitions) context.usesTopic(topic);
      const identified = partitions.map((each) => ({ ...each, topicId: topicIdOf(context, each.topic) }));
      const stored = (await sink.offsets?.(identified)) ?? [];
      for (const { topic, partition } of partitions) committed.delete(`${topic}-${partition}`);
      for (const { topic, partition, offset } of await fetchGroupOffsets(kafka, group, stored))
        committed.set(`${topic}-${partition}`, offset);
      for (const each of stored) await consumer.seek(each);
      const sought = new Set(stored.map(({ topic, partition }) => `${topic}-${partition}`));
      const others = identified.filter(({ topic, partition }) => !sought.has(`${topic}-${partition}`));
      await interceptor?.onAssigned(identified);
      await commitStartOffsets(consumer, others);
    },
    onDeleted({ topic, partition, offset, nextOffset }) {
      const name = `${topic}-${partition}`;
      const deleted = `The offsets ${offset} to ${nextOffset - 1} of ${name} were deleted`;
      const wasRead = (committed.get(name) ?? -1) >= nextOffset;
      // A sink's own offset is the one after its last record, where a transaction has its commit marker.
      if (wasRead && nextOffset === offset + 1)
        return context.logger.info(`${deleted} after the sink had read them, and are not in its target.`);
      const exception =
        wasRead || connector.commitsOffsets ? "transaction markers or skipped records" : "transaction markers";
      return context.problems.raise(
        createProblem(
          "records-missed",
          topic,
          `${deleted} before the sink has stored them. Unless they were ${exception}, its target lacks their records. Raise the topic's retention.`,
        ),
      );
    },
    onRevoked(partitions) {
      task.onRevoked(partitions);
      interceptor?.onRevoked(partitions);
      tables?.onRevoked(partitions);
      return sink.onRevoked?.(partitions);
    },
  });
  const interceptor = connector.intercept?.(context, { sink, group, storage });
  const tables: SinkTables | undefined =
    interceptor && new SinkTables(context, { consumer, interceptor, definitions: storage.definitions });
  const ending = new AbortController();
  const task: SinkTask = new SinkTask(context, sink, interceptor);
  const steps = new SinkSteps(context, {
    consumer,
    sink,
    group,
    definitions: storage.definitions,
    bytesMax: sinkBatchBytesMax,
    signal: AbortSignal.any([signal, ending.signal]),
    write: (records) => task.writePartOfStep(records),
  });
  // Also a sink without offsets of its own may use them as ids or versions.
  consumer.requireDurableRecords();
  const replacedLogs = new ReplacedLogDetector(kafka.cluster, (message) => context.logger.warn(message));
  consumer.detectReplacedLogs(replacedLogs, ({ topic, partition, offset }, nextOffset) => {
    steps.onReplaced(topic);
    const from = framework["consumer.override.auto.offset.reset"];
    const next = nextOffset === undefined ? `as auto.offset.reset=${from} says` : `at offset ${nextOffset}`;
    context.problems.raise(
      createProblem(
        "log-replaced",
        topic,
        `${topic}-${partition} has fewer or other records before offset ${offset} than the sink has read, as after a restore of its data directory. The sink continues ${next}. Its target may lack records, have some twice, or have some that the topic has lost.`,
      ),
    );
  });
  // After this time the consumer leaves its group, even if the sink does not end.
  const closed = Promise.withResolvers<void>();
  const stop = (): void => {
    const closing = consumer.close({ timeoutMs: taskStopTimeoutMs });
    closing.then(closed.resolve, closed.resolve);
  };
  signal.addEventListener("abort", stop, { once: true });
  try {
    signal.throwIfAborted();
    context.progress.started();
    const following = subscription.follow(consumer);
    await Promise.race([
      task.run(consumer, tables, steps),
      tables?.follow(ending.signal) ?? following,
      following,
      closed.promise,
    ]);
  } finally {
    ending.abort();
    signal.removeEventListener("abort", stop);
    interceptor?.close();
    const { memberId = "" } = consumer.group ?? {};
    await consumer
      .close()
      .catch((error: KafkaError) => context.logger.warn(`Offsets are not committed: ${error.message}`));
    // The group must be empty before its offsets can be changed. Another worker may already have this instance id.
    if (memberId !== "")
      await kafka
        .admin()
        .groups.removeMembers(group, [{ memberId }])
        .catch(() => {});
    await sink.close?.();
  }
}

/** `loss`: what a converter could not read. */
export const lostValuesProblem = (topic: string, loss: string): Problem =>
  createProblem("values-missing", topic, `The records of ${topic} are written without ${loss}.`);

/** By the metadata that the consumer reads by. All zeros if the broker is too old to have topic ids. */
function topicIdOf({ kafka }: TaskContext, topic: string): string {
  return kafka.cluster.metadata.topics.get(topic)?.id ?? "";
}

/** Leaves out the offsets of deleted topics, which would skip records of the topics that have their names now. */
async function commitOffsets(
  { kafka }: TaskContext,
  group: string,
  consumer: Consumer<Buffer | null, Buffer | null>,
  offsets: readonly PartitionOffset[],
): Promise<void> {
  // The consumer's metadata can be older than the deletion.
  const deleted = await filterOfDeletedTopics(kafka, group, offsets);
  const current = offsets.filter((each) => !deleted.includes(each)).map(({ topicId: _, ...offset }) => offset);
  // The broker accepts any partition from a member, and the commit would set the next owner's offset back.
  const { assignment } = consumer;
  for (const { topic, partition } of current)
    if (!assignment.some((each) => each.topic === topic && each.partition === partition))
      throw new Error(`The partition ${topic}-${partition} is no longer assigned to this task.`);
  if (current.length > 0) await consumer.commitOffsets(current);
}

/** The number of the task follows. */
export const sinkInstanceIdPrefix = (connectorName: string): string => `connect-${connectorName}-`;

/** Takes raw settings too, because the group counts even if another setting of the connector is wrong. */
export function sinkGroupId(
  connectorName: string,
  config: { readonly "consumer.override.group.id"?: string | undefined },
): string {
  return config["consumer.override.group.id"] ?? `connect-${connectorName}`;
}

/** A sink that opens only after the task was stopped is closed at once. */
async function openUnlessStopped(
  connector: SinkConnector,
  context: TaskContext,
  consuming: Pick<SinkContext<SettingDefinitions>, "commitOffsets"> & ReadAheadContext,
): Promise<OpenSink> {
  const own: SinkContext<SettingDefinitions> & Pick<TaskContext, "problems"> = {
    ...createConnectorContext(context),
    ...consuming,
    retrying: (reason) => (reason === undefined ? context.progress.worked() : context.progress.retrying(reason)),
    problems: context.problems,
    reportProblem: (detail) => context.problems.raise(createProblem("other", "", detail)),
  };
  const opening = openSink(connector, own);
  try {
    return await raceWithAbort(context.signal, opening, "The task was stopped before its sink was open.");
  } catch (error) {
    opening.then((sink) => sink.close?.()).catch(() => {});
    throw error;
  }
}

class SinkTask {
  readonly #context: TaskContext;
  readonly #sink: FingerprintingSink;
  readonly #interceptor: SinkInterceptor | undefined;
  readonly #bad: BadRecordReporter;
  readonly #topics: MissingTopicCreator;
  readonly #types = new DeclaredTypesReader();
  readonly #reportTransform = (detail: string): void =>
    this.#context.problems.raise(createProblem("transform-mismatch", "", detail));
  /** The first record of the current batch, until its partition is revoked. */
  #current: ConsumedBytes | undefined;
  readonly #unsentLetters: RoutedRecord[] = [];
  #deadLetters: Producer<Uint8Array | null, Uint8Array | null> | undefined;

  constructor(context: TaskContext, sink: OpenSink, interceptor: SinkInterceptor | undefined) {
    this.#interceptor = interceptor;
    this.#context = context;
    this.#sink = sink;
    this.#bad = new BadRecordReporter(context);
    const { framework } = context.configuration;
    const replicationFactor = framework["errors.deadletterqueue.topic.replication.factor"];
    this.#topics = new MissingTopicCreator(context.kafka, () => ({
      partitions: 1,
      replicationFactor,
      configs: {},
      hasDeadLetters: true,
    }));
  }

  async run(
    consumer: Consumer<Buffer | null, Buffer | null>,
    tables: SinkTables | undefined,
    steps: SinkSteps,
  ): Promise<void> {
    const { configuration, watch } = this.#context;
    const recordsMax = configuration.framework["consumer.override.max.poll.records"];
    try {
      for await (const batch of consumer.batches({ recordsMax, bytesMax: sinkBatchBytesMax })) {
        this.#current = batch[0];
        if (await steps.take(batch)) continue;
        if (!(await watch(tables?.write(batch, () => this.#process(batch)) ?? this.#process(batch)))) return;
      }
    } finally {
      await this.#deadLetters?.close();
    }
  }

  async writePartOfStep(records: readonly ConsumedBytes[]): Promise<void> {
    await this.#context.watch(this.#process(records, "step"));
    this.#context.signal.throwIfAborted();
  }

  /** Returns false if the task was stopped before it has written the records. */
  async #process(records: readonly ConsumedBytes[], unit: "batch" | "step" = "batch"): Promise<boolean> {
    const { counts, progress, problems, confirmed, signal } = this.#context;
    progress.working();
    const converted: Converted[] = [];
    for (const consumed of records) {
      const record = await this.#converted(consumed);
      if (record !== undefined) converted.push({ consumed, record });
    }
    await this.#sendLetters();
    const batch = { consumed: records, converted, isAssigned: () => this.#current !== undefined };
    await this.#interceptor?.beforeBatch(batch);
    // After a pause of the whole process, another worker may have written these records.
    await confirmed();
    if (signal.aborted) return false;
    // The target's lock protects a step, which may outlast the assignment.
    if (unit === "batch") this.requireCurrentBatch();
    let isComplete = false;
    try {
      await this.#write(converted);
      isComplete = true;
    } finally {
      await this.#interceptor?.afterBatch(batch, isComplete);
    }
    problems.flushInBackground();
    if (unit === "batch") progress.worked();
    counts.newestMs = records.at(-1)?.timestamp;
    return true;
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    const { topic, partition } = this.#current ?? {};
    if (partitions.some((each) => each.topic === topic && each.partition === partition)) this.#current = undefined;
  }

  /** A consumer that loses a partition does not wait for its batch, and its records are read again from the last commit. */
  requireCurrentBatch(): void {
    if (this.#current === undefined) throw new Error("A partition was revoked before its records were written.");
  }

  /** Halves a refused batch until the bad record is found. An outage rejects, and everything is written again later. */
  async #write(batch: readonly Converted[]): Promise<void> {
    if (batch.length === 0) return;
    try {
      await this.#sink.write(batch.map(({ record }) => record));
      this.#context.counts.records += batch.length;
      this.#interceptor?.written();
    } catch (error) {
      if (!RecordRefused.is(error)) throw error;
      const named = batch.length === 1 ? batch[0] : batch.find(({ record }) => record === error.record);
      if (named !== undefined) {
        this.#refuse(named.consumed, "TASK_PUT", error);
        await this.#sendLetters();
        await this.#write(batch.filter((each) => each !== named));
        return;
      }
      const half = Math.ceil(batch.length / 2);
      await this.#write(batch.slice(0, half));
      await this.#write(batch.slice(half));
    }
  }

  /** Converts a later record. It is refused, and its key is checked, only when its turn comes. */
  preview(consumed: ConsumedBytes): Promise<SinkRecord | undefined> {
    return this.#converted(consumed, true);
  }

  /** Returns undefined if the record is left out. */
  async #converted(consumed: ConsumedBytes, isPreview = false): Promise<SinkRecord | undefined> {
    const { converters, transform, hasCustomTransform } = this.#context.configuration;
    const { topic, topicId = "", partition, offset, timestamp } = consumed;
    const header = (name: string) => consumed.headerList.findLast(({ key }) => key === name)?.value;
    let stage: FailureStage = "KEY_CONVERTER";
    try {
      const key = await this.#types.readKey(converters.key, topic, consumed.key, header);
      stage = "VALUE_CONVERTER";
      const value = await converters.value.fromBytes(topic, consumed.value, header);
      this.#reportLoss(topic, key.loss);
      this.#reportLoss(topic, value.loss);
      stage = "HEADER_CONVERTER";
      const headers: ConnectRecord["headers"][number][] = [];
      for (const { key, value } of consumed.headerList)
        if (key !== typesHeaderName) headers.push({ key, ...(await converters.header.fromBytes(topic, value)) });
      for (const { loss } of headers) this.#reportLoss(topic, loss);
      const typesHeader = header(typesHeaderName);
      const typed = this.#types.apply(typesHeader, topic, key, value, consumed.key);
      stage = "TRANSFORMATION";
      const given = { topic, partition, offset, ...typed, headers, timestampMs: timestamp };
      const transformed = transform(given, this.#reportTransform);
      const changed = transformed && hasCustomTransform ? withPlainValues(given, transformed) : transformed;
      const record = this.#interceptor ? this.#interceptor.transformed(given, changed, consumed, isPreview) : changed;
      if (record === undefined) return undefined;
      // A transform may choose another table by the topic. Partition and offset stay those of Kafka.
      const timestampMs = record.timestampMs ?? timestamp;
      const located = { ...record, originalTopic: topic, topicId, partition, offset, timestampMs };
      if (!this.#sink.needsFingerprints) return located;
      return Object.assign(located, { fingerprint: computeRecordFingerprint(timestamp, consumed.key, consumed.value) });
    } catch (error) {
      if (!isPreview) this.#refuse(consumed, stage, error);
      return undefined;
    }
  }

  #reportLoss(topic: string, loss: string | undefined): void {
    if (loss !== undefined) this.#context.problems.raise(lostValuesProblem(topic, loss));
  }

  #refuse(consumed: ConsumedBytes, stage: FailureStage, error: unknown): void {
    const { topic, partition, offset, key, value, headerList: headers, timestamp: timestampMs } = consumed;
    const letter = this.#bad.refuse({ topic, partition, offset, key, value, headers, timestampMs }, stage, error);
    if (letter !== undefined) this.#unsentLetters.push(letter);
  }

  /** Precedes each write, because a sink may store its offsets with the records. */
  async #sendLetters(): Promise<void> {
    const letters = this.#unsentLetters.splice(0);
    if (letters[0] === undefined) return;
    await this.#topics.require(letters[0].topic);
    await Promise.all(letters.map((letter) => this.#send(letter)));
  }

  async #send(letter: RoutedRecord): Promise<void> {
    const { topic, record } = letter;
    this.#deadLetters ??= this.#context.kafka.producer({ requestBytesMax: deadLetterBytesMax });
    try {
      await this.#deadLetters.send(topic, { ...record, isCopy: true });
    } catch (error) {
      if (!isRecordRejectedError(error)) throw error;
      this.#context.logger.warn(`A dead letter is written without its data: ${error.message}`);
      await this.#send(deadLetterWithoutPayload(letter, error));
    }
  }
}
