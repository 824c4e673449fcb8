/**
 * One partition that this node hosts: its log, its leadership in the metadata, and the fetches that wait
 * for its records.
 *
 * Invariants: only the leader appends for clients; a follower's log changes by `follow` alone, and never while the
 * leadership changes; the high watermark is the offset up to which all in-sync replicas have the log, or with a single
 * replica the end of what is written, and on a diskless node stored; `appendedBytes` never decreases.
 */

import type { DirectoryJournal, SharedBuffer } from "@samsa/env";
import type {
  AppendAtOffsetsRequest,
  AppendOrigin,
  AppendResult,
  LocalLogStartState,
  LogConfig,
  OffsetForTimestampResult,
  PartitionLog,
  ReadRequest,
  ReadResult,
  SpecialTimestamp,
} from "@samsa/log";
import { emptyReadResult } from "@samsa/log";
import { automaticMinInSyncReplicas } from "@samsa/metadata/configuration";
import type { PartitionImage } from "@samsa/metadata/image";
import { errorCode, type Int64 } from "@samsa/protocol";
import type { TopicCounters, TrafficCounters } from "../metrics/topic-counters.ts";
import { type OffsetWaitCallback, type OffsetWaiter, OffsetWaiterQueue } from "./offset-waits.ts";
import {
  type FollowerFetch,
  type FollowerFetchSession,
  type IsrChange,
  type IsrChangeResponse,
  type PartitionLeaderContext,
  PartitionLeadership,
} from "./partition-leadership.ts";
import { WaiterList, type WaiterListEntry } from "./waiter-list.ts";

/**
 * Notified when a partition has more to read, and when it changes otherwise: another leader, another log start offset,
 * a failed log.
 */
export interface PartitionWaiter {
  partitionChanged(partition: HostedPartition): void;
}

export interface PartitionAppendRequest {
  readonly records: Buffer;
  readonly owner: SharedBuffer | undefined;
  readonly origin: AppendOrigin;
  /** The version of the transaction that the records belong to, or that a marker ends (KIP-1228). */
  readonly transactionVersion?: number;
  /** See `AppendRequest`. */
  readonly endsTransactionBelow?: number | undefined;
}

/** The records that are in remote storage alone. */
export interface RemoteLogAccess {
  /**
   * Never waits: if the records must be loaded first, the result is empty and `cutShort` is "loading". `arrived` is
   * called when the next attempt will find them, or an error. If the next record is in the log's files, returns the
   * offset at which to continue.
   */
  read(partition: HostedPartition, request: ReadRequest, arrived: () => void): ReadResult | { readonly offset: number };
  /** Never rejects; errors are returned as error codes. */
  offsetForTimestamp(
    partition: HostedPartition,
    timestamp: Int64 | SpecialTimestamp,
  ): Promise<OffsetForTimestampResult>;
  /** Describes what is in remote storage; undefined if that is not known here. */
  storedPart(partition: HostedPartition): RemoteLogSummary | undefined;
  /**
   * Whether the partition's log is empty and may have to continue behind its copies. This node was elected, and leads when
   * `partition.lead` is called.
   */
  holdsBack(partition: HostedPartition): boolean;
  /**
   * Returns how a log continues after the remote segment with this record. Rejects if it is not known yet, or cannot be
   * read now.
   */
  beginningBehind(
    partition: HostedPartition,
    record: OffsetAndEpoch,
  ): Promise<Omit<LocalLogStartState, "logStartOffset">>;
  /** Returns the producer snapshot at a remote offset; undefined if a copy is damaged. Rejects like `beginningBehind`. */
  producersAt(partition: HostedPartition, offset: number): Promise<Buffer | undefined>;
}

/** The copied segments of a partition. */
export interface RemoteLogSummary {
  readonly sizeInBytes: number;
  /** The newest timestamp; -1 if there is none. */
  readonly maxTimestamp: Int64;
}

