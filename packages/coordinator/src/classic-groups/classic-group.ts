/**
 * A classic group: its members join, and the leader assigns partitions. Also a group that only stores offsets, which
 * has no protocol type.
 *
 * Invariants: each record holds a whole generation, and replaying it replaces all recorded state; a rebalance in
 * progress, including its new generation, is only in memory and is lost with the leadership, which leaves the last
 * recorded generation.
 */
import { errorCode } from "@samsa/protocol";
import type { GroupMetadataValue } from "@samsa/protocol/messages/group-metadata-value";
import type { JoinGroupRequestProtocol } from "@samsa/protocol/messages/join-group-request";
import type { AssignedPartitions, CoordinatedGroup, MemberIdentity } from "../groups/group.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { type ClassicMember, memberProtocolMetadata, newClassicMember } from "./classic-member.ts";
import { parseAssignedPartitions, parseSubscribedTopics } from "./subscribed-topics.ts";

export type ClassicGroupStateName = "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable";

const consumerProtocolType = "consumer";

export class ClassicGroup implements CoordinatedGroup {
  readonly type = "classic";
  readonly id: string;
  stateName: ClassicGroupStateName = "Empty";
  protocolType = "";
  generation = 0;
  /** The protocol selected for this generation. */
  protocol: string | null = null;
  leader: string | null = null;
  /** Wall clock; undefined if unknown. */
  stateSinceMs: number | undefined;
  members = new Map<string, ClassicMember>();
  /** Undefined if unknown. */
  subscribedTopics: ReadonlySet<string> | undefined;
  /** Members that were given an id but have not joined with it yet. */
  readonly pendingJoins = new Set<string>();
  /** Members that joined this generation but have not sent SyncGroup yet. */
  readonly pendingSyncs = new Set<string>();
  /** The group was empty, so its first members wait for more to join. */
  isInitialRebalance = false;
  /** Whether a member has joined since the initial rebalance was last delayed. */
  hasNewMember = false;

  constructor(id: string) {
    this.id = id;
  }

  get memberCount(): number {
    return this.members.size;
  }

  /** The longest rebalance timeout of all members. */
  get rebalanceTimeoutMs(): number {
    return Math.max(0, ...Array.from(this.members.values(), (member) => member.rebalanceTimeoutMs));
  }

  get haveAllJoined(): boolean {
    if (this.pendingJoins.size > 0) return false;
    return [...this.members.values()].every((member) => member.joined !== undefined);
  }

  replay(value: GroupMetadataValue): void {
    const before = this.members;
    this.protocolType = value.protocolType;
    this.generation = value.generation;
    this.protocol = value.protocol;
    this.leader = value.leader;
    this.members = new Map(
      value.members.map((recorded) => {
        const member = before.get(recorded.memberId) ?? newClassicMember(recorded, value.protocol);
        member.assignment = recorded.assignment;
        return [recorded.memberId, member];
      }),
    );
    this.enter(this.members.size === 0 ? "Empty" : "Stable", Number(value.currentStateTimestamp));
    this.findSubscribedTopics();
  }

  /** The current generation as a record. */
  recorded(assignmentOf = (member: ClassicMember): Buffer => member.assignment): GroupRecord {
    const members = Array.from(this.members.values(), (member) => ({
      memberId: member.id,
      groupInstanceId: member.instanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: memberProtocolMetadata(member, this.protocol),
      assignment: assignmentOf(member),
    }));
    const { id, protocolType, generation, protocol, leader, stateSinceMs } = this;
    const value = { protocolType, generation, protocol, leader, currentStateTimestamp: stateSinceMs ?? -1, members };
    return { type: "GroupMetadata", key: { group: id }, value };
  }

  enter(stateName: ClassicGroupStateName, nowMs: number): void {
    this.stateName = stateName;
    this.stateSinceMs = nowMs === -1 ? undefined : nowMs;
  }

  findSubscribedTopics(): void {
    const members = [...this.members.values()];
    this.subscribedTopics =
      this.protocolType === consumerProtocolType
        ? parseSubscribedTopics(members.map((member) => memberProtocolMetadata(member, this.protocol)))
        : undefined;
  }

  add(member: ClassicMember, protocolType: string): void {
    if (this.members.size === 0) this.protocolType = protocolType;
    this.leader ??= member.id;
    this.members.set(member.id, member);
    this.pendingJoins.delete(member.id);
  }

