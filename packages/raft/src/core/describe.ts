/** The state of the quorum for DescribeQuorum. */
import type { QuorumDescription, ReplicaStatus } from "../raft-client.ts";
import { latestVoterSet } from "./control-history.ts";
import { activeObservers, findReplicaProgress, reportedHighWatermark, voterEndOffset } from "./leading.ts";
import type { RaftState } from "./state.ts";

/** Returns undefined if this replica is not the leader. The leader's own row is always up to date, as in Kafka. */
export function describeQuorum(state: RaftState, nowMs: number, monotonicMs: number): QuorumDescription | undefined {
  const { role } = state;
  if (role.name !== "leader") return undefined;
  const voters = latestVoterSet(state.history);
  return {
    leaderId: state.local.key.id,
    leaderEpoch: state.epoch,
    highWatermark: reportedHighWatermark(state),
    voters: voters.map((voter): ReplicaStatus => {
      const isLeader = voter.key.id === state.local.key.id;
      const progress = findReplicaProgress(role, voter.key);
      return {
        replicaId: voter.key.id,
        directoryId: voter.key.directoryId,
        logEndOffset: voterEndOffset(state, role, voter),
        lastFetchTimestampMs: isLeader ? nowMs : (progress?.lastFetchMs ?? -1),
        lastCaughtUpTimestampMs: isLeader ? nowMs : (progress?.lastCaughtUpMs ?? -1),
      };
    }),
    observers: activeObservers(state, role, monotonicMs).map(({ key, endOffset, lastFetchMs, lastCaughtUpMs }) => ({
      replicaId: key.id,
      directoryId: key.directoryId,
      logEndOffset: endOffset,
      lastFetchTimestampMs: lastFetchMs,
      lastCaughtUpTimestampMs: lastCaughtUpMs,
    })),
    nodes: voters.map(({ key, endpoints }) => ({ nodeId: key.id, listeners: endpoints })),
  };
}
