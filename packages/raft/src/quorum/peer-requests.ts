/**
 * Sends the requests that this replica's role requires: Vote, BeginQuorumEpoch, EndQuorumEpoch, Fetch. At most one
 * request of a kind is in flight to each peer. A failed one is retried after `controller.quorum.retry.backoff.ms`.
 */
import type { Timer } from "@samsa/env";
import { errorByCode, errorCode } from "@samsa/protocol";
import { batchBytesMax } from "../batches.ts";
import { latestKraftVersion, latestVoterSet } from "../core/control-history.ts";
import { findActiveCandidacy } from "../core/elections.ts";
import { findReplicaProgress } from "../core/leading.ts";
import { isLocalVoter } from "../core/roles.ts";
import type { RaftState } from "../core/state.ts";
import { endpointForListener, isVoter, type ReplicaKey, type Voter, withUpdatedVoter } from "../core/voter-set.ts";
import type { Endpoint } from "../raft-client.ts";
import type { FollowerReplication } from "./follower-replication.ts";
import {
  addVoterApi,
  beginEpochApi,
  buildQuorumFetchRequest,
  endEpochApi,
  fetchApi,
  fetchSnapshotApi,
  metadataPartitionIndex,
  metadataTopic,
  removeVoterApi,
  updateVoterApi,
  voteApi,
} from "./messages.ts";
import type { QuorumNetwork } from "./quorum-network.ts";
import type { RaftReplicaContext } from "./replica.ts";

export interface PeerRequestSenderOptions {
  readonly replica: RaftReplicaContext;
  readonly network: QuorumNetwork;
  readonly following: FollowerReplication;
  /** `controller.quorum.bootstrap.servers`, or the configured voters if that is empty. */
  readonly bootstrapServers: readonly Pick<Endpoint, "host" | "port">[];
  readonly retryBackoffMs: number;
  /** Whether this replica adds itself to the voters. */
  readonly joins: boolean;
  /** Whether it replaces a voter with its id and another directory, even without `joins`. */
  readonly regainsVote: boolean;
}

/** A request that should be sent in the current state. */
interface PendingRequest {
  readonly slot: string;
  /** Resolves to whether it succeeded; rejects if there was no response. */
  readonly send: () => Promise<boolean>;
  /** The delay before the same request is sent again after a success. */
  readonly pauseMs?: number;
}

interface Slot {
  isInProgress: boolean;
  notBeforeMs: number;
}

type Address = Pick<Endpoint, "host" | "port">;

export class PeerRequestSender {
  readonly #options: PeerRequestSenderOptions;
  #slots = new Map<string, Slot>();
  #timer: Timer | undefined;
  #isClosed = false;
  /** This replica may have removed the voter of its previous disk, and is not a voter yet. */
  #isReplacingVoter = false;
  /** The last error by request. Each error is logged once, though the request is retried. */
  readonly #refused = new Map<string, number>();

  constructor(options: PeerRequestSenderOptions) {
    this.#options = options;
  }

  /** Must be called whenever the state has changed. */
  update(): void {
    if (this.#isClosed) return;
    const { clock } = this.#options.replica.world;
    const nowMs = clock.monotonicMs();
    const pending = this.#pendingRequests(nowMs);
    let nextMs = Number.POSITIVE_INFINITY;
    for (const each of pending) {
      const slot = this.#slots.get(each.slot) ?? { isInProgress: false, notBeforeMs: 0 };
      this.#slots.set(each.slot, slot);
      if (slot.isInProgress) continue;
      if (slot.notBeforeMs > nowMs) nextMs = Math.min(nextMs, slot.notBeforeMs);
      else this.#begin(each, slot);
    }
    this.#forget(pending);
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#options.replica.state.role.name === "leader") nextMs = Math.min(nextMs, nowMs + this.#silenceMs);
    if (nextMs === Number.POSITIVE_INFINITY) return;
    this.#timer = clock.setTimer(Math.ceil(nextMs - nowMs), () => this.update(), { background: true });
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  /** A voter that has not fetched for this long is sent BeginQuorumEpoch again. */
  get #silenceMs(): number {
    return this.#options.replica.state.timings.fetchTimeoutMs / 2;
  }

  #forget(pending: readonly PendingRequest[]): void {
    const names = new Set(pending.map(({ slot }) => slot));
    for (const [name, { isInProgress }] of this.#slots) if (!isInProgress && !names.has(name)) this.#slots.delete(name);
  }

  #begin({ send, pauseMs = 0 }: PendingRequest, slot: Slot): void {
    const { replica, retryBackoffMs } = this.#options;
    slot.isInProgress = true;
    const end = (waitMs: number): void => {
      slot.isInProgress = false;
      slot.notBeforeMs = replica.world.clock.monotonicMs() + waitMs;
      this.update();
    };
    send().then(
      (isOfUse) => end(isOfUse ? pauseMs : retryBackoffMs),
      () => end(retryBackoffMs),
    );
  }

