/**
 * Reads from a source into Kafka. What the source yields while a transaction is under way goes into the next one.
 *
 * Invariants: records and the offset after them are committed in one transaction; a position is read only after the
 * predecessor is fenced, so nothing is read twice or left out.
 */

import { type Kafka, KafkaError, type Producer } from "@samsa/client";
import { sourceHeartbeatMs } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { createProblem, problemIfAny } from "@samsa/health/problems";
import { printDiagnosticJson, printJson } from "@samsa/values";
import { keepsHistory, publishesDefinitions } from "../configuration/copy-profile.ts";
import type { SourceBatch, SourceConnector, SourceOffset, SourcePartition, SourceRecord } from "../connector/index.ts";
import { ConfigurationRefused } from "../connector/index.ts";
import type { InternalSourceContext } from "../connector/internal-source-context.ts";
import type { BoundaryMarker, BoundarySource, SnapshotSource } from "../connector/rows/boundaries.ts";
import { definitionNoteKind, parseDefinitionNote } from "../connector/rows/table-definition.ts";
import { keyFormatsConnectorName, outboxConnectorName } from "../storage/notes.ts";
import type { SourceOffsetStore } from "../storage/offsets.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { type BadRecord, BadRecordReporter, deadLetterWithoutPayload, type FailureStage } from "./bad-records.ts";
import { BoundaryPublisher } from "./boundaries/boundary-publisher.ts";
import { announceSource, mayUseProgressTopic } from "./boundaries/progress-topic.ts";
import { SnapshotPublisher } from "./boundaries/snapshot-publisher.ts";
import { CommitPacing } from "./commit-pacing.ts";
import type { OutgoingRecord, SharedNote, SourceInterceptor, SourceWriter, TransactionSender } from "./interceptors.ts";
import { TaskOutboxWriter } from "./outbox/outbox-writer.ts";
import { findRejectedRecords, isRecordRejectedError, isRecordTooLargeError } from "./refused-records.ts";
import { type RoutedRecord, recordSizeInBytes, type StoredPosition, sendRecords } from "./send-records.ts";
import { createSnapshotRequestReader } from "./snapshot-requests.ts";
import { SourceLagTracker } from "./source-lag.ts";
import { type Boundary, type QueuedBatch, restoreYieldedPosition, SourceQueue } from "./source-queue.ts";
import { SourceStallWatch } from "./stall-watch.ts";
import {
  createConnectorContext,
  type TaskContext,
  TaskStopped,
  taskStopTimeoutMs,
  waitForWorkOrTimeout,
  whenAborted,
} from "./task-context.ts";
import { MissingTopicCreator } from "./topics.ts";
import { createTypesHeaderCache, type TypesHeaderCache, writesFormerNames } from "./types-header.ts";

export interface SourceStorage {
  readonly offsets: SourceOffsetStore;
  readonly topic: string;
  /** All of the worker's storage topics. */
  readonly topics: readonly string[];
  /** Resolves when all committed offsets are known. */
  caughtUp(): Promise<void>;
  /** Call it before offsets are written. `isReadBack`: the task may soon look for them in `offsets`. */
  noteWrite(isReadBack: boolean): void;
}

export interface SourceTaskOptions {
  readonly connector: SourceConnector;
  readonly storage: SourceStorage;
  readonly transactionalId: string;
  /**
   * Resolves when the latest configuration is known, and waits for the end of a task that it has replaced. Called after
   * the fence: the leader fences the replaced task either before or after that, so one of both notices.
   */
  readonly stillCurrent: () => Promise<void>;
  readonly interceptor: SourceInterceptor;
  readonly sourcesOf: (topic: string) => readonly string[];
  /** Has the task's writer under the name of its connector while it runs. */
  readonly writers: Map<string, SourceWriter>;
}

type Bytes = Uint8Array | null;

/** Ends the transactions of an earlier task, which cannot write from then on. */
export async function fenceTransactionalId(kafka: Kafka, transactionalId: string): Promise<void> {
  const producer = kafka.producer({ transactionalId });
  await producer.transaction(() => {}).finally(() => producer.close());
}