export interface OffsetAndEpoch {
  readonly offset: number;
  /** The leader epoch of the record. */
  readonly epoch: number;
}

/** What partitions need from the node; all of them share one object. */
export interface PartitionContext extends PartitionLeaderContext {
  /** Undefined if the node has no remote storage. */
  readonly remoteRecords?: RemoteLogAccess | undefined;
  /** Undefined unless the node is diskless. */
  readonly journal?: DirectoryJournal | undefined;
  readonly traffic: TrafficCounters;
  /** Whether the broker advertises the same hosts as this one, so that both would lose their power together. */
  isOnThisMachine(brokerId: number): boolean;
  /** Runs `callback` at the end of the turn. */
  defer(callback: () => void): void;
  /** Sends the change to the controller, and its response to `Partition.onInSyncSetResponse`. */
  alterInSyncSet(partition: HostedPartition, change: IsrChange): void;
  /**
   * Called when the partition gets another leader or epoch, when it gets its first other replica or loses its last one,
   * and when it is created or removed.
   */
  leadershipChanged(partition: HostedPartition): void;
}

/**
 * The fields that an append reads come first, and those of the image are copied here
 * (docs/internals/partitions.md#what-an-append-touches).
 */
export class HostedPartition {
  readonly log: PartitionLog;
  /** 0, or the error code once the partition was removed. */
  #removedError = 0;
  // Copied from the image:
  #leads = false;
  #epoch = -1;
  #inSyncCount = 0;
  #replicaCount = 0;
  /** The most in-sync replicas that `min.insync.replicas` can require. */
  #requirableCount = 0;
  #automaticMinInSync = 1;
  /** Undefined until it is needed, because the brokers of a new image become visible after its partitions. */
  #isOnOneMachine: boolean | undefined;
  /** Undefined if another node leads, or if there are no other replicas. */
  #leadership: PartitionLeadership | undefined;
  /** On a diskless node the store replaces the other replicas. */
  readonly #journal: DirectoryJournal | undefined;
  /** Created for the first waiter. */
  #waiters: WaiterList<PartitionWaiter> | undefined;
  /** Created when somebody first waits for other replicas. */
  #commitWaits: OffsetWaiterQueue | undefined;
  /** Bytes appended since this object was created: the difference of two readings is what was appended in between. */
  appendedBytes = 0;
  /** The end of the records that producers without `acks=all` have sent to this leader, and do not wait for. */
  acknowledgedEndOffset = 0;
  /** This leader has asked the controller to replace it. */
  isSteppingAside = false;
  /** Counts for all partitions of the topic on this node. */
  readonly traffic: TopicCounters;
  readonly topic: string;
  readonly topicId: string;
  readonly index: number;
  /** The log end offset when this node opened the partition, if it was the only replica then. */
  readonly endOffsetAtStart: number | undefined;
  readonly #context: PartitionContext;
  #image: PartitionImage;
  /** Callers that wait until every replica's log starts at an offset. */
  #startWaits: OffsetWaiterQueue | undefined;
  /** The change of a follower's log that is in progress. */
  #following: Promise<unknown> | undefined;
  /** The leadership changes as soon as `#following` is done. */
  #isChanging = false;