  #pendingRequests(nowMs: number): PendingRequest[] {
    const { state, isStopping } = this.#options.replica;
    const { role } = state;
    if (role.name === "resigned") return role.unnotified.flatMap((key) => this.#endEpoch(state, key, role.successors));
    if (isStopping || role.name === "loading") return [];
    if (role.name === "leader") {
      return this.#others(state)
        .filter(
          ({ key }) =>
            nowMs - (findReplicaProgress(role, key)?.lastContactMs ?? Number.NEGATIVE_INFINITY) >= this.#silenceMs,
        )
        .map((voter) => this.#beginEpoch(state, voter));
    }
    if (role.name === "follower")
      return [
        this.#follow(state, role.leaderEndpoint),
        ...this.#correct(state, role.leaderEndpoint),
        ...this.#join(state, role.leaderEndpoint),
      ];
    const standing = findActiveCandidacy(state);
    if (standing === undefined) return this.#findLeader(state);
    const { granting, refusing } = standing.votes;
    return this.#others(state)
      .filter(({ key: { id } }) => !granting.includes(id) && !refusing.includes(id))
      .map((voter) => this.#vote(state, voter));
  }

  #others({ history, local }: RaftState): Voter[] {
    return latestVoterSet(history).filter(({ key }) => key.id !== local.key.id);
  }

  #vote(state: RaftState, { key, endpoints }: Voter): PendingRequest {
    const isPreVote = state.role.name === "prospective";
    const { replica, network } = this.#options;
    return {
      slot: `${isPreVote ? "pre-vote" : "vote"} ${state.epoch} ${key.id}`,
      send: async () => {
        const partition = {
          partitionIndex: metadataPartitionIndex,
          replicaEpoch: state.epoch,
          replicaId: state.local.key.id,
          replicaDirectoryId: state.local.key.directoryId,
          voterDirectoryId: key.directoryId,
          lastOffsetEpoch: state.lastEpoch,
          lastOffset: state.endOffset,
          preVote: isPreVote,
        };
        const topics = [{ topicName: metadataTopic, partitions: [partition] }];
        const message = { clusterId: replica.clusterId, voterId: key.id, topics };
        const response = await network.call(addressOf(state, endpoints), "votes", voteApi, message);
        const reported = response.topics[0]?.partitions[0];
        if (!this.#isAccepted("vote", key, response.errorCode, reported?.errorCode)) {
          if (reported !== undefined) await this.#noteLeader(reported, response.nodeEndpoints);
          return false;
        }
        const isGranted = reported?.voteGranted === true;
        // A voter that grants its vote may still return the previous leader.
        if (!isGranted) await this.#noteLeader(reported, response.nodeEndpoints);
        const input = { type: "voteResponded", voterId: key.id, epoch: state.epoch, isPreVote, isGranted } as const;
        await replica.inTurn(() => replica.apply(input));
        return true;
      },
    };
  }

