/**
 * Remembers how far each log reached when the broker of another replica was fenced. If the log still reaches that far
 * after a power failure, it has every acknowledged record of that replica, so the election need not wait for the replica
 * (docs/internals/elections.md).
 *
 * Invariants: an offset is only taken from an in-sync log of a partition with a leader, which has lost nothing; the
 * offsets of a partition without a leader do not change; a missing offset only makes an election wait.
 */
import { FileSystemError, type World } from "@samsa/env";
import { CoalescedTask } from "@samsa/log";
import { type MetadataImage, noLeader } from "@samsa/metadata/image";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";

/** Each line has a topic id, a partition index, the id of the departed broker, and an end offset. */
const fileName = ".samsa_departed_replicas";
const linePattern = /^(\S+ \d+ \d+) (\d+)\n/gm;

export interface DepartedReplicasOptions {
  readonly nodeId: number;
  /** The node stops if this directory fails, so an outdated file cannot outlast a failed disk. */
  readonly directory: string;
  readonly partitions: Pick<HostedPartitions, "all">;
  /** -1 until this process has registered. */
  readonly brokerEpoch: () => number;
}

export class DepartedReplicas {
  readonly #world: Pick<World, "files" | "logger">;
  readonly #options: DepartedReplicasOptions;
  readonly #path: string;
  readonly #writer = new CoalescedTask(() => this.#write());
  /** By `keyOf`. */
  #endOffsets = new Map<string, number>();
  #seen: MetadataImage | undefined;
  #written: Promise<void> = Promise.resolve();
  #isClosed = false;

  /** Throws `FileSystemError`. */
  constructor(world: Pick<World, "files" | "logger">, options: DepartedReplicasOptions) {
    this.#world = world;
    this.#options = options;
    this.#path = `${options.directory}/${fileName}`;
    if (world.files.statusNow(this.#path) === undefined) return;
    for (const [, key = "", offset] of world.files.readWholeNow(this.#path).toString().matchAll(linePattern))
      this.#endOffsets.set(key, Number(offset));
  }

  /** Whether a log that ends at `endOffset` has all records that were acknowledged before the replica departed. */
  supersedes(partition: Pick<HostedPartition, "topicId" | "index">, replica: number, endOffset: number): boolean {
    return endOffset >= (this.#endOffsets.get(keyOf(partition, replica)) ?? Number.POSITIVE_INFINITY);
  }

  /** For each visible image. */
  update(image: MetadataImage): void {
    const { cluster, topics } = image;
    const registration = cluster.broker(this.#options.nodeId);
    // Earlier images can show a log as in sync that has lost its tail since.
    if (this.#isClosed || registration?.epoch !== this.#options.brokerEpoch() || registration.fenced) return;
    if (cluster === this.#seen?.cluster && topics === this.#seen.topics) return;
    this.#seen = image;
    const before = this.#endOffsets;
    const hasFenced = cluster.aliveBrokers().length < cluster.brokers.size;
    this.#endOffsets = new Map(hasFenced ? this.#endOffsetsIn(image) : []);
    const isSame = ([key, offset]: [string, number]): boolean => before.get(key) === offset;
    if (before.size !== this.#endOffsets.size || ![...this.#endOffsets].every(isSame))
      this.#written = this.#writer.run();
  }

  *#endOffsetsIn({ cluster, topics }: MetadataImage): Generator<[string, number]> {
    for (const partition of this.#options.partitions.all()) {
      const image = topics.partition(partition.topicId, partition.index);
      if (image === undefined || image.isr.length === image.replicas.length) continue;
      const hasLeader = image.leader !== noLeader;
      if (hasLeader && !image.isr.includes(this.#options.nodeId)) continue;
      // A running replica may copy acknowledged records although it is not in sync.
      for (const replica of image.replicas.filter((id) => cluster.broker(id)?.fenced === true)) {
        const key = keyOf(partition, replica);
        const known = this.#endOffsets.get(key);
        if (hasLeader) yield [key, Math.min(known ?? Number.POSITIVE_INFINITY, partition.log.logEndOffset)];
        else if (known !== undefined) yield [key, known];
      }
    }
  }

  async #write(): Promise<void> {
    const { files, logger } = this.#world;
    try {
      await files.replace(this.#path, Array.from(this.#endOffsets, ([key, offset]) => `${key} ${offset}\n`).join(""));
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      logger.warn(`${this.#path} cannot be written, so an election after a power failure may wait longer`, { error });
      // The old content may name a replica that has returned. Removing a file also works on a full disk.
      await files.remove(this.#path).catch(() => {});
    }
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#written;
  }
}

function keyOf({ topicId, index }: Pick<HostedPartition, "topicId" | "index">, replica: number): string {
  return `${topicId} ${index} ${replica}`;
}
