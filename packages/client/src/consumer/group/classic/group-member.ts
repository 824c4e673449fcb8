/**
 * A member of a classic group with a custom protocol, for processes that distribute something else than partitions. It
 * joins, assigns for all members when it is the leader, and stays until `leave`.
 *
 * Invariant: until `heldUntilMs` no other member gets what this member has.
 */
import type { Clock, Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import type { Cluster } from "../../../cluster/cluster.ts";
import { coordinatorErrorCodes } from "../../../cluster/coordinator-errors.ts";
import { Deadline } from "../../../cluster/deadline.ts";
import type { ApiDefinition, RequestBuilder } from "../../../connections/api.ts";
import type { ConnectionPurpose } from "../../../connections/connections.ts";
import { KafkaError } from "../../../kafka-error.ts";
import { isRetriablePartitionError } from "../../../offsets/retriable-errors.ts";
import { InterruptibleHeartbeatWait } from "../heartbeat-delay.ts";

export interface GroupProtocol {
  /** The type of the group, such as `sr`. */
  readonly type: string;
  readonly name: string;
  /** What the leader learns about this member. Read at each join. */
  readonly metadata: Uint8Array;
  /** Called at the leader. Returns what each member gets, by member id. */
  assign(members: ReadonlyMap<string, Buffer>): ReadonlyMap<string, Uint8Array>;
}

export interface GroupMemberOptions {
  readonly groupId: string;
  readonly protocol: GroupProtocol;
  readonly sessionTimeoutMs: number;
  /** Called after each rebalance. */
  readonly assigned: (assignment: Buffer, memberId: string) => void;
  /** The assignment is no longer valid. `assigned` is called when there is a new one. */
  readonly lost: () => void;
  /** The group will never accept this member, for example because of missing permissions. */
  readonly failed: (error: unknown) => void;
}

const joinApi = { request: joinGroupRequest, response: joinGroupResponse };
const syncApi = { request: syncGroupRequest, response: syncGroupResponse };
const heartbeatApi = { request: heartbeatRequest, response: heartbeatResponse };
/** Later versions name a list of members. */
const leaveApi = { request: leaveGroupRequest, response: leaveGroupResponse, highestVersion: 2 };
const unknownMemberId = "";
const heartbeatsPerSession = 4;
const retryMs = 100;
const responseMsMax = 10_000;
const leaveMsMax = 5000;

export class GroupMember {
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #purpose: ConnectionPurpose;
  readonly #options: GroupMemberOptions;
  readonly #leaving = new AbortController();
  readonly #pause: InterruptibleHeartbeatWait;
  #memberId = unknownMemberId;
  #generation = -1;
  #heldUntilMs = Number.NEGATIVE_INFINITY;
  #running: Promise<void> = Promise.resolve();
  #mustJoin = false;

  constructor(
    { cluster, logger, number }: { readonly cluster: Cluster; readonly logger: Logger; readonly number: number },
    options: GroupMemberOptions,
  ) {
    this.#cluster = cluster;
    this.#clock = cluster.world.clock;
    this.#logger = logger;
    this.#purpose = `group of consumer ${number}`;
    this.#options = options;
    this.#pause = new InterruptibleHeartbeatWait(this.#clock);
  }

  /** In monotonic time. After a pause of the whole process, it is in the past. */
  get heldUntilMs(): number {
    return this.#heldUntilMs;
  }

  start(): void {
    this.#running = this.#run();
  }

  /**
   * Joins again, so that the leader computes a new assignment. The group only rebalances if this member is the leader
   * or its metadata has changed.
   */
  rejoin(): void {
    this.#mustJoin = true;
    this.#pause.end();
  }

  /** Never rejects. */
  async leave(): Promise<void> {
    this.#leaving.abort();
    this.#pause.end();
    await this.#running;
    const memberId = this.#memberId;
    if (memberId === unknownMemberId) return;
    const { groupId } = this.#options;
    const deadline = new Deadline(this.#clock, leaveMsMax);
    // On the member's own connection, a join that is still waiting would delay it.
    await this.#send(leaveApi, () => ({ groupId, memberId }), deadline, "requests").catch(() => {});
  }

  async #run(): Promise<void> {
    while (!this.#leaving.signal.aborted) {
      try {
        await this.#join();
        await this.#beat();
      } catch (error) {
        if (this.#leaving.signal.aborted) break;
        await this.#recover(error);
      }
    }
    this.#lose();
  }

  #lose(): void {
    this.#heldUntilMs = Number.NEGATIVE_INFINITY;
    this.#options.lost();
  }

  async #recover(error: unknown): Promise<void> {
    // The group waits for its members before it computes a new assignment.
    if (KafkaError.is(error) && error.code === "REBALANCE_IN_PROGRESS") this.#options.lost();
    else this.#lose();
    if (!KafkaError.is(error) || (error.code !== "MEMBER_ID_REQUIRED" && !isRetriablePartitionError(error))) {
      this.#options.failed(error);
      this.#leaving.abort();
      return;
    }
    this.#logger.debug("The member joins its group again", { error: error.message });
    if (error.code === "UNKNOWN_MEMBER_ID") this.#memberId = unknownMemberId;
    if (error.code !== "MEMBER_ID_REQUIRED" && error.code !== "REBALANCE_IN_PROGRESS") await this.#pause.wait(retryMs);
  }

  async #join(): Promise<void> {
    const { groupId, protocol, sessionTimeoutMs, assigned } = this.#options;
    const deadline = this.#deadline(sessionTimeoutMs + responseMsMax);
    const joiningMs = this.#clock.monotonicMs();
    // While the join waits for other members, the group keeps this one.
    if (joiningMs < this.#heldUntilMs) this.#heldUntilMs = joiningMs + sessionTimeoutMs;
    this.#mustJoin = false;
    const joined = await this.#send(
      joinApi,
      (version) => ({
        groupId,
        sessionTimeoutMs,
        ...(version >= 1 ? { rebalanceTimeoutMs: sessionTimeoutMs } : {}),
        memberId: this.#memberId,
        protocolType: protocol.type,
        protocols: [{ name: protocol.name, metadata: Buffer.from(protocol.metadata) }],
      }),
      deadline,
    );
    if (joined.memberId !== unknownMemberId) this.#memberId = joined.memberId;
    if (joined.errorCode !== errorCode.NONE)
      throw KafkaError.ofCode(joined.errorCode, `joining group ${groupId}`, null, "READ");
    this.#generation = joined.generationId;
    const members = new Map(joined.members.map(({ memberId, metadata }) => [memberId, metadata]));
    const isLeader = joined.leader === joined.memberId;
    const assignments = isLeader
      ? Array.from(protocol.assign(members), ([memberId, assignment]) => ({
          memberId,
          assignment: Buffer.from(assignment),
        }))
      : [];
    const sentMs = this.#clock.monotonicMs();
    const synced = await this.#send(
      syncApi,
      (version) => ({
        groupId,
        generationId: this.#generation,
        memberId: this.#memberId,
        ...(version >= 5 ? { protocolType: protocol.type, protocolName: joined.protocolName } : {}),
        assignments,
      }),
      deadline,
    );
    if (synced.errorCode !== errorCode.NONE)
      throw KafkaError.ofCode(synced.errorCode, `syncing with group ${groupId}`, null, "READ");
    this.#heldUntilMs = sentMs + sessionTimeoutMs;
    assigned(synced.assignment, this.#memberId);
  }

  /**
   * Sends heartbeats until `rejoin` is called. Rejects when the group rebalances, or when it no longer knows the member.
   */
  async #beat(): Promise<void> {
    const { groupId, sessionTimeoutMs } = this.#options;
    for (;;) {
      if (!this.#mustJoin) await this.#pause.wait(sessionTimeoutMs / heartbeatsPerSession);
      this.#leaving.signal.throwIfAborted();
      if (this.#mustJoin) return;
      const sentMs = this.#clock.monotonicMs();
      const message = { groupId, generationId: this.#generation, memberId: this.#memberId };
      const response = await this.#send(heartbeatApi, () => message, this.#deadline(sessionTimeoutMs));
      if (response.errorCode !== errorCode.NONE)
        throw KafkaError.ofCode(response.errorCode, `the heartbeat to group ${groupId}`, null, "READ");
      this.#heldUntilMs = sentMs + sessionTimeoutMs;
    }
  }

  #send<Request, Response extends { readonly errorCode: number }>(
    api: ApiDefinition<Request, Response>,
    messageOf: RequestBuilder<Request>,
    deadline: Deadline,
    purpose = this.#purpose,
  ): Promise<Response> {
    const target = { group: this.#options.groupId };
    const what = `sending a request to the coordinator of group ${target.group}`;
    const how = { deadline, purpose, requestTimeoutMs: Math.ceil(deadline.leftMs) };
    return this.#cluster.persist(
      what,
      deadline,
      async () => {
        const response = await this.#cluster.send(target, api, messageOf, how);
        if (coordinatorErrorCodes.has(response.errorCode)) throw KafkaError.ofCode(response.errorCode, what);
        return response;
      },
      target,
    );
  }

  #deadline(timeoutMs: number): Deadline {
    return new Deadline(this.#clock, timeoutMs, this.#leaving.signal);
  }
}
