/**
 * A member of a group with member epochs (KIP-848, KIP-1071). Its heartbeat has the member's subscription and current
 * assignment; the response has its target assignment.
 *
 * Invariants: only one heartbeat is in flight at a time. The member gives up a partition or task before it reports that
 * to the broker, and only then can another member get it.
 */
import type { Logger } from "@samsa/env";
import { randomUuid } from "@samsa/protocol";
import { type Capability, requireCapability } from "../../../cluster/capabilities.ts";
import type { Cluster } from "../../../cluster/cluster.ts";
import { Deadline } from "../../../cluster/deadline.ts";
import { KafkaError } from "../../../kafka-error.ts";
import type { GroupIdentity } from "../../../offsets/group-identity.ts";
import { isRetriablePartitionError } from "../../../offsets/retriable-errors.ts";
import { InterruptibleHeartbeatWait } from "../heartbeat-delay.ts";
import type { IdleMemberLog } from "../idle-member-log.ts";
import type { AssignmentListener, Membership } from "../membership.ts";

const joiningEpoch = 0;
const leavingEpoch = -1;
/** With this epoch a static member leaves temporarily and keeps its partitions. */
const awayEpoch = -2;
const responseMsMax = 30_000;
const retryMs = 100;
const soonMs = 1;
const leaveMsMax = 5000;

/** The member's state, as its heartbeat reports it. */
export interface HeartbeatMemberState<Part> {
  readonly memberId: string;
  readonly epoch: number;
  readonly isJoining: boolean;
  /** The parts that the member has; null if they have not changed since the last heartbeat. */
  readonly owned: readonly Part[] | null;
  /** Wraps the function that creates the request, so that the member knows when it is written to a connection. */
  readonly tracked: <Request>(messageOf: (version: number) => Request) => (version: number) => Request;
}

export interface HeartbeatResult<Part> {
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  /**
   * Returns the parts that the member should have; null if they have not changed. Heartbeats continue meanwhile,
   * because the names of topics may have to be requested.
   */
  readonly assignment: (() => Promise<readonly Part[]>) | null;
}

/** One type of group. `Part` is the unit of assignment: a partition or a task. */
export interface HeartbeatProtocol<Part> {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly groupId: string;
  readonly instanceId: string | undefined;
  /** It explains a heartbeat that the cluster does not support. */
  readonly capability?: Capability;
  readonly idleLog?: IdleMemberLog;
  readonly nameOf: (part: Part) => string;
  /** Whether to retry after this error, although it is not a temporary one. */
  readonly waitsFor: (error: KafkaError) => boolean;
  /** Sends one heartbeat. Rejects with a KafkaError, also if the response has an error code. */
  send(member: HeartbeatMemberState<Part>, deadline: Deadline): Promise<HeartbeatResult<Part>>;
}

export class HeartbeatMembership<Part> implements Membership<Part> {
  readonly #group: HeartbeatProtocol<Part>;
  readonly #memberId: string;
  #epoch = joiningEpoch;
  #owned: readonly Part[] = [];
  #intervalMs = soonMs;
  /** True if the next heartbeat must list the parts that the member has. */
  #mustSendOwned = true;
  /** True if the group may have this member: a join takes effect even if its response never arrives. */
  #mayBeMember = false;
  /** Aborts the requests to the group when the member leaves. */
  #leaving = new AbortController();
  #isOver = false;
  #running: Promise<void> = Promise.resolve();
  readonly #pause: InterruptibleHeartbeatWait;
  #owner: AssignmentListener<Part> | undefined;

  constructor(group: HeartbeatProtocol<Part>) {
    this.#group = group;
    this.#pause = new InterruptibleHeartbeatWait(group.cluster.world.clock);
    this.#memberId = randomUuid(group.cluster.world.random.bytes(16));
  }

  get identity(): GroupIdentity {
    const { groupId, instanceId = null } = this.#group;
    return { groupId, memberId: this.#memberId, instanceId, generation: this.#epoch };
  }

  get #isLeaving(): boolean {
    return this.#leaving.signal.aborted;
  }

  start(owner: AssignmentListener<Part>): void {
    this.#owner = owner;
    this.#running = this.#running.then(() => this.#begin(owner));
  }

  expedite(): void {
    this.#pause.end();
  }

  abandon(): void {
    this.#leaving.abort();
    this.#group.idleLog?.update("left", this);
    this.#pause.end();
    const lost = this.#owned;
    this.#owned = [];
    if (lost.length > 0) this.#owner?.lost(lost);
    const { clock } = this.#group.cluster.world;
    this.#running = this.#running.then(() => this.#sendLeave(new Deadline(clock, leaveMsMax)));
  }

