/**
 * A member of a classic group. It joins, and assigns the partitions for all members when it is the leader.
 *
 * When all offered assignors are cooperative, the member gives up only the partitions that move. Otherwise it gives up
 * all of them before each rebalance.
 *
 * Invariants: only one request of the membership is under way at a time; a partition that was `assigned` is `revoked`
 * or `lost` before another member gets it.
 */
import { errorCode } from "@samsa/protocol";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { type JoinGroupResponse, joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import { coordinatorErrorCodes } from "../../../cluster/coordinator-errors.ts";
import { Deadline } from "../../../cluster/deadline.ts";
import type { ApiDefinition, RequestBuilder } from "../../../connections/api.ts";
import type { ConnectionPurpose } from "../../../connections/connections.ts";
import { KafkaError } from "../../../kafka-error.ts";
import type { GroupIdentity } from "../../../offsets/group-identity.ts";
import { isRetriableGroupError, isRetriablePartitionError } from "../../../offsets/retriable-errors.ts";
import type { TopicPartition } from "../../../offsets/topic-partition.ts";
import type { ConsumerSettings } from "../../consumer-options.ts";
import { InterruptibleHeartbeatWait } from "../heartbeat-delay.ts";
import { IdleMemberLog, type IdleMemberLogOptions } from "../idle-member-log.ts";
import type { AssignmentListener, Membership } from "../membership.ts";
import type { SubscribedTopics } from "../subscribed-topics.ts";
import type { Assignor } from "./assignors/assignor.ts";
import { type CustomAssignor, encodeCustomSubscription, runCustomAssignor } from "./assignors/custom-assignor.ts";
import {
  decodeAssignment,
  decodeMemberSubscription,
  decodeSubscribedTopics,
  encodeAssignment,
  encodeSubscription,
} from "./consumer-protocol.ts";
import { hasAssignedAll } from "./stored-assignment.ts";

const joinApi = { request: joinGroupRequest, response: joinGroupResponse };
const syncApi = { request: syncGroupRequest, response: syncGroupResponse };
const heartbeatApi = { request: heartbeatRequest, response: heartbeatResponse };
const leaveApi = { request: leaveGroupRequest, response: leaveGroupResponse };
const consumerProtocol = "consumer";
const unknownMemberId = "";
const noGeneration = -1;
const heartbeatsPerSession = 3;
const heartbeatMsMax = 3000;
const retryMs = 100;
const leaveMsMax = 5000;
/** The broker responds within the rebalance timeout; this is added for the network. */
const responseMsMax = 10_000;
/**
 * The versions from which on these requests have an instance id. From version 3 on, a LeaveGroup request can name
 * several members.
 */
const instanceVersions = { join: 5, sync: 3, heartbeat: 3, leave: 3 } as const;

export interface ClassicMembershipOptions extends IdleMemberLogOptions {
  readonly settings: ConsumerSettings;
  readonly groupId: string;
  readonly topics: SubscribedTopics;
  readonly assignors: readonly (Assignor | { readonly name: string; readonly custom: CustomAssignor })[];
}

export class ClassicMembership implements Membership {
  readonly #options: ClassicMembershipOptions;
  readonly #isCooperative: boolean;
  #memberId = unknownMemberId;
  #generation = noGeneration;
  #owned: readonly TopicPartition[] = [];
  #subscribed: readonly string[] = [];
  /**
   * The topics of all members with the numbers of partitions in the leader's assignment; undefined for topics that do
   * not exist.
   */
  #assignedBy: ReadonlyMap<string, number | undefined> = new Map();
  #isLeader = false;
  #hasSynced = false;
  /** The value of `topics.changes` at the last join. */
  #joinedChanges = 0;
  /** Aborts the requests to the group when the member leaves. */
  #leaving = new AbortController();
  #isOver = false;
  #running: Promise<void> = Promise.resolve();
  readonly #pause: InterruptibleHeartbeatWait;
  readonly #idleLog: IdleMemberLog;
  #owner: AssignmentListener | undefined;

  constructor(options: ClassicMembershipOptions) {
    this.#options = options;
    this.#pause = new InterruptibleHeartbeatWait(options.cluster.world.clock);
    this.#idleLog = new IdleMemberLog(options);
    this.#isCooperative = options.assignors.every((each) => "isCooperative" in each && each.isCooperative);
  }

  get identity(): GroupIdentity {
    const { groupId, settings } = this.#options;
    const instanceId = settings.instanceId ?? null;
    return { groupId, memberId: this.#memberId, instanceId, generation: this.#generation };
  }

  get #isLeaving(): boolean {
    return this.#leaving.signal.aborted;
  }

  start(owner: AssignmentListener): void {
    this.#owner = owner;
    this.#running = this.#running.then(() => this.#begin(owner));
  }

  expedite(): void {
    this.#pause.end();
  }

  abandon(): void {
    this.#leaving.abort();
    this.#idleLog.update("left", this);
    this.#pause.end();
    if (this.#owner !== undefined) this.#lose(this.#owner);
    const { clock } = this.#options.cluster.world;
    this.#running = this.#running.then(() => this.#sendLeave(new Deadline(clock, leaveMsMax)));
  }

  async leave(deadline: Deadline): Promise<void> {
    this.#isOver = true;
    this.#leaving.abort();
    this.#idleLog.update("left", this);
    this.#pause.end();
    await deadline.wait(this.#running);
    await deadline.wait(this.#revoke(this.#owned));
    await this.#sendLeave(deadline);
  }

  /** Never rejects. */
  async #begin(owner: AssignmentListener): Promise<void> {
    if (this.#isOver) return;
    this.#leaving = new AbortController();
    try {
      await this.#run(owner);
    } catch (error) {
      this.abandon();
      owner.failed(error);
    }
  }

  #lose(owner: AssignmentListener): void {
    const lost = this.#owned;
    this.#owned = [];
    if (lost.length > 0) owner.lost(lost);
  }

  /** Never rejects. A static member sends no leave request, so the group keeps its partitions for it. */
  async #sendLeave(deadline: Deadline): Promise<void> {
    if (this.#memberId !== unknownMemberId && this.#options.settings.instanceId === undefined)
      await this.#removeMember(deadline);
  }

  async #removeMember(deadline: Deadline): Promise<void> {
    const memberId = this.#memberId;
    this.#memberId = unknownMemberId;
    this.#generation = noGeneration;
    const { groupId } = this.#options;
    const messageOf = (version: number) =>
      version >= instanceVersions.leave ? { groupId, members: [{ memberId }] } : { groupId, memberId };
    // This uses the general connection, because a pending join would delay it on the member's own.
    await this.#send(leaveApi, messageOf, deadline, "requests").catch(() => {});
  }

  async #run(owner: AssignmentListener): Promise<void> {
    while (!this.#isLeaving) {
      try {
        await this.#join(owner);
        await this.#beat();
      } catch (error) {
        if (this.#isLeaving) return;
        if (!KafkaError.is(error)) throw error;
        await this.#recover(owner, error);
      }
    }
  }

  /** Rejects if the group will never accept this member. */
  async #recover(owner: AssignmentListener, error: KafkaError): Promise<void> {
    this.#options.logger.debug("The member rejoins its group", { error: error.message });
    const isForgotten = error.code === "UNKNOWN_MEMBER_ID" || error.code === "ILLEGAL_GENERATION";
    if (isForgotten) {
      this.#generation = noGeneration;
      if (error.code === "UNKNOWN_MEMBER_ID") this.#memberId = unknownMemberId;
      this.#lose(owner);
      return;
    }
    if (error.code === "MEMBER_ID_REQUIRED" || error.code === "REBALANCE_IN_PROGRESS") return;
    if (!isRetriablePartitionError(error)) throw error;
    if (!error.retriable) this.#options.logger.warn(`The member rejoins its group: ${error.message}`);
    await this.#pause.wait(retryMs);
  }

  async #join(owner: AssignmentListener): Promise<void> {
    const { cluster, settings, groupId, topics, assignors } = this.#options;
    const deadline = this.#deadline(settings.rebalanceTimeoutMs + responseMsMax);
    if (!this.#isCooperative) await this.#revoke(this.#owned);
    this.#noteActivity("joining");
    this.#joinedChanges = topics.changes;
    this.#subscribed = await this.#topicsNow(deadline);
    const metadata = encodeSubscription({
      topics: this.#subscribed,
      owned: this.#owned,
      generation: this.#generation,
      rack: settings.rack,
      isCooperative: this.#isCooperative,
    });
    const protocols: { readonly name: string; readonly metadata: Buffer }[] = [];
    for (const each of assignors) {
      const own = "custom" in each ? await encodeCustomSubscription(each.custom, this.#subscribed) : undefined;
      protocols.push({ name: each.name, metadata: own ?? metadata });
    }
    const instance = { groupInstanceId: settings.instanceId ?? null };
    const joined = await this.#send(
      joinApi,
      (version) => ({
        groupId,
        sessionTimeoutMs: settings.sessionTimeoutMs,
        ...(version >= 1 ? { rebalanceTimeoutMs: settings.rebalanceTimeoutMs } : {}),
        memberId: this.#memberId,
        ...(version >= instanceVersions.join ? instance : {}),
        protocolType: consumerProtocol,
        protocols,
      }),
      deadline,
    );
    if (joined.memberId !== "") this.#memberId = joined.memberId;
    if (joined.errorCode !== errorCode.NONE)
      throw KafkaError.ofCode(joined.errorCode, `joining group ${groupId}`, null, "READ");
    this.#generation = joined.generationId;
    this.#isLeader = joined.leader === joined.memberId;
    const assignments = this.#isLeader ? await this.#assignForAll(joined) : [];
    const synced = await this.#send(
      syncApi,
      (version) => ({
        groupId,
        generationId: this.#generation,
        memberId: this.#memberId,
        ...(version >= instanceVersions.sync ? instance : {}),
        ...(version >= 5 ? { protocolType: consumerProtocol, protocolName: joined.protocolName } : {}),
        assignments,
      }),
      deadline,
    );
    if (synced.errorCode !== errorCode.NONE)
      throw KafkaError.ofCode(synced.errorCode, `syncing with group ${groupId}`, null, "READ");
    if (joined.skipAssignment && !(await hasAssignedAll(cluster, groupId, assignments, this.#deadline(this.#briefMs))))
      throw KafkaError.ofCode(errorCode.REBALANCE_IN_PROGRESS, "the stored assignment is incomplete or unknown");
    const partitions = decodeAssignment(synced.assignment);
    if (!this.#hasSynced) await this.#refuseFormerTopics(partitions);
    const { memberId, leader: leaderId, generationId: generation, protocolName } = joined;
    owner.joined?.({ memberId, leaderId, generation, assignor: protocolName ?? "", partitions });
    await this.#take(owner, partitions);
  }

  /**
   * A static member that returns gets its stored assignment, whatever it subscribes to now. It leaves then, because a
   * follower's join starts no rebalance. This happens once: another client's leader may assign such topics again.
   */
  async #refuseFormerTopics(assigned: readonly TopicPartition[]): Promise<void> {
    this.#hasSynced = true;
    const { settings, assignors } = this.#options;
    if (settings.instanceId === undefined || assignors.some((each) => "custom" in each)) return;
    if (assigned.every(({ topic }) => this.#subscribed.includes(topic))) return;
    await this.#removeMember(this.#deadline(leaveMsMax));
    throw KafkaError.ofCode(errorCode.REBALANCE_IN_PROGRESS, "an assigned topic is not subscribed");
  }

  /** If the cluster does not list its topics soon, the last list is used, because the group waits for this member. */
  async #topicsNow(deadline: Deadline): Promise<readonly string[]> {
    const { cluster, topics } = this.#options;
    const known = topics.known(cluster);
    if (known === undefined) return this.#aliveDuring(topics.now(cluster, deadline));
    return topics.now(cluster, this.#deadline(this.#briefMs)).catch(() => known);
  }

  /**
   * New partitions start at once. Partitions that are no longer assigned are revoked; then the member rejoins, so that
   * another one gets them.
   */
  async #take(owner: AssignmentListener, assigned: readonly TopicPartition[]): Promise<void> {
    const before = this.#owned;
    const gone = without(before, assigned);
    const added = without(assigned, before);
    this.#owned = without(before, gone);
    if (added.length > 0 || before.length === 0) {
      this.#owned = [...this.#owned, ...added];
      owner.assigned(added);
    }
    this.#noteActivity("idle");
    if (gone.length === 0) return;
    await this.#aliveDuring(owner.revoked(gone));
    throw KafkaError.ofCode(errorCode.REBALANCE_IN_PROGRESS, "a partition was revoked");
  }

  #noteActivity(withoutPartitions: "joining" | "idle"): void {
    if (this.#isLeaving || this.#options.settings.mayBeIdle) return;
    this.#idleLog.update(this.#owned.length > 0 ? "working" : withoutPartitions, this);
  }

  async #revoke(partitions: readonly TopicPartition[]): Promise<void> {
    if (partitions.length === 0 || this.#owner === undefined) return;
    this.#owned = without(this.#owned, partitions);
    await this.#aliveDuring(this.#owner.revoked(partitions));
  }

  /**
   * Sends heartbeats during longer work, such as the current records. Their responses do not matter, because the next
   * join shows the state of the group.
   */
  async #aliveDuring<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false;
    const working = work.finally(() => {
      isDone = true;
      this.#pause.end();
    });
    // It may reject during a heartbeat, before it is returned.
    working.catch(() => {});
    while (!isDone) {
      await this.#pause.wait(this.#intervalMs);
      if (!isDone && this.#generation !== noGeneration)
        await this.#heartbeat(new Deadline(this.#options.cluster.world.clock, this.#briefMs)).catch(() => {});
    }
    return working;
  }

  async #assignForAll({ members, protocolName }: JoinGroupResponse) {
    const assignor = this.#options.assignors.find(({ name }) => name === protocolName);
    if (assignor === undefined)
      throw new KafkaError(
        "INCONSISTENT_GROUP_PROTOCOL",
        `the group chose the assignor "${protocolName}", which this member did not offer`,
      );
    if ("custom" in assignor) return this.#assignWith(assignor.custom, members);
    const all = members.map(({ memberId, groupInstanceId, metadata }) =>
      decodeMemberSubscription(memberId, groupInstanceId, metadata),
    );
    const counts = await this.#partitionCounts(new Set(all.flatMap(({ topics }) => topics)));
    const assignment = assignor.assign(all, counts);
    return all.map(({ id }) => ({ memberId: id, assignment: encodeAssignment(assignment.get(id) ?? []) }));
  }

  async #assignWith(assignor: CustomAssignor, joined: JoinGroupResponse["members"]) {
    const members = joined.map(({ memberId, groupInstanceId: instanceId, metadata: subscription }) => ({
      memberId,
      instanceId,
      subscription,
      topics: decodeSubscribedTopics(subscription),
    }));
    const groupTopics = new Set([...this.#subscribed, ...members.flatMap(({ topics }) => topics)]);
    const partitionCounts = await this.#partitionCounts(groupTopics);
    const assignment = await this.#aliveDuring(runCustomAssignor(assignor, { members, partitionCounts }));
    return members.map(({ memberId }) => {
      const own = assignment.get(memberId) ?? [];
      return { memberId, assignment: ArrayBuffer.isView(own) ? Buffer.from(own) : encodeAssignment(own) };
    });
  }

  /**
   * Returns the numbers of partitions of the topics that exist. The other members are waiting, so this one does not
   * wait long for current metadata: each heartbeat checks again whether something is missing.
   */
  async #partitionCounts(topics: ReadonlySet<string>): Promise<Map<string, number>> {
    const { cluster } = this.#options;
    for (const name of topics) cluster.trackTopic(name);
    const soon = this.#deadline(this.#briefMs);
    await cluster
      .persist("requesting metadata of the group's topics", soon, () => cluster.refresh(soon))
      .catch(() => {});
    const counts = new Map<string, number>();
    for (const name of [...topics].toSorted()) {
      const count = cluster.metadata.topics.get(name)?.partitions.length;
      if (count !== undefined) counts.set(name, count);
    }
    this.#assignedBy = new Map(Array.from(topics, (name) => [name, counts.get(name)]));
    return counts;
  }

  /**
   * Sends heartbeats until there is a reason to rejoin. Rejects if the group rebalances or no longer knows the member.
   * Other errors may be temporary, so the next heartbeat is sent. If none has succeeded for the length of a session,
   * the member rejoins, and that request shows the problem.
   */
  async #beat(): Promise<void> {
    const { settings, groupId, cluster, logger, topics } = this.#options;
    let respondedMs = cluster.world.clock.monotonicMs();
    while (!this.#isLeaving) {
      await this.#pause.wait(this.#intervalMs);
      if (this.#isLeaving) return;
      if (this.#hasChanged) return;
      topics.renew(cluster, () => this.#hasChanged && this.#pause.end());
      const response = await this.#heartbeat(this.#deadline(settings.sessionTimeoutMs));
      const nowMs = cluster.world.clock.monotonicMs();
      const isRebalancing = response.errorCode === errorCode.REBALANCE_IN_PROGRESS;
      if (isRebalancing || response.errorCode === errorCode.NONE) this.#owner?.heartbeatResponded?.(isRebalancing);
      if (response.errorCode === errorCode.NONE) respondedMs = nowMs;
      else {
        const refusal = KafkaError.ofCode(response.errorCode, `heartbeat to group ${groupId}`, null, "READ");
        if (isRetriableGroupError(refusal) || refusal.code === "FENCED_INSTANCE_ID") throw refusal;
        logger.warn(`A heartbeat failed and will be retried: ${refusal.message}`);
        if (nowMs - respondedMs > settings.sessionTimeoutMs) return;
      }
    }
  }

  get #intervalMs(): number {
    return this.#options.settings.heartbeatIntervalMs ?? this.#briefMs;
  }

  /** A wait that does not endanger the session. */
  get #briefMs(): number {
    return Math.min(heartbeatMsMax, this.#options.settings.sessionTimeoutMs / heartbeatsPerSession);
  }

  #heartbeat(deadline: Deadline) {
    const { settings, groupId } = this.#options;
    const instance = { groupInstanceId: settings.instanceId ?? null };
    return this.#send(
      heartbeatApi,
      (version) => ({
        groupId,
        generationId: this.#generation,
        memberId: this.#memberId,
        ...(version >= instanceVersions.heartbeat ? instance : {}),
      }),
      deadline,
    );
  }

  /** Whether new topics match the pattern, or topics have more partitions than the leader has assigned. */
  get #hasChanged(): boolean {
    const { cluster, topics } = this.#options;
    if (topics.changes !== this.#joinedChanges || topics.known(cluster)?.join() !== this.#subscribed.join())
      return true;
    if (!this.#isLeader) return false;
    // A missing topic may only be unknown to a broker that has just started.
    return Array.from(this.#assignedBy).some(([name, assigned]) => {
      const count = cluster.metadata.topics.get(name)?.partitions.length;
      return count !== undefined && count !== assigned;
    });
  }

  /** Uses the member's own connection, because a join waits for other members. */
  #send<Request, Response extends { readonly errorCode: number }>(
    api: ApiDefinition<Request, Response>,
    messageOf: RequestBuilder<Request>,
    deadline: Deadline,
    purpose: ConnectionPurpose = `group of consumer ${this.#options.settings.number}`,
  ): Promise<Response> {
    const { cluster, groupId } = this.#options;
    const target = { group: groupId };
    const how = { deadline, purpose, requestTimeoutMs: Math.ceil(deadline.leftMs) } as const;
    const what = `finding the coordinator of group ${groupId}`;
    return cluster.persist(
      what,
      deadline,
      async () => {
        const response = await cluster.send(target, api, messageOf, how);
        // Another broker has to be tried, or the same one later. The member handles all other errors itself.
        if (coordinatorErrorCodes.has(response.errorCode)) throw KafkaError.ofCode(response.errorCode, what);
        return response;
      },
      target,
    );
  }

  /** A deadline that also ends when the member leaves. */
  #deadline(timeoutMs: number): Deadline {
    return new Deadline(this.#options.cluster.world.clock, timeoutMs, this.#leaving.signal);
  }
}

function without(all: readonly TopicPartition[], those: readonly TopicPartition[]): TopicPartition[] {
  const names = new Set(those.map(({ topic, partition }) => `${topic}-${partition}`));
  return all.filter(({ topic, partition }) => !names.has(`${topic}-${partition}`));
}
