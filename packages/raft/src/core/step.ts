/**
 * Consensus as a pure function: `step(state, input, moment)` returns the next state and the effects to carry out, in
 * order. It does no IO and has no clock and no randomness of its own. The roles are Kafka's (KIP-595, KIP-853,
 * KIP-996):
 *
 *   unattached  ── timeout ──▶ prospective ── majority of pre-votes ──▶ candidate ── majority of votes ──▶ leader
 *   candidate   ── timeout ──▶ prospective
 *   follower    ── timeout ──▶ prospective
 *   leader      ── shutdown, or no fetches from a majority ──▶ resigned
 *   resigned    ── timeout ──▶ unattached, in the next epoch
 *   any role    ── a newer epoch is seen ──▶ follower if its leader is known, else unattached
 *
 * A single voter becomes leader within one step and remains leader until it stops. A replica that is not a voter
 * follows the leader, or looks for it.
 *
 * The driver must carry out effects in order; make `persistElection` durable before the next effect; send a `synced`
 * for every appended batch, in order, once it is durable; and after a failed write or sync send `resign` and no more
 * `synced`.
 *
 * Invariants: the epoch never decreases, and increases with every leadership, so (offset, epoch) identifies one record;
 * a replica votes once per epoch; the high watermark never decreases, and a leader advances it only to records of its
 * own epoch that are durable on a majority.
 */
import assert from "node:assert";
import { leaderEpochMax } from "../raft-client.ts";
import { emptyControlRecordHistory, latestKraftVersion, latestVoterSet, trimHistoryBefore } from "./control-history.ts";
import { becomeCandidate, becomeProspective, handleVoteRequest, handleVoteResponse } from "./elections.ts";
import { handleFetchResponse, handleLogTruncated, handleSnapshotInstalled } from "./following.ts";
import {
  becomeLeader,
  handleControlRecordAppend,
  handleLogSynced,
  handleRecordAppend,
  handleReplicaFetch,
  resignLeadership,
} from "./leading.ts";
import {
  becomeUnattached,
  handleEndQuorumEpoch,
  handleLeaderConnectionRefused,
  handleNewerEpoch,
  historyWithControlRecords,
  isLocalVoter,
  randomElectionDeadlineMs,
  transitionAndPersistElectionState,
  transitionToRole,
  voterEndpoint,
} from "./roles.ts";
import type { ElectionTimings, RaftInput, RaftRole, RaftState, RaftStepContext, RaftTransition } from "./state.ts";
import { unchangedStateTransition } from "./state.ts";
import { isVoter, kraftVersionMax, kraftVersionMin, type Voter, type VoterSet } from "./voter-set.ts";

export function initialRaftState(options: {
  readonly local: Voter;
  readonly listenerName: string;
  readonly staticVoters: VoterSet;
  readonly timings: ElectionTimings;
  readonly hasBootstrapServers: boolean;
}): RaftState {
  const { staticVoters, ...rest } = options;
  return {
    ...rest,
    history: emptyControlRecordHistory(staticVoters),
    epoch: 0,
    role: { name: "loading" },
    endOffset: 0,
    lastEpoch: 0,
    highWatermark: undefined,
    leaderHighWatermark: 0,
  };
}

export function applyRaftInput(state: RaftState, input: RaftInput, moment: RaftStepContext): RaftTransition {
  switch (input.type) {
    case "controlRecordLoaded":
      assert(state.role.name === "loading", "control records must be loaded before the start");
      return unchangedStateTransition({ ...state, history: historyWithControlRecords(state.history, [input]) });
    case "start":
      return stepStart(state, input, moment);
    case "timePassed":
      return stepTimePassed(state, moment);
    case "append":
      return handleRecordAppend(state, input, moment);
    case "appendControl":
      return handleControlRecordAppend(state, input.records, moment);
    case "synced":
      return handleLogSynced(state, input.endOffset);
    case "snapshotTaken":
      return unchangedStateTransition({ ...state, history: trimHistoryBefore(state.history, input.endOffset) });
    case "resign":
      return transitionAndPersistElectionState(state, (effects) => resignLeadership(state, effects, moment));
    case "resignationAcknowledged":
      return stepResignationAcknowledged(state, input.voterId);
    case "voteRequested":
      return handleVoteRequest(state, input, moment);
    case "voteResponded":
      return handleVoteResponse(state, input, moment);
    case "epochSeen":
      return handleNewerEpoch(state, input, moment);
    case "epochEnded":
      return handleEndQuorumEpoch(state, input, moment);
    case "leaderRefused":
      return handleLeaderConnectionRefused(state, input.epoch, moment);
    case "replicaFetched":
      return handleReplicaFetch(state, input.key, input.offset, moment);
    case "replicaFetchedSnapshot":
      return handleReplicaFetch(state, input.key, undefined, moment);
    case "followed":
      return handleFetchResponse(state, input, moment);
    case "truncated":
      return handleLogTruncated(state, input);
    case "snapshotInstalled":
      return handleSnapshotInstalled(state, input, moment);
  }
}

/** Returns the `monotonicMs` at which `timePassed` is due. */
export function nextDeadlineMs(state: RaftState): number {
  const { role } = state;
  switch (role.name) {
    case "loading":
      return Number.POSITIVE_INFINITY;
    case "leader":
      return role.quorumDeadlineMs;
    case "follower":
      return role.deadlineMs;
    default:
      return isLocalVoter(state) || role.name === "resigned" ? role.deadlineMs : Number.POSITIVE_INFINITY;
  }
}

