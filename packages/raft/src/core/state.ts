/**
 * The state of one replica of the metadata log, its inputs, and the effects that follow from them. All of it is plain
 * data.
 */
import type { ControlRecord } from "../control-records.ts";
import type { Endpoint } from "../raft-client.ts";
import type { ControlRecordHistory } from "./control-history.ts";
import type { ElectionState } from "./election-state.ts";
import type { ReplicaKey, Voter } from "./voter-set.ts";

/** The current time and a random number: the core has neither clock nor randomness. */
export interface RaftStepContext {
  /** Wall-clock time, for timestamps. */
  readonly nowMs: number;
  /** For deadlines. */
  readonly monotonicMs: number;
  /** Random; at least 0, below 1. */
  readonly chance: number;
}

/** `controller.quorum.*` */
export interface ElectionTimings {
  readonly electionTimeoutMs: number;
  readonly electionBackoffMaxMs: number;
  readonly fetchTimeoutMs: number;
}

/** Voter ids by their vote. */
export interface VoteTally {
  readonly granting: readonly number[];
  readonly refusing: readonly number[];
}

/** The progress of a replica that fetches from this leader. */
export interface ReplicaProgress {
  readonly key: ReplicaKey;
  /** If it is a voter, everything below this offset is durable there. */
  readonly endOffset: number;
  readonly lastFetchMs: number;
  readonly lastCaughtUpMs: number;
  /** `monotonicMs` of the last fetch. */
  readonly lastContactMs: number;
  /** The end of this leader's log at the replica's last fetch. */
  readonly leaderEndOffset: number;
}

export interface UnattachedRole {
  readonly name: "unattached";
  /** The last known leader of the epoch; -1 if unknown. */
  readonly leaderId: number;
  readonly votedKey: ReplicaKey | undefined;
  readonly deadlineMs: number;
}

/** Requests pre-votes, so that it does not disturb the others with a new epoch if it cannot win (KIP-996). */
export interface ProspectiveRole {
  readonly name: "prospective";
  readonly leaderId: number;
  readonly votedKey: ReplicaKey | undefined;
  readonly votes: VoteTally;
  readonly deadlineMs: number;
}

export interface CandidateRole {
  readonly name: "candidate";
  readonly votes: VoteTally;
  readonly deadlineMs: number;
}

export interface FollowerRole {
  readonly name: "follower";
  readonly leaderId: number;
  readonly leaderEndpoint: Endpoint;
  readonly votedKey: ReplicaKey | undefined;
  /** A replica that has fetched from its leader refuses pre-votes. */
  readonly hasFetched: boolean;
  readonly deadlineMs: number;
}

export interface LeaderRole {
  readonly name: "leader";
  readonly epochStartOffset: number;
  /** Everything below this offset is durable in the leader's own log; -1 before the first sync. */
  readonly durableOffset: number;
  /** The replicas by `formatReplicaKey`. */
  readonly replicas: ReadonlyMap<string, ReplicaProgress>;
  /** Ids of voters that have fetched since `quorumDeadlineMs` was set. */
  readonly fetchedVoters: readonly number[];
  /** The leader resigns at this time unless a majority fetches before: the others may have elected another leader. */
  readonly quorumDeadlineMs: number;
}

/** Was leader of this epoch. It never leads the same epoch again, because records that were not durable may be lost. */
export interface ResignedRole {
  readonly name: "resigned";
  /** Voters that have not acknowledged the resignation, the one with the longest log first. */
  readonly unnotified: readonly ReplicaKey[];
  readonly successors: readonly ReplicaKey[];
  readonly deadlineMs: number;
}

export type RaftRole =
  | { readonly name: "loading" }
  | UnattachedRole
  | ProspectiveRole
  | CandidateRole
  | FollowerRole
  | LeaderRole
  | ResignedRole;

export interface RaftState {
  /** This replica, as a voters record would name it. */
  readonly local: Voter;
  /** The listener by which this replica connects to the others. */
  readonly listenerName: string;
  readonly timings: ElectionTimings;
  /** There are bootstrap servers that can be queried for the leader, even if no voter is known. */
  readonly hasBootstrapServers: boolean;
  readonly history: ControlRecordHistory;
  readonly epoch: number;
  readonly role: RaftRole;
  /** The offset after the last record, durable or not. */
  readonly endOffset: number;
  /** The epoch of the last record, or of the snapshot if the log after it is empty. */
  readonly lastEpoch: number;
  readonly highWatermark: number | undefined;
  /** The highest one that a leader has reported. It is above the own one while this replica catches up. */
  readonly leaderHighWatermark: number;
}

export interface LoadedControlRecord {
  /** The record's offset. For a record of a snapshot, the offset before the snapshot's end. */
  readonly offset: number;
  readonly record: ControlRecord;
}

