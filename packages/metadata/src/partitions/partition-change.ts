/**
 * Computes the next state of a partition as a PartitionChangeRecord; a pure function. The caller gives the target ISR
 * or replicas. This completes a reassignment if possible, elects a leader if needed, and updates the eligible leader
 * replicas (KIP-966). Election rules: the leader stays if it is eligible; else the first eligible replica in the ISR
 * (in the ELR, if the ISR is empty); else the result of an unclean election, which can lose records
 * (`unclean-election.ts`).
 *
 * Invariants: a broker is never in both ISR and ELR; an ISR becomes empty only if eligible leader replicas are enabled;
 * an unclean election leaves an ISR of one and marks the partition as recovering; replicas are removed only with a new
 * leader epoch.
 */
import type { PartitionChangeRecord } from "@samsa/protocol/messages/partition-change-record";
import { nodeOfBroker } from "../image/node-brokers.ts";
import {
  directoryIdOfReplica,
  leaderRecoveryState,
  noLeader,
  noLeaderChange,
  type PartitionImage,
} from "../image/partition-image.ts";
import { completeReassignment, type ReplicaAssignment } from "./reassignment.ts";

/** `preferred`: the first replica if it is eligible, otherwise as `clean`. */
export type ElectionType = "clean" | "preferred" | "unclean";

export interface PartitionChangeInput {
  readonly topicId: string;
  readonly partitionIndex: number;
  readonly partition: PartitionImage;
  /** Omitted fields do not change. */
  readonly target: Partial<ReplicaAssignment> & { readonly leaderRecoveryState?: number };
  /** The broker is alive and not shutting down, and the replica's directory is online. */
  readonly isAcceptableLeader: (brokerId: number) => boolean;
  readonly election: ElectionType;
  /** Whether the feature `eligible.leader.replicas.version` is enabled. */
  readonly elrEnabled: boolean;
  /** `min.insync.replicas` of the topic, limited to its replication factor. */
  readonly minInSyncReplicas: number;
  /** A replica that restarted after an unclean shutdown, and may have lost records. */
  readonly uncleanShutdownReplica?: number | undefined;
  /** Returns the leader if there is no clean candidate, or undefined if none is elected yet. */
  readonly uncleanLeader: (replicas: readonly number[], lastKnownLeader: number | undefined) => number | undefined;
  /** Returns the directory of a replica that is new in the partition. */
  readonly newDirectory: (brokerId: number) => string;
}

/** Returns the change, or undefined if nothing changes. */
export function buildPartitionChange(input: PartitionChangeInput): PartitionChangeRecord | undefined {
  const { partition, target } = input;
  const assignment = completeReassignment({
    replicas: target.replicas ?? partition.replicas,
    addingReplicas: target.addingReplicas ?? partition.addingReplicas,
    removingReplicas: target.removingReplicas ?? partition.removingReplicas,
    isr: target.isr ?? partition.isr,
  });
  const elected = electedState(input, assignment);
  const change: PartitionChangeRecord = {
    ...emptyPartitionChange(input.topicId, input.partitionIndex),
    ...assignmentChanges(input, assignment),
    isr: elected.isr.length > 0 || input.elrEnabled ? changedList(elected.isr, partition.isr) : null,
    leader: leaderChange(partition, assignment, elected.leader),
    leaderRecoveryState: recoveryStateChange(input, elected.unclean),
    eligibleLeaderReplicas: changedList(elected.elr, partition.elr),
  };
  change.lastKnownElr = lastKnownLeaderChange(input, change.leader);
  return changesSomething(change) ? change : undefined;
}

/** Returns a change record without any changes. */
export function emptyPartitionChange(topicId: string, partitionId: number): PartitionChangeRecord {
  return {
    topicId,
    partitionId,
    isr: null,
    leader: noLeaderChange,
    replicas: null,
    removingReplicas: null,
    addingReplicas: null,
    leaderRecoveryState: leaderRecoveryState.noChange,
    directories: null,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  };
}

interface Elected {
  readonly leader: number;
  readonly unclean: boolean;
  readonly isr: readonly number[];
  readonly elr: readonly number[];
}

/** Elects the leader, and returns it with the resulting ISR and ELR. */
function electedState(input: PartitionChangeInput, assignment: ReplicaAssignment): Elected {
  const { isr } = assignment;
  const elr = targetElr(input, assignment);
  const { leader, unclean } = electLeader(input, assignment, elr);
  const enabled = (replicas: readonly number[]) => (input.elrEnabled ? replicas : []);
  if (leader === input.partition.leader) return { leader, unclean: false, isr, elr: enabled(elr) };
  if (unclean) return { leader, unclean, isr: [leader], elr: [] };
  if (!elr.includes(leader)) return { leader, unclean, isr, elr: enabled(elr) };
  return { leader, unclean, isr: [leader], elr: enabled(elr.filter((replica) => replica !== leader)) };
}

