/**
 * The partitions that this node hosts, kept in step with the metadata: each image creates, updates and deletes logs.
 *
 * An image becomes `visible` (what request handlers read) only when the logs of its partitions are open. So no client
 * learns of a partition that cannot be used yet. Only opening logs takes time; images are applied in order.
 *
 * Invariants:
 * - When an image is visible, exactly its partitions with this node as a replica are here, except those whose log could
 *   not be opened. For these an error is logged, another in-sync replica takes over, and clients get
 *   KAFKA_STORAGE_ERROR, or INVALID_CONFIG for a topic that cannot be served here.
 * - If another error keeps an image from becoming visible, no later image becomes visible either.
 * - Retention and compaction wait until the image with their settings is visible, because tables set their holds then.
 */

import { type Logger, mapConcurrently } from "@samsa/env";
import type { LogConfig, LogDirectory, LogStore, PartitionLog } from "@samsa/log";
import { isRemoteStorageEnabled } from "@samsa/metadata/configuration";
import {
  directoryIdOfReplica,
  emptyMetadataImage,
  lostDirectoryId,
  type MetadataDelta,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from "@samsa/metadata/image";
import { isBrokerNamed } from "@samsa/metadata/node-brokers";
import { configResourceType, errorCode, zeroUuid } from "@samsa/protocol";
import { isDirectoryAssignmentDeferred } from "./directories/renewed-replicas.ts";
import type { ReplicaDirectory, ReplicaDirectoryReporter } from "./directories/replica-directories.ts";
import { HostedPartition, type PartitionContext } from "./partition.ts";

/**
 * The number of logs that are opened or created concurrently. Enough to keep the disk busy; more would delay other
 * work.
 */
const openedAtOnceMax = 16;
const pendingImageHolder = "pending image";

export interface HostedPartitionsOptions {
  readonly nodeId: number;
  readonly store: LogStore;
  readonly logger: Logger;
  readonly context: PartitionContext;
  /** The configuration of a topic's logs according to the image. */
  readonly logConfigFor: (topic: string, image: MetadataImage) => LogConfig;
  readonly replicaDirectories: ReplicaDirectoryReporter;
  /** Called after each change of `visible`. */
  readonly onVisible: (image: MetadataImage) => void;
  /** Called when an image cannot become visible after `onMetadataUpdate` has returned: the node must stop. */
  readonly failed: (error: unknown) => void;
}

export class HostedPartitions {
  readonly name = "partitions";
  readonly #options: HostedPartitionsOptions;
  /**
   * The partitions of each topic by index, with holes for those on other nodes. An array and not a Map, so that
   * neighbours are adjacent in memory.
   */
  readonly #byTopic = new Map<string, HostedPartition[]>();
  readonly #byTopicId = new Map<string, HostedPartition[]>();
  /** The partitions whose logs could not be opened, by `<topic>-<index>`. */
  readonly #offline = new Map<string, OfflineReplica>();
  /** Replicas in a new directory that is not reported to the controller yet. */
  readonly #renewed = new Set<HostedPartition>();
  /** Names of topics whose refusal was logged. */
  readonly #refused = new Set<string>();
  /** Names of topics whose partitions are removed while the image that has them is still visible. */
  readonly #deleted = new Set<string>();
  /** The logs with settings from the image that is not visible yet. */
  readonly #held = new Set<PartitionLog>();
  #image: MetadataImage = emptyMetadataImage;
  #queue: { delta: MetadataDelta; image: MetadataImage }[] = [];
  #isOpening = false;
  #imagesHandedOver = 0;
  #imagesVisible = 0;
  /** In order of arrival, which is that of the images they wait for. */
  readonly #waiting: Waiting[] = [];
  #failure: { readonly error: unknown } | undefined;

  constructor(options: HostedPartitionsOptions) {
    this.#options = options;
  }

  /** The newest image whose partitions are all open. */
  get visible(): MetadataImage {
    return this.#image;
  }

  get(topic: string, index: number): HostedPartition | undefined {
    return this.#byTopic.get(topic)?.[index];
  }

  getById(topicId: string, index: number): HostedPartition | undefined {
    return this.#byTopicId.get(topicId)?.[index];
  }

  /** Whether the partition should be here but its log could not be opened. */
  isOffline(topic: string, index: number): boolean {
    return this.#offline.has(`${topic}-${index}`);
  }

  /** The error code for clients of an offline partition. */
  offlineError(topic: string, index: number): number | undefined {
    return this.#offline.get(`${topic}-${index}`)?.error;
  }

  /** The number of partitions that should be here but could not be opened. */
  get offlineCount(): number {
    return this.#offline.size;
  }

  /** Whether the partitions of the topic are removed, although the visible image still has it. */
  isDeleted(topic: string): boolean {
    return this.#deleted.has(topic);
  }

  /** The partitions of the topic on this node. */
  ofTopic(topic: string): readonly HostedPartition[] {
    return withoutHoles(this.#byTopic.get(topic));
  }

  *all(): IterableIterator<HostedPartition> {
    for (const partitions of this.#byTopicId.values()) yield* withoutHoles(partitions);
  }

  get store(): LogStore {
    return this.#options.store;
  }

  /**
   * Sets aside the logs that belong to no topic of the image. Nothing of them is deleted, so that an operator can
   * inspect them.
   */
  async setStrayLogsAside(): Promise<void> {
    for (const log of this.#options.store.partitions) {
      const isOffline = this.isOffline(log.topic, log.partition);
      if (!isOffline && this.get(log.topic, log.partition)?.log !== log) await this.#setAside(log);
    }
    for (const future of this.#options.store.futures) {
      const { topic, partition } = future;
      if (!this.isOffline(topic, partition) && this.get(topic, partition) === undefined) await this.#setAside(future);
    }
  }

  /**
   * Returns false if the partition is not here; it will be created in `target` then. Rejects with `FileSystemError` or
   * `LogDirectoryError`.
   */
  move(topic: string, index: number, target: LogDirectory): Promise<boolean> {
    return this.#options.store.move(topic, index, target, this.#assigner(topic, index));
  }

  /** Resumes the moves between log directories that the last stop interrupted. */
  async resumeMoves(): Promise<void> {
    const { store, logger } = this.#options;
    for (const { topic, partition } of store.futures) {
      if (this.get(topic, partition) === undefined) continue;
      try {
        await store.resumeMove(topic, partition, this.#assigner(topic, partition));
      } catch (error) {
        logger.error(`The move of ${topic}-${partition} to another log directory cannot be resumed`, { error });
      }
    }
  }

  /** Reports the new directory of a moving replica to the controller. */
  #assigner(topic: string, index: number): (directoryId: string) => Promise<boolean> {
    return async (directoryId) => {
      const partition = this.get(topic, index);
      if (partition === undefined) return false;
      return this.#options.replicaDirectories.agrees({ topicId: partition.topicId, index, directoryId });
    };
  }

  async #setAside({ topic, partition, topicId }: PartitionLog): Promise<void> {
    const { store, logger } = this.#options;
    try {
      const directory = await store.setAside(topic, partition);
      const isElsewhere = this.#image.topics.partition(topicId, partition) !== undefined;
      const reason = isElsewhere ? "is no longer assigned to this node" : "does not belong to a topic of this cluster";
      logger.warn(`${topic}-${partition} ${reason}; its directory is renamed and kept`, { topicId, directory });
    } catch (error) {
      logger.error(`The stray log of ${topic}-${partition} cannot be renamed`, { error });
    }
  }

  /** Reports every replica to the controller whose directory is not the one in the metadata. */
  async reportDirectories(): Promise<void> {
    const misplaced: ReplicaDirectory[] = [];
    for (const partition of this.all()) {
      const assignment = this.#misplaced(partition, this.#image);
      if (assignment !== undefined) misplaced.push(assignment);
    }
    for (const replica of this.#offline.values()) {
      const image = this.#image.topics.partition(replica.topicId, replica.index);
      if (image !== undefined) misplaced.push(...this.#lost(replica, image));
    }
    await this.#options.replicaDirectories.assign(misplaced);
  }

  /** Reports the replica as lost, so that another one takes over. A replica without others in sync is not reported. */
  #lost({ topicId, index }: OfflineReplica, { isr }: PartitionImage): ReplicaDirectory[] {
    const hasOthers = isr.some((id) => id !== this.#options.nodeId);
    return hasOthers ? [{ topicId, index, directoryId: lostDirectoryId }] : [];
  }

  /** Throws the error that keeps this image, or one before it, from becoming visible. */
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#imagesHandedOver++;
    this.#queue.push({ delta, image });
    if (!this.#isOpening) this.#applyQueue();
  }

  /**
   * Resolves when every image received so far is visible, whatever arrives after them. Rejects with the error that
   * keeps one of them from it.
   */
  settled(): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure.error);
    const imagesVisible = this.#imagesHandedOver;
    if (imagesVisible === this.#imagesVisible) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ imagesVisible, resolve, reject });
    });
  }

  /** Throws if an image cannot become visible. */
  #applyQueue(): void {
    try {
      for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
        const startup = this.#apply(next.delta, next.image);
        if (startup !== undefined) {
          this.#isOpening = true;
          this.#continueAfter(startup, next.image);
          return;
        }
        this.#makeVisible(next.image);
      }
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  #continueAfter(startup: Promise<void>, image: MetadataImage): void {
    startup
      .then(() => {
        this.#isOpening = false;
        this.#makeVisible(image);
        this.#applyQueue();
      })
      .catch((error: unknown) => {
        this.#fail(error);
        this.#options.failed(error);
      });
  }

  #makeVisible(image: MetadataImage): void {
    this.#image = image;
    this.#deleted.clear();
    this.#options.onVisible(image);
    for (const log of this.#held) log.holdRetention(pendingImageHolder, undefined);
    this.#held.clear();
    this.#imagesVisible++;
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      if (first.imagesVisible > this.#imagesVisible) return;
      this.#waiting.shift();
      first.resolve();
    }
  }

  #holdUntilVisible(log: PartitionLog): void {
    log.holdRetention(pendingImageHolder, 0);
    this.#held.add(log);
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#queue = [];
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }

  /** Returns undefined if everything was done synchronously. */
  #apply(delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined {
    if (this.#renewed.size > 0) this.#reportRenewed(image);
    if (delta.configurations !== undefined) this.#updateConfigs(delta, image);
    if (delta.topics === undefined) return undefined;
    const changes: Changes = { removed: [], pending: [] };
    for (const topic of delta.topics.deletedTopics.values()) changes.removed.push(...this.#removeTopic(topic));
    const missing = this.#updateTopics(delta, image, changes);
    if (changes.removed.length + changes.pending.length + missing.length === 0) return undefined;
    return this.#openMissing(changes, missing, image);
  }

  async #openMissing(
    { removed, pending }: Changes,
    missing: readonly MissingPartition[],
    image: MetadataImage,
  ): Promise<void> {
    await Promise.all([this.#deleteLogs(removed), ...pending]);
    const misplaced: ReplicaDirectory[] = [];
    await mapConcurrently(missing, openedAtOnceMax, async (partition) => {
      const assignment = await this.#open(partition, image);
      if (assignment !== undefined) misplaced.push(assignment);
    });
    await this.#options.replicaDirectories.assign(misplaced);
  }

  /** Returns the replica's directory if it must be reported because the metadata has another one. */
  #misplaced(partition: HostedPartition, image: MetadataImage): ReplicaDirectory | undefined {
    const { nodeId, store } = this.#options;
    const { topic, topicId, index } = partition;
    const known = image.topics.partition(topicId, index);
    const directoryId = store.directoryOf(topic, index)?.id;
    if (known === undefined || directoryId === undefined || directoryId === directoryIdOfReplica(known, nodeId))
      return undefined;
    if (!isDirectoryAssignmentDeferred(partition, image, { nodeId, directoryId }))
      return { topicId, index, directoryId };
    this.#renewed.add(partition);
    return undefined;
  }

  #reportRenewed(image: MetadataImage): void {
    if (!this.#options.replicaDirectories.isRegistered) return;
    const partitions = [...this.#renewed].filter(({ isRemoved }) => !isRemoved);
    this.#renewed.clear();
    const assignments = partitions.map((partition) => this.#misplaced(partition, image));
    void this.#options.replicaDirectories.assign(assignments.filter((assignment) => assignment !== undefined));
  }

  /**
   * Updates the partitions that are here, and removes those that moved to other nodes, with their pending work in
   * `changes`. Returns those that must be opened.
   */
  #updateTopics(delta: MetadataDelta, image: MetadataImage, changes: Changes): MissingPartition[] {
    const missing: MissingPartition[] = [];
    for (const [topicId, topicDelta] of delta.topics?.changedTopics ?? []) {
      const topic = image.topics.topicById(topicId);
      if (topic === undefined) continue;
      for (const [index, partition] of topicDelta.partitionChanges) {
        const here = this.getById(topicId, index);
        const isOurs = partition.replicas.includes(this.#options.nodeId);
        if (here === undefined && isOurs) missing.push({ topic, index, partition });
        else if (isOurs) {
          const change = here?.update(partition);
          if (change !== undefined) changes.pending.push(change);
        } else {
          const left = this.#leave(topic, index);
          if (left !== undefined) changes.removed.push(left);
        }
      }
    }
    return missing;
  }

  /** Returns the replica's directory if the metadata has another one. */
  async #open(
    { topic, index, partition }: MissingPartition,
    image: MetadataImage,
  ): Promise<ReplicaDirectory | undefined> {
    const { store, logger, nodeId, context, logConfigFor } = this.#options;
    const hasRemoteStorage = context.remoteRecords !== undefined;
    if (
      !hasRemoteStorage &&
      isRemoteStorageEnabled(image.configurations.properties(configResourceType.topic, topic.name))
    ) {
      this.#refuseTiered(topic.name);
      return this.#goOffline({ topic, index, partition }, errorCode.INVALID_CONFIG);
    }
    try {
      const config = logConfigFor(topic.name, image);
      const directoryId = directoryIdOfReplica(partition, nodeId);
      const known = store.directories.some((directory) => directory.id === directoryId);
      let present = store.get(topic.name, index);
      // If the metadata has the replica in another directory, a log without a topic id is left over from an interrupted
      // creation.
      const isLeftover = known && store.directoryOf(topic.name, index)?.id !== directoryId;
      if (present?.topicId === zeroUuid && !isLeftover) await present.assignTopicId(topic.id);
      if (present !== undefined && present.topicId !== topic.id) {
        await this.#setAside(present);
        present = undefined;
      }
      if (present === undefined && directoryId !== undefined) {
        present = await store.promoteFuture(topic.name, index, { topicId: topic.id, directoryId });
      }
      if (present === undefined && !known) this.#refuseSecondLog(`${topic.name}-${index}`);
      const log =
        present ??
        (await store.create({
          topic: topic.name,
          topicId: topic.id,
          partition: index,
          config,
          ...(known && directoryId !== undefined ? { directoryId } : {}),
        }));
      this.#holdUntilVisible(log);
      log.updateConfig(config);
      const opened = new HostedPartition({ log, context, image: partition });
      this.#offline.delete(`${topic.name}-${index}`);
      this.#add(opened);
      return this.#misplaced(opened, image);
    } catch (error) {
      logger.error(`Partition ${topic.name}-${index} cannot be opened`, { error });
      return this.#goOffline({ topic, index, partition }, errorCode.KAFKA_STORAGE_ERROR);
    }
  }

  #goOffline({ topic, index, partition }: MissingPartition, error: number): ReplicaDirectory | undefined {
    const replica = { topicId: topic.id, index, error };
    this.#offline.set(`${topic.name}-${index}`, replica);
    return this.#lost(replica, partition)[0];
  }

  #refuseTiered(topic: string): void {
    if (this.#refused.has(topic)) return;
    this.#refused.add(topic);
    this.#options.logger.error(
      `Topic ${topic} is unavailable and its files are left unchanged: it has remote.storage.enable=true, but this broker has no remote storage (remote.log.storage.system.enable)`,
    );
  }

  /** If the metadata does not record where an older partition is, its log may be in a directory that failed. */
  #refuseSecondLog(name: string): void {
    const { store, replicaDirectories } = this.#options;
    const isNew = replicaDirectories.isRegistered && !this.#offline.has(name);
    if (isNew || store.directories.every(({ state }) => state === "online")) return;
    throw new Error("the partition's log may be in an offline log directory");
  }

  #add(partition: HostedPartition): void {
    insert(this.#byTopic, partition.topic, partition);
    insert(this.#byTopicId, partition.topicId, partition);
  }

  /** The replica moved to another node. */
  #leave(topic: TopicImage, index: number): HostedPartition | undefined {
    this.#offline.delete(`${topic.name}-${index}`);
    const partition = this.getById(topic.id, index);
    if (partition === undefined) return undefined;
    partition.remove(errorCode.NOT_LEADER_OR_FOLLOWER);
    delete this.#byTopicId.get(topic.id)?.[index];
    if (this.get(topic.name, index) === partition) delete this.#byTopic.get(topic.name)?.[index];
    if (this.ofTopic(topic.name).length === 0) this.#options.context.traffic.forget(topic.name);
    return partition;
  }

  /** Returns the topic's partitions that were here, whose logs must still be deleted. */
  #removeTopic(topic: TopicImage): readonly HostedPartition[] {
    const removed = withoutHoles(this.#byTopicId.get(topic.id));
    for (const partition of removed) partition.remove(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    this.#byTopicId.delete(topic.id);
    this.#deleted.add(topic.name);
    for (const index of topic.partitions.keys()) this.#offline.delete(`${topic.name}-${index}`);
    if (withoutHoles(this.#byTopic.get(topic.name))[0]?.topicId === topic.id) {
      this.#byTopic.delete(topic.name);
      this.#options.context.traffic.forget(topic.name);
    }
    return removed;
  }

  #deleteLogs(removed: readonly HostedPartition[]): Promise<void> {
    const { store, logger } = this.#options;
    const names = removed.map(({ topic, index: partition }) => ({ topic, partition }));
    return store.delete(names, ({ topic, partition }, error) =>
      logger.error(`The log of ${topic}-${partition}, which is no longer assigned to this node, cannot be deleted`, {
        error,
      }),
    );
  }

  #updateConfigs(delta: MetadataDelta, image: MetadataImage): void {
    const { logConfigFor, nodeId } = this.#options;
    const changed = new Set<string>();
    let isForAll = false;
    for (const { resourceType: type, resourceName } of delta.configurations?.changes() ?? []) {
      if (type === configResourceType.topic) changed.add(resourceName);
      if (type === configResourceType.broker)
        isForAll ||= resourceName === "" || isBrokerNamed(nodeId, [Number(resourceName)]);
    }
    for (const topic of isForAll ? this.#byTopic.keys() : changed) {
      const config = logConfigFor(topic, image);
      for (const partition of this.ofTopic(topic)) {
        this.#holdUntilVisible(partition.log);
        partition.updateConfig(config);
      }
    }
  }
}

interface OfflineReplica {
  readonly topicId: string;
  readonly index: number;
  /** The error code for clients. */
  readonly error: number;
}

interface Waiting {
  /** The number of images that must be visible by then. */
  readonly imagesVisible: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** The changes that one image makes to the partitions here. */
interface Changes {
  /** No longer visible; their logs must be deleted. */
  readonly removed: HostedPartition[];
  readonly pending: Promise<void>[];
}

interface MissingPartition {
  readonly topic: TopicImage;
  readonly index: number;
  readonly partition: PartitionImage;
}

function insert(index: Map<string, HostedPartition[]>, key: string, partition: HostedPartition): void {
  const partitions = index.get(key) ?? [];
  partitions[partition.index] = partition;
  index.set(key, partitions);
}

function withoutHoles(partitions: readonly HostedPartition[] = []): HostedPartition[] {
  return partitions.filter(() => true);
}
