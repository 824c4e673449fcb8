/**
 * The node's remote storage: reads what is in the object store alone, and connects the parts that copy, remove and
 * recover segments.
 *
 * Invariant: nothing is read before all earlier records of the partition were replayed.
 */
import type { BrokerHealth } from "@samsa/client/connections";
import { messageOf, type ObjectStore, ObjectStoreError, scaledBudget, sleep, type World } from "@samsa/env";
import {
  emptyReadResult,
  type LocalLogStartState,
  type OffsetForTimestampResult,
  type ReadRequest,
  type SpecialTimestamp,
} from "@samsa/log";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode, type Int64 } from "@samsa/protocol";
import {
  ObjectCache,
  type ObjectStoreQuotas,
  RecoveryMetadataWriter,
  RemoteLog,
  type RemoteLogRecord,
  RemoteReader,
  type RemoteReadResult,
  type RemoteSegment,
  type SegmentDecryptorFactory,
  ThrottledObjectStore,
  type TieredPartition,
  TopicRecoveryService,
} from "@samsa/tiered";
import { NodeStartError } from "../configuration/node-start-error.ts";
import type { HostedPartition, OffsetAndEpoch, RemoteLogAccess, RemoteLogSummary } from "../partitions/partition.ts";
import { LostLogRecovery } from "./lost-log-recovery.ts";
import { RemoteLogTaskScheduler, type RemoteLogTaskSchedulerOptions } from "./maintenance-schedule.ts";
import { RemoteLogMetadataTopic, type RemoteLogMetadataTopicOptions } from "./metadata-topic.ts";
import { createRecoveredTopicAdmin } from "./recovered-topics.ts";
import { RemoteLogMetadataCache, toTieredPartition } from "./remote-log-metadata-cache.ts";
import { remoteLogMetadataTopic } from "./remote-log-records.ts";
import { SchemasBackup } from "./schemas-backup.ts";
import { findLocalOffsetByTimestamp, findOffsetByTimestamp, findTieredOffset } from "./tiered-list-offsets.ts";
import type { RemoteTopicMetrics } from "./topic-metrics.ts";

export interface RemoteStorageOptions
  extends Omit<RemoteLogMetadataTopicOptions, "replay" | "loaded" | "clock">,
    Pick<RemoteLogTaskSchedulerOptions, "taskIntervalMs" | "tasksMax" | "metadataCaughtUp"> {
  readonly world: World;
  readonly nodeId: number;
  /** The broker epoch of this start's registration; -1 before it. */
  readonly brokerEpoch: () => number;
  readonly clusterId: string;
  readonly store: ObjectStore;
  readonly quotas: ObjectStoreQuotas;
  /** The prefix of all keys. */
  readonly prefix: string;
  readonly decryption: SegmentDecryptorFactory | undefined;
}

/** For segments that are being read. */
const cacheBytesMax = 256 * 1024 * 1024;
const loadsMax = 32;
const searchMsMax = 30_000;
const checkMsMax = 10_000;

export class RemoteStorage implements RemoteLogAccess {
  readonly #options: RemoteStorageOptions;
  readonly #store: ThrottledObjectStore;
  readonly #topic: RemoteLogMetadataTopic;
  readonly #reader: RemoteReader;
  readonly #known = new RemoteLogMetadataCache();
  readonly #maintenance: RemoteLogTaskScheduler;
  readonly #lostLogs: LostLogRecovery;
  readonly #claims: RecoveryMetadataWriter;
  readonly recoveries: TopicRecoveryService;
  /** Wake the readers of partitions whose records are not replayed yet. */
  readonly #waitingReaders = new Map<HostedPartition, () => void>();
  /** Called when more partitions are loaded. */
  readonly #waiting = new Set<() => void>();
  #isRegistered = false;
  #isClosed = false;

