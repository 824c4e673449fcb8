/**
 * A share group: several members consume the same partition at the same time, but different records (KIP-932). The
 * group's coordinator assigns the partitions; the partition's leader tracks which member has which record.
 *
 * The group, target and member epochs work as in groups/modern-group.ts. A member gets its new partitions at once,
 * since no member has to release them first.
 *
 * Invariant: recorded state is only changed by replaying records.
 */
import type { TopicsImage } from "@samsa/metadata/image";
import { errorCode, type Int64 } from "@samsa/protocol";
import { type Assignment, emptyAssignment, isSameSet } from "../groups/assignment.ts";
import type { CoordinatedGroup } from "../groups/group.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";
import { emptyTargetAssignment, initialGroupEpoch } from "../groups/modern-group.ts";
import { groupTombstones, memberTombstones, type ShareGroupRecord } from "./share-group-records.ts";
import {
  assignmentFromRecord,
  newShareMember,
  type ShareMember,
  withCurrentAssignment,
  withMemberMetadata,
} from "./share-member.ts";
import { type StatePartitionMetadata, statePartitionMetadataFromRecord } from "./states/state-topics.ts";

export class ShareGroup implements CoordinatedGroup {
  readonly type = "share";
  readonly protocolType = "share";
  readonly id: string;
  epoch: number = initialGroupEpoch;
  metadataHash: Int64 = 0;
  target: { readonly epoch: number; readonly timestampMs: number } = { epoch: initialGroupEpoch, timestampMs: 0 };
  /** Not in the log: when this coordinator last computed the target, by the monotonic clock. */
  assignedMs: number = Number.NEGATIVE_INFINITY;
  readonly members = new Map<string, ShareMember>();
  readonly targets = new Map<string, Assignment>();
  /** Undefined if nothing was initialized yet, or everything is deleted. */
  states: StatePartitionMetadata | undefined;
  /** Not in the log: the topics for which the hash was last computed. */
  checkedTopics: TopicsImage | undefined;
  #topicNames: ReadonlySet<string> | undefined;
  #hasUnassigned: boolean | undefined;

  constructor(id: string) {
    this.id = id;
  }

  get stateName(): "Empty" | "Stable" {
    return this.members.size === 0 ? "Empty" : "Stable";
  }

  get memberCount(): number {
    return this.members.size;
  }

  /** All topics that members subscribe to. */
  get topicNames(): ReadonlySet<string> {
    this.#topicNames ??= new Set([...this.members.values()].flatMap((member) => [...member.topicNames]));
    return this.#topicNames;
  }

  /** The same, but with the updated member. */
  topicNamesWith(member: ShareMember): ReadonlySet<string> {
    const before = this.members.get(member.id);
    if (before !== undefined && isSameSet(before.topicNames, member.topicNames)) return this.topicNames;
    const others = [...this.members.values()].filter(({ id }) => id !== member.id);
    return new Set([...others, member].flatMap(({ topicNames }) => [...topicNames]));
  }

  /** Whether subscribed partitions have been initialized since the last target assignment. */
  get hasUnassigned(): boolean {
    this.#hasUnassigned ??= this.#findUnassigned();
    return this.#hasUnassigned;
  }

  /** `nowMs`: monotonic clock. */
  replay(record: ShareGroupRecord, nowMs: number): void {
    this.#hasUnassigned = undefined;
    switch (record.type) {
      case "ShareGroupMetadata":
        if (record.value === null) return;
        this.epoch = record.value.epoch;
        this.metadataHash = record.value.metadataHash;
        return;
      case "ShareGroupTargetAssignmentMetadata": {
        const { value } = record;
        this.target =
          value === null
            ? emptyTargetAssignment
            : { epoch: value.assignmentEpoch, timestampMs: Number(value.assignmentTimestamp) };
        return;
      }
      case "ShareGroupTargetAssignmentMember":
        if (record.value === null) this.targets.delete(record.key.memberId);
        else this.targets.set(record.key.memberId, assignmentFromRecord(record.value.topicPartitions));
        return;
      case "ShareGroupStatePartitionMetadata":
        this.states = record.value === null ? undefined : statePartitionMetadataFromRecord(record.value, nowMs);
        return;
      case "ShareGroupMemberMetadata":
      case "ShareGroupCurrentMemberAssignment":
        this.#replayMember(record);
    }
  }

  /** Share groups have no committed offsets. */
  checkCommit(): number {
    return errorCode.GROUP_ID_NOT_FOUND;
  }

  checkFetch(): number {
    return errorCode.NONE;
  }

  checkOffsetDelete(): number {
    return errorCode.GROUP_ID_NOT_FOUND;
  }

  checkDelete(): number {
    return this.members.size === 0 ? errorCode.NONE : errorCode.NON_EMPTY_GROUP;
  }

  isSubscribedTo(topic: string): boolean {
    return this.topicNames.has(topic);
  }

  retentionStartMs(): undefined {
    return undefined;
  }

  deletionRecords(): ShareGroupRecord[] {
    const ofMembers = [...this.members.keys()].flatMap((memberId) => memberTombstones(this.id, memberId));
    return [...ofMembers, ...groupTombstones(this.id)];
  }

  #replayMember(
    record: Extract<ShareGroupRecord, { type: "ShareGroupMemberMetadata" | "ShareGroupCurrentMemberAssignment" }>,
  ): void {
    const { memberId } = record.key;
    const present = this.members.get(memberId);
    this.#topicNames = undefined;
    if (record.value === null) {
      if (present === undefined) return;
      const { leaving } = specialMemberEpoch;
      if (record.type === "ShareGroupMemberMetadata") this.members.delete(memberId);
      else
        this.members.set(memberId, { ...present, epoch: leaving, previousEpoch: leaving, assigned: emptyAssignment });
      return;
    }
    const before = present ?? newShareMember(memberId);
    this.members.set(
      memberId,
      record.type === "ShareGroupMemberMetadata"
        ? withMemberMetadata(before, record.value)
        : withCurrentAssignment(before, record.value),
    );
  }

  #findUnassigned(): boolean {
    for (const [topicId, { name, partitions }] of this.states?.initialized ?? []) {
      if (!this.topicNames.has(name)) continue;
      const assigned = new Set([...this.targets.values()].flatMap((target) => [...(target.get(topicId) ?? [])]));
      if (assigned.size !== partitions.size || [...partitions].some((each) => !assigned.has(each))) return true;
    }
    return false;
  }
}
