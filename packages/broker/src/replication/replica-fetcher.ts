/**
 * Fetches everything that this node follows of one leader: over one connection, one request at a time, in one fetch
 * session. Idle partitions cost nothing.
 *
 * Invariants: a partition with an error, or one that is being truncated, delays no other; one response is held at a
 * time, of at most `replica.fetch.response.max.bytes` unless its first batch alone is larger; its memory is reused when
 * all of it is written; no request is sent while there is nothing to follow.
 */

import type { BrokerAddress, BrokerConnection, ConnectionPool, PooledResponse } from "@samsa/client/connections";
import type { Logger, SharedBuffer, Timer, World } from "@samsa/env";
import type { BrokerRegistration } from "@samsa/metadata/image";
import { type Encodable, errorByCode, errorCode } from "@samsa/protocol";
import { type FetchRequest, fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { type FetchResponse, fetchResponse } from "@samsa/protocol/messages/fetch-response";
import type { HostedPartition, RemoteLogAccess } from "../partitions/partition.ts";
import { type FetchSizeLimits, nextPartitionFetchBytes } from "./fetch-size.ts";
import { FollowerPartition, type LostRecordsContext } from "./follower-partition.ts";
import { type FollowerFetchPosition, FollowerFetchSessionClient } from "./follower-session.ts";
import { LeaderOffsetClient } from "./leader-offset-client.ts";

/** From the first version with topic ids; the newest version is for the metadata log only. */
const fetchApi = { request: fetchRequest, response: fetchResponse, lowestVersion: 13, highestVersion: 17 };
const replicaStateVersion = 15;
const noReplicaState = { replicaId: -1, replicaEpoch: -1 };

/** `replica.fetch.*` */
export interface ReplicaFetchSettings extends FetchSizeLimits {
  /** The operator has set `partitionBytesMax`, so fetches do not grow beyond it. */
  readonly isSizeFixed: boolean;
  readonly bytesMin: number;
  readonly waitMsMax: number;
  readonly backoffMs: number;
}

/** What all fetchers of a node share. */
export interface ReplicaFetcherContext {
  readonly world: World;
  readonly logger: Logger;
  readonly nodeId: number;
  readonly brokerEpoch: number;
  readonly connections: ConnectionPool;
  readonly fetchSettings: ReplicaFetchSettings;
  broker(id: number): Pick<BrokerRegistration, "epoch"> | undefined;
  /** The address of the broker's inter-broker listener; undefined if it is not known now. */
  addressOf(brokerId: number): BrokerAddress | undefined;
  /** Whether the replication quota may delay any partition. */
  readonly isThrottled: boolean;
  /** Whether the replication quota applies to the partition. */
  hasQuota(partition: HostedPartition): boolean;
  /** How long the quota delays the partition. */
  throttledMs(partition: HostedPartition): number;
  received(partition: HostedPartition, bytes: number): void;
  /** Undefined if the node has no remote storage. */
  readonly remoteRecords: RemoteLogAccess | undefined;
  readonly lostRecords: LostRecordsContext | undefined;
  /** `follower.fetch.last.tiered.offset.enable` */
  readonly beginsAtRemoteEnd: boolean;
}

export class ReplicaFetcher {
  readonly #leaderId: number;
  readonly #context: ReplicaFetcherContext;
  readonly #followed = new Map<string, FollowerPartition>();
  /** The same by topic id and index. Building the name of each partition in a response would take longer. */
  readonly #followedByTopic = new Map<string, Map<number, FollowerPartition>>();
  readonly #session = new FollowerFetchSessionClient();
  /** Partitions whose position may have changed since the last request. */
  #moved = new Set<FollowerPartition>();
  /** Partitions that are not fetched for a while. */
  readonly #resting = new Set<FollowerPartition>();
  /** Names of partitions that the leader must stop reading, temporarily or for good. */
  #left = new Set<string>();
  #isRunning = false;
  #isClosed = false;
  #endPause: (() => void) | undefined;
  /** The connection with a pending request, and the leader's broker epoch when it was sent. */
  #inFlight: { readonly connection: BrokerConnection; readonly epoch: number | undefined } | undefined;
  /** The last logged reason why the leader could not be reached. */
  #lastError = "";
  /** When the first request after the leader's last response began. */
  #waitingSinceMs: number | undefined;
  /** The bytes to request for each partition. */
  #partitionBytes: number;

  constructor(leaderId: number, context: ReplicaFetcherContext) {
    this.#leaderId = leaderId;
    this.#context = context;
    this.#partitionBytes = context.fetchSettings.partitionBytesMax;
  }

  /** Starts following the partition, or starts again in another leader epoch. */
  follow(partition: HostedPartition): void {
    const { nodeId, world, logger, fetchSettings } = this.#context;
    const followed: FollowerPartition = new FollowerPartition(partition, {
      nodeId,
      clock: world.clock,
      logger,
      leaderLog: (of) => this.#leaderLog(of),
      remoteRecords: this.#context.remoteRecords,
      lostRecords: this.#context.lostRecords,
      beginsAtRemoteEnd: this.#context.beginsAtRemoteEnd,
      pauseMsMax: fetchSettings.backoffMs,
      done: () => {
        if (this.#followed.get(followed.name) === followed) this.#sort(followed);
        this.#endPause?.();
      },
    });
    this.leave(partition);
    this.#followed.set(followed.name, followed);
    const ofTopic = this.#followedByTopic.get(partition.topicId) ?? new Map<number, FollowerPartition>();
    this.#followedByTopic.set(partition.topicId, ofTopic.set(partition.index, followed));
    followed.begin();
    this.#sort(followed);
    this.#endPause?.();
    if (!this.#isRunning) void this.#run();
  }

  /** Idempotent. */
  leave({ topicId, index }: HostedPartition): void {
    const ofTopic = this.#followedByTopic.get(topicId);
    const followed = ofTopic?.get(index);
    if (ofTopic === undefined || followed === undefined) return;
    const { name } = followed;
    ofTopic.delete(index);
    if (ofTopic.size === 0) this.#followedByTopic.delete(topicId);
    this.#followed.delete(name);
    this.#moved.delete(followed);
    this.#resting.delete(followed);
    this.#left.add(name);
  }

  get recordsBehindMax(): number {
    let most = 0;
    for (const { recordsBehind } of this.#followed.values()) most = Math.max(most, recordsBehind);
    return most;
  }

  /** How long the leader has not responded, including the attempts to connect. */
  get silenceMs(): number {
    if (this.#waitingSinceMs === undefined || this.#followed.size === 0) return 0;
    return this.#context.world.clock.monotonicMs() - this.#waitingSinceMs;
  }

  /** A leader that restarted after a power failure never responds to requests to its previous incarnation. */
  checkLeader(): void {
    if (this.#inFlight !== undefined && this.#inFlight.epoch !== this.#context.broker(this.#leaderId)?.epoch)
      this.#inFlight.connection.close();
  }

  close(): void {
    this.#isClosed = true;
    this.#followed.clear();
    this.#followedByTopic.clear();
    this.#endPause?.();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    try {
      while (!this.#isClosed && this.#followed.size > 0) {
        const nextMs = this.#resumeDue();
        if (this.#resting.size === this.#followed.size) await this.#pause(nextMs);
        else await this.#fetch();
      }
    } finally {
      this.#isRunning = false;
      this.#waitingSinceMs = undefined;
    }
  }

  /** Resumes the partitions whose pause is over; returns how long the first of the others has to wait. */
  #resumeDue(): number {
    if (this.#context.isThrottled) for (const followed of this.#followed.values()) this.#sort(followed);
    let nextMs = Number.POSITIVE_INFINITY;
    for (const followed of this.#resting) nextMs = Math.min(nextMs, this.#sort(followed));
    return nextMs;
  }

  /** Decides whether the partition is in the next fetch; returns how long it has to wait otherwise. */
  #sort(followed: FollowerPartition): number {
    const nowMs = this.#context.world.clock.monotonicMs();
    const waitMs = Math.max(followed.dueMs - nowMs, this.#context.throttledMs(followed.partition), 0);
    if (waitMs > 0) {
      this.#resting.add(followed);
      this.#moved.delete(followed);
      this.#left.add(followed.name);
    } else {
      this.#resting.delete(followed);
      this.#left.delete(followed.name);
      this.#moved.add(followed);
    }
    return waitMs;
  }

  /** Resolves after `ms`, or as soon as there is something new to follow. */
  #pause(ms: number): Promise<void> {
    const { clock } = this.#context.world;
    return new Promise((resolve) => {
      let timer: Timer | undefined;
      this.#endPause = () => {
        this.#endPause = undefined;
        timer?.cancel();
        resolve();
      };
      if (Number.isFinite(ms)) timer = clock.setTimer(ms, this.#endPause);
    });
  }

  async #fetch(): Promise<void> {
    const { backoffMs } = this.#context.fetchSettings;
    const startMs = this.#context.world.clock.monotonicMs();
    this.#waitingSinceMs ??= startMs;
    let response: PooledResponse<FetchResponse>;
    try {
      response = await this.#request();
    } catch (error) {
      this.#session.lost();
      this.#logOnce(String(error));
      // The time that the request has taken counts, so a dead connection is replaced at once.
      await this.#pause(Math.max(0, startMs + backoffMs - this.#context.world.clock.monotonicMs()));
      return;
    }
    this.#waitingSinceMs = undefined;
    try {
      this.#adaptSize(response.message, startMs);
      await this.#onResponse(response);
    } finally {
      response.frame.release();
    }
  }

  #adaptSize({ responses }: FetchResponse, startMs: number): void {
    const { fetchSettings, world } = this.#context;
    if (fetchSettings.isSizeFixed) return;
    const partitionBytes: number[] = [];
    for (const { partitions } of responses)
      for (const { records } of partitions) partitionBytes.push(records?.length ?? 0);
    const fetch = { partitionBytes, durationMs: world.clock.monotonicMs() - startMs };
    this.#partitionBytes = nextPartitionFetchBytes(this.#partitionBytes, fetch, fetchSettings);
  }

  async #onResponse({ message: response, frame }: PooledResponse<FetchResponse>): Promise<void> {
    const { backoffMs } = this.#context.fetchSettings;
    if (!this.#session.onResponse(response)) {
      if (sessionErrors.has(response.errorCode)) return;
      this.#logOnce(errorByCode(response.errorCode).name);
      await this.#pause(backoffMs);
      return;
    }
    this.#lastError = "";
    await this.#take(response, frame);
  }

  async #request(): Promise<PooledResponse<FetchResponse>> {
    const { nodeId, brokerEpoch, fetchSettings } = this.#context;
    const connection = await this.#connect("replication");
    const { waitMsMax: maxWaitMs, bytesMin: minBytes, responseBytesMax: maxBytes } = fetchSettings;
    const moved = this.#moved;
    const left = this.#left;
    this.#moved = new Set();
    this.#left = new Set();
    const { sessionId, sessionEpoch, topics, forgottenTopicsData } = this.#session.request({
      moved: this.#positionsOf(moved),
      left,
      all: () => this.#positionsOf(this.#followed.values()),
    });
    this.#inFlight = { connection, epoch: this.#context.broker(this.#leaderId)?.epoch };
    const message = (version: number): Encodable<FetchRequest> => ({
      replicaId: version < replicaStateVersion ? nodeId : noReplicaState.replicaId,
      replicaState: version < replicaStateVersion ? noReplicaState : { replicaId: nodeId, replicaEpoch: brokerEpoch },
      maxWaitMs,
      minBytes,
      maxBytes,
      sessionId,
      sessionEpoch,
      topics,
      forgottenTopicsData,
    });
    try {
      return await connection.callOnLoan(fetchApi, message);
    } finally {
      this.#inFlight = undefined;
    }
  }

  #positionsOf(partitions: Iterable<FollowerPartition>): [string, FollowerFetchPosition][] {
    const { partitionBytesMax } = this.#context.fetchSettings;
    const positions: [string, FollowerFetchPosition][] = [];
    for (const followed of partitions) {
      if (this.#resting.has(followed)) continue;
      // A throttled copy would exceed its rate in larger bursts.
      const isDefault = this.#partitionBytes === partitionBytesMax || this.#context.hasQuota(followed.partition);
      positions.push([followed.name, followed.position(isDefault ? partitionBytesMax : this.#partitionBytes)]);
    }
    return positions;
  }

  #connect(purpose: "requests" | "replication"): Promise<BrokerConnection> {
    const address = this.#context.addressOf(this.#leaderId);
    if (address === undefined)
      return Promise.reject(new Error("the address of the leader's inter-broker listener is unknown"));
    return this.#context.connections.to(address, purpose);
  }

  /** Logs each error once, however long it lasts. */
  #logOnce(problem: string): void {
    if (problem === this.#lastError || this.#isClosed) return;
    this.#lastError = problem;
    this.#context.logger.warn("Cannot fetch from a leader", { leader: this.#leaderId, error: problem });
  }

  /** Resolves when all appends are done. */
  async #take({ responses }: FetchResponse, frame: SharedBuffer): Promise<void> {
    const taking: Promise<void>[] = [];
    const taken: FollowerPartition[] = [];
    for (const { topicId, partitions } of responses) {
      const ofTopic = this.#followedByTopic.get(topicId);
      for (const data of partitions) {
        const followed = ofTopic?.get(data.partitionIndex);
        const requested = followed && this.#session.positionOf(followed.name);
        if (followed === undefined || requested?.leaderEpoch !== followed.leaderEpoch) continue;
        this.#context.received(followed.partition, data.records?.length ?? 0);
        const appending = followed.take(data, requested, frame);
        if (appending !== undefined) taking.push(appending);
        taken.push(followed);
      }
    }
    for (const appending of taking) await appending;
    for (const followed of taken) {
      if (this.#followed.get(followed.name) !== followed) continue;
      if (this.#session.wasFullRequest) this.#moveToEnd(followed);
      this.#sort(followed);
    }
  }

  /** The leader reads a full request in its order, so the other partitions come first in the next one. */
  #moveToEnd(followed: FollowerPartition): void {
    this.#followed.delete(followed.name);
    this.#followed.set(followed.name, followed);
  }

  #leaderLog(followed: FollowerPartition): LeaderOffsetClient {
    const { nodeId } = this.#context;
    return new LeaderOffsetClient(followed, { nodeId, connect: () => this.#connect("requests") });
  }
}

/** After these errors the next request starts another session at once. */
const sessionErrors: ReadonlySet<number> = new Set([
  errorCode.FETCH_SESSION_ID_NOT_FOUND,
  errorCode.INVALID_FETCH_SESSION_EPOCH,
  errorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);
