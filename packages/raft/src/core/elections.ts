/** Elections: granting votes and counting them. */
import { lastVoters } from "./control-history.ts";
import { becomeLeader } from "./leading.ts";
import {
  becomeUnattached,
  electionDeadline,
  isLocalVoter,
  stepWithPersistedElection,
  transitionTo,
  votedKeyOf,
} from "./roles.ts";
import {
  type Candidate,
  type Effect,
  type Input,
  type Prospective,
  type RaftState,
  type Role,
  type Step,
  type StepContext,
  unchangedStep,
  type Votes,
} from "./state.ts";
import { isSameReplica } from "./voter-set.ts";

/** Starts a pre-vote. If the replica's own vote is a majority, it becomes leader at once. */
export function becomeProspective(state: RaftState, effects: Effect[], moment: StepContext): RaftState {
  const { role: before } = state;
  const leaderId = "leaderId" in before ? before.leaderId : -1;
  const votes: Votes = { granting: [state.local.key.id], refusing: [] };
  const deadlineMs = electionDeadline(state, moment);
  const role: Role = { name: "prospective", leaderId, votedKey: votedKeyOf(state), votes, deadlineMs };
  const next = transitionTo(state, { role, epoch: state.epoch }, effects);
  return isMajority(next, votes.granting) ? elected(next, effects, moment) : next;
}

export function becomeCandidate(state: RaftState, effects: Effect[], moment: StepContext): RaftState {
  const votes: Votes = { granting: [state.local.key.id], refusing: [] };
  const role: Role = { name: "candidate", votes, deadlineMs: electionDeadline(state, moment) };
  return transitionTo(state, { role, epoch: state.epoch + 1 }, effects);
}

/** A majority has voted for this replica: a prospective replica becomes a candidate, a candidate becomes leader. */
function elected(state: RaftState, effects: Effect[], moment: StepContext): RaftState {
  if (state.role.name === "candidate") return becomeLeader(state, effects, moment);
  const candidate = becomeCandidate(state, effects, moment);
  if (candidate.role.name !== "candidate" || !isMajority(candidate, candidate.role.votes.granting)) return candidate;
  return becomeLeader(candidate, effects, moment);
}

function isMajority({ history }: RaftState, ids: readonly number[]): boolean {
  const voters = lastVoters(history);
  return ids.filter((id) => voters.some(({ key }) => key.id === id)).length > voters.length / 2;
}

export function stepVoteResponse(
  state: RaftState,
  { voterId, epoch, isPreVote, isGranted }: Extract<Input, { type: "voteResponded" }>,
  moment: StepContext,
): Step {
  const { role } = state;
  const expectedRole = isPreVote ? "prospective" : "candidate";
  if (role.name !== expectedRole || epoch !== state.epoch) return unchangedStep(state);
  const { votes } = role;
  if (votes.granting.includes(voterId) || votes.refusing.includes(voterId)) return unchangedStep(state);
  const counted: Votes = isGranted
    ? { ...votes, granting: [...votes.granting, voterId] }
    : { ...votes, refusing: [...votes.refusing, voterId] };
  const next = { ...state, role: { ...role, votes: counted } };
  if (isMajority(next, counted.granting))
    return stepWithPersistedElection(state, (effects) => elected(next, effects, moment));
  return unchangedStep(canStillWin(next, counted) ? next : { ...next, role: lost(next.role, state, moment) });
}

function canStillWin({ history }: RaftState, { refusing }: Votes): boolean {
  const voters = lastVoters(history).length;
  return voters - refusing.length > voters / 2;
}

/** The election is lost; the replica tries again after a random backoff. */
function lost<Standing extends Prospective | Candidate>(
  role: Standing,
  { timings }: RaftState,
  { monotonicMs, chance }: StepContext,
): Standing {
  return { ...role, deadlineMs: Math.min(role.deadlineMs, monotonicMs + timings.electionBackoffMaxMs * chance) };
}

export function stepVoteRequest(
  state: RaftState,
  request: Extract<Input, { type: "voteRequested" }>,
  moment: StepContext,
): Step {
  const { candidate, epoch, isPreVote } = request;
  return stepWithPersistedElection(state, (effects) => {
    const current = epoch > state.epoch ? becomeUnattached(state, { epoch }, effects, moment) : state;
    const isGranted = epoch === current.epoch && grants(current, request);
    const votes = isGranted && !isPreVote && votedKeyOf(current) === undefined;
    const next = votes ? voted(current, candidate, moment) : current;
    effects.push({ type: "respondToVote", isGranted });
    return next;
  });
}

/** A replica that has granted its vote restarts its election timeout. */
function voted(state: RaftState, votedKey: { id: number; directoryId: string }, moment: StepContext): RaftState {
  const role: Role = { name: "unattached", leaderId: -1, votedKey, deadlineMs: electionDeadline(state, moment) };
  return { ...state, role };
}

function grants(state: RaftState, request: Extract<Input, { type: "voteRequested" }>): boolean {
  const { role } = state;
  if (request.lastEpoch < state.lastEpoch) return false;
  if (request.lastEpoch === state.lastEpoch && request.endOffset < state.endOffset) return false;
  if (request.isPreVote) return role.name !== "leader" && !(role.name === "follower" && role.hasFetched);
  if (role.name !== "unattached" && role.name !== "prospective") return false;
  if (role.votedKey !== undefined) return isSameReplica(role.votedKey, request.candidate);
  return role.leaderId === -1;
}

/** Returns the role if this replica can still win the election, else undefined. */
export function activeCandidacyOf(state: RaftState): Prospective | Candidate | undefined {
  const { role } = state;
  if (role.name !== "prospective" && role.name !== "candidate") return undefined;
  return isLocalVoter(state) && canStillWin(state, role.votes) ? role : undefined;
}
