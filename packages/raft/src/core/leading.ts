/**
 * The leader's own work: it starts its epoch, assigns offsets, tracks the voters' progress, and resigns when it has
 * lost its majority.
 */
import assert from "node:assert";
import type { ControlRecord } from "../control-records.ts";
import { latestKraftVersion, latestVoterSet, latestVoterSetOffset } from "./control-history.ts";
import { historyWithControlRecords, isLocalVoter, randomElectionDeadlineMs, transitionToRole } from "./roles.ts";
import {
  formatReplicaKey,
  type LeaderRole,
  type RaftEffect,
  type RaftInput,
  type RaftRole,
  type RaftState,
  type RaftStepContext,
  type RaftTransition,
  type ReplicaProgress,
  unchangedStateTransition,
} from "./state.ts";
import { isSameReplica, offsetReachedByMajority, type ReplicaKey, type Voter, withUpdatedVoter } from "./voter-set.ts";

/** In fetch timeouts, as in Kafka. */
const quorumTimeoutFactor = 1.5;
/** An observer that has not fetched for this long is no longer listed. */
const observerSessionMs = 300_000;

export function becomeLeader(state: RaftState, effects: RaftEffect[], moment: RaftStepContext): RaftState {
  assert(state.role.name === "candidate", "only a candidate can become leader");
  const { granting } = state.role.votes;
  const leaderId = state.local.key.id;
  const voterIds = latestVoterSet(state.history).map(({ key }) => key.id);
  assert(granting.length > voterIds.length / 2, "a leader must have the votes of a majority");
  const epochStartOffset = state.endOffset;
  const role: RaftRole = {
    name: "leader",
    epochStartOffset,
    durableOffset: -1,
    replicas: new Map(),
    fetchedVoters: [],
    quorumDeadlineMs: quorumDeadline(state, moment),
  };
  const leader = transitionToRole(state, { role, epoch: state.epoch }, effects);
  const records: ControlRecord[] = [
    { type: "leaderChange", leaderId, voterIds, grantingVoterIds: granting },
    ...voterRecordsAtEpochStart(state),
  ];
  const begun = appended(leader, records, effects, moment);
  effects.push({ type: "announceLeader", leaderId, epoch: leader.epoch, epochStartOffset });
  return begun;
}

/**
 * With kraft.version 1, a new leader writes the voters of the `0-0` snapshot to the log, and updates its own entry
 * (KIP-853).
 */
function voterRecordsAtEpochStart(state: RaftState): ControlRecord[] {
  const kraftVersion = latestKraftVersion(state.history);
  if (kraftVersion === 0) return [];
  const voters = latestVoterSet(state.history);
  const updated = withUpdatedVoter(voters, state.local);
  if (updated === undefined && latestVoterSetOffset(state.history) !== -1) return [];
  return [
    { type: "kraftVersion", kraftVersion },
    { type: "voters", voters: updated ?? voters },
  ];
}

/** Appends a control batch. Voter changes in it take effect at once. */
function appended(
  state: RaftState,
  records: readonly ControlRecord[],
  effects: RaftEffect[],
  moment: RaftStepContext,
): RaftState {
  const { endOffset: baseOffset, epoch } = state;
  effects.push({ type: "appendControlBatch", baseOffset, epoch, timestampMs: moment.nowMs, records });
  const loaded = records.map((record, index) => ({ offset: baseOffset + index, record }));
  const history = historyWithControlRecords(state.history, loaded);
  return { ...state, history, endOffset: baseOffset + records.length, lastEpoch: epoch };
}

export function handleControlRecordAppend(
  state: RaftState,
  records: readonly ControlRecord[],
  moment: RaftStepContext,
): RaftTransition {
  const { role } = state;
  assert(role.name === "leader", "only a leader can append");
  const renewed = { ...state, role: { ...role, fetchedVoters: [], quorumDeadlineMs: quorumDeadline(state, moment) } };
  const effects: RaftEffect[] = [];
  return { state: appended(renewed, records, effects, moment), effects };
}

export function handleRecordAppend(
  state: RaftState,
  input: Extract<RaftInput, { type: "append" }>,
  { nowMs }: RaftStepContext,
): RaftTransition {
  assert(input.recordCount > 0, "a batch must have at least one record");
  if (state.role.name !== "leader" || input.epoch !== state.epoch) {
    const reason = `node ${state.local.key.id} is ${state.role.name} in epoch ${state.epoch}, not leader of epoch ${input.epoch}`;
    return { state, effects: [{ type: "refuseAppend", reason }] };
  }
  const { endOffset: baseOffset, epoch } = state;
  return {
    state: { ...state, endOffset: baseOffset + input.recordCount, lastEpoch: epoch },
    effects: [{ type: "appendBatch", baseOffset, epoch, timestampMs: nowMs }],
  };
}

export function handleLogSynced(state: RaftState, endOffset: number): RaftTransition {
  const { role } = state;
  // Records of an earlier epoch may have been truncated since they were appended.
  if (role.name !== "leader") return unchangedStateTransition(state);
  assert(endOffset <= state.endOffset, "the synced offset must not exceed what was appended");
  assert(role.durableOffset <= endOffset, "the synced offset must not decrease");
  return withHighWatermark({ ...state, role: { ...role, durableOffset: endOffset } });
}

