/**
 * One incremental fetch session (KIP-227): the partitions that a client reads, what its last response reported of them,
 * and which of them may have something new.
 *
 * When a client has received every record of a target, the target watches its partition. It is not read until the
 * partition changes or the client requests something else. So a fetch costs what has happened since the last one, and
 * not what the session holds (docs/internals/fetching.md#sessions-cost-what-has-changed).
 *
 * Invariants: each target of the session is either due or watches its partition; due targets are served in turn, and
 * one that returned records goes to the end.
 */
import { errorCode, type Int64 } from "@samsa/protocol";
import type { HostedPartition, PartitionWaiter } from "../../partitions/partition.ts";
import { WaiterList, type WaiterListEntry } from "../../partitions/waiter-list.ts";

/** One partition that a client reads, as last requested. */
export interface RequestedFetchPartition {
  /** Empty if the request names topics by id and the id is unknown. */
  topic: string;
  readonly topicId: string;
  readonly partition: number;
  fetchOffset: Int64;
  maxBytes: number;
  currentLeaderEpoch: number;
  lastFetchedEpoch: number;
  /** The start of a follower's log; -1 for a client. */
  logStartOffset: Int64;
}

/** The state of a partition at a read that found too little, as a waiting fetch needs it. */
export interface DelayedFetchPartition {
  /** One of the targets of the `FetchContext`. */
  readonly target: RequestedFetchPartition;
  /** Undefined if this node does not host it. */
  readonly partition: HostedPartition | undefined;
  /** The partition's leader epoch at the time of the read. */
  readonly leaderEpoch: number;
  /** The exclusive upper bound of the read. */
  readonly upTo: number;
  /** The log's end offset at the time of the read; it may be above the bound. */
  readonly logEndOffset: number;
  /** The partition's `appendedBytes` at the time of the read. */
  readonly appendedBytes: number;
  /** The partition's `remoteArrivals` if the read waits for remote storage; otherwise -1 or undefined. */
  readonly remoteArrivals?: number;
  /** The bytes that count for `min.bytes`: more than were read if a limit cut the read short. */
  readonly bytesThere: number;
}

/**
 * The part of a partition's result that decides whether an incremental response includes it, and whether there is more
 * to send.
 */
export interface CachedPartitionState extends DelayedFetchPartition {
  readonly errorCode: number;
  readonly highWatermark: Int64;
  readonly lastStableOffset: Int64;
  readonly logStartOffset: Int64;
  readonly sizeInBytes: number;
  /** The response sends the reader to another offset or another replica. */
  readonly sendsElsewhere: boolean;
}

type HereFetchedState = CachedPartitionState & { readonly partition: HostedPartition };

/** Notified of changes, possibly in the middle of an append. */
export interface FetchSessionWaiter {
  /** A partition has changed. `before` is its state when the client had received everything. */
  sessionChanged(before: DelayedFetchPartition): void;
  sessionOver(): void;
}

class SessionTarget implements RequestedFetchPartition, PartitionWaiter {
  topic: string;
  readonly topicId: string;
  readonly partition: number;
  fetchOffset: Int64;
  maxBytes: number;
  currentLeaderEpoch: number;
  lastFetchedEpoch: number;
  logStartOffset: Int64;
  /** The high watermark in the last response. */
  highWatermark: Int64 = -1;
  leaderStartOffset: Int64 = -1;
  isDue = true;
  readonly #session: FetchSession;
  /**
   * The watched partition, and its state at that time. There are many targets, so the state is not an object of its
   * own.
   */
  #watched: HostedPartition | undefined;
  #leaderEpoch = 0;
  #upTo = 0;
  #logEndOffset = 0;
  #appendedBytes = 0;
  #entry: WaiterListEntry<PartitionWaiter> | undefined;

  constructor(session: FetchSession, target: RequestedFetchPartition) {
    this.#session = session;
    this.topic = target.topic;
    this.topicId = target.topicId;
    this.partition = target.partition;
    this.fetchOffset = target.fetchOffset;
    this.maxBytes = target.maxBytes;
    this.currentLeaderEpoch = target.currentLeaderEpoch;
    this.lastFetchedEpoch = target.lastFetchedEpoch;
    this.logStartOffset = target.logStartOffset;
  }

