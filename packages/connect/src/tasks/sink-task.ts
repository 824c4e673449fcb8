/**
 * Writes records from Kafka to a sink, as a member of the group `connect-NAME`.
 *
 * Invariant: an offset is committed only when all records before it are written or left out on purpose.
 */
import type { ConsumedRecord, Consumer, KafkaError, Producer, TopicPartition } from "@samsa/client";
import { ReplacedLogDetector } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { typesHeaderName } from "@samsa/values";
import { filterOfDeletedTopics } from "../connector/deleted-topics.ts";
import { fetchGroupOffsets } from "../connector/group-offsets.ts";
import type {
  OpenSink,
  PartitionOffset,
  SettingDefinitions,
  SinkConnector,
  SinkContext,
  SinkRecord,
} from "../connector/index.ts";
import { RecordRefused } from "../connector/index.ts";
import type { ReadAheadContext } from "../connector/read-ahead.ts";
import { computeRecordFingerprint, type FingerprintingSink } from "../connector/record-fingerprint.ts";
import type { MarkingSink } from "../connector/target-mark.ts";
import { listedTypesLossOf } from "../connector/types.ts";
import { withPlainValues } from "../transforms/custom-transform.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { BadRecordReporter, deadLetterWithoutPayload, type FailureStage } from "./bad-records.ts";
import { readRecordsAhead } from "./read-ahead.ts";
import { isRecordRejectedError } from "./refused-records.ts";
import { AddedPartitionChecker } from "./row-keys/added-partitions.ts";
import { isRowSink, SinkKeyFormatChecker, type SinkStateStorage } from "./row-keys/sink-keys.ts";
import type { RoutedRecord } from "./send-records.ts";
import { createStartOffsetCommitter, createWrittenPartitions } from "./sink-start-offsets.ts";
import { SinkSubscription } from "./sink-subscription.ts";
import { TargetLossDetector } from "./target-losses.ts";
import { createConnectorContext, raceWithAbort, type TaskContext, taskStopTimeoutMs } from "./task-context.ts";
import { MissingTopicCreator } from "./topics.ts";
import {
  droppedBeforeImageWarning,
  droppedTruncateWarning,
  transformsDroppedBeforeImage,
  transformsDroppedTruncate,
} from "./truncate-records.ts";
import { DeclaredTypesReader } from "./types-header.ts";
import { UnchangedValueChecker } from "./unchanged-values.ts";

type Consumed = ConsumedRecord<Buffer | null, Buffer | null>;

interface Converted {
  readonly consumed: Consumed;
  readonly record: SinkRecord;
}

interface BatchChecks {
  readonly losses: TargetLossDetector | undefined;
  readonly addedPartitions: AddedPartitionChecker | undefined;
}

/** The lag that others see is that of the committed offsets. */
const commitMs = 1000;
/** After a longer gap between batches the consumer's session may have ended, although the worker's has not. */
const batchGapMsMax = 30_000;
const deadLetterBytesMax = 2 ** 30;
/** A batch for a sink ends with the record that reaches this size, after decompression. */
export const sinkBatchBytesMax = 4 * 1024 * 1024;

