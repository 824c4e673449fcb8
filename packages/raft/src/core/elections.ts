/** Elections: granting votes and counting them. */
import { latestVoterSet } from "./control-history.ts";
import { becomeLeader } from "./leading.ts";
import {
  becomeUnattached,
  isLocalVoter,
  randomElectionDeadlineMs,
  transitionAndPersistElectionState,
  transitionToRole,
  votedReplicaKey,
} from "./roles.ts";
import {
  type CandidateRole,
  type ProspectiveRole,
  type RaftEffect,
  type RaftInput,
  type RaftRole,
  type RaftState,
  type RaftStepContext,
  type RaftTransition,
  unchangedStateTransition,
  type VoteTally,
} from "./state.ts";
import { isSameReplica } from "./voter-set.ts";

/** Starts a pre-vote. If the replica's own vote is a majority, it becomes leader at once. */
export function becomeProspective(state: RaftState, effects: RaftEffect[], moment: RaftStepContext): RaftState {
  const { role: before } = state;
  const leaderId = "leaderId" in before ? before.leaderId : -1;
  const votes: VoteTally = { granting: [state.local.key.id], refusing: [] };
  const deadlineMs = randomElectionDeadlineMs(state, moment);
  const role: RaftRole = { name: "prospective", leaderId, votedKey: votedReplicaKey(state), votes, deadlineMs };
  const next = transitionToRole(state, { role, epoch: state.epoch }, effects);
  return isMajority(next, votes.granting) ? elected(next, effects, moment) : next;
}

export function becomeCandidate(state: RaftState, effects: RaftEffect[], moment: RaftStepContext): RaftState {
  const votes: VoteTally = { granting: [state.local.key.id], refusing: [] };
  const role: RaftRole = { name: "candidate", votes, deadlineMs: randomElectionDeadlineMs(state, moment) };
  return transitionToRole(state, { role, epoch: state.epoch + 1 }, effects);
}

/** A majority has voted for this replica: a prospective replica becomes a candidate, a candidate becomes leader. */
function elected(state: RaftState, effects: RaftEffect[], moment: RaftStepContext): RaftState {
  if (state.role.name === "candidate") return becomeLeader(state, effects, moment);
  const candidate = becomeCandidate(state, effects, moment);
  if (candidate.role.name !== "candidate" || !isMajority(candidate, candidate.role.votes.granting)) return candidate;
  return becomeLeader(candidate, effects, moment);
}

function isMajority({ history }: RaftState, ids: readonly number[]): boolean {
  const voters = latestVoterSet(history);
  return ids.filter((id) => voters.some(({ key }) => key.id === id)).length > voters.length / 2;
}

export function handleVoteResponse(
  state: RaftState,
  { voterId, epoch, isPreVote, isGranted }: Extract<RaftInput, { type: "voteResponded" }>,
  moment: RaftStepContext,
): RaftTransition {
  const { role } = state;
  const expectedRole = isPreVote ? "prospective" : "candidate";
  if (role.name !== expectedRole || epoch !== state.epoch) return unchangedStateTransition(state);
  const { votes } = role;
  if (votes.granting.includes(voterId) || votes.refusing.includes(voterId)) return unchangedStateTransition(state);
  const counted: VoteTally = isGranted
    ? { ...votes, granting: [...votes.granting, voterId] }
    : { ...votes, refusing: [...votes.refusing, voterId] };
  const next = { ...state, role: { ...role, votes: counted } };
  if (isMajority(next, counted.granting))
    return transitionAndPersistElectionState(state, (effects) => elected(next, effects, moment));
  return unchangedStateTransition(
    canStillWin(next, counted) ? next : { ...next, role: lost(next.role, state, moment) },
  );
}

function canStillWin({ history }: RaftState, { refusing }: VoteTally): boolean {
  const voters = latestVoterSet(history).length;
  return voters - refusing.length > voters / 2;
}

/** The election is lost; the replica tries again after a random backoff. */
function lost<Standing extends ProspectiveRole | CandidateRole>(
  role: Standing,
  { timings }: RaftState,
  { monotonicMs, chance }: RaftStepContext,
): Standing {
  return { ...role, deadlineMs: Math.min(role.deadlineMs, monotonicMs + timings.electionBackoffMaxMs * chance) };
}

export function handleVoteRequest(
  state: RaftState,
  request: Extract<RaftInput, { type: "voteRequested" }>,
  moment: RaftStepContext,
): RaftTransition {
  const { candidate, epoch, isPreVote } = request;
  return transitionAndPersistElectionState(state, (effects) => {
    const current = epoch > state.epoch ? becomeUnattached(state, { epoch }, effects, moment) : state;
    const isGranted = epoch === current.epoch && grants(current, request);
    const votes = isGranted && !isPreVote && votedReplicaKey(current) === undefined;
    const next = votes ? voted(current, candidate, moment) : current;
    effects.push({ type: "respondToVote", isGranted });
    return next;
  });
}

/** A replica that has granted its vote restarts its election timeout. */
function voted(state: RaftState, votedKey: { id: number; directoryId: string }, moment: RaftStepContext): RaftState {
  const role: RaftRole = {
    name: "unattached",
    leaderId: -1,
    votedKey,
    deadlineMs: randomElectionDeadlineMs(state, moment),
  };
  return { ...state, role };
}

function grants(state: RaftState, request: Extract<RaftInput, { type: "voteRequested" }>): boolean {
  const { role } = state;
  if (request.lastEpoch < state.lastEpoch) return false;
  if (request.lastEpoch === state.lastEpoch && request.endOffset < state.endOffset) return false;
  if (request.isPreVote) return role.name !== "leader" && !(role.name === "follower" && role.hasFetched);
  if (role.name !== "unattached" && role.name !== "prospective") return false;
  if (role.votedKey !== undefined) return isSameReplica(role.votedKey, request.candidate);
  return role.leaderId === -1;
}

/** Returns the role if this replica can still win the election, else undefined. */
export function findActiveCandidacy(state: RaftState): ProspectiveRole | CandidateRole | undefined {
  const { role } = state;
  if (role.name !== "prospective" && role.name !== "candidate") return undefined;
  return isLocalVoter(state) && canStillWin(state, role.votes) ? role : undefined;
}
