/**
 * What this node does regularly for tiered partitions: the leader copies segments and applies retention, all replicas
 * release the files of copied ones, and obsolete segments are removed.
 *
 * Invariant: nothing is copied, released or removed before all earlier records of the partition were replayed.
 */
import { DiskFullForecast, type Logger, messageOf, ObjectStoreError, type Timer, type World } from "@samsa/env";
import { type PartitionLog, remoteStorageRetentionHolder } from "@samsa/log";
import { isRemoteStorageEnabled } from "@samsa/metadata/configuration";
import type { ConfigurationsImage, MetadataImage } from "@samsa/metadata/image";
import { configResourceType, errorCode } from "@samsa/protocol";
import {
  cancelPendingSegmentDeletions,
  deleteRemoteSegments,
  endOffsetCopiedToRemote,
  firstRetainedRemoteOffset,
  maintainRemotePartition,
  type RecoveryMetadataWriter,
  type RemoteLog,
  type RemoteMaintenanceOptions,
  type RemotePartition,
  restoredLeaderEpochs,
  type TieredPartition,
} from "@samsa/tiered";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import type { RemoteLogMetadataTopic } from "./metadata-topic.ts";
import { RemoteLogTaskQueue } from "./partition-tasks.ts";
import {
  type RemoteLogMetadataCache,
  type RemoteLogMetadataEntry,
  toTieredPartition,
} from "./remote-log-metadata-cache.ts";
import { remoteLogMetadataTopic } from "./remote-log-records.ts";
import type { SchemasBackup } from "./schemas-backup.ts";
import { RemoteTopicMetrics } from "./topic-metrics.ts";

export interface RemoteLogTaskSchedulerOptions
  extends Omit<RemoteMaintenanceOptions, "write" | "beforeCopy" | "copied" | "brokerId"> {
  readonly world: World;
  readonly logger: Logger;
  readonly nodeId: number;
  readonly partitions: HostedPartitions;
  readonly topic: RemoteLogMetadataTopic;
  readonly known: RemoteLogMetadataCache;
  readonly claims: RecoveryMetadataWriter;
  readonly schemas: SchemasBackup;
  /** `remote.log.manager.task.interval.ms` */
  readonly taskIntervalMs: number;
  /** `remote.log.manager.copier.thread.pool.size` */
  readonly tasksMax: () => number;
  /** Resolves when this node has all metadata that was committed before the call. Rejects if that is unknown. */
  readonly metadataCaughtUp: () => Promise<void>;
}

export class RemoteLogTaskScheduler {
  readonly #options: RemoteLogTaskSchedulerOptions;
  readonly #maintenance: RemoteMaintenanceOptions;
  readonly #tasks: RemoteLogTaskQueue;
  readonly #disks: DiskFullForecast;
  /** The partitions that this node was the last to lead, as far as it knows. */
  readonly #led = new Set<RemoteLogMetadataEntry>();
  /**
   * The logs whose copies must not replace their files, with the fence that is being written. While remote storage was
   * disabled, any broker may have decided to remove a segment, and its record may arrive at any later time.
   */
  readonly #unfenced = new WeakMap<PartitionLog, Promise<boolean> | undefined>();
  #configurations: ConfigurationsImage | undefined;
  /** The counters of each topic since the start; gauges are computed for each page of metrics. */
  readonly #counts = new Map<string, RemoteTopicMetrics>();
  #timer: Timer | undefined;
  /** Why the metadata topic could not be created, as it was logged last. */
  #creationProblem: string | undefined;
  #lastTaskProblem = "";
  #isClosed = false;