  async leave(deadline: Deadline): Promise<void> {
    this.#isOver = true;
    this.#leaving.abort();
    this.#group.idleLog?.update("left", this);
    this.#pause.end();
    await deadline.wait(this.#running);
    if (this.#owned.length > 0 && this.#owner !== undefined) await deadline.wait(this.#owner.revoked(this.#owned));
    await this.#sendLeave(deadline);
  }

  /** Runs the membership until it ends. Never rejects: after an error it abandons the group and notifies the owner. */
  async #begin(owner: AssignmentListener<Part>): Promise<void> {
    if (this.#isOver) return;
    this.#leaving = new AbortController();
    this.#mustSendOwned = true;
    this.#noteActivity();
    try {
      await this.#run(owner);
    } catch (error) {
      this.abandon();
      owner.failed(error);
    }
  }

  /** Never rejects. */
  async #sendLeave(deadline: Deadline): Promise<void> {
    if (!this.#mayBeMember) return;
    const { clock } = this.#group.cluster.world;
    const isUnconfirmed = this.#epoch === joiningEpoch;
    const limit = isUnconfirmed ? new Deadline(clock, Math.min(deadline.leftMs, leaveMsMax)) : deadline;
    this.#epoch = this.#group.instanceId === undefined ? leavingEpoch : awayEpoch;
    await this.#send(limit).catch(() => {});
    this.#epoch = joiningEpoch;
    this.#mayBeMember = false;
  }

  async #run(owner: AssignmentListener<Part>): Promise<void> {
    while (!this.#isLeaving) {
      try {
        const response = await this.#send(this.#deadline());
        this.#epoch = response.memberEpoch;
        this.#mayBeMember = true;
        this.#intervalMs = response.heartbeatIntervalMs;
        this.#mustSendOwned = false;
        if (response.assignment !== null) await this.#take(owner, await this.#aliveDuring(response.assignment()));
        await this.#pause.wait(this.#mustSendOwned ? soonMs : this.#intervalMs);
      } catch (error) {
        if (this.#isLeaving) return;
        if (!KafkaError.is(error)) throw error;
        await this.#recover(owner, error);
      }
    }
  }

  /** Rejects if the group will never accept this member. */
  async #recover(owner: AssignmentListener<Part>, error: KafkaError): Promise<void> {
    this.#group.logger.debug("The member rejoins its group", { error: error.message });
    this.#mustSendOwned = true;
    // The coordinator may have lost the whole group in a power failure. At a join, that code means another kind of group.
    const isGroupLost = error.code === "GROUP_ID_NOT_FOUND" && this.#epoch > joiningEpoch;
    if (isGroupLost || error.code === "FENCED_MEMBER_EPOCH" || error.code === "UNKNOWN_MEMBER_ID") {
      const lost = this.#owned;
      this.#owned = [];
      this.#epoch = joiningEpoch;
      this.#mayBeMember = false;
      this.#noteActivity();
      if (lost.length > 0) owner.lost(lost);
      return;
    }
    const { cluster, groupId, capability } = this.#group;
    if (error.code === "UNSUPPORTED_VERSION" && capability !== undefined)
      await requireCapability(cluster, capability, { subject: `the group ${groupId}`, deadline: this.#deadline() });
    if (!isRetriablePartitionError(error) && !this.#group.waitsFor(error)) throw error;
    await this.#pause.wait(retryMs);
  }

  async #take(owner: AssignmentListener<Part>, assigned: readonly Part[]): Promise<void> {
    const { nameOf } = this.#group;
    const names = new Set(assigned.map(nameOf));
    const owned = new Set(this.#owned.map(nameOf));
    const gone = this.#owned.filter((part) => !names.has(nameOf(part)));
    const added = assigned.filter((part) => !owned.has(nameOf(part)));
    if (gone.length > 0) await this.#aliveDuring(owner.revoked(gone));
    this.#owned = assigned;
    this.#noteActivity();
    if (added.length > 0) owner.assigned(added);
    this.#mustSendOwned = gone.length > 0 || added.length > 0;
  }

  #noteActivity(): void {
    if (!this.#isLeaving) this.#group.idleLog?.update(this.#owned.length > 0 ? "working" : "idle", this);
  }

  /** Sends heartbeats during longer work, such as the current records. */
  async #aliveDuring<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false;
    const working = work.finally(() => {
      isDone = true;
      this.#pause.end();
    });
    // If a heartbeat fails, that error is thrown first, and nobody awaits this one.
    working.catch(() => {});
    while (!isDone) {
      await this.#pause.wait(this.#intervalMs);
      if (!isDone) await this.#send(this.#deadline(), { isKeepAlive: true });
    }
    return working;
  }

  #send(
    deadline: Deadline,
    { isKeepAlive = false }: { readonly isKeepAlive?: boolean } = {},
  ): Promise<HeartbeatResult<Part>> {
    const { cluster, groupId } = this.#group;
    const memberNow = (): HeartbeatMemberState<Part> => ({
      memberId: this.#memberId,
      epoch: this.#epoch,
      isJoining: this.#epoch === joiningEpoch,
      owned: this.#mustSendOwned && !isKeepAlive ? this.#owned : null,
      tracked: (messageOf) => (version) => {
        if (this.#epoch === joiningEpoch) this.#mayBeMember = true;
        return messageOf(version);
      },
    });
    return cluster.persist(
      `heartbeat to group ${groupId}`,
      deadline,
      () =>
        this.#group.send(memberNow(), deadline).catch((error: unknown) => {
          // The broker may already have raised the member's epoch. It accepts the old one only from a member that lists
          // its parts.
          this.#mustSendOwned = true;
          throw error;
        }),
      { group: groupId },
    );
  }

  /** A deadline that also ends when the member leaves. */
  #deadline(): Deadline {
    return new Deadline(this.#group.cluster.world.clock, responseMsMax, this.#leaving.signal);
  }
}