  partitionChanged(): void {
    const partition = this.#watched;
    const leaderEpoch = this.#leaderEpoch;
    const upTo = this.#upTo;
    const logEndOffset = this.#logEndOffset;
    const appendedBytes = this.#appendedBytes;
    if (partition === undefined) return;
    this.#session.changed(this, {
      target: this,
      partition,
      leaderEpoch,
      upTo,
      logEndOffset,
      appendedBytes,
      bytesThere: 0,
    });
  }

  update({
    fetchOffset,
    maxBytes,
    currentLeaderEpoch,
    lastFetchedEpoch,
    logStartOffset,
  }: RequestedFetchPartition): void {
    this.fetchOffset = fetchOffset;
    this.maxBytes = maxBytes;
    this.currentLeaderEpoch = currentLeaderEpoch;
    this.lastFetchedEpoch = lastFetchedEpoch;
    this.logStartOffset = logStartOffset;
  }

  /** Records what the response is about to report; returns whether any of it is new to the client. */
  takeChange(result: CachedPartitionState): boolean {
    const failing = result.errorCode !== errorCode.NONE;
    const moved = this.highWatermark !== result.highWatermark || this.leaderStartOffset !== result.logStartOffset;
    // A follower that has to truncate ignores the high watermark, so the next response repeats it.
    this.highWatermark = failing || result.sendsElsewhere ? -1 : result.highWatermark;
    this.leaderStartOffset = result.logStartOffset;
    return failing || moved || result.sizeInBytes > 0 || result.sendsElsewhere;
  }

  watch({ partition, leaderEpoch, upTo, logEndOffset, appendedBytes }: HereFetchedState): void {
    this.isDue = false;
    this.#watched = partition;
    this.#leaderEpoch = leaderEpoch;
    this.#upTo = upTo;
    this.#logEndOffset = logEndOffset;
    this.#appendedBytes = appendedBytes;
    this.#entry = partition.addWaiter(this);
    const session = this.#session;
    if (session.privileged) partition.onFollowerIdle(session.replicaId, session);
  }

  becomeDue(): void {
    this.#unwatch();
    this.isDue = true;
  }

  /** The target was removed from the session. */
  leave(): void {
    this.#unwatch();
    this.isDue = false;
  }

  #unwatch(): void {
    const session = this.#session;
    const watched = this.#watched;
    if (this.#entry !== undefined) watched?.removeWaiter(this.#entry);
    if (session.privileged) watched?.onFollowerActive(session.replicaId, session);
    this.#watched = undefined;
    this.#entry = undefined;
  }
}

export class FetchSession {
  readonly id: number;
  /** The follower's broker id; negative for a client. */
  readonly replicaId: number;
  readonly usesTopicIds: boolean;
  readonly createdMs: number;
  epoch: number;
  /** Initialized as a number, so that the engine updates it in place instead of allocating one for each fetch. */
  lastUsedMs = 0;
  /** Incremented whenever a target becomes due by itself, and when the session ends. */
  changes = 0;
  isOver = false;
  readonly #targets = new Map<string, SessionTarget>();
  /** In the order in which they are served. */
  #due: SessionTarget[] = [];
  readonly #waiters = new WaiterList<FetchSessionWaiter>();
  /** The isolation level of the last request. With another level, each log has another end. */
  #isolationLevel = -1;
  #permissions: unknown;

  constructor(options: { id: number; epoch: number; replicaId: number; usesTopicIds: boolean; nowMs: number }) {
    this.id = options.id;
    this.epoch = options.epoch;
    this.replicaId = options.replicaId;
    this.usesTopicIds = options.usesTopicIds;
    this.createdMs = options.nowMs;
    this.lastUsedMs = options.nowMs;
  }

  /** A follower's session takes precedence over a client's. */
  get privileged(): boolean {
    return this.replicaId >= 0;
  }

  get size(): number {
    return this.#targets.size;
  }

