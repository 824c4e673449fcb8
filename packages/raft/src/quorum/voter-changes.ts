/**
 * Changes of the voters (KIP-853), and of the kraft.version that makes them possible. Each change is a record that
 * takes effect as soon as it is written; its request gets a response when it is committed.
 *
 * Invariant: a change starts only when the previous one is committed, so the majorities of successive voter sets always
 * overlap.
 */
import { messageOf } from "@samsa/env";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { AddRaftVoterRequest } from "@samsa/protocol/messages/add-raft-voter-request";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import type { RemoveRaftVoterRequest } from "@samsa/protocol/messages/remove-raft-voter-request";
import type { UpdateRaftVoterRequest } from "@samsa/protocol/messages/update-raft-voter-request";
import type { ControlRecord } from "../control-records.ts";
import { latestKraftVersion, latestVoterSet, latestVoterSetOffset } from "../core/control-history.ts";
import { findReplicaProgress } from "../core/leading.ts";
import {
  endpointForListener,
  isSameReplica,
  kraftVersionMax,
  type ReplicaKey,
  type Voter,
  type VoterSet,
  withUpdatedVoter,
} from "../core/voter-set.ts";
import type { QuorumNetwork } from "./quorum-network.ts";
import {
  isOtherClusterId,
  knownLeader,
  leaderEndpoints,
  leaderEpochError,
  type RaftReplicaContext,
} from "./replica.ts";

const kraftVersionFeature = "kraft.version";
/** A replica may become a voter if it has caught up and has fetched within this time, as in Kafka. */
const caughtUpMsMax = 3_600_000;
const apiVersionsApi = { request: apiVersionsRequest, response: apiVersionsResponse };
const software = { clientSoftwareName: "samsa-raft", clientSoftwareVersion: "1" };

export interface VoterChangeResult {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface PendingChange {
  readonly endOffset: number;
  readonly settle: (error: number) => void;
}

const done: VoterChangeResult = { errorCode: errorCode.NONE, errorMessage: null };

export class VoterChangeHandler {
  readonly #replica: RaftReplicaContext;
  readonly #network: QuorumNetwork;
  #pending: PendingChange | undefined;
  /** A change is being prepared: the new voter is queried for its supported versions. */
  #isPreparing = false;

  constructor(replica: RaftReplicaContext, network: QuorumNetwork) {
    this.#replica = replica;
    this.#network = network;
  }

  /** Must be called when the high watermark or the leader has changed. */
  changed(): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    const { role, highWatermark = 0 } = this.#replica.state;
    const isCommitted = highWatermark >= pending.endOffset;
    if (!isCommitted && role.name === "leader") return;
    this.#pending = undefined;
    pending.settle(isCommitted ? errorCode.NONE : errorCode.NOT_LEADER_OR_FOLLOWER);
  }

