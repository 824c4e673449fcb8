/**
 * The sessions of share groups' members: which partitions each reads here, so that its requests name only changes. A
 * session belongs to a connection and ends with it.
 */
import { errorCode, nextSessionEpoch } from "@samsa/protocol";
import type { ClientConnection } from "../handlers/client-connection.ts";
import { cachedFetchPartitionsMax, fetchSessionPartitionsMax } from "../limits.ts";

export const specialShareSessionEpoch = { first: 0, last: -1 } as const;

export interface TopicIdPartition {
  readonly topicId: string;
  readonly partition: number;
}

export interface ShareSessionPartition extends TopicIdPartition {
  /** The next response includes the partition even without records, because it is new or had an error. */
  isToBeSent: boolean;
}

export class ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  /** The epoch of the next request. */
  epoch = 1;
  readonly partitions: Map<string, ShareSessionPartition> = new Map();

  constructor(groupId: string, memberId: string) {
    this.groupId = groupId;
    this.memberId = memberId;
  }

  add(partitions: readonly TopicIdPartition[]): void {
    for (const { topicId, partition } of partitions) {
      const key = keyOf({ topicId, partition });
      if (!this.partitions.has(key)) this.partitions.set(key, { topicId, partition, isToBeSent: true });
    }
  }

  forget(partitions: readonly TopicIdPartition[]): void {
    for (const partition of partitions) this.partitions.delete(keyOf(partition));
  }
}

const keyOf = ({ topicId, partition }: TopicIdPartition): string => `${topicId}:${partition}`;

export interface ShareSessionsOptions {
  readonly sessionsMax: () => number;
  /** Called when the session's connection has closed. */
  readonly lost: (session: ShareSession) => void;
}

export class ShareSessions {
  readonly #options: ShareSessionsOptions;
  /** Sessions by group and member. */
  readonly #groups = new Map<string, Map<string, ShareSession>>();
  readonly #connections = new WeakMap<ClientConnection, Set<ShareSession>>();
  #sessions = 0;

  constructor(options: ShareSessionsOptions) {
    this.#options = options;
  }

  hasMembers(groupId: string): boolean {
    return this.#groups.has(groupId);
  }

  /** Replaces the member's former session. Returns an error code if there is no room. */
  open(
    groupId: string,
    memberId: string,
    partitions: readonly TopicIdPartition[],
    connection: ClientConnection,
  ): ShareSession | number {
    const former = this.#groups.get(groupId)?.get(memberId);
    if (former !== undefined) this.close(former);
    const session = new ShareSession(groupId, memberId);
    session.add(partitions);
    const isFull = this.#sessions >= this.#options.sessionsMax() || !this.hasRoomFor(session);
    if (isFull) return errorCode.SHARE_SESSION_LIMIT_REACHED;
    const members = this.#groups.get(groupId) ?? new Map<string, ShareSession>();
    members.set(memberId, session);
    this.#groups.set(groupId, members);
    this.#sessions++;
    this.#endWith(connection, session);
    return session;
  }

  /** Returns the session for a request with `epoch`, or an error code. */
  use(groupId: string, memberId: string, epoch: number): ShareSession | number {
    const session = this.#groups.get(groupId)?.get(memberId);
    if (session === undefined) return errorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch === specialShareSessionEpoch.last) return session;
    if (epoch !== session.epoch) return errorCode.INVALID_SHARE_SESSION_EPOCH;
    session.epoch = nextSessionEpoch(epoch);
    return session;
  }

  /** Returns false if the session has too many partitions to continue. */
  hasRoomFor({ partitions }: ShareSession): boolean {
    return partitions.size <= Math.min(fetchSessionPartitionsMax, cachedFetchPartitionsMax / (this.#sessions + 1));
  }

  /** Idempotent. */
  close(session: ShareSession): void {
    const members = this.#groups.get(session.groupId);
    if (members?.get(session.memberId) !== session) return;
    members.delete(session.memberId);
    this.#sessions--;
    if (members.size === 0) this.#groups.delete(session.groupId);
  }

  #endWith(connection: ClientConnection, session: ShareSession): void {
    const known = this.#connections.get(connection);
    if (known !== undefined) {
      // Removes sessions that have ended, which would accumulate if a client opens one after the other.
      for (const each of known) if (this.#groups.get(each.groupId)?.get(each.memberId) !== each) known.delete(each);
      known.add(session);
      return;
    }
    const sessions = new Set([session]);
    this.#connections.set(connection, sessions);
    connection.whenOver?.(() => {
      for (const each of sessions) {
        if (this.#groups.get(each.groupId)?.get(each.memberId) !== each) continue;
        this.close(each);
        this.#options.lost(each);
      }
    });
  }
}