export type RaftInput =
  /** Only while loading: a control record of the snapshot or of the log. */
  | ({ readonly type: "controlRecordLoaded" } & LoadedControlRecord)
  /** Loading is complete. `lastEpoch`: of the last batch, or of the snapshot if the log after it is empty, or 0. */
  | {
      readonly type: "start";
      readonly election: ElectionState | undefined;
      readonly endOffset: number;
      readonly lastEpoch: number;
    }
  | { readonly type: "timePassed" }
  | { readonly type: "append"; readonly epoch: number; readonly recordCount: number }
  /** The leader changes the voters or the kraft.version. The change takes effect at once, before it is committed. */
  | { readonly type: "appendControl"; readonly records: readonly ControlRecord[] }
  /** Everything below `endOffset` is durable in the replica's own log. */
  | { readonly type: "synced"; readonly endOffset: number }
  | { readonly type: "snapshotTaken"; readonly endOffset: number }
  | { readonly type: "resign" }
  /** A Vote request, or a pre-vote if `isPreVote`. */
  | {
      readonly type: "voteRequested";
      readonly candidate: ReplicaKey;
      readonly epoch: number;
      readonly lastEpoch: number;
      readonly endOffset: number;
      readonly isPreVote: boolean;
    }
  | {
      readonly type: "voteResponded";
      readonly voterId: number;
      readonly epoch: number;
      readonly isPreVote: boolean;
      readonly isGranted: boolean;
    }
  /** A request or a response contained an epoch and perhaps its leader (-1: unknown). */
  | {
      readonly type: "epochSeen";
      readonly epoch: number;
      readonly leaderId: number;
      readonly leaderEndpoint: Endpoint | undefined;
    }
  /** The port of the leader of this epoch refuses connections, so its process has probably ended. */
  | { readonly type: "leaderRefused"; readonly epoch: number }
  /** The leader has resigned; the first of the successors should start an election at once. */
  | {
      readonly type: "epochEnded";
      readonly leaderId: number;
      readonly epoch: number;
      readonly successors: readonly ReplicaKey[];
    }
  | { readonly type: "resignationAcknowledged"; readonly voterId: number }
  /** A replica fetched from `offset`, so it has all records before it. */
  | { readonly type: "replicaFetched"; readonly key: ReplicaKey; readonly offset: number }
  /** A replica fetched a part of a snapshot. */
  | { readonly type: "replicaFetchedSnapshot"; readonly key: ReplicaKey }
  /**
   * The leader responded to a fetch, and the records have been written to the own log (and synced, if this replica is a
   * voter).
   */
  | {
      readonly type: "followed";
      readonly endOffset: number;
      readonly lastEpoch: number;
      readonly controlRecords: readonly LoadedControlRecord[];
      /** Undefined if the leader does not know it yet. */
      readonly highWatermark: number | undefined;
    }
  /** The follower's log had diverged from the leader's and was truncated. */
  | { readonly type: "truncated"; readonly endOffset: number; readonly lastEpoch: number }
  /** A snapshot from the leader has replaced the log. */
  | {
      readonly type: "snapshotInstalled";
      readonly endOffset: number;
      readonly epoch: number;
      readonly records: readonly ControlRecord[];
      /** The leader's, when the download began. */
      readonly highWatermark: number;
    };

export type RaftEffect =
  | { readonly type: "refuseStart"; readonly reason: string }
  | {
      readonly type: "transition";
      readonly from: RaftRole["name"];
      readonly to: RaftRole["name"];
      readonly epoch: number;
    }
  | {
      readonly type: "persistElection";
      readonly election: ElectionState;
      readonly dataVersion: 0 | 1;
      readonly voterIds: readonly number[];
    }
  | {
      readonly type: "appendControlBatch";
      readonly baseOffset: number;
      readonly epoch: number;
      readonly timestampMs: number;
      readonly records: readonly ControlRecord[];
    }
  | { readonly type: "appendBatch"; readonly baseOffset: number; readonly epoch: number; readonly timestampMs: number }
  | { readonly type: "refuseAppend"; readonly reason: string }
  | {
      readonly type: "announceLeader";
      /** -1 if the epoch has no known leader. */
      readonly leaderId: number;
      readonly epoch: number;
      /** The first offset of this node's own epoch; -1 if another node leads. */
      readonly epochStartOffset: number;
    }
  | { readonly type: "respondToVote"; readonly isGranted: boolean }
  | { readonly type: "advanceHighWatermark"; readonly offset: number };

export interface RaftTransition {
  readonly state: RaftState;
  readonly effects: readonly RaftEffect[];
}

export function formatReplicaKey({ id, directoryId }: ReplicaKey): string {
  return `${id} ${directoryId}`;
}

export function unchangedStateTransition(state: RaftState): RaftTransition {
  return { state, effects: [] };
}
