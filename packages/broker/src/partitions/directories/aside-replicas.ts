/**
 * Replicas that step aside for one reason, where the balancer is on. As for a full disk, their directory is reported as
 * lost (KIP-858): they lose their leadership and leave the in-sync sets, but keep copying.
 *
 * Invariant: a replica stays aside only while `min.insync.replicas` others are in sync.
 */
import { readBalancerSettings } from "@samsa/metadata/balancing";
import { directoryIdOfReplica, lostDirectoryId, type PartitionImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { HostedPartition } from "../partition.ts";
import type { HostedPartitions } from "../partitions.ts";
import type { ReplicaDirectory, ReplicaDirectoryReporter } from "./replica-directories.ts";

/** A single in-sync replica would lose acknowledged records in a power failure, and be offline in a restart. */
const remainingReplicasMin = 2;

export interface AsideReplicasOptions {
  readonly config: { readonly nodeId: number };
  readonly partitions: HostedPartitions;
  readonly replicaDirectories: Pick<ReplicaDirectoryReporter, "assign">;
}

/** A replica that its partition can spare. */
export interface SpareReplica {
  readonly partition: HostedPartition;
  readonly image: PartitionImage;
  readonly directoryPath: string;
  /** It has stepped aside for this reason, and the metadata shows it. */
  readonly isAside: boolean;
}

export class AsideReplicas {
  readonly #options: AsideReplicasOptions;
  /** Replicas that were reported as lost, until the controller has their directories again. */
  readonly #aside = new Set<HostedPartition>();

  constructor(options: AsideReplicasOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#aside.size;
  }

  get isEnabled(): boolean {
    return this.#balancerSettings.isEnabled;
  }

  get #balancerSettings(): ReturnType<typeof readBalancerSettings> {
    const { configurations } = this.#options.partitions.visible;
    return readBalancerSettings(configurations.properties(configResourceType.broker, ""));
  }

  /** The selected replicas step aside, and the others return. Each call repeats what the metadata does not show yet. */
  update(isSelected: (replica: SpareReplica) => boolean): Promise<void> {
    const { partitions, replicaDirectories } = this.#options;
    const { isEnabled, excludedTopics } = this.#balancerSettings;
    const isDue = (replica: SpareReplica): boolean =>
      isEnabled && !excludedTopics.includes(replica.partition.topic) && isSelected(replica);
    for (const partition of this.#aside) if (partition.isRemoved) this.#aside.delete(partition);
    return replicaDirectories.assign([...partitions.all()].flatMap((partition) => this.#changeOf(partition, isDue)));
  }

  #changeOf(partition: HostedPartition, isDue: (replica: SpareReplica) => boolean): ReplicaDirectory[] {
    const { partitions, config } = this.#options;
    const { topic, topicId, index } = partition;
    const image = partitions.visible.topics.partition(topicId, index);
    const directory = partitions.store.directoryOf(topic, index);
    // Failed and full disks are reported elsewhere.
    if (image === undefined || directory?.state !== "online" || directory.context.reserve.isFull) return [];
    const isLost = directoryIdOfReplica(image, config.nodeId) === lostDirectoryId;
    const isAside = isLost && this.#aside.has(partition);
    if (this.#isSpare(partition, image) && isDue({ partition, image, directoryPath: directory.path, isAside })) {
      if (isLost) return [];
      this.#aside.add(partition);
      partition.isSteppingAside = partition.isLeader;
      return [{ topicId, index, directoryId: lostDirectoryId }];
    }
    if (!this.#aside.has(partition)) return [];
    partition.isSteppingAside = false;
    if (!isLost) this.#aside.delete(partition);
    return [{ topicId, index, directoryId: directory.id }];
  }

  /** A move between directories assigns the replica itself, and a reassignment may need it in sync. */
  #isSpare({ topic, index, log }: HostedPartition, { isr, addingReplicas }: PartitionImage): boolean {
    const { partitions, config } = this.#options;
    if (partitions.store.targetOf(topic, index) !== undefined || addingReplicas.includes(config.nodeId)) return false;
    return (
      isr.filter((id) => id !== config.nodeId).length >= Math.max(remainingReplicasMin, log.config.minInSyncReplicas)
    );
  }
}
