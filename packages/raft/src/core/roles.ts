/**
 * The transitions between roles: which state is persisted, who is notified, and the new deadlines.
 */
import assert from "node:assert";
import type { Endpoint } from "../raft-client.ts";
import {
  type ControlRecordHistory,
  historyWithKraftVersion,
  historyWithVoters,
  latestKraftVersion,
  latestVoterSet,
} from "./control-history.ts";
import type { ElectionState } from "./election-state.ts";
import {
  type LoadedControlRecord,
  type RaftEffect,
  type RaftInput,
  type RaftRole,
  type RaftState,
  type RaftStepContext,
  type RaftTransition,
  unchangedStateTransition,
} from "./state.ts";
import { endpointForListener, isSameReplica, isVoter, type ReplicaKey } from "./voter-set.ts";

/** Runs `build`. If it changed the election state, that is persisted before all other effects except log lines. */
export function transitionAndPersistElectionState(
  before: RaftState,
  build: (effects: RaftEffect[]) => RaftState,
): RaftTransition {
  const effects: RaftEffect[] = [];
  const state = build(effects);
  const election = electionOf(state);
  if (election === undefined || isSameElection(electionOf(before), election)) return { state, effects };
  const others = effects.findIndex(({ type }) => type !== "transition");
  effects.splice(others === -1 ? effects.length : others, 0, {
    type: "persistElection",
    election,
    dataVersion: latestKraftVersion(state.history) === 0 ? 0 : 1,
    voterIds: latestVoterSet(state.history).map(({ key }) => key.id),
  });
  return { state, effects };
}

function electionOf({ role, epoch, local }: RaftState): ElectionState | undefined {
  switch (role.name) {
    case "loading":
      return undefined;
    case "candidate":
      return { epoch, leaderId: -1, votedKey: local.key };
    case "leader":
    case "resigned":
      return { epoch, leaderId: local.key.id, votedKey: undefined };
    default:
      return { epoch, leaderId: role.leaderId, votedKey: role.votedKey };
  }
}

function isSameElection(left: ElectionState | undefined, right: ElectionState): boolean {
  if (left?.epoch !== right.epoch || left.leaderId !== right.leaderId) return false;
  if (left.votedKey === undefined || right.votedKey === undefined) return left.votedKey === right.votedKey;
  return isSameReplica(left.votedKey, right.votedKey);
}

export function transitionToRole(
  state: RaftState,
  to: { role: RaftRole; epoch: number },
  effects: RaftEffect[],
): RaftState {
  assert(to.epoch >= state.epoch, "the epoch must not decrease");
  effects.push({ type: "transition", from: state.role.name, to: to.role.name, epoch: to.epoch });
  return { ...state, role: to.role, epoch: to.epoch };
}

export function isLocalVoter({ history, local }: RaftState): boolean {
  return isVoter(latestVoterSet(history), local.key);
}

/** Timeouts are random, so that one replica requests votes before the others do. */
export function randomElectionDeadlineMs({ timings }: RaftState, { monotonicMs, chance }: RaftStepContext): number {
  return monotonicMs + timings.electionTimeoutMs * (1 + chance);
}

export function becomeUnattached(
  state: RaftState,
  to: { readonly epoch: number; readonly leaderId?: number; readonly votedKey?: ReplicaKey | undefined },
  effects: RaftEffect[],
  moment: RaftStepContext,
): RaftState {
  const { epoch, leaderId = -1 } = to;
  const votedKey = to.votedKey ?? (epoch === state.epoch ? votedReplicaKey(state) : undefined);
  const role: RaftRole = {
    name: "unattached",
    leaderId,
    votedKey,
    deadlineMs: randomElectionDeadlineMs(state, moment),
  };
  const next = transitionToRole(state, { role, epoch }, effects);
  effects.push({ type: "announceLeader", leaderId: -1, epoch, epochStartOffset: -1 });
  return next;
}

/** Returns the replica that this one voted for in the current epoch. */
export function votedReplicaKey({ role, local }: RaftState): ReplicaKey | undefined {
  if (role.name === "candidate") return local.key;
  return "votedKey" in role ? role.votedKey : undefined;
}

interface KnownLeader {
  readonly epoch: number;
  readonly leaderId: number;
  readonly leaderEndpoint: Endpoint;
}