  remove(memberId: string): void {
    this.members.delete(memberId);
    this.pendingJoins.delete(memberId);
    this.pendingSyncs.delete(memberId);
    if (this.leader === memberId) this.leader = this.members.keys().next().value ?? null;
  }

  /** Whether a member with those protocols is compatible with the current members. */
  supports(protocolType: string, protocols: readonly JoinGroupRequestProtocol[]): boolean {
    if (this.stateName === "Empty") return protocolType !== "" && protocols.length > 0;
    const common = this.#commonProtocols();
    return protocolType === this.protocolType && protocols.some(({ name }) => common === undefined || common.has(name));
  }

  /** Selects a protocol by vote: each member votes for the first of its protocols that all members support. */
  selectProtocol(): string | null {
    const common = this.#commonProtocols();
    const votes = new Map<string, number>();
    for (const { protocols } of this.members.values()) {
      const vote = protocols.find(({ name }) => common?.has(name))?.name;
      if (vote !== undefined) votes.set(vote, (votes.get(vote) ?? 0) + 1);
    }
    const most = Math.max(...votes.values());
    return [...votes].find(([, count]) => count === most)?.[0] ?? null;
  }

  memberOfInstance(instanceId: string | null): ClassicMember | undefined {
    if (instanceId === null) return undefined;
    return [...this.members.values()].find((member) => member.instanceId === instanceId);
  }

  /** Returns the error code for a request from that member, or NONE. */
  checkMember(memberId: string, instanceId: string | null): number {
    if (instanceId !== null) {
      const present = this.memberOfInstance(instanceId);
      if (present === undefined) return errorCode.UNKNOWN_MEMBER_ID;
      if (present.id !== memberId) return errorCode.FENCED_INSTANCE_ID;
    }
    return this.members.has(memberId) ? errorCode.NONE : errorCode.UNKNOWN_MEMBER_ID;
  }

  checkCommit({ memberId, instanceId, epoch, isTransactional }: MemberIdentity): number {
    if (epoch < 0 && this.stateName === "Empty") return errorCode.NONE;
    if (epoch >= 0 || memberId !== "" || instanceId !== null) {
      const error = this.checkMember(memberId, instanceId);
      if (error !== errorCode.NONE) return error;
      if (epoch !== this.generation) return errorCode.ILLEGAL_GENERATION;
    } else if (!isTransactional) {
      // A commit from outside the group would overwrite the offsets of its members.
      return errorCode.UNKNOWN_MEMBER_ID;
    }
    // Members fetch the offsets for the next generation now, so later commits are refused. A transactional commit may
    // belong to a transaction from before the rebalance.
    const isTooLate = !isTransactional && this.stateName === "CompletingRebalance";
    return isTooLate ? errorCode.REBALANCE_IN_PROGRESS : errorCode.NONE;
  }

  checkFetch(): number {
    return errorCode.NONE;
  }

  checkOffsetDelete(): number {
    const isRefused = this.stateName !== "Empty" && this.protocolType !== consumerProtocolType;
    return isRefused ? errorCode.NON_EMPTY_GROUP : errorCode.NONE;
  }

  checkDelete(): number {
    return this.stateName === "Empty" ? errorCode.NONE : errorCode.NON_EMPTY_GROUP;
  }

  *assignedPartitions(): Generator<AssignedPartitions> {
    if (this.protocolType !== consumerProtocolType) return;
    for (const { assignment } of this.members.values()) yield* parseAssignedPartitions(assignment);
  }

  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics?.has(topic) ?? this.protocolType === consumerProtocolType;
  }

  retentionStartMs(commitTimestampMs: number): number | undefined {
    if (this.protocolType === "") return commitTimestampMs;
    if (this.stateName === "Empty") return this.stateSinceMs ?? commitTimestampMs;
    const isKnown = this.stateName === "Stable" && this.subscribedTopics !== undefined;
    return isKnown ? commitTimestampMs : undefined;
  }

  deletionRecords(): GroupRecord[] {
    return [{ type: "GroupMetadata", key: { group: this.id }, value: null }];
  }

  /** The protocols that all members support; undefined if there are no members. */
  #commonProtocols(): ReadonlySet<string> | undefined {
    let common: Set<string> | undefined;
    for (const { protocols } of this.members.values()) {
      const names = protocols.map(({ name }) => name);
      common = new Set(common === undefined ? names : names.filter((name) => common?.has(name)));
    }
    return common;
  }
}
