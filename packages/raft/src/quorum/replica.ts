/** This node's replica of the metadata log, as the request handlers see it. */
import type { World } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { latestVoterSet } from "../core/control-history.ts";
import type { RaftEffect, RaftInput, RaftState } from "../core/state.ts";
import { endpointForListener } from "../core/voter-set.ts";
import type { Endpoint } from "../raft-client.ts";
import type { ReplicatedLog } from "../replicated-log.ts";
import type { SnapshotStore } from "../snapshot-store.ts";

export interface RaftReplicaContext {
  readonly world: World;
  readonly clusterId: string | null;
  readonly log: ReplicatedLog;
  readonly snapshots: SnapshotStore;
  readonly state: RaftState;
  readonly isStopping: boolean;
  /** Runs `work` when no other input is being processed, and blocks further ones until it is done. */
  inTurn<Result>(work: () => Result | Promise<Result>): Promise<Result>;
  /** Must be called within a turn. Resolves when the effects are carried out. */
  apply(input: RaftInput): Promise<readonly RaftEffect[]>;
}

export interface KnownLeader {
  /** -1 if there is no known leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly endpoint: Endpoint | undefined;
}

export function knownLeader({ role, epoch, local, listenerName }: RaftState): KnownLeader {
  if (role.name === "leader")
    return { leaderId: local.key.id, leaderEpoch: epoch, endpoint: endpointForListener(local.endpoints, listenerName) };
  if (role.name === "follower") return { leaderId: role.leaderId, leaderEpoch: epoch, endpoint: role.leaderEndpoint };
  return { leaderId: -1, leaderEpoch: epoch, endpoint: undefined };
}

/** Returns the known endpoints of the leader. */
export function leaderEndpoints(state: RaftState): readonly Endpoint[] {
  const { leaderId, endpoint } = knownLeader(state);
  if (endpoint === undefined) return [];
  const voter = latestVoterSet(state.history).find(({ key }) => key.id === leaderId);
  const all = leaderId === state.local.key.id ? state.local.endpoints : (voter?.endpoints ?? []);
  return [endpoint, ...all.filter(({ name }) => name !== endpoint.name)];
}

/**
 * Returns the fields of a response that identify the leader. `nodeEndpoints` contains all listeners: see `keepLeaderEndpointForListener`.
 */
export function leaderResponseFields(state: RaftState) {
  const { leaderId, leaderEpoch } = knownLeader(state);
  const nodeEndpoints = leaderEndpoints(state).map((endpoint) => ({ ...endpoint, nodeId: leaderId }));
  return { leaderId, leaderEpoch, nodeEndpoints };
}

/**
 * Returns the response with only the leader's endpoint for the listener that the request came to. While a cluster
 * changes from plaintext to TLS, its nodes use different listeners.
 */
export function keepLeaderEndpointForListener<Response extends object>(
  listenerName: string,
  response: Response & { readonly nodeEndpoints?: readonly Endpoint[] },
): Response {
  if (response.nodeEndpoints === undefined) return response;
  return { ...response, nodeEndpoints: response.nodeEndpoints.filter(({ name }) => name === listenerName) };
}

/** Returns the error for a request with that epoch; NONE if this replica is its leader. */
export function leaderEpochError(
  { state, isStopping }: Pick<RaftReplicaContext, "state" | "isStopping">,
  epoch: number,
): number {
  if (epoch < state.epoch) return errorCode.FENCED_LEADER_EPOCH;
  if (epoch > state.epoch) return errorCode.UNKNOWN_LEADER_EPOCH;
  if (state.role.name !== "leader") return errorCode.NOT_LEADER_OR_FOLLOWER;
  return isStopping ? errorCode.BROKER_NOT_AVAILABLE : errorCode.NONE;
}

export function isOtherClusterId({ clusterId }: Pick<RaftReplicaContext, "clusterId">, named: string | null): boolean {
  return named !== null && clusterId !== null && named !== clusterId;
}

/** Returns the end offset of `epoch`, or of the latest epoch before it, in the written log. */
export function findEpochEndOffset(
  { log, snapshots }: Pick<RaftReplicaContext, "log" | "snapshots">,
  epoch: number,
): { readonly epoch: number; readonly endOffset: number } {
  const isEmpty = log.endOffset === log.startOffset;
  const last = { epoch: isEmpty ? (snapshots.latest?.epoch ?? 0) : log.lastEpoch, endOffset: log.endOffset };
  return (isEmpty ? undefined : log.endOffsetForEpoch(epoch)) ?? last;
}