function stepTimePassed(state: RaftState, moment: RaftStepContext): RaftTransition {
  if (nextDeadlineMs(state) > moment.monotonicMs) return unchangedStateTransition(state);
  const { role } = state;
  return transitionAndPersistElectionState(state, (effects) => {
    switch (role.name) {
      case "leader":
        return resignLeadership(state, effects, moment);
      case "resigned":
        return becomeUnattached(state, { epoch: state.epoch + 1 }, effects, moment);
      case "follower":
        if (isLocalVoter(state)) return becomeProspective(state, effects, moment);
        return becomeUnattached(state, { epoch: state.epoch, leaderId: role.leaderId }, effects, moment);
      default:
        return becomeProspective(state, effects, moment);
    }
  });
}

function stepResignationAcknowledged(state: RaftState, voterId: number): RaftTransition {
  const { role } = state;
  if (role.name !== "resigned") return unchangedStateTransition(state);
  return unchangedStateTransition({
    ...state,
    role: { ...role, unnotified: role.unnotified.filter(({ id }) => id !== voterId) },
  });
}

function stepStart(
  state: RaftState,
  input: Extract<RaftInput, { type: "start" }>,
  moment: RaftStepContext,
): RaftTransition {
  assert(state.role.name === "loading", "the replica has already started");
  const startsAs = roleAtStart(state, input, moment);
  const reason = reasonToRefuse(state, startsAs.epoch);
  if (reason !== undefined) return { state, effects: [{ type: "refuseStart", reason }] };
  const loaded = { ...state, endOffset: input.endOffset, lastEpoch: input.lastEpoch };
  return transitionAndPersistElectionState(loaded, (effects) => {
    const begun = transitionToRole(loaded, startsAs, effects);
    const isAlone = latestVoterSet(state.history).length === 1 && isLocalVoter(state);
    if (!isAlone) {
      effects.push({ type: "announceLeader", leaderId: leaderIdOf(begun), epoch: begun.epoch, epochStartOffset: -1 });
      return begun;
    }
    const candidate = begun.role.name === "candidate" ? begun : becomeCandidate(begun, effects, moment);
    // A single voter is a majority by itself. Its vote and its leadership are persisted together, since nothing happens
    // in between.
    return becomeLeader(candidate, effects, moment);
  });
}

function leaderIdOf({ role }: RaftState): number {
  return role.name === "follower" ? role.leaderId : -1;
}

/** Restores the role from before the restart (Kafka's QuorumState.initialize). */
function roleAtStart(
  state: RaftState,
  { election, lastEpoch }: Extract<RaftInput, { type: "start" }>,
  moment: RaftStepContext,
): { role: RaftRole; epoch: number } {
  const localKey = state.local.key;
  const deadlineMs = randomElectionDeadlineMs(state, moment);
  if (election === undefined || election.epoch < lastEpoch) {
    return { role: { name: "unattached", leaderId: -1, votedKey: undefined, deadlineMs }, epoch: lastEpoch };
  }
  const { epoch, leaderId, votedKey } = election;
  // A former leader must not lead the same epoch again: records that were not durable may be lost.
  if (leaderId === localKey.id)
    return { role: { name: "resigned", unnotified: [], successors: [], deadlineMs }, epoch };
  const leaderEndpoint = voterEndpoint(state, leaderId);
  if (leaderEndpoint !== undefined && latestVoterSet(state.history).length > 1) {
    const role: RaftRole = { name: "follower", leaderId, leaderEndpoint, votedKey, hasFetched: false, deadlineMs };
    return { role, epoch };
  }
  if (leaderId < 0 && votedKey !== undefined && isVoter([{ ...state.local, key: votedKey }], localKey)) {
    const votes = { granting: [localKey.id], refusing: [] };
    return { role: { name: "candidate", votes, deadlineMs }, epoch };
  }
  return { role: { name: "unattached", leaderId, votedKey, deadlineMs }, epoch };
}

/**
 * Returns why this replica cannot start: an unsupported kraft.version, no voters, or no epoch left. Undefined if it
 * can.
 */
function reasonToRefuse(state: RaftState, lastEpoch: number): string | undefined {
  const kraftVersion = latestKraftVersion(state.history);
  if (kraftVersion < kraftVersionMin || kraftVersion > kraftVersionMax) {
    return `the metadata log has kraft.version ${kraftVersion}, but this node supports ${kraftVersionMin} to ${kraftVersionMax}`;
  }
  const voters = latestVoterSet(state.history);
  const { id, directoryId } = state.local.key;
  if (voters.length === 0 && !state.hasBootstrapServers) {
    return (
      `there are no voters in controller.quorum.voters or in the metadata log. Set controller.quorum.voters=${id}@host:port (of the controller's listener) ` +
      "if this directory was used with it. To enter a running cluster, start with --join HOST:PORT"
    );
  }
  const [only, ...others] = voters;
  if (others.length === 0 && only?.key.id === id && !isLocalVoter(state)) {
    return `voter ${id} has the directory id ${only.key.directoryId}, but this node's metadata directory has ${directoryId}`;
  }
  if (lastEpoch < leaderEpochMax || !isLocalVoter(state)) return undefined;
  return `epoch ${lastEpoch} of the metadata log or its quorum-state is the maximum`;
}
