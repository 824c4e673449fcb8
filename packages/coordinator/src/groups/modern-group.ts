/**
 * What groups have in common whose members send heartbeats and whose work the broker assigns (KIP-848): consumer groups
 * and streams groups.
 *
 * There are three epochs. The group epoch increases when members, subscriptions or topics change. The target epoch is
 * the group epoch for which the assignment was computed. The member epoch is the target epoch that the member has
 * reached.
 *
 * Invariants: recorded state is only changed by replaying records; a partition or task has one owner, from when a
 * member gets it until the member confirms its release or is removed.
 */
import { errorCode, type Int64 } from "@samsa/protocol";
import type { CommittedTopic, CoordinatedGroup, MemberIdentity } from "./group.ts";
import type { GroupRecord } from "./group-record.ts";
import { specialMemberEpoch } from "./members/member-epoch.ts";

/** The group epoch before the first assignment. */
export const initialGroupEpoch = 1;
/** The target of a group that is being deleted. */
export const emptyTargetAssignment: { readonly epoch: number; readonly timestampMs: number } = {
  epoch: -1,
  timestampMs: 0,
};
/** The first version of OffsetCommit with a member epoch. */
const lowestCommitVersion = 9;

export interface ModernGroupMember {
  readonly id: string;
  /** Set for static members. */
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly epoch: number;
  readonly previousEpoch: number;
  readonly rebalanceTimeoutMs: number;
}

/** Whether the client details are equal. */
export function hasSameClientDetails(a: ModernGroupMember, b: ModernGroupMember): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs
  );
}

/** Tracks which member has which partition or task. */
interface Owners<Member> {
  claim(member: Member): void;
  release(member: Member): void;
}

export abstract class ModernGroup<Member extends ModernGroupMember> implements CoordinatedGroup {
  abstract readonly type: "consumer" | "streams";
  readonly id: string;
  epoch: number = initialGroupEpoch;
  metadataHash: Int64 = 0;
  target: { readonly epoch: number; readonly timestampMs: number } = { epoch: initialGroupEpoch, timestampMs: 0 };
  /** Not in the log: when this coordinator last computed the target, by the monotonic clock. */
  assignedMs: number = Number.NEGATIVE_INFINITY;
  readonly members: Map<string, Member> = new Map();
  abstract readonly owners: Owners<Member>;

  constructor(id: string) {
    this.id = id;
  }

  abstract get stateName(): string;
  abstract isSubscribedTo(topic: string): boolean;
  abstract deletionRecords(): GroupRecord[];
  /** Whether the member has its whole target assignment of that epoch. */
  protected abstract isReconciled(member: Member, targetEpoch: number): boolean;
  /** Whether the member has had all these partitions since that epoch. */
  protected abstract hasSince(member: Member, topics: readonly CommittedTopic[], epoch: number): boolean;
  /** Returns the member without its partitions or tasks. */
  protected abstract withoutWork(member: Member): Member;

  get protocolType(): string {
    return this.type;
  }

  get memberCount(): number {
    return this.members.size;
  }

  /** The state of a group with members, by its progress towards the newest target assignment. */
  protected get progress(): "Assigning" | "Reconciling" | "Stable" {
    if (this.epoch > this.target.epoch) return "Assigning";
    for (const member of this.members.values()) if (!this.isReconciled(member, this.target.epoch)) return "Reconciling";
    return "Stable";
  }

  checkCommit(claim: MemberIdentity, topics: readonly CommittedTopic[]): number {
    const { memberId, instanceId, epoch, apiVersion, isTransactional } = claim;
    if (epoch < 0 && this.members.size === 0) return errorCode.NONE;
    if (isTransactional && epoch === -1 && memberId === "" && instanceId === null) return errorCode.NONE;
    const member = this.members.get(memberId);
    if (member === undefined) return errorCode.UNKNOWN_MEMBER_ID;
    if (!isTransactional && apiVersion < lowestCommitVersion && this.knowsEpochs(member)) {
      return errorCode.UNSUPPORTED_VERSION;
    }
    const isCurrent = epoch === member.epoch || (epoch < member.epoch && this.hasSince(member, topics, epoch));
    return isCurrent ? errorCode.NONE : this.#staleError(member);
  }

  checkFetch({ memberId, epoch }: MemberIdentity): number {
    if (memberId === "" && epoch < 0) return errorCode.NONE;
    const member = this.members.get(memberId);
    if (member === undefined) return errorCode.UNKNOWN_MEMBER_ID;
    return epoch === member.epoch ? errorCode.NONE : this.#staleError(member);
  }

  /** Whether the member uses member epochs; members with the classic protocol use generations. */
  protected knowsEpochs(_member: Member): boolean {
    return true;
  }

  #staleError(member: Member): number {
    return this.knowsEpochs(member) ? errorCode.STALE_MEMBER_EPOCH : errorCode.ILLEGAL_GENERATION;
  }

  checkOffsetDelete(): number {
    return errorCode.NONE;
  }

  checkDelete(): number {
    return this.members.size === 0 ? errorCode.NONE : errorCode.NON_EMPTY_GROUP;
  }

  retentionStartMs(commitTimestampMs: number): number {
    return commitTimestampMs;
  }

  /** Null deletes the target. */
  protected replayTargetEpoch(
    value: { readonly assignmentEpoch: number; readonly assignmentTimestamp: Int64 } | null,
  ): void {
    this.target =
      value === null
        ? emptyTargetAssignment
        : { epoch: value.assignmentEpoch, timestampMs: Number(value.assignmentTimestamp) };
  }

  /**
   * Replays a tombstone of a member: either of its subscription, which removes the member, or only of its current
   * assignment (`isWork`).
   */
  protected replayWithdrawal(memberId: string, isWork: boolean): void {
    const member = this.members.get(memberId);
    if (member === undefined) return;
    if (!isWork) {
      this.remove(member);
      return;
    }
    const { leaving } = specialMemberEpoch;
    this.put({ ...this.withoutWork(member), epoch: leaving, previousEpoch: leaving });
  }

  /** Adds the member, or replaces the one with its id. */
  protected put(member: Member): void {
    const before = this.members.get(member.id);
    if (before !== undefined) this.owners.release(before);
    this.owners.claim(member);
    this.members.set(member.id, member);
  }

  protected remove(member: Member): void {
    this.owners.release(member);
    this.members.delete(member.id);
  }
}