function becomeFollower(
  state: RaftState,
  leader: KnownLeader,
  effects: RaftEffect[],
  moment: RaftStepContext,
): RaftState {
  const { epoch, leaderId, leaderEndpoint } = leader;
  const votedKey = epoch === state.epoch ? votedReplicaKey(state) : undefined;
  const deadlineMs = moment.monotonicMs + state.timings.fetchTimeoutMs;
  const role: RaftRole = { name: "follower", leaderId, leaderEndpoint, votedKey, hasFetched: false, deadlineMs };
  const next = transitionToRole(state, { role, epoch }, effects);
  effects.push({ type: "announceLeader", leaderId, epoch, epochStartOffset: -1 });
  return next;
}

/** Returns the voter's endpoint from the log or the configuration. */
export function voterEndpoint({ history, listenerName }: RaftState, voterId: number): Endpoint | undefined {
  const voter = latestVoterSet(history).find(({ key }) => key.id === voterId);
  return voter === undefined ? undefined : endpointForListener(voter.endpoints, listenerName);
}

/** Moves to a newer epoch; follows the leader if it is known. */
export function handleNewerEpoch(
  state: RaftState,
  { epoch, leaderId, leaderEndpoint }: Extract<RaftInput, { type: "epochSeen" }>,
  moment: RaftStepContext,
): RaftTransition {
  if (epoch < state.epoch || state.role.name === "loading") return unchangedStateTransition(state);
  const isOther = leaderId >= 0 && leaderId !== state.local.key.id;
  const endpoint = leaderEndpoint ?? voterEndpoint(state, leaderId);
  if (isOther && endpoint !== undefined && (epoch > state.epoch || seeksLeader(state.role))) {
    const leader = { epoch, leaderId, leaderEndpoint: endpoint };
    return transitionAndPersistElectionState(state, (effects) => becomeFollower(state, leader, effects, moment));
  }
  if (epoch === state.epoch) return unchangedStateTransition(state);
  return transitionAndPersistElectionState(state, (effects) => becomeUnattached(state, { epoch }, effects, moment));
}

function seeksLeader({ name }: RaftRole): boolean {
  return name === "unattached" || name === "prospective" || name === "candidate";
}

/**
 * As in Kafka: the first successor starts an election at once, and each next one waits twice as long as the one before,
 * so that two rarely compete.
 */
export function handleEndQuorumEpoch(
  state: RaftState,
  { leaderId, epoch, successors }: Extract<RaftInput, { type: "epochEnded" }>,
  { monotonicMs }: RaftStepContext,
): RaftTransition {
  const { role, timings } = state;
  if (role.name !== "follower" || role.leaderId !== leaderId || state.epoch !== epoch)
    return unchangedStateTransition(state);
  const index = successors.findIndex((key) => isSameReplica(key, state.local.key));
  const { electionBackoffMaxMs: waitMsMax } = timings;
  const waitMs = index === -1 ? waitMsMax : (waitMsMax / 2 ** (successors.length - 1)) * 2 ** (index - 1);
  const deadlineMs = monotonicMs + (index === 0 ? 0 : Math.min(waitMsMax, waitMs));
  // With `hasFetched` false, it votes for the successors before it.
  return unchangedStateTransition({
    ...state,
    role: { ...role, hasFetched: false, deadlineMs: Math.min(role.deadlineMs, deadlineMs) },
  });
}

/** The time for the other followers to notice a killed leader, and for each voter's election before the next one's. */
const refusedLeaderStepMs = 100;

/**
 * Shortens the fetch timeout, for each voter to another time. If the leader is alive for the others, they refuse the
 * pre-vote.
 */
export function handleLeaderConnectionRefused(
  state: RaftState,
  epoch: number,
  { monotonicMs }: RaftStepContext,
): RaftTransition {
  const { role, history, local } = state;
  if (role.name !== "follower" || state.epoch !== epoch) return unchangedStateTransition(state);
  const before = latestVoterSet(history).filter(({ key }) => key.id !== role.leaderId && key.id < local.key.id);
  const deadlineMs = Math.min(role.deadlineMs, monotonicMs + (before.length + 1) * refusedLeaderStepMs);
  return unchangedStateTransition({ ...state, role: { ...role, hasFetched: false, deadlineMs } });
}

export function historyWithControlRecords(
  history: ControlRecordHistory,
  loaded: readonly LoadedControlRecord[],
): ControlRecordHistory {
  return loaded.reduce((before, { offset, record }) => {
    if (record.type === "voters") return historyWithVoters(before, offset, record.voters);
    return record.type === "kraftVersion" ? historyWithKraftVersion(before, offset, record.kraftVersion) : before;
  }, history);
}