type GivenRecord = NonNullable<OutgoingRecord["given"]>;

interface OffsetToStore extends SharedNote {
  readonly offsetJson: string | undefined;
  /** The connector by default. */
  readonly owner?: string;
}

export async function runSourceTask(context: TaskContext, options: SourceTaskOptions): Promise<void> {
  const { kafka, configuration, signal } = context;
  const { framework } = configuration;
  const { transactionalId, storage, stillCurrent } = options;
  const producer = kafka.producer<Bytes, Bytes>({
    transactionalId,
    compression: framework["producer.override.compression.type"] as "none",
    requestBytesMax: framework["producer.override.max.request.size"],
  });
  try {
    await context.confirmed();
    signal.throwIfAborted();
    // An id fences nobody until it is used.
    await producer.transaction(() => {}, { signal });
    await stillCurrent();
    await storage.caughtUp();
    await options.interceptor.topics?.prepare();
    signal.throwIfAborted();
    await new SourceTask(context, options, producer).run();
  } finally {
    await producer.close().catch(() => {});
  }
}

class SourceTask {
  readonly #context: TaskContext;
  readonly #options: SourceTaskOptions;
  readonly #producer: Producer<Bytes, Bytes>;
  readonly #topics: MissingTopicCreator;
  readonly #bad: BadRecordReporter;
  readonly #queue: SourceQueue;
  readonly #pacing: CommitPacing;
  readonly #stalls: SourceStallWatch;
  readonly #lag: SourceLagTracker;
  readonly #types: TypesHeaderCache | undefined;
  readonly #reportTransform = (detail: string): void =>
    this.#context.problems.raise(createProblem("transform-mismatch", "", detail));
  readonly #sendAlone: TransactionSender = (records) =>
    this.#send(
      records.map((each) => ({ ...each, given: undefined })),
      [],
      () => undefined,
    );
  #boundaries: BoundaryPublisher | undefined;
  #snapshot: SnapshotPublisher | undefined;
  #lastTurn: Promise<void> = Promise.resolve();
  #hasEnded = false;
  #isStartDeferred = false;
  #lastCommit: Promise<void> | undefined;
  #listRepairable = (): readonly string[] => [];
  #wake = (): void => {};
  #committed: (offset: SourceOffset, partition: SourcePartition) => void = () => {};

  constructor(context: TaskContext, options: SourceTaskOptions, producer: Producer<Bytes, Bytes>) {
    this.#context = context;
    this.#options = options;
    this.#producer = producer;
    const { framework, newTopicSettingsOf, plugin } = context.configuration;
    this.#topics = new MissingTopicCreator(context.kafka, (topic) => {
      const own = newTopicSettingsOf(topic);
      // A compacted topic would refuse dead letters without a key, and drop others.
      if (topic === framework["errors.deadletterqueue.topic.name"])
        return { ...own, configs: {}, hasDeadLetters: true };
      const defaults = options.interceptor.topics?.defaultsOf(topic);
      return { ...own, ...defaults, configs: { ...defaults?.configs, ...own.configs } };
    });
    const { memoryScale } = context.kafka.cluster.world;
    this.#queue = new SourceQueue({ copiesRecords: plugin.isBuiltIn !== true, memoryScale });
    const intervalMs =
      framework["transaction.boundary"] === "interval" ? framework["transaction.boundary.interval.ms"] : 0;
    this.#pacing = new CommitPacing(context.kafka.cluster.world.clock, intervalMs);
    this.#bad = new BadRecordReporter(context);
    this.#stalls = new SourceStallWatch(context.watch, context.kafka.cluster.world.clock);
    this.#lag = new SourceLagTracker(context.counts);
    this.#types = createTypesHeaderCache(context.configuration);
  }

  async run(): Promise<void> {
    const ending = new AbortController();
    const { signal } = this.#context;
    const stop = (): void => {
      ending.abort(signal.reason);
      this.#pacing.hurry();
      this.#wake();
    };
    signal.addEventListener("abort", stop, { once: true });
    const outbox = this.#createOutboxWriter();
    const reading = this.#read(ending.signal, outbox);
    this.#requestSnapshots(ending.signal);
    // The records of the lost offsets are probably lost, too, as after a restore of the brokers' data.
    const { offsets, topic } = this.#options.storage;
    const rollback = Promise.withResolvers<never>();
    const onRollback = (): void => {
      const reason = `${topic} has lost its last records, so the source continues at its stored offsets.`;
      this.#context.problems.raise(
        createProblem("offsets-lost", "", `${reason} Topics that have not lost theirs get those records twice.`),
      );
      rollback.reject(new Error(reason));
    };
    const removeListener = offsets.onRollback(this.#context.connectorName, onRollback);
    const removeOutboxListener = offsets.onRollback(outboxConnectorName, () => {
      if (outbox.position !== undefined) onRollback();
    });
    const { writers } = this.#options;
    const writer: SourceWriter = (work) => this.#inTurn(() => work(this.#sendAlone));
    writers.set(this.#context.connectorName, writer);
    try {
      const committing = this.#commitAll(ending.signal);
      await Promise.race([committing, reading.then(() => whenAborted(ending.signal)), rollback.promise]);
    } finally {
      if (writers.get(this.#context.connectorName) === writer) writers.delete(this.#context.connectorName);
      removeListener();
      removeOutboxListener();
      this.#boundaries?.close();
      signal.removeEventListener("abort", stop);
      this.#lag.end();
      this.#stalls.end();
      ending.abort();
      this.#pacing.hurry();
      this.#wake();
      await this.#ended(reading);
    }
  }

  /** For refused rows, and for the tables that differ from their topics. */
  #requestSnapshots(signal: AbortSignal): void {
    const { refusals, repair } = this.#options.interceptor;
    if (refusals === undefined) return;
    const commit = (request: SourceBatch): void => {
      this.#queue.add(request);
      this.#wake();
    };
    void refusals.retry(signal, commit);
    const listTables = (): readonly string[] => this.#listRepairable();
    void repair?.({ listTables, request: (table) => commit(refusals.snapshotRequest(table)), signal });
  }

  async #ended(reading: Promise<void>): Promise<void> {
    const { kafka, logger } = this.#context;
    const late = Promise.withResolvers<void>();
    const timer = kafka.cluster.world.clock.setTimer(taskStopTimeoutMs, () => {
      logger.warn(`The source connector did not stop within ${taskStopTimeoutMs} ms, so its task stops without it`);
      late.resolve();
    });
    await Promise.race([reading.catch(() => {}), late.promise]);
    timer.cancel();
  }

  async #read(signal: AbortSignal, outbox: TaskOutboxWriter): Promise<void> {
    const { connectorName, progress, problems, kafka, configuration } = this.#context;
    const { connector, storage, interceptor, sourcesOf } = this.#options;
    const offsetOf = (partition: SourcePartition) => storage.offsets.get(connectorName, partition);
    const hasTypesHeader = this.#types !== undefined;
    const waitForCommits = () => waitForWorkOrTimeout(kafka.cluster.world.clock, taskStopTimeoutMs, this.#whenIdle());
    const batches = connector.read({
      ...createConnectorContext({ ...this.#context, signal }),
      ...({
        storageTopics: storage.topics,
        problems,
        reportSnapshot: (snapshot) => {
          const isReading = snapshot !== undefined;
          // A meter without tables reports only its end.
          if (isReading || this.#queue.isInSnapshot) progress.readsSnapshot(isReading);
          this.#lag.reportSnapshot(snapshot);
          this.#queue.isInSnapshot = isReading;
        },
        reportCatalogVersion: (version) => this.#lag.reportCatalogVersion(version),
        reportAlive: this.#stalls.reportAlive,
        sourcesOf,
        hasKeySchemas: configuration.converters.key.structs?.hasSchema === true,
        waitForCommits,
        waitUntilCommitted: () => this.#waitUntilCommitted(signal),
        ...(interceptor.repair && {
          offerRepairs: (listTables) => {
            this.#listRepairable = listTables;
          },
        }),
        keepsHistory: keepsHistory(configuration.written),
        announceBoundaries: (topicPrefix) =>
          this.#inTurn(() =>
            announceSource({ ...this.#context, signal }, { ...this.#options, topicPrefix, producer: this.#producer }),
          ),
        announceSnapshot: (source) => this.#inTurn(() => this.#announceSnapshot(source, signal)),
        reportSnapshotState: (state) => this.#publishSnapshot(state, signal),
        reportUnreadTables: (reasons) => {
          if (this.#snapshot !== undefined) this.#snapshot.unread = reasons;
        },
        openBoundaries: (source) => this.#openBoundaries(source as BoundarySource<unknown>, signal),
        outbox,
        deferStart: () => this.#deferStart(signal),
        hasTypesHeader,
        writesFormerNames: writesFormerNames(configuration),
        publishesDefinitions: publishesDefinitions(configuration.written),
        hasCopyTopics: interceptor.topics !== undefined,
        sanitizesNames: Object.values(configuration.converters).some((each) => each.structs?.sanitizesNames),
        compressesRecords: this.#context.configuration.framework["producer.override.compression.type"] !== "none",
      } satisfies InternalSourceContext),
      task: this.#context.settings,
      offset: offsetOf({}),
      offsetOf,
      offsets: storage.offsets.of(connectorName),
      ...interceptor.routing,
      takeSnapshotRequests: createSnapshotRequestReader(storage.offsets, connectorName),
      onCommitted: (committed) => {
        this.#committed = committed;
      },
      report: (lag) => {
        this.#lag.report(lag);
        if (lag.problem !== undefined && !signal.aborted)
          problems.setCurrent(problemIfAny("source-not-read", "", [lag.problem ?? undefined]));
      },
    });
    if (!this.#isStartDeferred) progress.started();
    for await (const batch of batches) {
      if (signal.aborted) return;
      this.#queue.add(batch);
      this.#lag.setUncommitted(this.#queue.records);
      this.#wake();
      if (this.#queue.isFull) {
        this.#stalls.suspend();
        this.#pacing.hurry();
      }
      while (this.#queue.isFull && !signal.aborted) await this.#next();
      this.#stalls.restart();
    }
    this.#stalls.end();
    this.#hasEnded = true;
    this.#pacing.hurry();
    this.#wake();
  }

  /** The outbox has transactions of its own, which pass neither the transforms nor the boundaries of the tables. */
  #createOutboxWriter(): TaskOutboxWriter {
    const { storage, sourcesOf } = this.#options;
    return new TaskOutboxWriter(this.#context, {
      stored: storage.offsets.of(outboxConnectorName),
      storageTopics: storage.topics,
      sourcesOf,
      producer: this.#producer,
      inTurn: (work) => this.#context.watch(this.#inTurn(work)),
      recordsOfNote: (note) => {
        storage.noteWrite(false);
        return this.#recordsOfOffset({ ...note, owner: outboxConnectorName, offsetJson: printJson(note.offset) });
      },
    });
  }

  async #openBoundaries(
    source: BoundarySource<unknown>,
    signal: AbortSignal,
  ): Promise<BoundaryMarker<unknown> | undefined> {
    const { transactionalId, interceptor } = this.#options;
    const wake = (): void => this.#wake();
    const hurry = (): void => this.#pacing.hurry();
    const options = { source, producer: this.#producer, transactionalId, routing: interceptor.routing, wake, hurry };
    await this.#inTurn(async () => {
      this.#queue.clearBoundaries();
      this.#boundaries = await BoundaryPublisher.open({ ...this.#context, signal }, options);
    });
    const publisher = this.#boundaries;
    return (
      publisher && {
        mark: (...boundary) => {
          this.#queue.mark(...boundary);
          wake();
        },
        // It still reports the records that are queued.
        [Symbol.dispose]: () => publisher.close(),
      }
    );
  }

  async #announceSnapshot(source: SnapshotSource, signal: AbortSignal): Promise<void> {
    const { transactionalId, interceptor } = this.#options;
    const options = { source, producer: this.#producer, transactionalId, routing: interceptor.routing };
    this.#snapshot = await SnapshotPublisher.open({ ...this.#context, signal }, options);
    if (source.isNew) await this.#snapshot?.publish("running");
  }

  async #publishSnapshot(state: "running" | "complete", signal: AbortSignal): Promise<void> {
    const snapshot = this.#snapshot;
    if (!snapshot?.isDue(state)) return;
    await this.#waitUntilCommitted(signal);
    await this.#inTurn(() => snapshot.publish(state));
  }

  /** Called when all records are committed. Resolves when the task stops. */
  async #rest(signal: AbortSignal): Promise<void> {
    const snapshot = this.#snapshot;
    if (snapshot === undefined) return void (await whenAborted(signal));
    while (!signal.aborted) {
      await this.#inTurn(() => snapshot.publish("complete"));
      await sleep(this.#context.kafka.cluster.world.clock, sourceHeartbeatMs, { signal });
    }
  }

  #deferStart(signal: AbortSignal): () => void {
    this.#isStartDeferred = true;
    return () => {
      if (this.#isStartDeferred && !signal.aborted) this.#context.progress.started();
      this.#isStartDeferred = false;
    };
  }

  /** Resolves when something was read or committed. */
  #next(): Promise<void> {
    return new Promise((resolve) => {
      const wakeOthers = this.#wake;
      this.#wake = () => {
        this.#wake = () => {};
        wakeOthers();
        resolve();
      };
    });
  }

  async #waitUntilCommitted(signal: AbortSignal): Promise<void> {
    for (const isCommitted = this.#queue.watchRelease(); !isCommitted(); await this.#next()) {
      signal.throwIfAborted();
      this.#pacing.hurry();
    }
  }

  async #whenIdle(): Promise<void> {
    const commit = this.#lastCommit;
    this.#pacing.hurry();
    await commit?.catch(() => {});
    if (this.#lastCommit !== commit) await this.#whenIdle();
  }

  async #commitAll(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#queue.hasWaiting || this.#boundaries?.isDue(this.#queue.boundary)) {
        this.#lastCommit = this.#commitNext(signal);
        await this.#lastCommit;
      } else if (this.#hasEnded) await this.#rest(signal);
      else await this.#next();
    }
  }

  async #commitNext(signal: AbortSignal): Promise<void> {
    const isUrgent = this.#boundaries?.isAwaited || this.#queue.isFull || this.#hasEnded;
    const waiting = isUrgent ? undefined : this.#pacing.wait();
    if (waiting !== undefined) await waiting;
    if (signal.aborted) return;
    this.#pacing.begin();
    const { boundary } = this.#queue;
    const batches = this.#queue.take();
    await this.#context.watch(this.#inTurn(() => this.#commit(batches, boundary)));
    if (this.#boundaries?.wasSingleRequest) this.#pacing.pause();
    this.#queue.release(batches);
    this.#lag.setUncommitted(this.#queue.records);
    this.#wake();
  }

  /** A producer has one transaction at a time. */
  #inTurn(work: () => Promise<void>): Promise<void> {
    const turn = this.#lastTurn.then(work);
    this.#lastTurn = turn.catch(() => {});
    return turn;
  }

  /** `before`: the boundary that directly precedes the batches. */
  async #commit(batches: readonly QueuedBatch[], before: Boundary | undefined): Promise<void> {
    const { counts } = this.#context;
    const after = (): Boundary | undefined => this.#queue.boundary;
    await this.#boundaries?.prepare(before);
    if (batches.length === 0) return this.#send([], [], after);
    if (this.#snapshot?.hasOnlySnapshot && batches.some(({ records }) => records.length > 0))
      await this.#snapshot.publish("running");
    await this.#define(batches);
    let toSend: OutgoingRecord[] = [];
    let skipped = 0;
    for (const { records } of batches) {
      for (const record of records) {
        const converted = await this.#converted(record);
        if (converted === undefined) skipped++;
        else toSend.push(converted);
      }
    }
    // It reports changed keys, which must be known before keys are deleted.
    const notes = await this.#options.interceptor.takeNotes();
    toSend = (await this.#options.interceptor.topics?.beforeSend(toSend, this.#sendAlone)) ?? toSend;
    toSend = (await this.#options.interceptor.published?.without(toSend)) ?? toSend;
    const lastBatches = [...new Map(batches.map((batch) => [batch.partitionId, batch])).values()];

    const sharedNotes = notes.map((each) => ({
      ...each,
      owner: keyFormatsConnectorName,
      offsetJson: each.offset && printJson(each.offset),
    }));
    for (;;) {
      toSend = await this.#withTopics(toSend);
      await this.#context.problems.flush();
      try {
        await this.#send(toSend, [...lastBatches.map(restoreYieldedPosition), ...sharedNotes], after);
        break;
      } catch (error) {
        if (!isRecordRejectedError(error)) throw error;
        const refused = await findRejectedRecords(this.#producer, toSend);
        if (refused.size === 0) throw error;
        toSend = this.#replaced(toSend, refused);
      }
    }
    this.#options.interceptor.published?.noteCommitted(toSend);
    if (!this.#isStartDeferred) this.#context.progress.worked();
    counts.records += toSend.filter(({ given }) => given !== undefined).length;
    const newest = batches.at(-1)?.records.at(-1)?.timestampMs;
    if (newest !== undefined) counts.newestMs = newest;
    this.#context.logger.debug("Records are committed", { records: toSend.length, skipped });
    for (const { offset, partition } of lastBatches.map(restoreYieldedPosition)) this.#committed(offset, partition);
  }

  async #define(batches: readonly QueuedBatch[]): Promise<void> {
    const {
      storage,
      interceptor: { topics, refusals },
    } = this.#options;
    if (topics === undefined || refusals === undefined) return;
    for (const { partition, offset } of batches) {
      const definition = partition.samsa === definitionNoteKind ? parseDefinitionNote(offset) : undefined;
      if (definition === undefined) continue;
      refusals.define(definition);
      if (definition.isRemoved) continue;
      const earlier = parseDefinitionNote(storage.offsets.get(this.#context.connectorName, partition));
      try {
        if (await topics.define(definition, earlier, () => this.#requireTopic(definition.topic)))
          this.#queue.add(refusals.snapshotRequest(definition.table));
      } catch (error) {
        // The records of an impossible topic are refused in their turn.
        if (!isRecordRejectedError(error)) throw error;
      }
    }
  }

  #refuse(given: GivenRecord, stage: FailureStage, cause: unknown): RoutedRecord | undefined {
    try {
      return this.#bad.refuse(badRecord(given), stage, cause);
    } catch (error) {
      if (error instanceof TaskStopped && this.#options.interceptor.refusals?.postpone(given, cause)) return undefined;
      throw error;
    }
  }

  async #requireTopic(topic: string): Promise<void> {
    if (!(await this.#topics.require(topic))) return;
    this.#context.usesTopic(topic);
    await this.#options.interceptor.topics?.keepChanges(topic);
  }

  /** `newest`: the last batch of each source partition. */
  async #send(
    toSend: readonly OutgoingRecord[],
    newest: readonly OffsetToStore[],
    boundary: () => Boundary | undefined,
  ): Promise<void> {
    const { storage } = this.#options;
    const positions = newest.flatMap((each) => this.#recordsOfOffset(each));
    // A database's position is read only at a start.
    const isReadBack =
      this.#boundaries === undefined || newest.some(({ owner, partition }) => owner ?? partition.samsa);
    if (positions.length > 0) storage.noteWrite(isReadBack);
    const stored = await this.#transact(toSend, positions, boundary);
    // The transaction can have taken long.
    if (positions.length > 0 && isReadBack) storage.noteWrite(true);
    for (const [index, { offset }] of stored.entries()) toSend[index]?.given?.onStored?.(offset);
  }

  #recordsOfOffset({
    owner = this.#context.connectorName,
    partition,
    offset,
    offsetJson,
  }: OffsetToStore): RoutedRecord[] {
    const { offsets, topic } = this.#options.storage;
    const value = offsetJson === undefined ? null : Buffer.from(offsetJson);
    return offsets
      .recordsForAllKeys(owner, partition, offset)
      .map(({ key, ...location }) => ({ topic, record: { ...location, key: Buffer.from(key), value } }));
  }

  /** A connector that loses the permission for its progress topic continues without boundaries. */
  async #transact(
    toSend: readonly OutgoingRecord[],
    positions: readonly RoutedRecord[],
    boundary: () => Boundary | undefined,
  ): Promise<readonly StoredPosition[]> {
    const publisher = this.#boundaries;
    if (publisher !== undefined) {
      try {
        return await publisher.commit(toSend, positions, boundary);
      } catch (error) {
        const isDenied = KafkaError.is(error) && error.code === "TOPIC_AUTHORIZATION_FAILED";
        if (!isDenied || (await mayUseProgressTopic(this.#context.kafka, publisher.topic))) throw error;
        this.#context.logger.warn(`The connector publishes no more boundaries: ${error.message}`);
        publisher.close();
        this.#boundaries = undefined;
      }
    }
    return this.#producer.transaction((transaction) => sendRecords(transaction, [...toSend, ...positions]));
  }

  /** Creates missing topics. Records are refused if their topic cannot exist, or if they are too large for it. */
  async #withTopics(toSend: OutgoingRecord[]): Promise<OutgoingRecord[]> {
    const refused = new Map<OutgoingRecord, Error>();
    for (const [topic, records] of Map.groupBy(toSend, (each) => each.topic)) {
      try {
        await this.#requireTopic(topic);
        for (const [record, error] of await this.#tooLargeAmong(topic, records)) refused.set(record, error);
      } catch (error) {
        if (!isRecordRejectedError(error)) throw error;
        for (const record of records) refused.set(record, error);
      }
    }
    return refused.size === 0 ? toSend : this.#withTopics(this.#replaced(toSend, refused));
  }

  /** Avoids aborted transactions, whose records consumers with `read_uncommitted` would get. */
  async #tooLargeAmong(
    topic: string,
    records: readonly OutgoingRecord[],
  ): Promise<readonly (readonly [OutgoingRecord, Error])[]> {
    // The topic's limit applies after compression.
    if (this.#context.configuration.framework["producer.override.compression.type"] !== "none") return [];
    const largest = records.reduce((bytes, { record }) => Math.max(bytes, recordSizeInBytes(record)), 0);
    const bytesMax = await this.#topics.exceededLimit(topic, largest);
    if (bytesMax === undefined) return [];
    return records.filter(({ record }) => recordSizeInBytes(record) > bytesMax).map((each) => [each, tooLarge(each)]);
  }

  /** Leaves out refused records, or replaces them with their dead letters. */
  #replaced(toSend: readonly OutgoingRecord[], refused: ReadonlyMap<OutgoingRecord, Error>): OutgoingRecord[] {
    return toSend.flatMap((each) => {
      const error = refused.get(each);
      if (error === undefined) return [each];
      if (each.given === undefined) return [{ ...deadLetterWithoutPayload(each, error), given: undefined }];
      const reason = isRecordRejectedError(error) && isRecordTooLargeError(error) ? tooLarge(each) : error;
      const letter = this.#refuse(each.given, "KAFKA_PRODUCE", reason);
      return letter === undefined ? [] : [{ ...letter, given: undefined }];
    });
  }

  /** Returns undefined if the record is dropped. */
  async #converted(record: SourceRecord): Promise<OutgoingRecord | undefined> {
    const { configuration } = this.#context;
    const { own, framework, converters, transform } = configuration;
    const topic = record.topic ?? own.topic;
    if (typeof topic !== "string")
      throw new ConfigurationRefused(
        'The source has yielded a record without a topic. Set "topic" in the record or in the configuration.',
      );
    const given: GivenRecord = {
      topic,
      partition: record.partition,
      offset: undefined,
      key: record.key ?? { value: null },
      value: record.value,
      headers: record.headers ?? [],
      timestampMs: record.timestampMs,
      onRefused: record.onRefused,
      onStored: record.onStored,
    };
    let stage: FailureStage = "TASK_POLL";
    try {
      if (record.refused !== undefined) throw new Error(record.refused);
      stage = "TRANSFORMATION";
      const changed = this.#options.interceptor.transformed(given, transform(given, this.#reportTransform));
      if (changed === undefined) return undefined;
      stage = "KEY_CONVERTER";
      // Most converters return at once, and each `await` costs as much as a small key.
      let key = converters.key.toBytes(changed.topic, changed.key);
      if (isPending(key)) key = await key;
      this.#options.interceptor.keyConverted(given, changed, key);
      stage = "VALUE_CONVERTER";
      let value = converters.value.toBytes(changed.topic, changed.value);
      if (isPending(value)) value = await value;
      stage = "HEADER_CONVERTER";
      const headers: { key: string; value: Bytes }[] = [];
      for (const header of changed.headers)
        headers.push({ key: header.key, value: await converters.header.toBytes(changed.topic, header) });
      const types = this.#types?.of(changed);
      if (types !== undefined) headers.push(types);
      stage = "KAFKA_PRODUCE";
      const size = recordSizeInBytes({ key, value, headers });
      const sizeMax = framework["producer.override.max.request.size"];
      if (size > sizeMax)
        throw new Error(
          `The record has ${size} bytes, more than the producer allows. Raise producer.override.max.request.size=${sizeMax}, and the topic's max.message.bytes if that is lower.`,
        );
      const isFirstPartition = record.isOrdered === true && (changed.key.value ?? null) === null;
      const { partition = isFirstPartition ? 0 : undefined, timestampMs } = changed;
      const outgoing: { -readonly [Name in keyof RoutedRecord["record"]]: RoutedRecord["record"][Name] } = {
        key,
        value,
        headers,
      };
      if (partition !== undefined) outgoing.partition = partition;
      if (timestampMs !== undefined) outgoing.timestamp = timestampMs;
      return { topic: changed.topic, given, record: outgoing };
    } catch (error) {
      const letter = this.#refuse(given, stage, error);
      return letter && { ...letter, given: undefined };
    }
  }
}

const isPending = (bytes: Bytes | Promise<Buffer | null>): bytes is Promise<Buffer | null> =>
  bytes !== null && !ArrayBuffer.isView(bytes);

function tooLarge({ topic, record }: RoutedRecord): Error {
  const size = recordSizeInBytes(record);
  const enough = 2 ** Math.ceil(Math.log2(size + 1024));
  return new Error(
    `The record has ${size} bytes, more than the topic allows. Raise the limit: samsa configs alter topic ${topic} max.message.bytes=${enough}`,
  );
}

/** As readable as it gets: the converters may be what has failed. */
function badRecord({ topic, partition, key, value, timestampMs, onRefused }: GivenRecord): BadRecord {
  const bytesOf = (data: ConnectRecord["value"]): Buffer | null => {
    if (data.value === null || data.value === undefined) return null;
    try {
      return Buffer.from(printDiagnosticJson(data.value));
    } catch {
      // `String` would throw for a deeply nested list, and for an object with a field `toString`.
      return Buffer.from(Object.prototype.toString.call(data.value));
    }
  };
  return {
    topic,
    partition,
    offset: undefined,
    key: bytesOf(key),
    value: bytesOf(value),
    headers: [],
    timestampMs,
    onRefused,
  };
}
