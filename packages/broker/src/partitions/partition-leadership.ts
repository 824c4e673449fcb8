/**
 * What the leader of a partition knows of its other replicas: how far each has come, which are in sync, and which
 * change of the in-sync set it has requested from the controller. A partition of one replica has no such object.
 *
 * Invariants:
 * - The high watermark waits for every replica that is in sync or may be about to be. A replica counts as in sync from
 *   the moment when the leader requests to add it, and until the controller has removed it (KIP-497).
 * - The leader requests at most one change of the in-sync set at a time. Metadata with a newer partition epoch
 *   overrides that change.
 */
import { isOnlineDirectory } from "@samsa/metadata";
import { type BrokerRegistration, directoryIdOfReplica, type PartitionImage } from "@samsa/metadata/image";
import { errorCode, type Int64 } from "@samsa/protocol";

/** What a leader needs to know of its node. */
export interface PartitionLeaderContext {
  readonly nodeId: number;
  /** -1 if the broker is not registered yet. */
  readonly brokerEpoch: number;
  /** `replica.lag.time.max.ms` */
  readonly lagTimeMaxMs: number;
  /** `Clock.monotonicMs`. */
  nowMs(): number;
  broker(id: number): Pick<BrokerRegistration, "epoch" | "fenced" | "inControlledShutdown" | "logDirs"> | undefined;
}

/** The offsets in a follower's fetch. */
export interface FollowerFetch {
  readonly replicaId: number;
  /** The epoch of the follower's broker; -1 comes from versions before KIP-903 and matches any epoch. */
  readonly brokerEpoch: Int64;
  /** The follower's fetch offset: it has every record below. */
  readonly endOffset: number;
  readonly startOffset: number;
  /** The leader's log end offset before the read. */
  readonly leaderEndOffset: number;
}

/** A new in-sync set that the leader requests. */
export interface IsrChange {
  readonly kind: "more" | "fewer";
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly inSync: readonly { readonly brokerId: number; readonly brokerEpoch: Int64 }[];
}

/** The controller's response to a change. */
export interface IsrChangeResponse {
  readonly errorCode: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
}

/** The fetch session of a follower. */
export interface FollowerFetchSession {
  readonly lastUsedMs: number;
}

const unknownOffset = -1;
const never = Number.NEGATIVE_INFINITY;

class Follower {
  readonly id: number;
  endOffset = unknownOffset;
  startOffset = unknownOffset;
  /** When the follower was last known to have all of the leader's records, not counting `idleSession`. */
  #knownCaughtUpMs: number;
  /**
   * Set while the follower has everything and will be notified of new records: until then each fetch of the session
   * counts, although it does not name the partition.
   */
  #idleSession: FollowerFetchSession | undefined;
  #lastFetchMs = never;
  /** The leader's log end offset at that time. */
  #endAtLastFetch = unknownOffset;
  /** Undefined until the follower has fetched here. */
  brokerEpoch: Int64 | undefined;
  /** During a reassignment: the leader's log end offset when this follower, which is not in sync, caught up. */
  joinOffset: number | undefined;
  /** When the metadata last removed it from the in-sync set. */
  removedMs = never;

  /** `caughtUpMs`: the time from which `replica.lag.time.max.ms` counts. */
  constructor(id: number, caughtUpMs: number) {
    this.id = id;
    this.#knownCaughtUpMs = caughtUpMs;
  }