/** `offset` is undefined if the replica is fetching a snapshot: then only the time of its fetch is recorded. */
export function handleReplicaFetch(
  state: RaftState,
  key: ReplicaKey,
  offset: number | undefined,
  moment: RaftStepContext,
): RaftTransition {
  const { role } = state;
  if (role.name !== "leader" || key.id < 0 || key.id === state.local.key.id) return unchangedStateTransition(state);
  const withContact = noteVoter(state, role, key, moment);
  if (offset === undefined) return unchangedStateTransition({ ...state, role: withContact });
  const replicas = new Map(role.replicas);
  replicas.set(formatReplicaKey(key), progressed(replicas.get(formatReplicaKey(key)), { key, offset, state, moment }));
  return withHighWatermark({ ...state, role: { ...withContact, replicas } });
}

function progressed(
  before: ReplicaProgress | undefined,
  { key, offset, state, moment }: { key: ReplicaKey; offset: number; state: RaftState; moment: RaftStepContext },
): ReplicaProgress {
  const { nowMs } = moment;
  const isCaughtUp = offset >= state.endOffset;
  // It has everything that was in the log at its previous fetch.
  const wasCaughtUp = before !== undefined && before.leaderEndOffset > 0 && offset >= before.leaderEndOffset;
  const caughtUpMs = isCaughtUp ? nowMs : wasCaughtUp ? before.lastFetchMs : (before?.lastCaughtUpMs ?? -1);
  return {
    key,
    endOffset: offset,
    lastFetchMs: nowMs,
    lastCaughtUpMs: caughtUpMs,
    lastContactMs: moment.monotonicMs,
    leaderEndOffset: state.endOffset,
  };
}

/** Records the voter's fetch. Fetches from a majority extend the leader's deadline. */
function noteVoter(state: RaftState, role: LeaderRole, key: ReplicaKey, moment: RaftStepContext): LeaderRole {
  const voters = latestVoterSet(state.history);
  const isCounted = role.fetchedVoters.includes(key.id) || !voters.some((voter) => isSameReplica(voter.key, key));
  const fetchedVoters = isCounted ? role.fetchedVoters : [...role.fetchedVoters, key.id];
  const others = Math.floor(voters.length / 2) + (isLocalVoter(state) ? 0 : 1);
  if (fetchedVoters.length < others) return { ...role, fetchedVoters };
  return { ...role, fetchedVoters: [], quorumDeadlineMs: quorumDeadline(state, moment) };
}

function quorumDeadline({ history, timings, local }: RaftState, { monotonicMs }: RaftStepContext): number {
  const isAlone = latestVoterSet(history).every(({ key }) => key.id === local.key.id);
  return isAlone ? Number.POSITIVE_INFINITY : monotonicMs + quorumTimeoutFactor * timings.fetchTimeoutMs;
}

function withHighWatermark(state: RaftState): RaftTransition {
  const { role } = state;
  assert(role.name === "leader", "the leader must have its own progress");
  const reached = offsetReachedByMajority(
    latestVoterSet(state.history).map((voter) => voterEndOffset(state, role, voter)),
  );
  // Records of earlier epochs are committed only together with one of the leader's own epoch (Raft, figure 8).
  if (reached <= role.epochStartOffset || reached <= (state.highWatermark ?? -1))
    return unchangedStateTransition(state);
  return { state: { ...state, highWatermark: reached }, effects: [{ type: "advanceHighWatermark", offset: reached }] };
}

/** -1 until a new leader has committed a record, because its predecessor may have committed more than it knows. */
export function reportedHighWatermark({ highWatermark = -1, role }: RaftState): number {
  return role.name === "leader" && highWatermark <= role.epochStartOffset ? -1 : highWatermark;
}

/** Returns the durable end of a voter's log; -1 if it has not fetched yet. */
export function voterEndOffset({ local }: RaftState, role: LeaderRole, { key }: Voter): number {
  if (key.id === local.key.id) return role.durableOffset;
  return findReplicaProgress(role, key)?.endOffset ?? -1;
}

export function findReplicaProgress({ replicas }: LeaderRole, key: ReplicaKey): ReplicaProgress | undefined {
  return [...replicas.values()]
    .filter((replica) => isSameReplica(key, replica.key))
    .toSorted((left, right) => right.lastContactMs - left.lastContactMs)[0];
}

/** Returns the replicas that fetch but do not vote. */
export function activeObservers(state: RaftState, role: LeaderRole, monotonicMs: number): ReplicaProgress[] {
  const voters = latestVoterSet(state.history);
  return [...role.replicas.values()].filter(
    ({ key, lastContactMs }) =>
      monotonicMs - lastContactMs < observerSessionMs && !voters.some((voter) => isSameReplica(voter.key, key)),
  );
}

export function resignLeadership(state: RaftState, effects: RaftEffect[], moment: RaftStepContext): RaftState {
  const { role } = state;
  if (role.name !== "leader") return state;
  const successors = latestVoterSet(state.history)
    .filter(({ key }) => key.id !== state.local.key.id)
    .toSorted((left, right) => voterEndOffset(state, role, right) - voterEndOffset(state, role, left))
    .map(({ key }) => key);
  const deadlineMs = randomElectionDeadlineMs(state, moment);
  const resigned: RaftRole = { name: "resigned", unnotified: successors, successors, deadlineMs };
  const next = transitionToRole(state, { role: resigned, epoch: state.epoch }, effects);
  effects.push({ type: "announceLeader", leaderId: -1, epoch: state.epoch, epochStartOffset: -1 });
  return next;
}
