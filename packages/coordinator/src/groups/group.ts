/** What every type of group provides for offset requests, lists and deletion. */
import type { TopicsImage } from "@samsa/metadata/image";
import type { GroupRecord } from "./group-record.ts";

/**
 * The member that commits or fetches offsets, as the request identifies it. In a request from outside the group, the
 * member id is empty and the epoch negative.
 */
export interface MemberIdentity {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** The generation in a classic group, the member epoch in others. */
  readonly epoch: number;
  readonly apiVersion: number;
  readonly isTransactional: boolean;
}

/** The partitions of one topic in an offset commit. */
export interface CommittedTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly { readonly partitionIndex: number }[];
}

export interface AssignedPartitions {
  readonly topic: string;
  readonly partitions: Iterable<number>;
}

export interface CoordinatedGroup {
  readonly id: string;
  readonly type: "classic" | "consumer" | "share" | "streams";
  /** The state as Kafka names it: Empty, Stable, PreparingRebalance … */
  readonly stateName: string;
  /** "consumer", "connect" …; empty if there is none. */
  readonly protocolType: string;
  readonly memberCount: number;
  /** Returns the error code if that member cannot commit these offsets, or NONE. */
  checkCommit(member: MemberIdentity, topics: readonly CommittedTopic[]): number;
  /** Returns the error code if that member cannot fetch the committed offsets, or NONE. */
  checkFetch(member: MemberIdentity): number;
  /** Returns the error code if the group's offsets cannot be deleted, or NONE. */
  checkOffsetDelete(): number;
  /** Returns the error code if the group cannot be deleted, or NONE. */
  checkDelete(): number;
  /** The partitions that members read. A share group lacks it, because it commits no offsets. */
  assignedPartitions?(topics: TopicsImage): Iterable<AssignedPartitions>;
  /** Whether members subscribe to the topic, so that its offsets neither expire nor can be deleted. */
  isSubscribedTo(topic: string): boolean;
  /**
   * When the retention of an offset with that commit time begins (wall clock); undefined if it cannot expire at
   * present.
   */
  retentionStartMs(commitTimestampMs: number): number | undefined;
  /** Returns the tombstones of the group. Its offsets are deleted separately. */
  deletionRecords(): GroupRecord[];
}