  constructor(options: RemoteStorageOptions) {
    const { world, quotas, prefix, decryption, nodeId } = options;
    this.#options = options;
    const store = new ThrottledObjectStore(options.store, world.clock, quotas);
    this.#store = store;
    this.#topic = new RemoteLogMetadataTopic({
      ...options,
      clock: world.clock,
      replay: (record) => this.#replay(record),
      loaded: () => this.#loaded(),
    });
    const cache = new ObjectCache({ bytesMax: scaledBudget(world, cacheBytesMax), loadsMax });
    const caughtUp = (partition: TieredPartition): Promise<void> => this.#topic.caughtUp(partition);
    this.#reader = new RemoteReader(world, { world, store, prefix, cache, decryption, caughtUp });
    const storeContext = { store, prefix, clusterId: options.clusterId, clock: world.clock, logger: options.logger };
    this.#claims = new RecoveryMetadataWriter({ ...storeContext, brokerId: nodeId });
    const shared = { store, topic: this.#topic, known: this.#known, claims: this.#claims };
    const schemas = new SchemasBackup({ ...options, ...storeContext });
    this.#maintenance = new RemoteLogTaskScheduler({ ...options, ...shared, schemas });
    this.recoveries = new TopicRecoveryService({
      ...storeContext,
      ...createRecoveredTopicAdmin(options),
      write: (...record) => this.#record(...record),
      unknownTransactions: (partition) => this.#lostLogs.unknownTransactions(partition),
    });
    this.#lostLogs = new LostLogRecovery({
      nodeId,
      clock: world.clock,
      logger: options.logger,
      reader: this.#reader,
      remoteLogOf: async (partition) => {
        await this.#topic.caughtUp(partition);
        return this.#known.of(partition).remote;
      },
    });
  }

  /** Called for each image that has become visible. */
  update(image: MetadataImage): void {
    const { nodeId, brokerEpoch } = this.#options;
    this.#maintenance.update(image);
    // Earlier images show what the broker led before its restart, although it may have lost these logs.
    this.#isRegistered ||= image.cluster.broker(nodeId)?.epoch === brokerEpoch();
    if (!this.#isRegistered) return;
    this.#topic.update(image);
    this.#lostLogs.begin();
  }

  /**
   * The broker is registered: from now on the tasks run. Rejects with `NodeStartError` if the store refuses requests
   * at the first start with it, since nothing is there yet. Later, the local records must be served all the same.
   */
  async begin(): Promise<void> {
    const { partitions, logger, store } = this.#options;
    // The image with the registration may have arrived before the broker epoch.
    this.update(partitions.visible);
    const isFirst = partitions.visible.topics.topic(remoteLogMetadataTopic) === undefined;
    const checked = this.#check().then((refusal) => {
      if (refusal === undefined) return;
      const sentence = `Remote storage at ${store.location} cannot be used: ${refusal}`;
      if (isFirst) throw new NodeStartError(sentence);
      logger.error(sentence);
    });
    if (isFirst) await checked;
    else void checked;
    void this.#claims.begin();
    this.#maintenance.run();
  }

  /** Returns the store's reason if it refuses requests. A store that does not respond may do so later. */
  async #check(): Promise<string | undefined> {
    const { store, prefix, world, logger } = this.#options;
    const listing = (async () => {
      for await (const _ of store.list(prefix)) return;
    })();
    const late = sleep(world.clock, checkMsMax, { background: true });
    try {
      await Promise.race([listing, late]);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      if (error.problem !== "unavailable") return error.message;
      logger.warn(`Remote storage at ${store.location} does not respond: ${error.message}`);
    }
    return undefined;
  }

  /** Resolves when no task is running. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#maintenance.end();
    this.#lostLogs.close();
    this.recoveries.close();
    this.#reader.close();
    this.#store.close();
    await this.#topic.close();
    await this.#maintenance.settled();
    await this.#claims.close();
  }

  /** The seconds until a disk is full at the present rate; undefined while none is filling. */
  get diskSecondsLeft(): number | undefined {
    return this.#maintenance.diskSecondsLeft;
  }

  get health(): BrokerHealth["remoteStorage"] {
    const lagging = [...this.metrics()].filter(([, { lagSegments }]) => lagSegments > 0);
    const lagBytes = lagging.reduce((sum, [, topic]) => sum + topic.lagBytes, 0);
    return { problem: this.#maintenance.problem, lagBytes, laggingTopics: lagging.map(([topic]) => topic) };
  }

  /** By topic, for metrics. */
  metrics(): ReadonlyMap<string, RemoteTopicMetrics> {
    return this.#maintenance.metrics();
  }

  /** What is known of the partition; undefined before its records were replayed. */
  remoteLogOf(partition: TieredPartition): RemoteLog | undefined {
    return this.#topic.isLoaded(partition) ? this.#known.of(partition).remote : undefined;
  }

  async beginningBehind(
    partition: HostedPartition,
    { offset, epoch }: OffsetAndEpoch,
  ): Promise<Omit<LocalLogStartState, "logStartOffset">> {
    const identity = toTieredPartition(partition);
    const remote = await this.#whenLoaded(identity);
    // The leader may have replayed the record of the copy first.
    if (remote?.copyWith(offset, epoch) === undefined) await this.#topic.caughtUp(identity);
    // An empty segment at the start of a log may have no epochs. Only such copies match an empty history.
    const segment = remote?.copyWith(offset, epoch) ?? remote?.at(offset, { leaderEpochs: [] });
    if (segment === undefined || segment.startOffset > offset)
      throw new Error(`no segment in remote storage has offset ${offset} of epoch ${epoch}`);
    return this.#reader.stateBehind(identity, segment);
  }

  async producersAt(partition: HostedPartition, offset: number): Promise<Buffer | undefined> {
    const identity = toTieredPartition(partition);
    const remote = await this.#whenLoaded(identity);
    if (remote === undefined) throw new Error("the segments in remote storage are not known yet");
    return this.#reader.producersAt({ ...identity, remote, log: partition.log }, offset);
  }

  read(partition: HostedPartition, request: ReadRequest, arrived: () => void): RemoteReadResult {
    // After a restart, the high watermark may be in the remote part. The reader waits for it, not for the store.
    if (request.offset >= request.upTo) return emptyReadResult(errorCode.NONE);
    const { log } = partition;
    const identity = toTieredPartition(partition);
    const remote = this.remoteLogOf(identity);
    if (remote === undefined) {
      this.#waitingReaders.set(partition, arrived);
      return emptyReadResult(errorCode.NONE, "loading");
    }
    const isStored = (remote.at(request.offset, log)?.startOffset ?? Number.POSITIVE_INFINITY) <= request.offset;
    if (!isStored && request.offset < this.#maintenance.correctStart(partition))
      return emptyReadResult(errorCode.OFFSET_OUT_OF_RANGE);
    return (
      this.#reader.read({ ...identity, remote, log }, request, arrived) ?? emptyReadResult(errorCode.NONE, "loading")
    );
  }

  storedPart(partition: HostedPartition): RemoteLogSummary | undefined {
    const segments = this.remoteLogOf(toTieredPartition(partition))?.readable(partition.log);
    return (
      segments && {
        sizeInBytes: segments.reduce((sum, each) => sum + each.sizeInBytes, 0),
        maxTimestamp: newestTimestampOf(segments),
      }
    );
  }

  holdsBack(partition: HostedPartition): boolean {
    return this.#lostLogs.holdsBack(partition);
  }

  async offsetForTimestamp(
    partition: HostedPartition,
    timestamp: Int64 | SpecialTimestamp,
  ): Promise<OffsetForTimestampResult> {
    const { log } = partition;
    if (timestamp === "earliest") this.#maintenance.correctStart(partition);
    if (timestamp === "earliest" || timestamp === "earliestLocal" || timestamp === "latest")
      return findLocalOffsetByTimestamp(log, timestamp);
    const identity = toTieredPartition(partition);
    const isNothingCopied = this.#options.partitions.visible.topics.topic(remoteLogMetadataTopic) === undefined;
    const remote = isNothingCopied ? new RemoteLog() : await this.#whenLoaded(identity);
    if (remote === undefined) return notFound(errorCode.REQUEST_TIMED_OUT);
    this.#maintenance.restoreEpochs(partition);
    const both = { ...identity, remote, log };
    if (timestamp === "latestTiered" || timestamp === "earliestPendingUpload") return findTieredOffset(both, timestamp);
    try {
      return await this.#inTime(findOffsetByTimestamp(this.#reader, both, timestamp));
    } catch (error) {
      const problem = messageOf(error);
      this.#options.logger.warn(`Search by timestamp in the remote part of ${log.name} failed: ${problem}`);
      return notFound(errorCode.KAFKA_STORAGE_ERROR);
    }
  }

  #inTime<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const late = (): void => reject(new Error("the object store did not respond in time"));
      const timer = this.#options.world.clock.setTimer(searchMsMax, late, { background: true });
      work.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  /** Resolves to undefined if the records are not replayed in time. */
  async #whenLoaded(partition: TieredPartition): Promise<RemoteLog | undefined> {
    const { clock } = this.#options.world;
    const dueMs = clock.monotonicMs() + searchMsMax;
    for (;;) {
      const remote = this.remoteLogOf(partition);
      if (remote !== undefined || this.#isClosed || clock.monotonicMs() >= dueMs) return remote;
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = clock.setTimer(dueMs - clock.monotonicMs(), resolve, { background: true });
      this.#waiting.add(resolve);
      await promise;
      timer.cancel();
      this.#waiting.delete(resolve);
    }
  }

  #replay(record: RemoteLogRecord): void {
    const known = this.#known.replay(record);
    const partition = known && this.#options.partitions.getById(known.topicId, known.partition);
    if (partition !== undefined) this.#maintenance.release(partition);
  }

  #loaded(): void {
    const readers = [...this.#waitingReaders.values()];
    this.#waitingReaders.clear();
    for (const wake of [...readers, ...this.#waiting]) wake();
    if (this.#maintenance.isRunning) this.#maintenance.run();
  }

  /** Writes a record of a topic that is being recovered. */
  async #record(partition: TieredPartition, record: RemoteLogRecord): Promise<void> {
    if (this.#options.partitions.visible.topics.topic(remoteLogMetadataTopic) === undefined) {
      await this.#maintenance.createTopic();
      await this.#options.metadataCaughtUp();
    }
    await this.#topic.writeWithRetries(partition, record);
  }
}

function newestTimestampOf(segments: readonly RemoteSegment[]): Int64 {
  return segments.reduce<Int64>((newest, { maxTimestamp }) => (maxTimestamp > newest ? maxTimestamp : newest), -1);
}

function notFound(error: number): OffsetForTimestampResult {
  return { error, offset: -1, timestamp: -1, leaderEpoch: -1 };
}
