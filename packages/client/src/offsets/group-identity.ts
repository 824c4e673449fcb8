/** What a commit names: a member of a group, offsets, and records that were consumed. */
import { formatOptionValue, isObject } from "../check-options.ts";
import { KafkaError } from "../kafka-error.ts";

/**
 * Identifies a member of a group. A transaction sends it with its offsets, so that the group can reject a former
 * member.
 */
export interface GroupIdentity {
  readonly groupId: string;
  readonly memberId: string;
  readonly instanceId: string | null;
  /** The generation of a classic group or the member epoch of a consumer group; -1 outside of groups. */
  readonly generation: number;
}

/** The offset of the next record to read. All records before it are processed. */
export interface OffsetToCommit {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The leader epoch of the last record that was read; -1 when it is unknown. */
  readonly leaderEpoch?: number;
  readonly metadata?: string;
}

/**
 * An offset with the id of its topic. Brokers compare known ids, so that the offset of a deleted topic is not used for
 * a new topic with the same name.
 */
export interface OffsetWithTopicId extends OffsetToCommit {
  readonly topicId?: string | undefined;
}

/** Offsets to commit, with the identity that the member has at that moment. */
export interface GroupOffsetCommit {
  readonly group: GroupIdentity;
  readonly offsets: readonly OffsetWithTopicId[];
  /** True if the membership waits for this commit. */
  readonly isAwaited: boolean;
}

/** Records whose offsets a transaction commits instead of their consumer. */
export interface TransactionalOffsets {
  /** Called for each try. Throws if the consumer no longer has one of the partitions. */
  readonly now: () => GroupOffsetCommit;
  /** Must be called when the outcome of the transaction is known. */
  readonly ended: (isCommitted: boolean) => void;
}

/** The consumer that read a record, for a transaction that commits the record. */
export interface OriginatingConsumer {
  /** The consumer's current identity in its group; undefined outside of groups. */
  readonly group: GroupIdentity | undefined;
  /** Stops the consumer's own commits for the partitions of these records until the transaction has ended. */
  leave(records: readonly CommittableRecord[]): Promise<TransactionalOffsets>;
}

/** The part of a consumed record that a commit needs. */
export interface CommittableRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch: number;
  /** The id of the topic when the record was read. */
  readonly topicId?: string | undefined;
  readonly reader: OriginatingConsumer;
}

/**
 * A record or a list of them. Only what is neither is looked at closely, because applications may commit each record.
 * Throws KafkaError BAD_OPTION.
 */
export function toRecordList(
  caller: string,
  records: CommittableRecord | readonly CommittableRecord[],
): readonly CommittableRecord[] {
  if (Array.isArray(records)) return records;
  if (isObject(records) && "topic" in records) return [records];
  throw new KafkaError(
    "BAD_OPTION",
    `${caller}: records is ${formatOptionValue(records)}; expected a record or a list of records`,
  );
}
