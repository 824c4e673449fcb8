/**
 * The follower's side of a fetch session (KIP-227): a request names only the partitions whose position has changed
 * since the previous one.
 *
 * Invariants: what the leader knows of the session is what was sent in requests that got a response; after anything
 * else the next request begins a new session and names everything.
 */
import { type Encodable, errorCode, nextSessionEpoch } from "@samsa/protocol";
import type { FetchRequest } from "@samsa/protocol/messages/fetch-request";

/** The fetch position of a follower. */
export interface FollowerFetchPosition {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly fetchOffset: number;
  /** The epoch of the last batch before `fetchOffset`; -1 if unknown. */
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
  readonly bytesMax: number;
}

export type FetchSessionFields = Pick<
  Encodable<FetchRequest>,
  "sessionId" | "sessionEpoch" | "topics" | "forgottenTopicsData"
>;

const initialEpoch = 0;
const noSession = 0;

/** The changes to report since the last request. */
export interface FetchSessionChanges {
  /** The positions of partitions that may have moved, by partition. */
  readonly moved: Iterable<readonly [string, FollowerFetchPosition]>;
  /** Names of partitions that must not be read now. */
  readonly left: Iterable<string>;
  /** All positions, for a new session. */
  readonly all: () => Iterable<readonly [string, FollowerFetchPosition]>;
}

export class FollowerFetchSessionClient {
  /** Whether the last request named all partitions. */
  wasFullRequest = true;
  #id = noSession;
  #epoch = initialEpoch;
  /** The positions last sent to the leader, by partition. */
  readonly #sent = new Map<string, FollowerFetchPosition>();

  /** Builds the next request, so that the leader reads exactly the partitions that this node needs now. */
  request({ moved, left, all }: FetchSessionChanges): FetchSessionFields {
    const forgotten: FollowerFetchPosition[] = [];
    const changed: FollowerFetchPosition[] = [];
    const isNew = this.#epoch === initialEpoch;
    this.wasFullRequest = isNew;
    if (isNew) this.#sent.clear();
    for (const name of left) {
      const position = this.#sent.get(name);
      if (position !== undefined) forgotten.push(position);
      this.#sent.delete(name);
    }
    for (const [name, position] of isNew ? all() : moved) {
      if (isSame(this.#sent.get(name), position)) continue;
      this.#sent.set(name, position);
      changed.push(position);
    }
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: byTopic(changed, fetchPartition),
      forgottenTopicsData: byTopic(forgotten, ({ partition }) => partition),
    };
  }

  /** The position from which the leader reads the partition now; undefined if it does not read it. */
  positionOf(name: string): FollowerFetchPosition | undefined {
    return this.#sent.get(name);
  }

  /** Applies a response; returns false if it has only an error of the session. */
  onResponse({ errorCode: error, sessionId }: { readonly errorCode: number; readonly sessionId: number }): boolean {
    if (error !== errorCode.NONE) {
      // The leader does not know the session, so there is nothing to close.
      if (error === errorCode.FETCH_SESSION_ID_NOT_FOUND) this.#id = noSession;
      this.#epoch = initialEpoch;
      return false;
    }
    this.#id = sessionId;
    if (sessionId === noSession) this.#epoch = initialEpoch;
    else this.#epoch = nextSessionEpoch(this.#epoch);
    return true;
  }

  /** The request failed, and nobody knows whether the leader received it. */
  lost(): void {
    this.#epoch = initialEpoch;
  }
}

function isSame(sent: FollowerFetchPosition | undefined, position: FollowerFetchPosition): boolean {
  return (
    sent !== undefined &&
    sent.fetchOffset === position.fetchOffset &&
    sent.leaderEpoch === position.leaderEpoch &&
    sent.lastFetchedEpoch === position.lastFetchedEpoch &&
    sent.logStartOffset === position.logStartOffset &&
    sent.bytesMax === position.bytesMax
  );
}

function byTopic<T>(
  positions: readonly FollowerFetchPosition[],
  item: (position: FollowerFetchPosition) => T,
): { topicId: string; partitions: T[] }[] {
  if (positions.length === 0) return [];
  const topics = new Map<string, { topicId: string; partitions: T[] }>();
  for (const position of positions) {
    const { topicId } = position;
    const topic = topics.get(topicId);
    if (topic === undefined) topics.set(topicId, { topicId, partitions: [item(position)] });
    else topic.partitions.push(item(position));
  }
  return [...topics.values()];
}

function fetchPartition(position: FollowerFetchPosition) {
  const { partition, leaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset, bytesMax } = position;
  return {
    partition,
    currentLeaderEpoch: leaderEpoch,
    fetchOffset,
    lastFetchedEpoch,
    logStartOffset,
    partitionMaxBytes: bytesMax,
  };
}
