/** Offsets by group, topic and partition. Invariant: there are no empty groups or topics. */
import type { Int64 } from "@samsa/protocol";

export interface CommittedOffset {
  readonly offset: Int64;
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** -1: expires by the broker's retention time. */
  readonly expireTimestampMs: number;
  /** Zero if the record has no topic id. */
  readonly topicId: string;
  /** The offset in the log of the record with this commit. */
  readonly recordOffset: number;
}

export type OffsetsByPartition = ReadonlyMap<number, CommittedOffset>;
export type OffsetsByTopic = ReadonlyMap<string, OffsetsByPartition>;

const none: OffsetsByTopic = new Map();

/** Measured sizes in the heap, without the characters of ids and metadata. */
const groupBytes = 230;
const topicBytes = 200;
const offsetBytes = 150;

export class CommittedOffsetTable {
  readonly #groups = new Map<string, Map<string, Map<number, CommittedOffset>>>();
  #heapBytes = 0;

  /** An estimate. */
  get heapBytes(): number {
    return this.#heapBytes;
  }

  get groupIds(): Iterable<string> {
    return this.#groups.keys();
  }

  ofGroup(groupId: string): OffsetsByTopic {
    return this.#groups.get(groupId) ?? none;
  }

  get(groupId: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.#groups.get(groupId)?.get(topic)?.get(partition);
  }

  set(groupId: string, topic: string, partition: number, committed: CommittedOffset): void {
    const topics = this.#groups.get(groupId) ?? new Map<string, Map<number, CommittedOffset>>();
    const partitions = topics.get(topic) ?? new Map<number, CommittedOffset>();
    if (topics.size === 0) this.#heapBytes += groupBytes + groupId.length;
    if (partitions.size === 0) this.#heapBytes += topicBytes;
    this.#heapBytes += bytesOf(committed) - bytesOf(partitions.get(partition));
    this.#groups.set(groupId, topics.set(topic, partitions.set(partition, committed)));
  }

  delete(groupId: string, topic: string, partition: number): void {
    const topics = this.#groups.get(groupId);
    const partitions = topics?.get(topic);
    if (topics === undefined || partitions === undefined) return;
    this.#heapBytes -= bytesOf(partitions.get(partition));
    partitions.delete(partition);
    if (partitions.size > 0) return;
    topics.delete(topic);
    this.#heapBytes -= topicBytes;
    if (topics.size > 0) return;
    this.#groups.delete(groupId);
    this.#heapBytes -= groupBytes + groupId.length;
  }
}

function bytesOf(committed: CommittedOffset | undefined): number {
  return committed === undefined ? 0 : offsetBytes + committed.metadata.length;
}
