/**
 * All incremental fetch sessions (KIP-227). The broker remembers which partitions a client fetches
 * (`fetch-session.ts`). Requests name only what changes, and responses only partitions with something new.
 *
 * Invariants:
 * - There are at most `slots` sessions, each of at most `fetchSessionPartitionsMax` partitions. A larger fetch is
 *   served without a session; Kafka has no such bound.
 * - A session's epoch increases with every request, so that a repeated or reordered one is refused.
 * - A session that has ended watches no partition.
 */
import type { Clock, Random } from "@samsa/env";
import { errorCode, nextSessionEpoch, zeroUuid } from "@samsa/protocol";
import type { FetchRequest } from "@samsa/protocol/messages/fetch-request";
import { cachedFetchPartitionsMax, fetchSessionEvictionMs, fetchSessionPartitionsMax } from "../../limits.ts";
import {
  type CachedPartitionState,
  FetchSession,
  fetchPartitionKey,
  type RequestedFetchPartition,
} from "./fetch-session.ts";

/** A resolved fetch request. */
export interface FetchContext {
  /** 0, or the error of the session; then there are no targets. */
  readonly error: number;
  /** The number of partitions that the fetch covers. */
  readonly size: number;
  /** The targets to read, in their current state. In a session, only those that may have something new. */
  targets(): readonly RequestedFetchPartition[];
  /** The session that may add targets while the fetch waits. */
  readonly session: FetchSession | undefined;
  /**
   * Records what the response is about to report. Returns which results it includes (in their order), in which session,
   * or the error for all of them.
   */
  finish<T extends CachedPartitionState>(
    results: readonly T[],
  ): { readonly error: number; readonly sessionId: number; readonly named: readonly T[] };
}

interface SessionKind {
  readonly usesTopicIds: boolean;
  /** The follower's broker id; negative for a client. */
  readonly replicaId: number;
  readonly isolationLevel: number;
}

const initialEpoch = 0;
const finalEpoch = -1;
const noSession = 0;

function nextEpoch(epoch: number): number {
  return epoch < 0 ? finalEpoch : nextSessionEpoch(epoch);
}

/** Old sessions may be evicted by any new session, not only by a follower's. */
function isOld({ lastUsedMs, createdMs }: FetchSession): boolean {
  return lastUsedMs - createdMs > fetchSessionEvictionMs;
}

export class FetchSessions {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #slots: number;
  readonly #sessions = new Map<number, FetchSession>();
  readonly #partitionsMax: number;
  readonly #permissions: () => unknown;
  /** The number of partitions over all sessions. */
  #partitions = 0;
  /** Kafka's `IncrementalFetchSessionEvictionsPerSec`. */
  evictions = 0;

