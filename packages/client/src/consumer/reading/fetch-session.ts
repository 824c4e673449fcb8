/**
 * The fetch session with one broker (KIP-227). The broker remembers the partitions and positions of this consumer, so a
 * request lists only changes, and a response only new data.
 *
 * Invariant: the remembered state is that of all completed requests. After a lost or rejected request the next one
 * lists every partition and opens a new session.
 */
import { errorCode, nextSessionEpoch, zeroUuid } from "@samsa/protocol";
import type { FetchResponse } from "@samsa/protocol/messages/fetch-response";
import { KafkaError } from "../../kafka-error.ts";
import type { FetchPosition, FetchRequestPartitions } from "./fetch-request.ts";
import type { ConsumedPartitionState } from "./partition-state.ts";

const noSession = 0;
const openingEpoch = 0;
const closingEpoch = -1;
/** The broker no longer has the session, or expects another epoch. */
const sessionCodes: ReadonlySet<number> = new Set([
  errorCode.FETCH_SESSION_ID_NOT_FOUND,
  errorCode.INVALID_FETCH_SESSION_EPOCH,
  errorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

/** The last request for one partition. */
export interface FetchSessionPartition extends FetchPosition {
  readonly session: FetchSession;
  readonly state: ConsumedPartitionState;
  offset: number;
  leaderEpoch: number;
  /** The value of the partition's `seeks` at that time. */
  seeks: number;
}

interface RequestedTopic {
  readonly topicId: string | undefined;
  readonly partitions: Map<number, FetchSessionPartition>;
}

export class FetchSession {
  #id = noSession;
  /** The epoch of the next request. */
  epoch = openingEpoch;
  /** Another object for each session that is opened. */
  identity: object = {};
  #hasIds = false;
  readonly #byName = new Map<string, RequestedTopic>();
  /** The same partitions by topic id, because brokers from Kafka 3.1 on respond with ids. */
  readonly #byId = new Map<string, RequestedTopic>();
  #count = 0;

  /**
   * Returns the changes for the next request, after which the broker reads exactly these partitions. It runs for each
   * response and all partitions, so unchanged ones must be cheap.
   */
  request(toFetch: readonly ConsumedPartitionState[]): FetchRequestPartitions {
    if (this.epoch === openingEpoch) this.#begin(toFetch);
    const positions: FetchSessionPartition[] = [];
    // The broker fills a response in this order. Within a session it rotates the partitions itself.
    const inTurn = this.epoch === openingEpoch ? toFetch.toSorted((a, b) => a.servedAt - b.servedAt) : toFetch;
    for (const state of inTurn) {
      const known = state.requested;
      if (known?.session === this && isSame(known, state)) continue;
      const requested = this.#send(state);
      if (requested !== undefined) positions.push(requested);
      else if (this.epoch !== openingEpoch) {
        this.lost();
        return this.request(toFetch);
      }
    }
    const forgotten = this.#count > toFetch.length ? this.#forgetOthers(new Set(toFetch)) : [];
    return { sessionId: this.#id, sessionEpoch: this.epoch, hasIds: this.#hasIds, positions, forgotten };
  }

  /** Whether the broker has opened the session, and no request has failed since. */
  get isOpen(): boolean {
    return this.epoch !== openingEpoch;
  }

  /** Starts a new session with all partitions. */
  #begin(requested: readonly ConsumedPartitionState[]): void {
    this.identity = {};
    this.#forgetOthers(new Set());
    this.#hasIds = requested.every(hasId);
  }

  /** Returns the request that closes the session; undefined if none is open. */
  close(): FetchRequestPartitions | undefined {
    if (this.#id === noSession) return undefined;
    return { sessionId: this.#id, sessionEpoch: closingEpoch, hasIds: this.#hasIds, positions: [], forgotten: [] };
  }

  /**
   * Returns false if the broker has rejected only the session, so that the next request may be sent immediately. Throws
   * KafkaError if it has rejected the whole request.
   */
  handleResponse({ errorCode: code, sessionId }: FetchResponse): boolean {
    if (code !== errorCode.NONE) {
      const wasOpen = this.isOpen;
      this.lost();
      if (code === errorCode.FETCH_SESSION_ID_NOT_FOUND) this.#id = noSession;
      if (wasOpen && sessionCodes.has(code)) return false;
      throw KafkaError.ofCode(code, "Fetch");
    }
    this.#id = sessionId;
    // The broker may have no free session, or not support sessions.
    if (sessionId === noSession) this.epoch = openingEpoch;
    else this.epoch = nextSessionEpoch(this.epoch);
    return true;
  }

  /** Called when it is unknown whether the last request has arrived. The next one opens a new session. */
  lost(): void {
    this.epoch = openingEpoch;
  }

  /** Finds the partition of a response, which has the topic's name or its id. */
  find(topic: string, topicId: string, partition: number): FetchSessionPartition | undefined {
    return (topic === "" ? this.#byId.get(topicId) : this.#byName.get(topic))?.partitions.get(partition);
  }

  /**
   * Returns undefined if this session cannot have the partition. All its requests must identify topics in the same
   * way. And the broker would not tell a new reader the end of a quiet partition, if it has told the previous reader.
   */
  #send(state: ConsumedPartitionState): FetchSessionPartition | undefined {
    const { topic, topicId, partition, fetchOffset: offset = 0, seeks } = state;
    let ofTopic = this.#byName.get(topic);
    // The name may belong to a new topic.
    if (ofTopic === undefined ? this.#hasIds && !hasId(state) : ofTopic.topicId !== topicId) return undefined;
    if (ofTopic?.partitions.get(partition)?.state.isUnassigned) return undefined;
    if (ofTopic === undefined) {
      ofTopic = { topicId, partitions: new Map() };
      this.#byName.set(topic, ofTopic);
      if (topicId !== undefined) this.#byId.set(topicId, ofTopic);
    }
    if (!ofTopic.partitions.has(partition)) this.#count++;
    const requested = {
      session: this,
      state,
      topic,
      topicId,
      partition,
      offset,
      leaderEpoch: epochOf(state),
      currentLeaderEpoch: state.expectedEpoch.value,
      seeks,
    };
    ofTopic.partitions.set(partition, requested);
    state.requested = requested;
    return requested;
  }

  #forgetOthers(toFetch: ReadonlySet<ConsumedPartitionState>): FetchSessionPartition[] {
    const forgotten: FetchSessionPartition[] = [];
    for (const [topic, { topicId, partitions }] of this.#byName) {
      for (const requested of partitions.values()) {
        if (toFetch.has(requested.state)) continue;
        partitions.delete(requested.partition);
        if (requested.state.requested === requested) requested.state.requested = undefined;
        forgotten.push(requested);
      }
      if (partitions.size > 0) continue;
      this.#byName.delete(topic);
      if (topicId !== undefined) this.#byId.delete(topicId);
    }
    this.#count -= forgotten.length;
    return forgotten;
  }
}

function hasId({ topicId = zeroUuid }: ConsumedPartitionState): boolean {
  return topicId !== zeroUuid;
}

/** Whether the broker already has the partition's current position. */
function isSame(
  { offset, leaderEpoch, currentLeaderEpoch, seeks, topicId }: FetchSessionPartition,
  state: ConsumedPartitionState,
): boolean {
  const isThere = offset === state.fetchOffset && seeks === state.seeks && topicId === state.topicId;
  return isThere && leaderEpoch === epochOf(state) && currentLeaderEpoch === state.expectedEpoch.value;
}

/** A follower may be behind the position without having lost anything, so the epoch is sent only to leaders. */
function epochOf({ replica, fetchEpoch }: ConsumedPartitionState): number {
  return replica === undefined ? fetchEpoch : -1;
}