  constructor(options: { log: PartitionLog; context: PartitionContext; image: PartitionImage }) {
    const { log } = options;
    this.topic = log.topic;
    this.topicId = log.topicId;
    this.index = log.partition;
    this.log = log;
    this.#context = options.context;
    this.traffic = this.#context.traffic.of(log.topic);
    this.#image = options.image;
    this.endOffsetAtStart = options.image.replicas.length === 1 ? log.logEndOffset : undefined;
    this.#journal = this.#context.journal;
    // The log is new or was loaded from the store, and readers may have seen all of it.
    if (this.#journal !== undefined) log.updateHighWatermark(log.logEndOffset);
    if (this.#context.remoteRecords !== undefined) log.readAnywhere = (request, done) => this.read(request, done);
    this.#noteImage();
    if (this.isLeader) this.#lead({ isNewEpoch: true });
    if (this.#replicaCount > 1) this.#context.leadershipChanged(this);
  }

  #noteImage(): void {
    const image = this.#image;
    const isElected = image.leader === this.#context.nodeId;
    this.#epoch = image.leaderEpoch;
    this.#leads = isElected && (this.#leads || !this.#isHeldBack());
    this.#inSyncCount = image.isr.length;
    this.#isOnOneMachine = undefined;
    this.#replicaCount = image.replicas.length;
    // Unlike in Kafka, a single new replica does not count, or a partition with fewer replicas than the minimum would
    // refuse producers during the copy. It never becomes an eligible leader: the move ends when it is in sync.
    const isSingleCopy = image.addingReplicas.length === 1 && image.removingReplicas.length <= 1;
    this.#requirableCount = this.#replicaCount - (isSingleCopy ? 1 : 0);
    this.#automaticMinInSync = automaticMinInSyncReplicas(image);
  }

  #isHeldBack(): boolean {
    return this.log.isTiered && this.#context.remoteRecords?.holdsBack(this) === true;
  }

  get isLeader(): boolean {
    return this.#leads && this.#removedError === 0;
  }

  get isDiskless(): boolean {
    return this.#journal !== undefined;
  }

  /** The end of the log for readers that may read uncommitted records. What the store lacks is shown to nobody. */
  get readableEndOffset(): number {
    return this.#journal === undefined ? this.log.logEndOffset : this.log.highWatermark;
  }

  get isRemoved(): boolean {
    return this.#removedError !== 0;
  }

  get leaderId(): number {
    return this.#image.leader;
  }

  get leaderEpoch(): number {
    return this.#epoch;
  }

  /** Whether the replica is in sync, as far as this node knows. */
  isInSync(replicaId: number): boolean {
    return this.#leadership?.isInSync(replicaId) ?? this.#image.isr.includes(replicaId);
  }

  /** Resolves when the change is applied; returns undefined if it was applied at once, as nearly always. */
  update(image: PartitionImage): Promise<void> | undefined {
    if (this.#following === undefined) {
      this.#become(image);
      return undefined;
    }
    this.#isChanging = true;
    return this.#following.then(() => {
      this.#isChanging = false;
      this.#become(image);
    });
  }

  #become(image: PartitionImage): void {
    const before = this.#image;
    this.#image = image;
    this.#noteImage();
    const isNewEpoch = image.leaderEpoch !== before.leaderEpoch;
    if (isNewEpoch) this.log.refuseWaiting({ staysLeader: this.isLeader && before.leader === image.leader });
    if (this.isLeader) this.#lead({ isNewEpoch });
    else this.#endLeadership(errorCode.NOT_LEADER_OR_FOLLOWER);
    const hasOthers = this.#replicaCount > 1;
    // Another replica does not start a new epoch, but from then on its progress has to be checked.
    const isOtherRole = hasOthers !== before.replicas.length > 1;
    if (isOtherRole || (isNewEpoch && hasOthers)) this.#context.leadershipChanged(this);
    if (isNewEpoch) this.#wakeWaiters();
  }

  /** Begins the leadership that `RemoteLogAccess.holdsBack` has delayed. */
  lead(): void {
    if (this.#leads || this.isRemoved || this.#image.leader !== this.#context.nodeId) return;
    this.#leads = true;
    this.#lead({ isNewEpoch: true });
    if (this.#replicaCount > 1) this.#context.leadershipChanged(this);
    this.#wakeWaiters();
  }

  /** The topic was deleted, or the replica moved to another node. Ends all waits with `error`. */
  remove(error: number): void {
    this.#removedError = error;
    this.#endLeadership(error);
    if (this.#replicaCount > 1) this.#context.leadershipChanged(this);
    this.#wakeWaiters();
  }

  #endLeadership(error: number): void {
    this.#leadership = undefined;
    this.acknowledgedEndOffset = 0;
    this.isSteppingAside = false;
    this.endWaits(error);
  }

  /** Ends the waits for other replicas with `error`. */
  endWaits(error: number): void {
    this.#commitWaits?.end(error);
    this.#startWaits?.end(error);
  }

  /** `min.insync.replicas` may be lower now, and waits for more replicas may be over. */
  updateConfig(config: LogConfig): void {
    this.log.updateConfig(config);
    if (this.#leads && this.#replicaCount === 1) this.#acceptGap();
    this.#raiseHighWatermark();
  }

  /** Returns the error code for a client that expects `currentLeaderEpoch` (-1: any), or 0 if this node leads. */
  checkLeader(currentLeaderEpoch: number): number {
    const error = this.#epochError(currentLeaderEpoch);
    if (error !== errorCode.NONE) return error;
    if (!this.#leads || this.#journal?.hasEnded === true) return errorCode.NOT_LEADER_OR_FOLLOWER;
    return this.log.failure === undefined ? errorCode.NONE : errorCode.KAFKA_STORAGE_ERROR;
  }

  /** Like `checkLeader`, for readers that may read from any replica, up to the high watermark that it knows. */
  checkReplica(currentLeaderEpoch: number): number {
    const error = this.#epochError(currentLeaderEpoch);
    if (error !== errorCode.NONE) return error;
    return this.log.failure === undefined ? errorCode.NONE : errorCode.KAFKA_STORAGE_ERROR;
  }

  /** Returns the retriable error code that writers get until the topic is restored or promoted, or 0. */
  checkRestored(): number {
    return this.log.config.isBeingRestored ? errorCode.REPLICA_NOT_AVAILABLE : errorCode.NONE;
  }

  /** Like `checkRestored`, for consumers. They can read a standby topic. */
  checkReadable(): number {
    return this.log.config.isStandby ? errorCode.NONE : this.checkRestored();
  }

  #epochError(currentLeaderEpoch: number): number {
    if (this.#removedError !== 0) return this.#removedError;
    if (currentLeaderEpoch < 0) return errorCode.NONE;
    if (currentLeaderEpoch < this.#epoch) return errorCode.FENCED_LEADER_EPOCH;
    return currentLeaderEpoch > this.#epoch ? errorCode.UNKNOWN_LEADER_EPOCH : errorCode.NONE;
  }

  /**
   * Returns 0 if the broker `replicaId` may follow this partition here, which only its other replicas may, and else the
   * error code. A broker that sends the epoch may know of a reassignment before this node.
   */
  checkFollower(replicaId: number, currentLeaderEpoch: number): number {
    const follows = replicaId !== this.#context.nodeId && this.#image.replicas.includes(replicaId);
    if (follows) return errorCode.NONE;
    return currentLeaderEpoch >= 0 ? errorCode.UNKNOWN_LEADER_EPOCH : errorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * `done` is called once, when this node's log has the records, and never synchronously. With `acks=all`, callers
   * check `underMinInSyncReplicas` first.
   */
  append(request: PartitionAppendRequest, done: (result: AppendResult) => void): void {
    const { records, owner, origin, transactionVersion, endsTransactionBelow } = request;
    const { leaderEpoch } = this;
    this.log.append({ records, owner, origin, leaderEpoch, transactionVersion, endsTransactionBelow }, (result) => {
      this.appended(result, records.length);
      done(result);
    });
  }

  /** Must be called with each result of `log.submit`: counts the batch, and makes it readable if it is committed. */
  appended(result: AppendResult, receivedBytes: number): void {
    this.traffic.appended(result, receivedBytes);
    if (result.error === errorCode.NONE) this.#advance(result.sizeInBytes);
  }

  /** Like `append`, for batches of a backup. They have their offsets, and the epoch of this leader. */
  appendRestored(request: AppendAtOffsetsRequest, done: (result: AppendResult) => void): void {
    this.log.appendAtOffsets(request, (result) => {
      if (result.error === errorCode.NONE) this.#advance(result.sizeInBytes);
      done(result);
    });
  }

  /**
   * `done` is called once and never synchronously: with 0 when the high watermark has reached `endOffset`, or with an
   * error code if this node's leadership, its log or the topic ends before. `forgetWait` cancels it.
   */
  whenCommitted(endOffset: number, done: OffsetWaitCallback): OffsetWaiter {
    const late = this.#lateWait(endOffset, this.log.highWatermark, done);
    if (late !== undefined) return late;
    this.#commitWaits ??= this.#waitList();
    return this.#commitWaits.add(endOffset, done);
  }

  /**
   * Like `whenCommitted`, for `acks=1` while the leader moves. Below `min.insync.replicas` nothing is committed, so
   * the wait also ends with 0 unless a follower is about to take over.
   */
  whenSafeFromMove(endOffset: number, done: OffsetWaitCallback): OffsetWaiter {
    const wait = this.whenCommitted(endOffset, done);
    wait.isReleasable = true;
    return wait;
  }

  /** Like `whenCommitted`, for the log start offset of all live replicas. */
  whenAllBeginAt(startOffset: number, done: OffsetWaitCallback): OffsetWaiter {
    const late = this.#lateWait(startOffset, this.lowWatermark, done);
    if (late !== undefined) return late;
    this.#startWaits ??= this.#waitList();
    return this.#startWaits.add(startOffset, done);
  }

  /** Idempotent. */
  forgetWait(wait: OffsetWaiter): void {
    this.#commitWaits?.forget(wait);
    this.#startWaits?.forget(wait);
    wait.done = undefined;
  }

  #lateWait(offset: number, reached: number, done: OffsetWaitCallback): OffsetWaiter | undefined {
    const error = this.checkLeader(-1);
    if (error === errorCode.NONE && reached < offset) return undefined;
    const wait: OffsetWaiter = { offset, done };
    this.#context.defer(() => wait.done?.(error));
    return wait;
  }

  #waitList(): OffsetWaiterQueue {
    this.#listenForOtherChanges();
    return new OffsetWaiterQueue();
  }

  /** Counts how often records that a reader waits for have arrived from remote storage. */
  remoteArrivals = 0;

  /**
   * Reads records for clients, wherever they are. May call `done` synchronously. If they must be loaded from remote
   * storage, the result is empty with `cutShort` "loading", and the waiters are notified when they have arrived.
   */
  read(request: ReadRequest, done: (result: ReadResult) => void): void {
    const { remoteRecords } = this.#context;
    if (!this.log.isTiered || remoteRecords === undefined) {
      this.log.read(request, done);
      return;
    }
    const isReplicatedOnly = request.upTo <= this.log.highWatermark;
    this.log.read(request, (result) => {
      if (result.error !== errorCode.OFFSET_MOVED_TO_TIERED_STORAGE) {
        done(result);
        return;
      }
      result.release();
      const arrived = (): void => {
        this.remoteArrivals++;
        this.#wakeWaiters();
      };
      // A truncation during the local read can have lowered the high watermark, and opened a transaction again.
      let { upTo } = request;
      if (request.includeAborted === true) upTo = Math.min(upTo, this.log.lastStableOffset);
      else if (isReplicatedOnly) upTo = Math.min(upTo, this.log.highWatermark);
      if (request.offset >= upTo && upTo < request.upTo) {
        done(emptyReadResult(errorCode.NONE));
        return;
      }
      const remote = remoteRecords.read(this, { ...request, upTo }, arrived);
      if ("offset" in remote) this.read({ ...request, upTo, offset: remote.offset }, done);
      else done(remote);
    });
  }

  /** Like `PartitionLog.offsetForTimestamp`, for both parts of a tiered log. */
  offsetForTimestamp(timestamp: Int64 | SpecialTimestamp): Promise<OffsetForTimestampResult> {
    const { remoteRecords } = this.#context;
    if (this.log.isTiered && remoteRecords !== undefined) return remoteRecords.offsetForTimestamp(this, timestamp);
    return new Promise((resolve) => this.log.offsetForTimestamp(timestamp, resolve));
  }

  /** The number of in-sync replicas, as far as this node knows. */
  get inSyncReplicas(): number {
    return this.#inSyncCount;
  }

  get isLedByPreferredReplica(): boolean {
    return this.#image.leader === this.#image.replicas[0];
  }

  /** The intended number of replicas: those that a reassignment adds do not count yet. */
  get assignedReplicas(): number {
    return this.#replicaCount - this.#image.addingReplicas.length;
  }

  get isBeingReassigned(): boolean {
    return this.#image.addingReplicas.length + this.#image.removingReplicas.length > 0;
  }

  /** Whether a reassignment is adding this node's replica. */
  get isBeingAdded(): boolean {
    return this.#image.addingReplicas.includes(this.#context.nodeId);
  }

  get isLeaderBeingRemoved(): boolean {
    return this.#image.removingReplicas.includes(this.#image.leader);
  }

  /** Whether a follower is about to be in sync, which may complete the reassignment that removes this leader. */
  get isHandingOver(): boolean {
    return this.isLeaderBeingRemoved && this.#leadership?.hasJoiningFollower === true;
  }

  /** Whether another leader would lack records that their producers do not send again. */
  get hasUnreplicatedAcknowledgements(): boolean {
    return this.acknowledgedEndOffset > this.log.highWatermark;
  }

  /** Whether one power failure would hit all in-sync replicas. */
  get isOnOneMachine(): boolean {
    this.#isOnOneMachine ??=
      this.#inSyncCount === 1 || this.#image.isr.every((id) => this.#context.isOnThisMachine(id));
    return this.#isOnOneMachine;
  }

  get isAtMinInSyncReplicas(): boolean {
    return this.#inSyncCount === this.minInSyncReplicas;
  }

  /**
   * Whether fewer replicas are in sync than `min.insync.replicas` requires; it cannot require more than there are. On a
   * diskless node: whether the store is unavailable or too far behind.
   */
  get underMinInSyncReplicas(): boolean {
    return this.#inSyncCount < this.minInSyncReplicas || this.#journal?.problem !== undefined;
  }

  /** The same for what was appended already: a replica that is about to be in sync counts. */
  get wasUnderMinInSyncReplicas(): boolean {
    return (this.#leadership?.inSyncCountMax ?? this.#inSyncCount) < this.minInSyncReplicas;
  }

  get minInSyncReplicas(): number {
    const { isMinInSyncAutomatic, minInSyncReplicas } = this.log.config;
    return isMinInSyncAutomatic ? this.#automaticMinInSync : Math.min(minInSyncReplicas, this.#requirableCount);
  }

  /** The lowest log start offset of all live replicas. */
  get lowWatermark(): number {
    return this.#leadership?.lowWatermark(this.log.logStartOffset, this.log.config) ?? this.log.logStartOffset;
  }

  /**
   * Whether records that the previous leader committed may be above the high watermark that this leader knows so far.
   */
  get isHighWatermarkLate(): boolean {
    return this.#leadership !== undefined && this.#leadership.epochStartOffset > this.log.highWatermark;
  }

  /** In-sync replicas that have the record at `offset`; none unless this node is the leader. */
  readersOf(offset: number): ReturnType<PartitionLeadership["readersOf"]> {
    return this.#leadership?.readersOf(offset) ?? [];
  }

  /** A consumer was sent to this follower. */
  noteConsumerAt(replicaId: number): void {
    if (this.#leadership === undefined) return;
    this.#leadership.followersWithConsumers ??= new Set();
    this.#leadership.followersWithConsumers.add(replicaId);
  }

  hasConsumersAt(replicaId: number): boolean {
    return this.#leadership?.followersWithConsumers?.has(replicaId) === true;
  }

  addWaiter(waiter: PartitionWaiter): WaiterListEntry<PartitionWaiter> {
    if (this.#waiters === undefined) {
      this.#waiters = new WaiterList();
      this.#listenForOtherChanges();
    }
    return this.#waiters.add(waiter);
  }

  #listenForOtherChanges(): void {
    this.log.onOtherChange = () => {
      if (this.log.failure !== undefined) this.endWaits(errorCode.KAFKA_STORAGE_ERROR);
      this.#wakeWaiters();
    };
  }

  /** Idempotent. */
  removeWaiter(entry: WaiterListEntry<PartitionWaiter>): void {
    this.#waiters?.remove(entry);
  }

  /** Whether this node has led since that epoch, so that it must have all of its records. */
  hasLedSince(leaderEpoch: number): boolean {
    return this.#leadership !== undefined && this.#leadership.firstEpoch <= leaderEpoch;
  }

  /** Records a follower's progress. Returns an error code if the fetch does not count. */
  followerFetched(fetch: FollowerFetch): number {
    const leadership = this.#leadership;
    if (leadership === undefined) return errorCode.NOT_LEADER_OR_FOLLOWER;
    const before = leadership.endOffsetOf(fetch.replicaId);
    const error = leadership.fetched(fetch);
    if (error !== errorCode.NONE) return error;
    // The others follow this log as it is. Truncating it later, as an in-sync follower, could lose more records.
    this.#acceptGap();
    this.#expandInSyncSet();
    if (fetch.endOffset !== before) this.#raiseHighWatermark();
    if (this.#startWaits !== undefined && this.#startWaits.size > 0) this.#startWaits.reached(this.lowWatermark);
    return errorCode.NONE;
  }

  /** The follower has everything until it is notified of new records; each use of its session counts as a fetch. */
  onFollowerIdle(replicaId: number, session: FollowerFetchSession): void {
    this.#leadership?.becomeIdle(replicaId, session);
  }

  /** Idempotent. */
  onFollowerActive(replicaId: number, session: FollowerFetchSession): void {
    this.#leadership?.becomeActive(replicaId, session);
  }

  /**
   * Called periodically, and when brokers have joined or left: removes replicas that have been behind for too long from
   * the in-sync set, and may add others.
   */
  checkInSyncSet(): void {
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    // A leader that commits records without its followers needs retention and compaction.
    if (this.log.highWatermark > leadership.epochStartOffset) this.#acceptGap();
    this.#alter(leadership.shrinkInSyncSet(this.log.logEndOffset));
    // A replica that was about to be in sync may be gone for good.
    this.#raiseHighWatermark();
    this.#expandInSyncSet();
    if (this.#startWaits !== undefined && this.#startWaits.size > 0) this.#startWaits.reached(this.lowWatermark);
  }

  /** Applies the controller's response to a requested change. */
  onInSyncSetResponse(change: IsrChange, response: IsrChangeResponse): void {
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    if (leadership.onResponse(change, response)) this.#context.alterInSyncSet(this, change);
    this.#inSyncCount = leadership.inSyncCount;
    // The high watermark comes first: it may have been held back by the replica that was just removed.
    this.#raiseHighWatermark();
    if (response.errorCode === errorCode.NONE) this.#expandInSyncSet();
  }

  /** A restore must see the gap, and fail. */
  #acceptGap(): void {
    if (!this.log.config.isBeingRestored) this.log.forgetGap();
  }

  #expandInSyncSet(): void {
    this.#alter(this.#leadership?.expandInSyncSet(this.log.highWatermark, this.log.logEndOffset));
    if (this.underMinInSyncReplicas && !this.isHandingOver) this.#commitWaits?.release();
  }

  #alter(change: IsrChange | undefined): void {
    if (change !== undefined) this.#context.alterInSyncSet(this, change);
  }

  /**
   * `work` changes the log as a follower of the leader of `leaderEpoch`; only one runs at a time. The next leadership
   * begins after it. Returns undefined without running it if that epoch is over.
   */
  follow<T>(leaderEpoch: number, work: (log: PartitionLog) => Promise<T>): Promise<T> | undefined {
    if (!this.mayFollow(leaderEpoch)) return undefined;
    const result = work(this.log);
    const end = (): void => {
      this.#following = undefined;
    };
    this.#following = result.then(end, end);
    return result;
  }

  /** Whether `follow` would run its work now. */
  mayFollow(leaderEpoch: number): boolean {
    const isOver = this.#removedError !== 0 || this.#isChanging || this.#leads || this.#epoch !== leaderEpoch;
    return !isOver && this.#following === undefined;
  }

  /** The follower's log has grown, or its high watermark has risen: notifies the readers. */
  followed({ bytes, highWatermark }: { readonly bytes: number; readonly highWatermark: number }): void {
    this.appendedBytes += bytes;
    const hasRisen = highWatermark > this.log.highWatermark;
    if (hasRisen) this.log.updateHighWatermark(highWatermark);
    if (bytes > 0 || hasRisen) this.#wakeWaiters();
  }

  #lead({ isNewEpoch }: { readonly isNewEpoch: boolean }): void {
    const { logEndOffset } = this.log;
    if (isNewEpoch) this.log.assignEpoch(this.leaderEpoch, logEndOffset);
    if (this.#replicaCount > 1) {
      this.#leadership ??= this.#newLeadership();
      this.#leadership.update(this.#image, logEndOffset);
      this.#inSyncCount = this.#leadership.inSyncCount;
    } else {
      this.#leadership = undefined;
      this.#acceptGap();
    }
    this.#advance(0);
    if (this.#leadership === undefined || this.#inSyncCount === this.#replicaCount) return;
    // The brokers of this image are not visible yet, and it may have removed a replica because its directory failed.
    this.#context.defer(() => this.#expandInSyncSet());
  }

  #newLeadership(): PartitionLeadership {
    this.log.lowestFollowerOffset = () => this.#leadership?.lowestEndOffset ?? Number.POSITIVE_INFINITY;
    return new PartitionLeadership(this.#context);
  }

  #advance(bytes: number): void {
    this.appendedBytes += bytes;
    // Records that were being written when another node became the leader are not committed, and may be truncated.
    if (!this.isLeader) return;
    if (this.#journal !== undefined) {
      this.#commitWhenStored(this.#journal);
      return;
    }
    if (this.#leadership === undefined) {
      this.log.updateHighWatermark(this.log.logEndOffset);
      this.#commitWaits?.reached(this.log.highWatermark);
    } else if (this.#raiseHighWatermark()) return;
    if (this.#waiters !== undefined && this.#waiters.size > 0) this.#wakeWaiters();
  }

  #commitWhenStored(journal: DirectoryJournal): void {
    const endOffset = this.log.logEndOffset;
    if (endOffset <= this.log.highWatermark) return;
    journal.whenStored((error) => {
      if (error !== undefined) this.#commitWaits?.end(errorCode.NOT_LEADER_OR_FOLLOWER);
      if (error !== undefined || !this.isLeader || endOffset <= this.log.highWatermark) return;
      this.log.updateHighWatermark(endOffset);
      this.#commitWaits?.reached(endOffset);
      this.#wakeWaiters();
    });
  }

  /** Returns whether the high watermark has risen; the waiters were notified then. */
  #raiseHighWatermark(): boolean {
    const { log } = this;
    const leadership = this.#leadership;
    if (leadership === undefined || this.isDiskless || this.underMinInSyncReplicas) return false;
    const highWatermark = leadership.highWatermark(log.logEndOffset);
    if (highWatermark <= log.highWatermark) return false;
    log.updateHighWatermark(highWatermark);
    this.#commitWaits?.reached(highWatermark);
    this.#wakeWaiters();
    return true;
  }

  #wakeWaiters(): void {
    this.#waiters?.notifyEach((waiter) => waiter.partitionChanged(this));
  }
}