  /** `permissions` returns another object when they have changed. */
  constructor(options: {
    clock: Clock;
    random: Random;
    slots: number;
    partitionsMax?: number;
    permissions?: () => unknown;
  }) {
    this.#permissions = options.permissions ?? (() => undefined);
    this.#partitionsMax = options.partitionsMax ?? cachedFetchPartitionsMax;
    this.#clock = options.clock;
    this.#random = options.random;
    this.#slots = options.slots;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** `topicName` returns the name for a topic id, or undefined if the id is unknown. */
  resolve(request: FetchRequest, version: number, topicName: (id: string) => string | undefined): FetchContext {
    const usesTopicIds = version >= 13;
    const targets = requestedTargets(request, usesTopicIds, topicName);
    const { sessionId, sessionEpoch } = request;
    if (sessionEpoch === initialEpoch || sessionEpoch === finalEpoch) {
      this.#end(sessionId);
      if (sessionEpoch === finalEpoch) return sessionless(targets);
      const { isolationLevel } = request;
      return this.#fullContext(targets, { usesTopicIds, isolationLevel, replicaId: readFetchReplicaId(request) });
    }
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return failed(errorCode.FETCH_SESSION_ID_NOT_FOUND);
    if (session.epoch !== sessionEpoch) return failed(errorCode.INVALID_FETCH_SESSION_EPOCH);
    if (session.usesTopicIds !== usesTopicIds) return failed(errorCode.FETCH_SESSION_TOPIC_ID_ERROR);
    const sizeBefore = session.size;
    session.request(targets, request.isolationLevel, this.#permissions());
    if (request.forgottenTopicsData.length > 0) session.forget(request.forgottenTopicsData.flatMap(forgotten));
    this.#partitions += session.size - sizeBefore;
    if (session.size > fetchSessionPartitionsMax || this.#partitions > this.#partitionsMax) {
      this.#end(sessionId);
      return failed(errorCode.FETCH_SESSION_ID_NOT_FOUND);
    }
    if (session.size === 0) {
      this.#end(sessionId);
      return sessionless(targets);
    }
    session.lastUsedMs = this.#clock.monotonicMs();
    session.epoch = nextEpoch(session.epoch);
    return incrementalContext(session, topicName);
  }

  #end(sessionId: number): void {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return;
    this.#partitions -= session.size;
    session.end();
    this.#sessions.delete(sessionId);
  }

  #fullContext(targets: readonly RequestedFetchPartition[], kind: SessionKind): FetchContext {
    return {
      error: errorCode.NONE,
      size: targets.length,
      targets: () => targets,
      session: undefined,
      finish: (results) => ({ error: errorCode.NONE, sessionId: this.#create(results, kind), named: results }),
    };
  }

  /** Returns the id of the new session, or 0 if there is no room for it. */
  #create(results: readonly CachedPartitionState[], kind: SessionKind): number {
    if (results.length > fetchSessionPartitionsMax) return noSession;
    const nowMs = this.#clock.monotonicMs();
    if (!this.#hasRoom(results.length)) {
      const isEvicted = this.#evictFor(kind.replicaId >= 0, results.length, nowMs);
      if (!isEvicted || !this.#hasRoom(results.length)) return noSession;
    }
    const { usesTopicIds, replicaId, isolationLevel } = kind;
    const epoch = nextEpoch(initialEpoch);
    const session = new FetchSession({ id: this.#newId(), epoch, replicaId, usesTopicIds, nowMs });
    session.request(
      results.map(({ target }) => target),
      isolationLevel,
      this.#permissions(),
    );
    session.takeChanged(results);
    this.#partitions += session.size;
    this.#sessions.set(session.id, session);
    return session.id;
  }

  #hasRoom(size: number): boolean {
    return this.#sessions.size < this.#slots && this.#partitions + size <= this.#partitionsMax;
  }

  #newId(): number {
    for (;;) {
      const id = 1 + this.#random.integer(0x7fffffff - 1);
      if (!this.#sessions.has(id)) return id;
    }
  }

  /** Makes room if a session may be evicted: a stale one, else the smallest that is not larger than the new one. */
  #evictFor(privileged: boolean, size: number, nowMs: number): boolean {
    let stalest: FetchSession | undefined;
    let smallest: FetchSession | undefined;
    for (const session of this.#sessions.values()) {
      if (stalest === undefined || session.lastUsedMs < stalest.lastUsedMs) stalest = session;
      const evictable = isOld(session) || (privileged && !session.privileged);
      if (evictable && (smallest === undefined || compareForEviction(session, smallest) < 0)) smallest = session;
    }
    let victim: FetchSession | undefined;
    if (stalest !== undefined && nowMs - stalest.lastUsedMs > fetchSessionEvictionMs) victim = stalest;
    else if (smallest !== undefined && mayReplace(smallest, privileged, size)) victim = smallest;
    if (victim === undefined) return false;
    this.#end(victim.id);
    this.evictions++;
    return true;
  }
}

function compareForEviction(a: FetchSession, b: FetchSession): number {
  if (a.privileged !== b.privileged) return a.privileged ? 1 : -1;
  return a.size - b.size || a.id - b.id;
}

function mayReplace(session: FetchSession, privileged: boolean, size: number): boolean {
  if (session.privileged !== privileged) return privileged;
  return size > session.size;
}

export function readFetchReplicaId(request: FetchRequest): number {
  return request.replicaId === -1 ? request.replicaState.replicaId : request.replicaId;
}

/**
 * The partitions that the request names. If it names one twice, the last entry wins, at the position of the first.
 * Clients do not do that, and a map of all partitions would be the most expensive part here, so it is built only if
 * needed.
 */
function requestedTargets(
  request: FetchRequest,
  usesTopicIds: boolean,
  topicName: (id: string) => string | undefined,
): RequestedFetchPartition[] {
  const targets: RequestedFetchPartition[] = [];
  for (const { topic, topicId, partitions } of request.topics) {
    const name = usesTopicIds ? (topicName(topicId) ?? "") : topic;
    for (const partition of partitions) {
      targets.push({
        topic: name,
        topicId: usesTopicIds ? topicId : zeroUuid,
        partition: partition.partition,
        fetchOffset: partition.fetchOffset,
        maxBytes: partition.partitionMaxBytes,
        currentLeaderEpoch: partition.currentLeaderEpoch,
        lastFetchedEpoch: partition.lastFetchedEpoch,
        logStartOffset: partition.logStartOffset,
      });
    }
  }
  if (targets.length < 2 || !namesTwice(request, usesTopicIds)) return targets;
  return [...new Map(targets.map((target) => [fetchPartitionKey(target, usesTopicIds), target])).values()];
}

/** Whether a topic, or a partition within a topic, is named twice. */
function namesTwice({ topics }: FetchRequest, usesTopicIds: boolean): boolean {
  if (topics.length > 1) {
    const names = new Set(topics.map(({ topic, topicId }) => (usesTopicIds ? topicId : topic)));
    if (names.size < topics.length) return true;
  }
  return topics.some(({ partitions }) => {
    if (partitions.length < 2) return false;
    const numbers = new Set(partitions.map(({ partition }) => partition));
    return numbers.size < partitions.length;
  });
}

interface Forgotten {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: readonly number[];
}

function forgotten({ topic, topicId, partitions }: Forgotten) {
  return partitions.map((partition) => ({ topic, topicId, partition }));
}

function sessionless(targets: readonly RequestedFetchPartition[]): FetchContext {
  return {
    error: errorCode.NONE,
    size: targets.length,
    targets: () => targets,
    session: undefined,
    finish: (results) => ({ error: errorCode.NONE, sessionId: noSession, named: results }),
  };
}

function failed(error: number): FetchContext {
  const finish: FetchContext["finish"] = () => ({ error, sessionId: noSession, named: [] });
  return { error, size: 0, targets: () => [], session: undefined, finish };
}

function incrementalContext(session: FetchSession, topicName: (id: string) => string | undefined): FetchContext {
  const { epoch, id } = session;
  return {
    error: errorCode.NONE,
    size: session.size,
    targets: () => session.dueTargets(topicName),
    session,
    finish: (results) => {
      if (session.isOver) return { error: errorCode.FETCH_SESSION_ID_NOT_FOUND, sessionId: noSession, named: [] };
      if (session.epoch !== epoch) {
        return { error: errorCode.INVALID_FETCH_SESSION_EPOCH, sessionId: id, named: [] };
      }
      return { error: errorCode.NONE, sessionId: id, named: session.takeChanged(results) };
    },
  };
}