  get caughtUpMs(): number {
    return this.#idleSession === undefined
      ? this.#knownCaughtUpMs
      : Math.max(this.#knownCaughtUpMs, this.#idleSession.lastUsedMs);
  }

  get lastSeenMs(): number {
    return Math.max(this.#lastFetchMs, this.#idleSession?.lastUsedMs ?? never);
  }

  becomeIdle(session: FollowerFetchSession): void {
    this.#idleSession = session;
  }

  becomeActive(session: FollowerFetchSession): void {
    if (this.#idleSession !== session) return;
    this.#lastFetchMs = Math.max(this.#lastFetchMs, session.lastUsedMs);
    this.#knownCaughtUpMs = this.caughtUpMs;
    this.#idleSession = undefined;
  }

  fetched({ endOffset, startOffset, leaderEndOffset, brokerEpoch }: FollowerFetch, nowMs: number): void {
    // A follower that is always slightly behind is in sync too, if it has what was there at its previous fetch.
    const { caughtUpMs } = this;
    if (endOffset >= leaderEndOffset) this.#knownCaughtUpMs = Math.max(caughtUpMs, nowMs);
    else if (endOffset >= this.#endAtLastFetch) this.#knownCaughtUpMs = Math.max(caughtUpMs, this.#lastFetchMs);
    this.endOffset = endOffset;
    this.startOffset = startOffset;
    this.#endAtLastFetch = Math.max(leaderEndOffset, this.#endAtLastFetch);
    this.#lastFetchMs = nowMs;
    this.brokerEpoch = brokerEpoch;
  }
}

export class PartitionLeadership {
  readonly #context: PartitionLeaderContext;
  #followers: Follower[] = [];
  #leaderEpoch = -1;
  #partitionEpoch = -1;
  #image: PartitionImage | undefined;
  /** The committed in-sync set. */
  #inSync: readonly number[] = [];
  #pendingChange: IsrChange | undefined;
  #isReassigning = false;
  /** The leader's log end offset when its epoch began. */
  epochStartOffset = 0;
  /** This node has led all epochs from this one on. */
  firstEpoch = -1;
  /** The followers that consumers were sent to. Consumers return to the leader when it changes, but not when they end. */
  followersWithConsumers: Set<number> | undefined;

  constructor(context: PartitionLeaderContext) {
    this.#context = context;
  }

  get inSyncCount(): number {
    return this.#inSync.length;
  }

  /** The size of the in-sync set, including a replica that is about to join it. */
  get inSyncCountMax(): number {
    return this.#pendingChange?.kind === "more" ? this.#pendingChange.inSync.length : this.#inSync.length;
  }

  /** Whether a follower has caught up during a reassignment, and is about to be in sync. */
  get hasJoiningFollower(): boolean {
    return this.#followers.some(({ joinOffset }) => joinOffset !== undefined);
  }

  isInSync(replicaId: number): boolean {
    return this.#inSync.includes(replicaId);
  }

  /** Applies the metadata, unless it is older than the controller's last response. */
  update(image: PartitionImage, logEndOffset: number): void {
    if (image.partitionEpoch < this.#partitionEpoch) return;
    // Metadata with the same partition epoch does not complete the pending request.
    if (image.partitionEpoch > this.#partitionEpoch) this.#pendingChange = undefined;
    const { nodeId } = this.#context;
    const others = image.replicas.filter((id) => id !== nodeId);
    this.#followers = others.map((id) => this.#follower(id) ?? new Follower(id, never));
    this.#image = image;
    this.#isReassigning = image.addingReplicas.length + image.removingReplicas.length > 0;
    if (!this.#isReassigning) for (const follower of this.#followers) follower.joinOffset = undefined;
    for (const follower of this.#followers)
      if (this.isInSync(follower.id) && !image.isr.includes(follower.id)) follower.removedMs = this.#context.nowMs();
    this.#inSync = image.isr;
    this.#partitionEpoch = image.partitionEpoch;
    if (image.leaderEpoch > this.#leaderEpoch) this.#beginEpoch(image.leaderEpoch, logEndOffset);
  }

  /**
   * The lag time of in-sync replicas starts again now. Their earlier progress does not count: this node may learn of
   * several epochs at once, and in an epoch between them the replica may have followed another leader and truncated its
   * log.
   */
  #beginEpoch(leaderEpoch: number, logEndOffset: number): void {
    const nowMs = this.#context.nowMs();
    if (this.firstEpoch < 0 || leaderEpoch > this.#leaderEpoch + 1) this.firstEpoch = leaderEpoch;
    this.#leaderEpoch = leaderEpoch;
    this.epochStartOffset = logEndOffset;
    this.#followers = this.#followers.map(({ id }) => new Follower(id, this.isInSync(id) ? nowMs : never));
  }

  /** Records a follower's fetch. Returns an error code if it does not count. */
  fetched(fetch: FollowerFetch): number {
    const follower = this.#follower(fetch.replicaId);
    if (follower === undefined) return errorCode.UNKNOWN_LEADER_EPOCH;
    const broker = this.#context.broker(fetch.replicaId);
    const isStale = broker !== undefined && !broker.fenced && broker.epoch > fetch.brokerEpoch;
    if (isStale && fetch.brokerEpoch !== -1) return errorCode.NOT_LEADER_OR_FOLLOWER;
    follower.fetched(fetch, this.#context.nowMs());
    return errorCode.NONE;
  }

  /**
   * The follower has everything: until it is notified of new records, each fetch of its session counts as caught up.
   */
  becomeIdle(replicaId: number, session: FollowerFetchSession): void {
    this.#follower(replicaId)?.becomeIdle(session);
  }

  /** The follower was notified of new records, or its session no longer includes the partition. */
  becomeActive(replicaId: number, session: FollowerFetchSession): void {
    this.#follower(replicaId)?.becomeActive(session);
  }

  /** -1 if unknown. */
  endOffsetOf(replicaId: number): number {
    return this.#follower(replicaId)?.endOffset ?? unknownOffset;
  }

  /** The in-sync replicas that have the record at `offset` or wait for it, and how long each has been behind. */
  readersOf(offset: Int64): { readonly id: number; readonly endOffset: number; readonly behindMs: number }[] {
    const nowMs = this.#context.nowMs();
    return this.#followers
      .filter(({ id, endOffset, startOffset }) => this.isInSync(id) && endOffset >= offset && startOffset <= offset)
      .map(({ id, endOffset, caughtUpMs }) => ({ id, endOffset, behindMs: nowMs - caughtUpMs }));
  }

  /** The offset up to which every in-sync replica has the log. */
  highWatermark(logEndOffset: number): number {
    let lowest = logEndOffset;
    for (const follower of this.#followers) {
      if (follower.endOffset < lowest && this.#isWaitedFor(follower, logEndOffset)) lowest = follower.endOffset;
    }
    return lowest;
  }

  /** The lowest log end offset of all followers, in sync or not; -1 if one has not fetched in this epoch. */
  get lowestEndOffset(): number {
    return Math.min(...this.#followers.map(({ endOffset }) => endOffset));
  }

  /** The lowest log start offset of all live replicas. A restore only waits for those that are in sync. */
  lowWatermark(logStartOffset: number, { isBeingRestored }: { readonly isBeingRestored: boolean }): number {
    let lowest = logStartOffset;
    for (const { id, startOffset } of this.#followers) {
      if (isBeingRestored && !this.isInSync(id)) continue;
      const isAlive = this.#context.broker(id)?.fenced === false;
      if (isAlive && startOffset < lowest) lowest = startOffset;
    }
    return lowest;
  }

  /** Requests to add a follower that has caught up and still fetches, if no other change is pending. */
  expandInSyncSet(highWatermark: number, logEndOffset: number): IsrChange | undefined {
    if (this.#isReassigning) this.#updateJoinOffsets(logEndOffset);
    if (this.#pendingChange !== undefined || this.#inSync.length > this.#followers.length) return undefined;
    const enough = Math.max(highWatermark, this.epochStartOffset);
    const context = this.#context;
    const sinceMs = context.nowMs() - context.lagTimeMaxMs;
    const isThere = (each: Follower) => each.endOffset >= enough && each.lastSeenMs >= sinceMs;
    const isDue = (each: Follower) =>
      isThere(each) && this.#mayCompleteReassignment(each) && !this.isInSync(each.id) && this.#isEligible(each);
    const follower = this.#followers.find(isDue);
    if (follower === undefined) return undefined;
    // If the controller refuses this one, the others have their turn first.
    this.#followers = [...this.#followers.filter((each) => each !== follower), follower];
    return this.#request("more", [...this.#inSync, follower.id]);
  }

  /**
   * A follower that joins may complete the reassignment, and lead at once. The high watermark is not enough for that:
   * it stands still below `min.insync.replicas`, while records with `acks=1` are still acknowledged.
   */
  #updateJoinOffsets(logEndOffset: number): void {
    for (const each of this.#followers) {
      const isJoining = !this.isInSync(each.id) && this.#isCaughtUp(each, logEndOffset) && this.#isEligible(each);
      each.joinOffset = isJoining ? (each.joinOffset ?? logEndOffset) : undefined;
    }
  }

  /** The next leader may also be a follower that is in sync already. */
  #mayCompleteReassignment(joining: Follower): boolean {
    if (!this.#isReassigning) return true;
    const { joinOffset = Number.POSITIVE_INFINITY } = joining;
    return this.#followers.every(
      (each) => each.endOffset >= joinOffset || (each !== joining && !this.isInSync(each.id)),
    );
  }

  /** Requests to remove the replicas that have been behind for too long. */
  shrinkInSyncSet(logEndOffset: number): IsrChange | undefined {
    if (this.#pendingChange !== undefined) return undefined;
    const { nodeId } = this.#context;
    const kept = this.#inSync.filter((id) => {
      const follower = this.#follower(id);
      return id === nodeId || (follower !== undefined && this.#isCaughtUp(follower, logEndOffset));
    });
    return kept.length === this.#inSync.length ? undefined : this.#request("fewer", kept);
  }

  /**
   * Returns true if the same change must be requested again. A response to a change that is no longer pending is
   * ignored.
   */
  onResponse(change: IsrChange, response: IsrChangeResponse): boolean {
    if (change !== this.#pendingChange) return false;
    if (response.errorCode === errorCode.NONE) {
      const isCurrent = response.leaderEpoch === this.#leaderEpoch && response.partitionEpoch >= this.#partitionEpoch;
      if (!isCurrent) return false;
      this.#pendingChange = undefined;
      this.#inSync = response.isr;
      this.#partitionEpoch = response.partitionEpoch;
      return false;
    }
    // The controller has refused the change and changed nothing.
    if (notDone.has(response.errorCode)) this.#pendingChange = undefined;
    return !notDone.has(response.errorCode) && !awaitsMetadata.has(response.errorCode);
  }

  #request(kind: IsrChange["kind"], ids: readonly number[]): IsrChange {
    const leaderEpoch = this.#leaderEpoch;
    const partitionEpoch = this.#partitionEpoch;
    const inSync = ids.map((brokerId) => ({ brokerId, brokerEpoch: this.#brokerEpochOf(brokerId) }));
    this.#pendingChange = { kind, leaderEpoch, partitionEpoch, inSync };
    return this.#pendingChange;
  }

  /**
   * A replica that has not fetched yet is sent with epoch -1: if its broker had restarted, the controller would have
   * changed the partition, and would refuse the request.
   */
  #brokerEpochOf(brokerId: number): Int64 {
    const { nodeId, brokerEpoch } = this.#context;
    return brokerId === nodeId ? brokerEpoch : (this.#follower(brokerId)?.brokerEpoch ?? -1);
  }

  #follower(id: number): Follower | undefined {
    return this.#followers.find((follower) => follower.id === id);
  }

  /**
   * Includes a replica that has just left the in-sync set, or is new and near the end: it could never join if the high
   * watermark ran ahead of it.
   */
  #isWaitedFor(follower: Follower, logEndOffset: number): boolean {
    if (this.isInSync(follower.id)) return true;
    if (
      this.#pendingChange?.kind === "more" &&
      this.#pendingChange.inSync.some(({ brokerId }) => brokerId === follower.id)
    )
      return true;
    return this.#isCaughtUp(follower, logEndOffset) && this.#isEligible(follower);
  }

  #isCaughtUp({ endOffset, caughtUpMs }: Follower, logEndOffset: number): boolean {
    const context = this.#context;
    return endOffset === logEndOffset || context.nowMs() - caughtUpMs <= context.lagTimeMaxMs;
  }

  /**
   * Whether the controller would add it, and its directory is online. A replica on a full or failed disk cannot catch
   * up.
   */
  #isEligible({ id, brokerEpoch, lastSeenMs, removedMs }: Follower): boolean {
    // A killed broker keeps its epoch, so the epoch does not show that it has fetched since its restart.
    if (lastSeenMs < removedMs) return false;
    const broker = this.#context.broker(id);
    if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;
    const directory = this.#image === undefined ? undefined : directoryIdOfReplica(this.#image, id);
    if (directory !== undefined && !isOnlineDirectory(broker, directory)) return false;
    return brokerEpoch === -1 || brokerEpoch === broker.epoch;
  }
}

/** The controller has the same partition epoch as the leader, but did not make the change. */
const notDone: ReadonlySet<number> = new Set([errorCode.OPERATION_NOT_ATTEMPTED, errorCode.INELIGIBLE_REPLICA]);
/** The controller has newer metadata, which will arrive here too. */
const awaitsMetadata: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.INVALID_UPDATE_VERSION,
  errorCode.INVALID_REQUEST,
  errorCode.NEW_LEADER_ELECTED,
]);
