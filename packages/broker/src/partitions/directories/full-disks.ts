/**
 * Partitions whose disk is full. Another in-sync replica takes over at once, as it does when a log directory has
 * failed: this node reports the replica's directory as lost (KIP-858). But the replica stays and can be read, and it
 * may lead again as soon as there is room.
 *
 * Invariants: a replica that is the only candidate for leader stays the leader, and refuses writes; a replica that was
 * reported as lost is not forgotten before the controller has its directory again.
 */
import type { Logger, Timer, World } from "@samsa/env";
import { isOnlineDirectory } from "@samsa/metadata";
import { directoryIdOfReplica, lostDirectoryId, noLeader, type PartitionImage } from "@samsa/metadata/image";
import type { HostedPartition } from "../partition.ts";
import type { HostedPartitions } from "../partitions.ts";
import type { ReplicaDirectory, ReplicaDirectoryReporter } from "./replica-directories.ts";

/** How often the free space is checked. */
const checkIntervalMs = 1000;
/** Without a reserve, there is room again when another segment fits, or when this share of a small volume is free. */
const freeShare = 0.05;

export interface FullDiskFailoverOptions {
  readonly world: World;
  readonly nodeId: number;
  readonly partitions: HostedPartitions;
  readonly replicaDirectories: Pick<ReplicaDirectoryReporter, "assign">;
}

export class FullDiskFailover {
  readonly #options: FullDiskFailoverOptions;
  readonly #logger: Logger;
  /** Partitions whose disks are full, or whose directories the controller takes for lost. */
  readonly #full = new Set<HostedPartition>();
  /** The directory ids to report to the controller at the end of this turn, by partition. */
  #pending = new Map<HostedPartition, string>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: FullDiskFailoverOptions) {
    this.#options = options;
    this.#logger = options.world.logger.child("FullDisks");
  }

  /**
   * A write of the partition `<topic>-<index>` failed for lack of space. If only producers are refused, the replica
   * leaves the in-sync set only if enough others remain: replicas often fill together, and transaction markers still
   * need `min.insync.replicas`.
   */
  foundNoRoom(name: string, isOnlyForProducers = false): void {
    const dash = name.lastIndexOf("-");
    const partition = this.#options.partitions.get(name.slice(0, dash), Number(name.slice(dash + 1)));
    if (partition === undefined || this.#isClosed) return;
    this.#full.add(partition);
    this.#checkLater();
    const image = this.#imageOf(partition);
    if (image === undefined || (isOnlyForProducers && image.isr.length <= partition.minInSyncReplicas)) return;
    if (this.#mayBeReplaced(image)) this.#assign(partition, lostDirectoryId);
  }

  /** Called when another image is visible. */
  metadataChanged(): void {
    for (const partition of this.#full) {
      const image = this.#imageOf(partition);
      // The other replicas have failed meanwhile. With this one as the leader, the partition can at least be read.
      const isNeeded = image?.leader === noLeader && [...image.isr, ...image.elr].includes(this.#options.nodeId);
      if (isNeeded && this.#isLost(image)) this.#assignBack(partition);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #imageOf({ topicId, index }: HostedPartition): PartitionImage | undefined {
    const image = this.#options.partitions.visible.topics.partition(topicId, index);
    return image?.replicas.includes(this.#options.nodeId) === true ? image : undefined;
  }

  #isLost(image: PartitionImage): boolean {
    return directoryIdOfReplica(image, this.#options.nodeId) === lostDirectoryId;
  }

  /** Whether this replica is in sync, and another in-sync replica may become the leader. */
  #mayBeReplaced(image: PartitionImage): boolean {
    const { nodeId, partitions } = this.#options;
    const { cluster } = partitions.visible;
    const mayLead = (id: number): boolean => {
      const broker = id === nodeId ? undefined : cluster.broker(id);
      return broker?.fenced === false && isOnlineDirectory(broker, directoryIdOfReplica(image, id) ?? lostDirectoryId);
    };
    return image.isr.includes(nodeId) && image.isr.some(mayLead);
  }

  #checkLater(): void {
    if (this.#isClosed || this.#full.size === 0) return;
    this.#timer ??= this.#options.world.clock.setTimer(checkIntervalMs, () => void this.#checkSpace(), {
      background: true,
    });
  }

  /** Partitions whose disks have room again may lead again. */
  async #checkSpace(): Promise<void> {
    const { store } = this.#options.partitions;
    for (const directory of store.directories) {
      const here = [...this.#full].filter(({ topic, index }) => store.directoryOf(topic, index) === directory);
      if (here.length === 0) continue;
      const { reserveBytes, isFull } = directory.context.reserve;
      if (isFull) continue;
      const room = reserveBytes > 0 ? Number.POSITIVE_INFINITY : await this.#roomIn(directory.path);
      for (const partition of here) if (room >= partition.log.config.segmentBytes) this.#hasRoom(partition);
    }
    for (const partition of this.#full) if (partition.isRemoved) this.#full.delete(partition);
    this.#timer = undefined;
    this.#checkLater();
  }

  /** The free space in bytes; infinite if enough of the volume is free. */
  async #roomIn(path: string): Promise<number> {
    try {
      const { totalBytes, usableBytes } = await this.#options.world.files.space(path);
      return usableBytes >= totalBytes * freeShare ? Number.POSITIVE_INFINITY : usableBytes;
    } catch (error) {
      this.#logger.warn("The free disk space could not be read", { directory: path, error: String(error) });
      return 0;
    }
  }

  #hasRoom(partition: HostedPartition): void {
    const image = this.#imageOf(partition);
    if (image !== undefined && this.#isLost(image)) this.#assignBack(partition);
    else this.#full.delete(partition);
  }

  #assignBack(partition: HostedPartition): void {
    const directory = this.#options.partitions.store.directoryOf(partition.topic, partition.index);
    if (directory !== undefined) this.#assign(partition, directory.id);
  }

  #assign(partition: HostedPartition, directoryId: string): void {
    if (this.#pending.size === 0) this.#options.world.clock.defer(() => this.#request());
    this.#pending.set(partition, directoryId);
  }

  #request(): void {
    const requested = this.#pending;
    this.#pending = new Map();
    const replicas: ReplicaDirectory[] = [];
    for (const [{ topicId, index, log }, directoryId] of requested) {
      replicas.push({ topicId, index, directoryId });
      const isLost = directoryId === lostDirectoryId;
      const message = isLost
        ? "A disk is full: moving the leadership to another replica"
        : "The disk has space again: this replica can lead";
      this.#logger.info(message, { partition: log.name });
    }
    this.#options.replicaDirectories.assign(replicas).catch((error: unknown) => {
      this.#logger.warn("Full disks could not be reported to the controller", { error: String(error) });
    });
  }
}
