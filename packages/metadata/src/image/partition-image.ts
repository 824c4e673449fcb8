/**
 * The state of one partition in the metadata log, and how a change record is applied to it.
 *
 * Invariants: `directories` and `replicas` have the same length and order (`unassignedDirectoryId` if the log names
 * none); the partition epoch increases with every change, the leader epoch with every change record that names a
 * leader.
 */
import assert from "node:assert";
import type { PartitionChangeRecord } from "@samsa/protocol/messages/partition-change-record";
import type { PartitionRecord } from "@samsa/protocol/messages/partition-record";
import type { MetadataRecord } from "../records/metadata-record.ts";

/** The leader id of a partition without a leader. */
export const noLeader = -1;
/** In a PartitionChangeRecord: the leader does not change. */
export const noLeaderChange = -2;

/** Reserved directory ids (KIP-858): unknown because the record is old, not chosen yet, and in a failed directory. */
export const migratingDirectoryId = "AAAAAAAAAAAAAAAAAAAAAA";
export const unassignedDirectoryId = "AAAAAAAAAAAAAAAAAAAAAQ";
export const lostDirectoryId = "AAAAAAAAAAAAAAAAAAAAAg";

/** Values of LeaderRecoveryState in records. */
export const leaderRecoveryState = { noChange: -1, recovered: 0, recovering: 1 } as const;

export interface PartitionImage {
  readonly replicas: readonly number[];
  /** The directory id of each replica, as uuid text. */
  readonly directories: readonly string[];
  readonly isr: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly addingReplicas: readonly number[];
  /** Eligible leader replicas (KIP-966). */
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[];
  /** `noLeader` when there is none. */
  readonly leader: number;
  /** 0: recovered; 1: recovering from an unclean election. */
  readonly leaderRecoveryState: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

const none: readonly number[] = [];

/**
 * Equal short lists share one object, to save memory: most of ten thousand partitions have the same replicas and
 * directories as others, and no reassignment. Lists are never modified.
 */
const sharedNumbers = new Map<string, readonly number[]>();
const sharedTexts = new Map<string, readonly string[]>();
/** When the cache is full, lists are no longer shared. */
const sharedListsMax = 10_000;

function shared<T extends string | number>(lists: Map<string, readonly T[]>, list: readonly T[]): readonly T[] {
  const key = list.join(" ");
  const known = lists.get(key);
  if (known !== undefined) return known;
  if (lists.size < sharedListsMax) lists.set(key, list);
  return list;
}

function sharedLists(partition: PartitionImage): PartitionImage {
  return {
    ...partition,
    replicas: shared(sharedNumbers, partition.replicas),
    directories: shared(sharedTexts, partition.directories),
    isr: shared(sharedNumbers, partition.isr),
    removingReplicas: shared(sharedNumbers, partition.removingReplicas),
    addingReplicas: shared(sharedNumbers, partition.addingReplicas),
    elr: shared(sharedNumbers, partition.elr),
    lastKnownElr: shared(sharedNumbers, partition.lastKnownElr),
  };
}

export function partitionFromRecord(record: PartitionRecord): PartitionImage {
  return sharedLists({
    replicas: record.replicas,
    directories:
      record.directories.length === 0 ? record.replicas.map(() => migratingDirectoryId) : checkedDirectories(record),
    isr: record.isr,
    removingReplicas: record.removingReplicas,
    addingReplicas: record.addingReplicas,
    elr: record.eligibleLeaderReplicas ?? none,
    lastKnownElr: record.lastKnownElr ?? none,
    leader: record.leader,
    leaderRecoveryState: record.leaderRecoveryState,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
  });
}

function checkedDirectories(record: PartitionRecord): readonly string[] {
  assert(record.directories.length === record.replicas.length, "a partition must have one directory per replica");
  return record.directories;
}

/** Returns the partition after `change`. */
export function applyPartitionChange(partition: PartitionImage, change: PartitionChangeRecord): PartitionImage {
  const replicas = change.replicas ?? partition.replicas;
  const leaderChanges = change.leader !== noLeaderChange;
  return sharedLists({
    replicas,
    directories: changedDirectories(partition, change, replicas),
    isr: change.isr ?? partition.isr,
    removingReplicas: change.removingReplicas ?? partition.removingReplicas,
    addingReplicas: change.addingReplicas ?? partition.addingReplicas,
    elr: change.eligibleLeaderReplicas ?? partition.elr,
    lastKnownElr: change.lastKnownElr ?? partition.lastKnownElr,
    leader: leaderChanges ? change.leader : partition.leader,
    leaderRecoveryState:
      change.leaderRecoveryState === leaderRecoveryState.noChange
        ? partition.leaderRecoveryState
        : change.leaderRecoveryState,
    leaderEpoch: leaderChanges ? partition.leaderEpoch + 1 : partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch + 1,
  });
}

function changedDirectories(
  partition: PartitionImage,
  change: PartitionChangeRecord,
  replicas: readonly number[],
): readonly string[] {
  if (change.directories !== null && change.directories.length > 0) return change.directories;
  if (change.replicas === null) return partition.directories;
  return replicas.map((replica) => directoryIdOfReplica(partition, replica) ?? unassignedDirectoryId);
}

/** Returns the directory id of the broker's replica, or undefined if `brokerId` is not a replica. */
export function directoryIdOfReplica(partition: PartitionImage, brokerId: number): string | undefined {
  const index = partition.replicas.indexOf(brokerId);
  return index < 0 ? undefined : partition.directories[index];
}

/** The partition as a record at the level of metadata.version 30 (PartitionRecord version 2). */
export function partitionRecord(topicId: string, partitionId: number, partition: PartitionImage): MetadataRecord {
  return {
    type: "PartitionRecord",
    version: 2,
    message: {
      partitionId,
      topicId,
      replicas: [...partition.replicas],
      isr: [...partition.isr],
      removingReplicas: [...partition.removingReplicas],
      addingReplicas: [...partition.addingReplicas],
      leader: partition.leader,
      leaderRecoveryState: partition.leaderRecoveryState,
      leaderEpoch: partition.leaderEpoch,
      partitionEpoch: partition.partitionEpoch,
      directories: [...partition.directories],
      eligibleLeaderReplicas: partition.elr.length === 0 ? null : [...partition.elr],
      lastKnownElr: partition.lastKnownElr.length === 0 ? null : [...partition.lastKnownElr],
    },
  };
}