  /** A copy of the due targets in their current state. Unknown topic ids are looked up again. */
  dueTargets(topicName: (id: string) => string | undefined): readonly RequestedFetchPartition[] {
    if (this.usesTopicIds) {
      for (const target of this.#due) if (target.topic === "") target.topic = topicName(target.topicId) ?? "";
    }
    return [...this.#due];
  }

  /**
   * Adds or updates the targets of a request; all others stay as they were. `permissions` is another object when they
   * have changed, since the response must then name partitions that the client may no longer read.
   */
  request(targets: readonly RequestedFetchPartition[], isolationLevel: number, permissions?: unknown): void {
    if (isolationLevel !== this.#isolationLevel || permissions !== this.#permissions) this.#markAllDue();
    this.#isolationLevel = isolationLevel;
    this.#permissions = permissions;
    for (const target of targets) {
      const key = fetchPartitionKey(target, this.usesTopicIds);
      const known = this.#targets.get(key);
      if (known === undefined) {
        const added = new SessionTarget(this, target);
        this.#targets.set(key, added);
        this.#due.push(added);
      } else {
        known.update(target);
        if (!known.isDue) this.#becomeDue(known);
      }
    }
  }

  /** The client no longer reads these partitions. */
  forget(targets: readonly { readonly topic: string; readonly topicId: string; readonly partition: number }[]): void {
    for (const target of targets) {
      const key = fetchPartitionKey(target, this.usesTopicIds);
      this.#targets.get(key)?.leave();
      this.#targets.delete(key);
    }
    if (targets.length > 0) this.#due = this.#due.filter((target) => target.isDue);
  }

  /** Ends the session: its targets stop watching their partitions, and a waiting fetch is notified. */
  end(): void {
    for (const target of this.#targets.values()) target.leave();
    this.#targets.clear();
    this.#due = [];
    this.isOver = true;
    this.changes++;
    this.#waiters.notifyEach((waiter) => waiter.sessionOver());
  }

  /**
   * Whether the follower needs a response now, because its consumers wait for the new high watermark. Other followers
   * get it with the next records, which saves a fetch for each commit.
   */
  owesHighWatermark({ partition, target }: DelayedFetchPartition): boolean {
    if (!this.privileged || partition?.hasConsumersAt(this.replicaId) !== true) return false;
    return target instanceof SessionTarget && partition.log.highWatermark > target.highWatermark;
  }

  /** Records what the response is about to report; returns the results that are new to the client, in their order. */
  takeChanged<T extends CachedPartitionState>(results: readonly T[]): T[] {
    const named: T[] = [];
    const last: SessionTarget[] = [];
    for (const result of results) {
      // In the first request of a session the results have the request's own targets.
      const target = result.target instanceof SessionTarget ? result.target : this.#targetOf(result.target);
      if (target === undefined || !target.isDue) continue;
      if (target.takeChange(result)) named.push(result);
      if (result.sizeInBytes > 0) {
        target.isDue = false;
        last.push(target);
      } else if (isClientCaughtUp(result)) {
        target.watch(result);
      }
    }
    this.#due = this.#due.filter((target) => target.isDue);
    for (const target of last) {
      target.isDue = true;
      this.#due.push(target);
    }
    return named;
  }

  #targetOf(target: RequestedFetchPartition): SessionTarget | undefined {
    return this.#targets.get(fetchPartitionKey(target, this.usesTopicIds));
  }

  /** Called by a `SessionTarget` when the partition that it watches has changed. */
  changed(target: SessionTarget, before: DelayedFetchPartition): void {
    this.#becomeDue(target);
    this.changes++;
    this.#waiters.notifyEach((waiter) => waiter.sessionChanged(before));
  }

  addWaiter(waiter: FetchSessionWaiter): WaiterListEntry<FetchSessionWaiter> {
    return this.#waiters.add(waiter);
  }

  removeWaiter(entry: WaiterListEntry<FetchSessionWaiter>): void {
    this.#waiters.remove(entry);
  }

  #becomeDue(target: SessionTarget): void {
    target.becomeDue();
    this.#due.push(target);
  }

  #markAllDue(): void {
    for (const target of this.#targets.values()) if (!target.isDue) this.#becomeDue(target);
  }
}

export function fetchPartitionKey(
  target: { readonly topic: string; readonly topicId: string; readonly partition: number },
  usesTopicIds: boolean,
): string {
  return `${usesTopicIds ? target.topicId : target.topic}:${target.partition}`;
}

/**
 * Whether the client has every record that it may read, and the partition has not changed since the read. A result with
 * an error has no high watermark.
 */
export function isClientCaughtUp(result: CachedPartitionState): result is HereFetchedState {
  const { partition, target, upTo, highWatermark, lastStableOffset, logStartOffset, logEndOffset } = result;
  if (partition === undefined) return false;
  const { log } = partition;
  return (
    !result.sendsElsewhere &&
    result.sizeInBytes === 0 &&
    target.fetchOffset >= upTo &&
    log.highWatermark === highWatermark &&
    log.lastStableOffset === lastStableOffset &&
    log.logStartOffset === logStartOffset &&
    log.logEndOffset === logEndOffset &&
    partition.leaderEpoch === result.leaderEpoch &&
    partition.checkReplica(target.currentLeaderEpoch) === errorCode.NONE
  );
}