/**
 * When the ISR falls below `min.insync.replicas`, the replicas that leave it still have every acknowledged record, so
 * they stay eligible.
 */
function targetElr(input: PartitionChangeInput, { isr, replicas }: ReplicaAssignment): readonly number[] {
  const { partition } = input;
  if (!input.elrEnabled) return partition.elr;
  if (isr.length >= input.minInSyncReplicas) return [];
  return [...new Set([...partition.elr, ...partition.isr])]
    .filter((replica) => replicas.includes(replica) && !isr.includes(replica))
    .filter((replica) => replica !== input.uncleanShutdownReplica)
    .sort((a, b) => a - b);
}

function electLeader(
  { partition, election, elrEnabled, isAcceptableLeader, uncleanLeader }: PartitionChangeInput,
  { isr, replicas }: ReplicaAssignment,
  elr: readonly number[],
): { leader: number; unclean: boolean } {
  const mayLead = (replica: number) =>
    (isr.includes(replica) || (isr.length === 0 && elr.includes(replica))) && isAcceptableLeader(replica);
  const [preferred] = replicas;
  if (election === "preferred" && preferred !== undefined && mayLead(preferred)) {
    return { leader: preferred, unclean: false };
  }
  if (mayLead(partition.leader)) return { leader: partition.leader, unclean: false };
  // If the leader has failed with its whole node, its sibling only looks alive. A planned move goes to the sibling.
  const hasFailed = replicas.includes(partition.leader);
  const isSuspect = (replica: number) => hasFailed && nodeOfBroker(replica) === nodeOfBroker(partition.leader);
  const clean = replicas.find((replica) => mayLead(replica) && !isSuspect(replica)) ?? replicas.find(mayLead);
  if (clean !== undefined) return { leader: clean, unclean: false };
  const leader = uncleanLeader(replicas, elrEnabled ? lastKnownLeaderOf({ ...partition, isr, elr }) : undefined);
  return leader === undefined ? { leader: noLeader, unclean: false } : { leader, unclean: true };
}

/** Returns undefined while a replica is in sync or eligible. */
export function lastKnownLeaderOf({ isr, elr, lastKnownElr }: PartitionImage): number | undefined {
  return isr.length === 0 && elr.length === 0 && lastKnownElr.length === 1 ? lastKnownElr[0] : undefined;
}

/**
 * A record that names the current leader increases the leader epoch: removed replicas can then no longer fetch as
 * followers.
 */
function leaderChange(partition: PartitionImage, { replicas }: ReplicaAssignment, leader: number): number {
  if (leader !== partition.leader) return leader;
  return partition.replicas.every((replica) => replicas.includes(replica)) ? noLeaderChange : leader;
}

function recoveryStateChange({ partition, target }: PartitionChangeInput, unclean: boolean): number {
  const requested = target.leaderRecoveryState ?? partition.leaderRecoveryState;
  if (requested !== partition.leaderRecoveryState) return requested;
  return unclean && requested !== leaderRecoveryState.recovering
    ? leaderRecoveryState.recovering
    : leaderRecoveryState.noChange;
}

function assignmentChanges({ partition, newDirectory }: PartitionChangeInput, assignment: ReplicaAssignment) {
  const { replicas, addingReplicas, removingReplicas } = assignment;
  if (replicas === partition.replicas && addingReplicas === partition.addingReplicas) return {};
  const directories = replicas.map((replica) => directoryIdOfReplica(partition, replica) ?? newDirectory(replica));
  return {
    directories: changedList(directories, partition.directories),
    replicas: changedList(replicas, partition.replicas),
    removingReplicas: changedList(removingReplicas, partition.removingReplicas),
    addingReplicas: changedList(addingReplicas, partition.addingReplicas),
  };
}

/** Stores the last known leader while there is no leader, and clears it when there is one again. */
function lastKnownLeaderChange({ partition, elrEnabled }: PartitionChangeInput, leader: number): number[] | null {
  const { lastKnownElr } = partition;
  if (!elrEnabled) return null;
  if (leader === noLeader && lastKnownElr.length === 0 && partition.leader !== noLeader) return [partition.leader];
  return leader >= 0 && lastKnownElr.length > 0 ? [] : null;
}

function changesSomething(change: PartitionChangeRecord): boolean {
  const { topicId, partitionId, leader, leaderRecoveryState: recovery, ...lists } = change;
  return (
    leader !== noLeaderChange ||
    recovery !== leaderRecoveryState.noChange ||
    Object.values(lists).some((list) => list !== null)
  );
}

function changedList<T extends string | number>(next: readonly T[], known: readonly T[]): T[] | null {
  const same = next.length === known.length && next.every((item, index) => item === known[index]);
  return same ? null : [...next];
}