  #beginEpoch(state: RaftState, { key, endpoints }: Voter): PendingRequest {
    const { replica, network } = this.#options;
    return {
      slot: `begin ${state.epoch} ${key.id}`,
      pauseMs: this.#silenceMs,
      send: async () => {
        const leader = { leaderId: state.local.key.id, leaderEpoch: state.epoch };
        const partition = { partitionIndex: metadataPartitionIndex, voterDirectoryId: key.directoryId, ...leader };
        const response = await network.call(addressOf(state, endpoints), "votes", beginEpochApi, {
          clusterId: replica.clusterId,
          voterId: key.id,
          topics: [{ topicName: metadataTopic, partitions: [partition] }],
          leaderEndpoints: state.local.endpoints,
        });
        const reported = response.topics[0]?.partitions[0];
        if (reported !== undefined) await this.#noteLeader(reported, response.nodeEndpoints);
        return this.#isAccepted("BeginQuorumEpoch request", key, response.errorCode, reported?.errorCode);
      },
    };
  }

  #endEpoch(state: RaftState, key: ReplicaKey, successors: readonly ReplicaKey[]): PendingRequest[] {
    const { replica, network } = this.#options;
    const voter = latestVoterSet(state.history).find((each) => each.key.id === key.id);
    if (voter === undefined) return [];
    const send = async (): Promise<boolean> => {
      const partition = {
        partitionIndex: metadataPartitionIndex,
        leaderId: state.local.key.id,
        leaderEpoch: state.epoch,
        preferredCandidates: successors.map(({ id, directoryId }) => ({
          candidateId: id,
          candidateDirectoryId: directoryId,
        })),
      };
      const response = await network.call(addressOf(state, voter.endpoints), "votes", endEpochApi, {
        clusterId: replica.clusterId,
        topics: [{ topicName: metadataTopic, partitions: [partition] }],
        leaderEndpoints: state.local.endpoints,
      });
      const reported = response.topics[0]?.partitions[0];
      await replica.inTurn(() => replica.apply({ type: "resignationAcknowledged", voterId: key.id }));
      if (reported !== undefined) await this.#noteLeader(reported, response.nodeEndpoints);
      return true;
    };
    return [{ slot: `end ${state.epoch} ${key.id}`, send }];
  }

  #follow(state: RaftState, leader: Address): PendingRequest {
    const { replica, network, following } = this.#options;
    return {
      slot: `fetch ${state.epoch} ${leader.host}:${leader.port}`,
      send: async () => {
        const stateAtRequest = replica.state;
        const { download } = following;
        if (download === undefined) {
          const response = await network
            .call(leader, "fetches", fetchApi, buildQuorumFetchRequest(stateAtRequest, replica.clusterId))
            .catch(async (error: unknown) => {
              const refused = { type: "leaderRefused", epoch: state.epoch } as const;
              if (network.isRefusal?.(error)) await replica.inTurn(() => replica.apply(refused));
              throw error;
            });
          return replica.inTurn(() => following.take(response, stateAtRequest));
        }
        const partition = {
          partition: metadataPartitionIndex,
          currentLeaderEpoch: stateAtRequest.epoch,
          snapshotId: { endOffset: download.id.offset, epoch: download.id.epoch },
          position: download.position,
          replicaDirectoryId: stateAtRequest.local.key.directoryId,
        };
        const response = await network.call(leader, "fetches", fetchSnapshotApi, {
          clusterId: replica.clusterId,
          replicaId: stateAtRequest.local.key.id,
          maxBytes: batchBytesMax,
          topics: [{ name: metadataTopic, partitions: [partition] }],
        });
        return replica.inTurn(() => following.takeSnapshotPart(response, stateAtRequest));
      },
    };
  }

  /** Sends UpdateRaftVoter if this replica's entry in the voters record is outdated (KIP-853). */
  #correct(state: RaftState, leader: Address): PendingRequest[] {
    const { replica, network } = this.#options;
    const { local, history, epoch, timings } = state;
    if (latestKraftVersion(history) === 0 || withUpdatedVoter(latestVoterSet(history), local) === undefined) return [];
    const send = async (): Promise<boolean> => {
      const response = await network.call(leader, "votes", updateVoterApi, {
        clusterId: replica.clusterId,
        currentLeaderEpoch: epoch,
        voterId: local.key.id,
        voterDirectoryId: local.key.directoryId,
        listeners: local.endpoints,
        kRaftVersionFeature: {
          minSupportedVersion: local.kraftVersionMin,
          maxSupportedVersion: local.kraftVersionMax,
        },
      });
      return response.errorCode === errorCode.NONE;
    };
    return [{ slot: `update ${epoch}`, send, pauseMs: timings.fetchTimeoutMs }];
  }

  /**
   * Adds this controller to the voters once it has caught up. If its id is registered with another directory, that
   * voter is removed first: its disk was replaced.
   */
  #join(state: RaftState, leader: Address): PendingRequest[] {
    const { local, history, epoch, highWatermark, leaderHighWatermark, endOffset, timings } = state;
    const { replica, network, joins, regainsVote } = this.#options;
    const voters = latestVoterSet(history);
    if (isVoter(voters, local.key)) {
      if (this.#isReplacingVoter) replica.world.logger.info("This controller has a new disk, and is a voter again");
      this.#isReplacingVoter = false;
      return [];
    }
    const old = voters.find(({ key }) => key.id === local.key.id)?.key;
    const mayJoin = joins || this.#isReplacingVoter || (regainsVote && old !== undefined);
    const hasCaughtUp = highWatermark !== undefined && endOffset >= leaderHighWatermark;
    if (!mayJoin || latestKraftVersion(history) === 0 || !hasCaughtUp) return [];
    const { clusterId } = replica;
    const send = async (): Promise<boolean> => {
      // Set before the request, because its response may be lost.
      const wasReplacing = this.#isReplacingVoter;
      this.#isReplacingVoter ||= old !== undefined;
      const { errorCode: error } =
        old === undefined
          ? await network.call(leader, "votes", addVoterApi, {
              clusterId,
              timeoutMs: timings.fetchTimeoutMs,
              voterId: local.key.id,
              voterDirectoryId: local.key.directoryId,
              listeners: local.endpoints,
              ackWhenCommitted: false,
            })
          : await network.call(leader, "votes", removeVoterApi, {
              clusterId,
              voterId: old.id,
              voterDirectoryId: old.directoryId,
            });
      // An operator has removed the old voter, in a part of the log that this replica has not read yet.
      if (error === errorCode.VOTER_NOT_FOUND) this.#isReplacingVoter = wasReplacing;
      if (error === errorCode.CLUSTER_AUTHORIZATION_FAILED) this.#isAccepted("change of voters", local.key, error);
      return error === errorCode.NONE;
    };
    return [{ slot: `join ${epoch} ${old?.directoryId}`, send, pauseMs: timings.fetchTimeoutMs }];
  }

  /** Fetches from a random voter or bootstrap server, since every response contains the leader. */
  #findLeader(state: RaftState): PendingRequest[] {
    const { replica, network, bootstrapServers, retryBackoffMs } = this.#options;
    // The bootstrap servers of a broker that joined early can all be dead, while voters that came later have a leader.
    const known = this.#others(state)
      .flatMap(({ endpoints }) => addressOf(state, endpoints) ?? [])
      .filter(
        (voter) =>
          isLocalVoter(state) || !bootstrapServers.some((each) => each.host === voter.host && each.port === voter.port),
      );
    const stateAtRequest = [...known, ...bootstrapServers];
    if (stateAtRequest.length === 0) return [];
    const send = async (): Promise<boolean> => {
      const to = stateAtRequest[replica.world.random.integer(stateAtRequest.length)] ?? stateAtRequest[0];
      if (to === undefined) return false;
      const response = await network.call(to, "votes", fetchApi, {
        ...buildQuorumFetchRequest(state, replica.clusterId),
        maxWaitMs: 0,
      });
      const partition = response.responses[0]?.partitions[0];
      if (partition !== undefined) await this.#noteLeader(partition.currentLeader, response.nodeEndpoints);
      else this.#isAccepted("request for the current leader", state.local.key, response.errorCode, undefined);
      return true;
    };
    return [{ slot: `look ${state.epoch}`, send, pauseMs: retryBackoffMs }];
  }

  async #noteLeader(
    reported: { readonly leaderId: number; readonly leaderEpoch: number } | undefined,
    nodes: readonly { readonly nodeId: number; readonly host: string; readonly port: number }[],
  ): Promise<void> {
    const { replica } = this.#options;
    if (reported === undefined || reported.leaderEpoch < 0) return;
    const { leaderId, leaderEpoch: epoch } = reported;
    const node = nodes.find(({ nodeId }) => nodeId === leaderId);
    const leaderEndpoint = node === undefined ? undefined : { ...node, name: replica.state.listenerName };
    await replica.inTurn(() => replica.apply({ type: "epochSeen", epoch, leaderId, leaderEndpoint }));
  }

  #isAccepted(what: string, { id }: ReplicaKey, ...errors: readonly (number | undefined)[]): boolean {
    const error = errors.find((code) => code !== undefined && code !== errorCode.NONE);
    const key = `${what} ${id}`;
    const isNew = error !== this.#refused.get(key);
    if (error === undefined) this.#refused.delete(key);
    else this.#refused.set(key, error);
    if (error === undefined) return true;
    const isOrdinary = error === errorCode.FENCED_LEADER_EPOCH || error === errorCode.UNKNOWN_LEADER_EPOCH;
    const { logger } = this.#options.replica.world;
    if (isNew && !isOrdinary) logger.warn(`Controller ${id} rejected the ${what}: ${errorByCode(error).name}`);
    return false;
  }
}

function addressOf({ listenerName }: RaftState, endpoints: readonly Endpoint[]): Address {
  return endpointForListener(endpoints, listenerName) ?? { host: "", port: 0 };
}
