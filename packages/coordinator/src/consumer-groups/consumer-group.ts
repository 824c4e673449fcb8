/**
 * A consumer group, whose partitions the broker assigns (KIP-848): the members' subscriptions and their target
 * assignment.
 */
import type { TopicsImage } from "@samsa/metadata/image";
import type { Assignment } from "../groups/assignment.ts";
import { isSameSet } from "../groups/assignment.ts";
import type { AssignedPartitions, CommittedTopic } from "../groups/group.ts";
import { ModernGroup } from "../groups/modern-group.ts";
import { emptyPartitionEpochs } from "../groups/partition-epochs.ts";
import { type ConsumerGroupRecord, groupTombstones } from "./consumer-group-records.ts";
import {
  type ConsumerMember,
  isMemberReconciled,
  newConsumerMember,
  withCurrentAssignment,
  withMemberMetadata,
} from "./members/consumer-member.ts";
import { PartitionOwners } from "./partition-owners.ts";
import { type ResolvedRegex, subscribedTopicsOfMembers } from "./subscribed-topics.ts";

export class ConsumerGroup extends ModernGroup<ConsumerMember> {
  readonly type = "consumer";
  readonly targets = new Map<string, Assignment>();
  /** The resolved topics by regular expression. */
  readonly regexes = new Map<string, ResolvedRegex>();
  /** Instance id → member id. */
  readonly instances = new Map<string, string>();
  readonly owners = new PartitionOwners();
  /** Regular expression → how many members subscribe with it. */
  readonly regexUsers = new Map<string, number>();
  /** Whether the log has a record of an earlier Kafka version that must be deleted. */
  hasPartitionMetadata = false;
  /** Not in the log: the topics for which the hash was last computed. */
  checkedTopics: TopicsImage | undefined;
  /** Not in the log: the topics for which the regular expressions were last resolved. */
  searchedTopics: TopicsImage | undefined;
  /** Not in the log: when this coordinator last resolved the expressions, by the monotonic clock. */
  searchedMs: number = Number.NEGATIVE_INFINITY;
  #subscribed: ReadonlySet<string> | undefined;
  /**
   * The topics of the last member with a changed subscription. Most members have the same subscription, so they share
   * one set, which is compared only once.
   */
  #topicNames: ReadonlySet<string> = new Set();

  get stateName(): "Empty" | "Assigning" | "Reconciling" | "Stable" {
    return this.members.size === 0 ? "Empty" : this.progress;
  }

  memberOfInstance(instanceId: string): ConsumerMember | undefined {
    const memberId = this.instances.get(instanceId);
    return memberId === undefined ? undefined : this.members.get(memberId);
  }

  replay(record: ConsumerGroupRecord): void {
    const { value } = record;
    switch (record.type) {
      case "ConsumerGroupMetadata":
        if (record.value === null) return;
        this.epoch = record.value.epoch;
        this.metadataHash = record.value.metadataHash;
        return;
      case "ConsumerGroupPartitionMetadata":
        this.hasPartitionMetadata = value !== null;
        return;
      case "ConsumerGroupMemberMetadata":
      case "ConsumerGroupCurrentMemberAssignment":
        this.#replayMember(record);
        return;
      case "ConsumerGroupTargetAssignmentMetadata":
        this.replayTargetEpoch(record.value);
        return;
      case "ConsumerGroupTargetAssignmentMember":
        this.#replayTarget(record);
        return;
      case "ConsumerGroupRegularExpression":
        this.#replayRegex(record);
    }
  }

  *assignedPartitions(topics: TopicsImage): Generator<AssignedPartitions> {
    for (const { assigned } of this.members.values())
      for (const [topicId, partitions] of assigned) {
        const topic = topics.topicById(topicId)?.name;
        if (topic !== undefined) yield { topic, partitions: partitions.keys() };
      }
  }

  isSubscribedTo(topic: string): boolean {
    this.#subscribed ??= subscribedTopicsOfMembers(this.members.values(), this.regexes);
    return this.#subscribed.has(topic);
  }

  deletionRecords(): ConsumerGroupRecord[] {
    return groupTombstones(this.id, [...this.members.keys()], [...this.regexes.keys()]);
  }

  #replayMember(
    record: Extract<
      ConsumerGroupRecord,
      { type: "ConsumerGroupMemberMetadata" | "ConsumerGroupCurrentMemberAssignment" }
    >,
  ): void {
    const { memberId } = record.key;
    if (record.value === null) {
      this.replayWithdrawal(memberId, record.type === "ConsumerGroupCurrentMemberAssignment");
      return;
    }
    const before = this.members.get(memberId) ?? newConsumerMember(memberId);
    this.put(
      record.type === "ConsumerGroupMemberMetadata"
        ? withMemberMetadata(before, record.value)
        : withCurrentAssignment(before, record.value),
    );
  }

  protected override withoutWork(member: ConsumerMember): ConsumerMember {
    return { ...member, assigned: emptyPartitionEpochs, revoking: emptyPartitionEpochs };
  }

  protected override remove(member: ConsumerMember): void {
    super.remove(member);
    this.#countRegex(member, -1);
    if (member.instanceId !== null && this.instances.get(member.instanceId) === member.id) {
      this.instances.delete(member.instanceId);
    }
    this.#subscribed = undefined;
  }

  protected override put(fields: ConsumerMember): void {
    if (!isSameSet(fields.topicNames, this.#topicNames)) this.#topicNames = fields.topicNames;
    const member = { ...fields, topicNames: this.#topicNames };
    const before = this.members.get(member.id);
    if (before !== undefined) this.#countRegex(before, -1);
    super.put(member);
    this.#countRegex(member, 1);
    if (member.instanceId !== null) this.instances.set(member.instanceId, member.id);
    this.#subscribed = undefined;
  }

  #countRegex({ topicRegex }: ConsumerMember, more: number): void {
    const users = (this.regexUsers.get(topicRegex) ?? 0) + more;
    if (users === 0) this.regexUsers.delete(topicRegex);
    else if (topicRegex !== "") this.regexUsers.set(topicRegex, users);
  }

  #replayTarget({ key, value }: Extract<ConsumerGroupRecord, { type: "ConsumerGroupTargetAssignmentMember" }>): void {
    if (value === null) this.targets.delete(key.memberId);
    else {
      const topics = value.topicPartitions.map(({ topicId, partitions }) => [topicId, new Set(partitions)] as const);
      this.targets.set(key.memberId, new Map(topics));
    }
  }

  #replayRegex({ key, value }: Extract<ConsumerGroupRecord, { type: "ConsumerGroupRegularExpression" }>): void {
    if (value === null) this.regexes.delete(key.regularExpression);
    else {
      this.regexes.set(key.regularExpression, {
        topicNames: new Set(value.topics),
        version: Number(value.version),
        timestampMs: Number(value.timestamp),
      });
    }
    this.#subscribed = undefined;
  }

  protected override isReconciled(member: ConsumerMember, targetEpoch: number): boolean {
    return isMemberReconciled(member, targetEpoch);
  }

  protected override knowsEpochs({ classic }: ConsumerMember): boolean {
    return classic === null;
  }

  protected override hasSince(
    { assigned, revoking }: ConsumerMember,
    topics: readonly CommittedTopic[],
    epoch: number,
  ): boolean {
    return topics.every(({ topicId, partitions }) =>
      partitions.every(({ partitionIndex }) => {
        const since = assigned.get(topicId)?.get(partitionIndex) ?? revoking.get(topicId)?.get(partitionIndex);
        return since !== undefined && since <= epoch;
      }),
    );
  }
}