  constructor(options: RemoteLogTaskSchedulerOptions) {
    const { world, store, prefix, nodeId, topic, tasksMax, logger, partitions } = options;
    this.#options = options;
    const write: RemoteMaintenanceOptions["write"] = (partition, record) => topic.write(partition, record);
    const copied: RemoteMaintenanceOptions["copied"] = (partition, sizeInBytes) => {
      const counts = this.#countsOf(partition.topic);
      counts.copyRequests++;
      counts.copyBytes += sizeInBytes;
      this.#tasks.forget(partition);
    };
    const beforeCopy: RemoteMaintenanceOptions["beforeCopy"] = async (partition) => {
      await options.schemas.save();
      await this.#writeTopicManifest(partition).catch(unlessOfStore);
    };
    this.#maintenance = { world, store, prefix, brokerId: nodeId, write, beforeCopy, copied };
    const failed = (partition: TieredPartition, error: unknown, delayMs: number): void =>
      this.#failed(partition, error, delayMs);
    this.#tasks = new RemoteLogTaskQueue({ clock: world.clock, tasksMax, failed });
    const directories = () => partitions.store.directories.map(({ path }) => path);
    this.#disks = new DiskFullForecast({
      world,
      logger,
      directories,
      problem: `Segments cannot be copied to ${store.location} and stay on the local disk`,
      recovery: `Segments are copied to ${store.location} again`,
    });
  }

  get isRunning(): boolean {
    return this.#timer !== undefined;
  }

  /** Starts no more tasks, and lets running ones finish. */
  end(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  /** Resolves when no task is running. */
  settled(): Promise<void> {
    return this.#tasks.settled();
  }

  get diskSecondsLeft(): number | undefined {
    return this.#disks.seconds;
  }

  /** Why segments are not copied now; null if nothing fails. */
  get problem(): string | null {
    return this.#tasks.areFailing ? this.#lastTaskProblem : null;
  }

  metrics(): ReadonlyMap<string, RemoteTopicMetrics> {
    const metrics = new Map<string, RemoteTopicMetrics>();
    for (const partition of this.#options.partitions.all()) {
      const { log, topic } = partition;
      const remote = log.isTiered && partition.isLeader ? this.#remoteLogOf(toTieredPartition(partition)) : undefined;
      if (remote === undefined) continue;
      const ofTopic = metrics.get(topic) ?? Object.assign(new RemoteTopicMetrics(), this.#countsOf(topic));
      metrics.set(topic, ofTopic);
      const uncopied = log.closedFrom(remote.endFrom(log.localStartOffset, log));
      ofTopic.lagSegments += uncopied.segments;
      ofTopic.lagBytes += uncopied.sizeInBytes;
      ofTopic.sizeInBytes += remote.sizeInBytes(log);
    }
    return metrics;
  }

  #countsOf(topic: string): RemoteTopicMetrics {
    let counts = this.#counts.get(topic);
    if (counts === undefined) {
      counts = new RemoteTopicMetrics();
      this.#counts.set(topic, counts);
    }
    return counts;
  }

  #remoteLogOf(partition: TieredPartition): RemoteLog | undefined {
    return this.#options.topic.isLoaded(partition) ? this.#options.known.of(partition).remote : undefined;
  }

  /** Lets retention delete the files whose records are in the store. Leaders and followers do that by themselves. */
  release(partition: HostedPartition): void {
    const { log } = partition;
    const identity = toTieredPartition(partition);
    if (!log.isTiered || log.config.remoteLogCopyDisable || !this.#options.topic.isLoaded(identity)) return;
    const known = this.#options.known.of(identity);
    const isUnfenced = this.#unfenced.has(log);
    log.holdRetention(remoteStorageRetentionHolder, isUnfenced ? 0 : endOffsetCopiedToRemote({ ...known, log }));
    if (isUnfenced) void this.#fence(log, known);
  }

  /** The next `release` frees the files, or repeats a failed write. */
  async #fence(log: PartitionLog, known: RemoteLogMetadataEntry): Promise<void> {
    if (this.#isClosed || this.#unfenced.get(log) !== undefined || this.#isObsolete(known)) return;
    const writing = cancelPendingSegmentDeletions(this.#maintenance, known).catch(() => false);
    this.#unfenced.set(log, writing);
    const isWritten = await writing;
    // Remote storage may have been disabled again meanwhile.
    if (this.#unfenced.get(log) !== writing) return;
    if (isWritten) this.#unfenced.delete(log);
    else this.#unfenced.set(log, undefined);
  }

  /** A leader takes the epochs that its checkpoint lacks from the copies, which makes them readable again. */
  restoreEpochs(partition: HostedPartition): void {
    const { log } = partition;
    const remote = partition.isLeader ? this.#remoteLogOf(toTieredPartition(partition)) : undefined;
    const epochs = remote && restoredLeaderEpochs(remote, log);
    if (epochs === undefined) return;
    log.restoreLeaderEpochs(epochs);
    this.#options.logger.warn(`Lost leader epochs of ${log.name} are restored from its segments in remote storage`);
  }

  /** Returns the offset below which the records were deleted. A leader raises its log start offset to it. */
  correctStart(partition: HostedPartition): number {
    this.restoreEpochs(partition);
    const { log } = partition;
    const identity = toTieredPartition(partition);
    const remote = this.#remoteLogOf(identity);
    const offset = remote === undefined ? log.logStartOffset : firstRetainedRemoteOffset({ ...identity, remote, log });
    if (partition.isLeader && Math.min(offset, log.highWatermark) > log.logStartOffset) {
      const fields = { from: log.logStartOffset, to: offset };
      this.#options.logger.info(
        `The log start offset of ${log.name} is raised, because older records were deleted`,
        fields,
      );
      // A log that fails reports the reason.
      log.incrementLogStartOffset(offset).catch(() => {});
    }
    return offset;
  }

  /** Called for each image that has become visible. */
  update({ configurations }: MetadataImage): void {
    if (configurations !== this.#configurations) this.#noteRemovable();
    this.#configurations = configurations;
  }

  #noteRemovable(): void {
    const { known: all, claims, partitions } = this.#options;
    for (const known of all) if (this.#isObsolete(known)) claims.expectRemoval(known);
    for (const partition of partitions.all())
      if (!partition.log.isTiered || this.#isObsolete(partition)) this.#unfenced.set(partition.log, undefined);
  }

  /** Runs the tasks that are due now, and again after each interval. */
  run(): void {
    if (this.#isClosed) return;
    const { world, taskIntervalMs, partitions } = this.#options;
    this.#timer?.cancel();
    this.#timer = world.clock.setTimer(taskIntervalMs, () => this.run(), { background: true });
    this.#noteRemovable();
    let isNeeded = false;
    for (const partition of partitions.all()) {
      if (!partition.log.isTiered) continue;
      isNeeded = true;
      const identity = toTieredPartition(partition);
      if (!this.#options.topic.isLoaded(identity)) continue;
      this.release(partition);
      if (!partition.isLeader) continue;
      this.correctStart(partition);
      this.#copy(partition, this.#options.known.of(identity));
    }
    if (isNeeded) void this.createTopic();
    // For segments that were copied without their schemas. The next copy reports a failure.
    if ([...this.#led].some(({ remote }) => !remote.isEmpty)) this.#options.schemas.save().catch(() => {});
    for (const known of this.#options.known) {
      if (this.#isObsolete(known)) this.#clear(known);
      else if (partitions.getById(known.topicId, known.partition)?.isLeader !== true) {
        this.#led.delete(known);
        this.#tasks.forget(known);
      }
    }
    const isBehind = this.#tasks.areFailing && [...this.metrics().values()].some(({ lagSegments }) => lagSegments > 0);
    void this.#disks.check({ isFailing: isBehind });
  }

  #copy(partition: HostedPartition, known: RemoteLogMetadataEntry): void {
    this.#led.add(known);
    const epoch = partition.leaderEpoch;
    const isOver = () => this.#isClosed || !partition.log.isTiered || partition.checkLeader(epoch) !== errorCode.NONE;
    const remote: RemotePartition = { ...known, log: partition.log };
    const run = async (): Promise<void> => {
      // If the store refuses only the topic manifest, segments are copied all the same, and the second attempt reports it.
      await this.#updateTopicManifest(known).catch(unlessOfStore);
      await maintainRemotePartition(this.#maintenance, remote, isOver);
      await this.#updateTopicManifest(known);
    };
    this.#tasks.add({ partition: known, isOver, run });
  }

  /** A topic without segments in the store needs no topic manifest. */
  async #updateTopicManifest(known: RemoteLogMetadataEntry): Promise<void> {
    if (!known.remote.isEmpty) await this.#writeTopicManifest(known);
  }

  async #writeTopicManifest({ topic: name, topicId }: TieredPartition): Promise<void> {
    const { partitions, claims, schemas } = this.#options;
    const { topics, configurations } = partitions.visible;
    const topic = topics.topicById(topicId);
    if (topic === undefined) return;
    const settings = Object.fromEntries(configurations.properties(configResourceType.topic, name));
    await claims.keep({
      topic: name,
      topicId,
      partitions: topic.partitions.size,
      settings,
      schemasTopicId: schemas.topicId,
    });
  }

  /** The topic is created when the first tiered topic is there: by then the cluster has its brokers. */
  async createTopic(): Promise<void> {
    const problem = await this.#options.topic.create();
    if (problem !== undefined && problem !== this.#creationProblem)
      this.#options.logger.error(`${remoteLogMetadataTopic} could not be created: ${problem}`);
    this.#creationProblem = problem;
  }

  /** Whether the topic was deleted, or has left remote storage (`remote.log.delete.on.disable`). */
  #isObsolete({ topicId }: Pick<TieredPartition, "topicId">): boolean {
    const { topics, configurations } = this.#options.partitions.visible;
    const topic = topics.topicById(topicId);
    return (
      topic === undefined || !isRemoteStorageEnabled(configurations.properties(configResourceType.topic, topic.name))
    );
  }

  /**
   * Removes the segments of an obsolete partition. The leader of the partition with its records does that, since it is
   * there in any case, and so does the last leader, since the other one may be an Apache Kafka.
   */
  #clear(known: RemoteLogMetadataEntry): void {
    const { topic, claims, partitions, metadataCaughtUp } = this.#options;
    const isDeleted = (): boolean => partitions.visible.topics.topicById(known.topicId) === undefined;
    if (known.remote.isEmpty) {
      if (isDeleted()) this.#options.known.forget(known);
      this.#led.delete(known);
      return;
    }
    if (!topic.isLoaded(known) || !(this.#led.has(known) || topic.leadsRecordsOf(known))) return;
    const isOver = () => this.#isClosed || !this.#isObsolete(known);
    const run = async (): Promise<void> => {
      // The newest first: its record shows replicas that were away that all older segments are deleted, too.
      const segments = [...known.remote.all].sort((one, other) => other.endOffset - one.endOffset);
      // This node may have the records before it has the topic.
      await metadataCaughtUp();
      if (isOver() || !(await claims.mayRemove(known))) return;
      // Remote storage may be enabled again at any time, and other brokers may learn that first.
      const beforeEach = async (): Promise<void> => (isDeleted() ? undefined : metadataCaughtUp());
      await deleteRemoteSegments(this.#maintenance, known, { segments, isOver, beforeEach });
      if (!isOver()) await claims.forget(known);
    };
    this.#tasks.add({ partition: known, isOver, run });
  }

  #failed(partition: TieredPartition, error: unknown, delayMs: number): void {
    const { logger, store } = this.#options;
    const { topic, partition: index } = partition;
    const isRemoved = this.#isObsolete(partition);
    if (!isRemoved) this.#countsOf(topic).copyErrors++;
    const problem = messageOf(error);
    this.#lastTaskProblem = problem;
    const state = isRemoved ? `is not removed from ${store.location} yet` : `is not copied to ${store.location}`;
    logger.warn(`${topic}-${index} ${state}; retrying`, { problem, delayMs });
  }
}

function unlessOfStore(error: unknown): void {
  if (!(error instanceof ObjectStoreError)) throw error;
}