export async function runSinkTask(
  context: TaskContext,
  connector: SinkConnector,
  storage: Readonly<Record<"keys" | "own", SinkStateStorage>>,
): Promise<void> {
  const { kafka, configuration, connectorName, signal } = context;
  const { framework } = configuration;
  const group = sinkGroupId(connectorName, framework);
  const commitStartOffsets = await createStartOffsetCommitter(context, group, storage.own);
  let newlyAssigned: readonly TopicPartition[] = [];
  const sink: MarkingSink = await openUnlessStopped(connector, context, {
    commitOffsets: (offsets) => commitOffsets(context, group, consumer, offsets),
    readAhead: (record, offsets) => readRecordsAhead(context, record, offsets, (each) => task.preview(each)),
    confirmOwnership: () => context.confirmed().then(() => signal.throwIfAborted()),
    requireCurrentBatch: () => task.requireCurrentBatch(),
    committedOffsets: () => fetchGroupOffsets(kafka, group, newlyAssigned),
    ofDeletedTopics: (items, timeoutMs) => filterOfDeletedTopics(kafka, group, items, timeoutMs),
    isUpgraded: context.isUpgraded,
    writtenPartitions: createWrittenPartitions(storage.own),
  });
  const losses = sink.targetMarks && new TargetLossDetector(context, sink.targetMarks, storage.own);
  const addedPartitions = isRowSink(configuration)
    ? new AddedPartitionChecker(context, group, storage.keys)
    : undefined;
  const task: SinkTask = new SinkTask(context, sink, storage.keys, { losses, addedPartitions });
  const subscription = new SinkSubscription(context);
  // After a crash the task gets its partitions back at once, not when the session of its former self has expired.
  const instanceId = `${sinkInstanceIdPrefix(connectorName)}${context.task}`;
  /** The group's offsets of the partitions that continue at an offset of the sink's own. */
  const committed = new Map<string, number>();
  const consumer = kafka.consumer({
    group,
    instanceId,
    topics: await subscription.first(),
    from: framework["consumer.override.auto.offset.reset"].toLowerCase() as "earliest",
    ...(connector.commitsOffsets === true ? { autoCommit: false } : { commitIntervalMs: commitMs }),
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
      await losses?.onAssigned(identified, await fetchGroupOffsets(kafka, group, partitions));
      addedPartitions?.onAssigned(identified);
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
      return context.progress.problem(
        `${deleted} before the sink has stored them. Unless they were ${exception}, its target lacks their records. Write them again from their source, and raise the topic's retention.`,
      );
    },
    onRevoked(partitions) {
      task.onRevoked(partitions);
      losses?.onRevoked(partitions);
      return (sink.onRevoked ?? sink.left)?.call(sink, partitions);
    },
  });
  consumer.detectReplacedLogs(createReplacedLogDetector(context), ({ topic, partition, offset }, nextOffset) => {
    const from = framework["consumer.override.auto.offset.reset"];
    const next = nextOffset === undefined ? `as auto.offset.reset=${from} says` : `at offset ${nextOffset}`;
    context.progress.problem(
      `${topic}-${partition} has fewer or other records before offset ${offset} than the sink has read, as after a restore of its data directory. The sink continues ${next}. Its target may lack records, have some twice, or have some that the topic has lost.`,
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
    void losses?.checkAtIntervals();
    const following = subscription.follow(consumer);
    await Promise.race([task.run(consumer), following, closed.promise]);
  } finally {
    signal.removeEventListener("abort", stop);
    losses?.close();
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

function createReplacedLogDetector({ kafka, logger, progress }: TaskContext): ReplacedLogDetector {
  return new ReplacedLogDetector(kafka.cluster, (message) => {
    logger.warn(message);
    // One text covers all partitions, so that they do not displace other reports.
    progress.problem(
      "It is unknown whether a topic still has the records that the sink has read last, because a batch has changed or cannot be read. If a broker's data directory was restored, the target may lack records. The worker's log names the partitions.",
    );
  });
}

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
  const opening = openSink(connector, {
    ...createConnectorContext(context),
    ...consuming,
    retrying: (reason) => (reason === undefined ? context.progress.worked() : context.progress.retrying(reason)),
    reportProblem: context.progress.problem,
  });
  try {
    return await raceWithAbort(context.signal, opening, "The task was stopped before its sink was open.");
  } catch (error) {
    opening.then((sink) => sink.close?.()).catch(() => {});
    throw error;
  }
}

async function openSink(connector: SinkConnector, own: SinkContext<SettingDefinitions>): Promise<OpenSink> {
  if (connector.open !== undefined) return connector.open(own);
  return { write: (records) => connector.write(records, own) };
}

class SinkTask {
  readonly #context: TaskContext;
  readonly #sink: FingerprintingSink;
  readonly #checks: BatchChecks;
  readonly #bad: BadRecordReporter;
  readonly #topics: MissingTopicCreator;
  readonly #types = new DeclaredTypesReader();
  readonly #keys: SinkKeyFormatChecker | undefined;
  readonly #unchanged: UnchangedValueChecker;
  /** The losses in a converter that are reported, each with its topic. */
  readonly #lossy = new Set<string>();
  /** The first record of the current batch, until its partition is revoked. */
  #current: Consumed | undefined;
  #deadLetters: Producer<Uint8Array | null, Uint8Array | null> | undefined;

  constructor(context: TaskContext, sink: OpenSink, storage: SinkStateStorage, checks: BatchChecks) {
    this.#checks = checks;
    this.#context = context;
    this.#sink = sink;
    this.#bad = new BadRecordReporter(context);
    const { configuration, progress } = context;
    this.#unchanged = new UnchangedValueChecker(configuration, progress.problem);
    this.#keys = isRowSink(configuration)
      ? new SinkKeyFormatChecker(configuration, storage, progress.problem, context.isUpgraded)
      : undefined;
    const { framework } = configuration;
    const replicationFactor = framework["errors.deadletterqueue.topic.replication.factor"];
    this.#topics = new MissingTopicCreator(context.kafka, () => ({ partitions: 1, replicationFactor, configs: {} }));
  }

  async run(consumer: Consumer<Buffer | null, Buffer | null>): Promise<void> {
    const { counts, configuration, progress, kafka } = this.#context;
    const { clock } = kafka.cluster.world;
    const { losses, addedPartitions } = this.#checks;
    let previousBatchMs = clock.monotonicMs();
    const recordsMax = configuration.framework["consumer.override.max.poll.records"];
    const ended = new AbortController();
    void this.#keys?.checkAtIntervals(clock, ended.signal);
    void this.#unchanged.checkCompactionAtIntervals(kafka, ended.signal);
    try {
      for await (const batch of consumer.batches({ recordsMax, bytesMax: sinkBatchBytesMax })) {
        progress.working();
        this.#current = batch[0];
        const sinceMs = previousBatchMs;
        previousBatchMs = clock.monotonicMs();
        const converted: Converted[] = [];
        for (const consumed of batch) {
          const record = await this.#converted(consumed);
          if (record !== undefined) converted.push({ consumed, record });
        }
        const [first, last] = [converted[0]?.record, batch.at(-1)];
        if (last) {
          await this.#unchanged.checkCompaction(kafka, last.topic);
          await losses?.beforeBatch(last);
          const hasKeys = converted.some(({ consumed }) => consumed.key !== null);
          await addedPartitions?.beforeBatch(last, hasKeys);
        }
        // After a pause of the whole process, another worker may have written these records.
        await this.#context.confirmed();
        if (this.#context.signal.aborted) return;
        this.requireCurrentBatch();
        let isComplete = false;
        try {
          await this.#write(converted);
          isComplete = true;
          if (first) await losses?.afterBatch(first, this.#current !== undefined);
        } finally {
          await this.#reportLateWrite(batch, isComplete, clock.monotonicMs() - sinceMs > batchGapMsMax);
        }
        progress.worked();
        counts.newestMs = batch.at(-1)?.timestamp;
      }
    } finally {
      ended.abort();
      await this.#deadLetters?.close();
    }
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    const { topic, partition } = this.#current ?? {};
    if (partitions.some((each) => each.topic === topic && each.partition === partition)) this.#current = undefined;
  }

  /** A consumer that loses a partition does not wait for its batch, and its records are read again from the last commit. */
  requireCurrentBatch(): void {
    if (this.#current === undefined) throw new Error("A partition was revoked before its records were written.");
  }

  /** A worker that freezes during a write cannot take it back. Only sinks with their own offsets refuse such a write. */
  async #reportLateWrite(batch: readonly Consumed[], isComplete: boolean, isAfterGap: boolean): Promise<void> {
    const { kafka, connectorName, configuration, confirmed, isHeld, progress } = this.#context;
    const [first, last] = [batch[0], batch.at(-1)];
    if (!isRowSink(configuration) || this.#sink.offsets !== undefined || !first || !last) return;
    if (!isHeld()) await confirmed();
    // The next owner needs this time to commit what it has written.
    if (!isHeld()) await sleep(kafka.cluster.world.clock, 2 * commitMs);
    else if (!isAfterGap) return;
    const { topic, partition } = last;
    // A part of a batch can undo the rest of it, for example with a truncate record.
    const reached = isComplete ? last.offset + 1 : first.offset;
    const committed = await fetchGroupOffsets(kafka, sinkGroupId(connectorName, configuration.framework), [last]);
    if (!committed.some(({ offset }) => offset > reached)) return;
    progress.problem(
      `A worker was still writing the offsets ${first.offset} to ${last.offset} of ${topic}-${partition} when another one took over, so rows may be missing or have earlier values in the target. Stop the connector, set this partition's offset to ${first.offset}, and resume it.`,
    );
  }

  /** Halves a refused batch until the bad record is found. An outage rejects, and everything is written again later. */
  async #write(batch: readonly Converted[]): Promise<void> {
    if (batch.length === 0) return;
    try {
      await this.#sink.write(batch.map(({ record }) => record));
      this.#context.counts.records += batch.length;
      this.#keys?.written();
    } catch (error) {
      if (!RecordRefused.is(error)) throw error;
      const named = batch.length === 1 ? batch[0] : batch.find(({ record }) => record === error.record);
      if (named !== undefined) {
        await this.#refuse(named.consumed, "TASK_PUT", error);
        await this.#write(batch.filter((each) => each !== named));
        return;
      }
      const half = Math.ceil(batch.length / 2);
      await this.#write(batch.slice(0, half));
      await this.#write(batch.slice(half));
    }
  }

  /** Converts a later record. It is refused, and its key is checked, only when its turn comes. */
  preview(consumed: Consumed): Promise<SinkRecord | undefined> {
    return this.#converted(consumed, true);
  }

  /** Returns undefined if the record is left out. */
  async #converted(consumed: Consumed, isPreview = false): Promise<SinkRecord | undefined> {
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
      this.#reportOtherPlaceholder(topic, typesHeader);
      stage = "TRANSFORMATION";
      const given = { topic, partition, offset, ...typed, headers, timestampMs: timestamp };
      const transformed = transform(given, (problem) => this.#context.progress.problem(problem));
      const changed = transformed && hasCustomTransform ? withPlainValues(given, transformed) : transformed;
      this.#unchanged.checkTransforms(given, changed);
      if (transformsDroppedTruncate(given, changed)) this.#context.progress.problem(droppedTruncateWarning(topic));
      if (changed !== undefined && transformsDroppedBeforeImage(given, changed))
        this.#context.progress.problem(droppedBeforeImageWarning(topic));
      if (changed === undefined) return undefined;
      if (this.#keys && !typesHeader) this.#reportLoss(topic, listedTypesLossOf(changed.value));
      // A transform may choose another table by the topic. Partition and offset stay those of Kafka.
      const timestampMs = changed.timestampMs ?? timestamp;
      const record = this.#keys?.add(given, changed, consumed.key, isPreview) ?? changed;
      const located = { ...record, originalTopic: topic, topicId, partition, offset, timestampMs };
      if (!this.#sink.needsFingerprints) return located;
      return Object.assign(located, { fingerprint: computeRecordFingerprint(timestamp, consumed.key, consumed.value) });
    } catch (error) {
      if (!isPreview) await this.#refuse(consumed, stage, error);
      return undefined;
    }
  }

  #reportOtherPlaceholder(topic: string, typesHeader: Uint8Array | null | undefined): void {
    const own = this.#context.configuration.own["unavailable.value.placeholder"];
    const written = own === undefined ? undefined : this.#types.placeholderOf(typesHeader, topic);
    if (written !== undefined && written !== own)
      this.#reportLoss(
        topic,
        `large values that an update leaves unchanged, because their source writes "${written}" for these. Give the sink the same unavailable.value.placeholder`,
      );
  }

  #reportLoss(topic: string, loss: string | undefined): void {
    if (loss === undefined) return;
    // An example can differ in each record.
    const kind = `${topic} ${loss.split(", such as ")[0]}`;
    if (this.#lossy.has(kind)) return;
    this.#lossy.add(kind);
    this.#context.progress.problem(`The records of ${topic} are written without ${loss}.`);
  }

  async #refuse(consumed: Consumed, stage: FailureStage, error: unknown): Promise<void> {
    const { topic, partition, offset, key, value, headerList: headers, timestamp: timestampMs } = consumed;
    const letter = this.#bad.refuse({ topic, partition, offset, key, value, headers, timestampMs }, stage, error);
    if (letter !== undefined) await this.#send(letter);
  }

  async #send(letter: RoutedRecord): Promise<void> {
    const { topic, record } = letter;
    await this.#topics.require(topic);
    this.#deadLetters ??= this.#context.kafka.producer({ requestBytesMax: deadLetterBytesMax });
    try {
      await this.#deadLetters.send(topic, record);
    } catch (error) {
      if (!isRecordRejectedError(error)) throw error;
      this.#context.logger.warn(`A dead letter is written without its data: ${error.message}`);
      await this.#send(deadLetterWithoutPayload(letter, error));
    }
  }
}