  async add(request: AddRaftVoterRequest): Promise<VoterChangeResult> {
    const key = { id: request.voterId, directoryId: request.voterDirectoryId };
    const endpoint = endpointForListener(request.listeners, this.#replica.state.listenerName);
    const refusal = this.#refusal(request.clusterId, "adding voter");
    if (refusal !== undefined) return refusal;
    if (endpoint === undefined || key.id < 0)
      return refused(errorCode.INVALID_REQUEST, "Add voter request didn't include a valid voter with its endpoint");
    if (this.#voters.some((voter) => voter.key.id === key.id)) {
      const message = `The voter id for ${key.id} is already part of the set of voters ${namesOf(this.#voters)}.`;
      return refused(errorCode.DUPLICATE_VOTER, message);
    }
    this.#isPreparing = true;
    const range = await this.#supportedBy(endpoint).finally(() => {
      this.#isPreparing = false;
    });
    if ("errorCode" in range) return range;
    const again = this.#refusal(request.clusterId, "adding voter") ?? this.#lagging(key);
    if (again !== undefined) return again;
    const voter: Voter = { key, endpoints: request.listeners, ...range };
    const committed = this.#append([{ type: "voters", voters: [...this.#voters, voter] }]);
    return request.ackWhenCommitted ? committed : done;
  }

  async remove(request: RemoveRaftVoterRequest): Promise<VoterChangeResult> {
    const refusal = this.#refusal(request.clusterId, "removing voter");
    if (refusal !== undefined) return refusal;
    const key = { id: request.voterId, directoryId: request.voterDirectoryId };
    const left = this.#voters.filter((voter) => !isSameReplica(voter.key, key));
    if (left.length === this.#voters.length || left.length === 0) {
      const message = `Cannot remove voter ${key.id} (${key.directoryId}) from the set of voters ${namesOf(this.#voters)}`;
      return refused(errorCode.VOTER_NOT_FOUND, message);
    }
    const result = await this.#append([{ type: "voters", voters: left }]);
    const { state } = this.#replica;
    // A leader that was removed from the voters resigns.
    if (!latestVoterSet(state.history).some((voter) => isSameReplica(voter.key, state.local.key)))
      await this.#replica.inTurn(() => this.#replica.apply({ type: "resign" }));
    return result;
  }

  async update(request: UpdateRaftVoterRequest, listenerName: string) {
    const { state } = this.#replica;
    const { leaderId, leaderEpoch } = knownLeader(state);
    const endpoint = leaderEndpoints(state).find(({ name }) => name === listenerName);
    const response = (error: number) => ({
      errorCode: error,
      currentLeader: { leaderId, leaderEpoch, host: endpoint?.host ?? "", port: endpoint?.port ?? 0 },
    });
    const epochError = leaderEpochError(this.#replica, request.currentLeaderEpoch);
    const refusal = this.#refusal(request.clusterId, "updating voter");
    if (refusal !== undefined || epochError !== errorCode.NONE) return response(refusal?.errorCode ?? epochError);
    const { minSupportedVersion: kraftVersionMin, maxSupportedVersion } = request.kRaftVersionFeature;
    const kraftVersion = latestKraftVersion(state.history);
    const isPossible = kraftVersionMin <= kraftVersion && maxSupportedVersion >= kraftVersion;
    if (!isPossible || request.listeners.length === 0) return response(errorCode.INVALID_REQUEST);
    const key = { id: request.voterId, directoryId: request.voterDirectoryId };
    if (!this.#voters.some((voter) => isSameReplica(voter.key, key))) return response(errorCode.VOTER_NOT_FOUND);
    const voter = { key, endpoints: request.listeners, kraftVersionMin, kraftVersionMax: maxSupportedVersion };
    const voters = withUpdatedVoter(this.#voters, voter);
    if (voters !== undefined) void this.#append([{ type: "voters", voters }]);
    return response(errorCode.NONE);
  }

  /**
   * Upgrades kraft.version from 0 to 1: from then on the log contains the voters, with the directory ids from their
   * fetches. Kafka has no downgrade.
   */
  async upgradeKraftVersion(
    kraftVersion: number,
    options: { readonly validateOnly: boolean },
  ): Promise<VoterChangeResult> {
    const { state } = this.#replica;
    const current = latestKraftVersion(state.history);
    if (kraftVersion === current) return done;
    if (kraftVersion < current || kraftVersion > kraftVersionMax) {
      const message = `Invalid update version ${kraftVersion} for feature kraft.version. Can't change it from ${current}; the maximum is ${kraftVersionMax}.`;
      return refused(errorCode.INVALID_UPDATE_VERSION, message);
    }
    const refusal = this.#pendingRefusal();
    if (refusal !== undefined) return refusal;
    const voters = this.#identifiedVoters();
    if (typeof voters === "number") {
      const message = `The directory id of controller ${voters} is not known yet, because it has not fetched.`;
      return refused(errorCode.INVALID_UPDATE_VERSION, message);
    }
    if (options.validateOnly) return done;
    return this.#append([
      { type: "kraftVersion", kraftVersion },
      { type: "voters", voters },
    ]);
  }

  /**
   * Returns the configured voters with the directory ids from their fetches, or the id of one that has not fetched yet.
   */
  #identifiedVoters(): VoterSet | number {
    const { local, role } = this.#replica.state;
    const voters: Voter[] = [];
    for (const voter of this.#voters) {
      const isLocal = voter.key.id === local.key.id;
      const key = isLocal ? local.key : role.name === "leader" ? findReplicaProgress(role, voter.key)?.key : undefined;
      if (key === undefined) return voter.key.id;
      voters.push(isLocal ? local : { ...voter, key, kraftVersionMax });
    }
    return voters;
  }

  get #voters(): VoterSet {
    return latestVoterSet(this.#replica.state.history);
  }

  #refusal(clusterId: string | null, what: string): VoterChangeResult | undefined {
    const { state } = this.#replica;
    if (isOtherClusterId(this.#replica, clusterId)) {
      const message = `The given id "${clusterId}" doesn't match the cluster id "${this.#replica.clusterId}"`;
      return refused(errorCode.INCONSISTENT_CLUSTER_ID, message);
    }
    const error = leaderEpochError(this.#replica, state.epoch);
    if (error !== errorCode.NONE) return refused(error, null);
    const pending = this.#pendingRefusal();
    if (pending !== undefined) return pending;
    const kraftVersion = latestKraftVersion(state.history);
    if (kraftVersion > 0) return undefined;
    const message = `Cluster doesn't support ${what} because the kraft.version feature is ${kraftVersion}`;
    return refused(errorCode.UNSUPPORTED_VERSION, message);
  }

  #pendingRefusal(): VoterChangeResult | undefined {
    const { highWatermark, history, role } = this.#replica.state;
    if (this.#pending !== undefined || this.#isPreparing) {
      const message = "Request timed out waiting for leader to handle previous voter change request";
      return refused(errorCode.REQUEST_TIMED_OUT, message);
    }
    const begun = role.name === "leader" ? role.epochStartOffset : Number.POSITIVE_INFINITY;
    if (highWatermark === undefined || highWatermark <= Math.max(begun, latestVoterSetOffset(history) ?? -1)) {
      const message = "Request timed out waiting for voters to commit the latest voter change";
      return refused(errorCode.REQUEST_TIMED_OUT, message);
    }
    return undefined;
  }

  /** Returns the kraft.versions that the new voter supports, or why it cannot become one. */
  async #supportedBy(
    endpoint: Voter["endpoints"][number],
  ): Promise<Pick<Voter, "kraftVersionMin" | "kraftVersionMax"> | VoterChangeResult> {
    try {
      const response = await this.#network.call(endpoint, "votes", apiVersionsApi, software);
      if (response.errorCode !== errorCode.NONE) {
        const { name } = errorByCode(response.errorCode);
        return refused(errorCode.REQUEST_TIMED_OUT, `The new voter returned ${name} for ApiVersions`);
      }
      const range = response.supportedFeatures.find(({ name }) => name === kraftVersionFeature);
      const kraftVersion = latestKraftVersion(this.#replica.state.history);
      const { minVersion = 0, maxVersion = 0 } = range ?? {};
      if (minVersion <= kraftVersion && maxVersion >= kraftVersion)
        return { kraftVersionMin: minVersion, kraftVersionMax: maxVersion };
      const message = `The new voter supports kraft.version ${minVersion} to ${maxVersion}, but the cluster uses ${kraftVersion}`;
      return refused(errorCode.INVALID_REQUEST, message);
    } catch (error) {
      const reason = messageOf(error);
      return refused(
        errorCode.REQUEST_TIMED_OUT,
        `The new voter does not respond at ${endpoint.host}:${endpoint.port}: ${reason}`,
      );
    }
  }

  #lagging(key: ReplicaKey): VoterChangeResult | undefined {
    const { role } = this.#replica.state;
    const progress = role.name === "leader" ? findReplicaProgress(role, key) : undefined;
    const nowMs = this.#replica.world.clock.monotonicMs();
    const hasCaughtUp = progress !== undefined && progress.lastCaughtUpMs > 0;
    if (hasCaughtUp && nowMs - progress.lastContactMs < caughtUpMsMax) return undefined;
    const message = `Aborted add voter operation for ${key.id} (${key.directoryId}) since it is lagging behind`;
    return refused(errorCode.REQUEST_TIMED_OUT, message);
  }

  async #append(records: readonly ControlRecord[]): Promise<VoterChangeResult> {
    const committed = Promise.withResolvers<number>();
    await this.#replica.inTurn(async () => {
      if (this.#replica.state.role.name !== "leader") return committed.resolve(errorCode.NOT_LEADER_OR_FOLLOWER);
      this.#pending = { endOffset: this.#replica.state.endOffset + records.length, settle: committed.resolve };
      await this.#replica.apply({ type: "appendControl", records });
    });
    const error = await committed.promise;
    return error === errorCode.NONE ? done : refused(error, null);
  }
}

function refused(error: number, errorMessage: string | null): VoterChangeResult {
  return { errorCode: error, errorMessage };
}

function namesOf(voters: VoterSet): string {
  return voters.map(({ key }) => `${key.id} (${key.directoryId})`).join(", ");
}
