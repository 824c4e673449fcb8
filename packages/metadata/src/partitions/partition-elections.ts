/** Computes the PartitionChangeRecords for all partitions affected when a broker joins, leaves or has lost data. */
import type { PartitionChangeRecord } from "@samsa/protocol/messages/partition-change-record";
import { automaticMinInSyncReplicas } from "../configuration/keys/min-insync-keys.ts";
import { enforcesAutomaticMinInSync } from "../features/automatic-min-insync.ts";
import { elrFeature } from "../features/feature-levels.ts";
import { reportsLogs } from "../features/log-reports.ts";
import { directoryIdOfReplica, noLeader, type PartitionImage } from "../image/partition-image.ts";
import type { TopicImage, TopicsImage } from "../image/topics-image.ts";
import type { ControllerState } from "../operation/control-operation.ts";
import {
  isMinInSyncAutomatic,
  isUncleanElectionEnabled,
  minInSyncReplicas,
  waitsForAllReplicas,
} from "../operation/effective-configuration.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { defaultDirectoryId, isActiveBroker, isOnlineDirectory } from "../replicas/broker-availability.ts";
import {
  buildPartitionChange,
  type ElectionType,
  emptyPartitionChange,
  lastKnownLeaderOf,
  type PartitionChangeInput,
} from "./partition-change.ts";
import {
  decideUncleanElection,
  type ElectionWait,
  type ReplicaStatus,
  type UncleanElectionResult,
} from "./unclean-election.ts";

/** Exactly one of `remove`, `add` and `uncleanShutdown` is set. The image does not contain the change yet. */
export interface BrokerStateChange {
  /** The broker is removed from every ISR and can no longer lead. */
  readonly remove?: number;
  /** The broker can lead from now on. */
  readonly add?: number;
  /** With `add`: ids of the broker's failed directories, which the image may still show as online. */
  readonly offlineDirectories?: readonly string[];
  /** The broker restarted after an unclean shutdown: it is removed from every ISR and ELR until it has caught up. */
  readonly uncleanShutdown?: number;
}

/** Returns the records for every partition that `concerns` selects. */
export function leaderElectionRecords(
  state: ControllerState,
  change: BrokerStateChange,
  concerns: (partition: PartitionImage) => boolean,
): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  const elections = new PartitionLeaderElector(state);
  const stays = (replica: number) => replica !== change.remove && replica !== change.uncleanShutdown;
  for (const topic of state.image.topics.byName.values()) {
    for (const [partitionIndex, partition] of topic.partitions) {
      if (!concerns(partition)) continue;
      const target = { isr: partition.isr.filter(stays) };
      const message = elections.change({ topic, partitionIndex, partition }, { target, change });
      if (message !== undefined) records.push({ type: "PartitionChangeRecord", version: 2, message });
    }
  }
  return records;
}

/** Returns the records that start a new leader epoch in each replicated partition that the broker leads. */
export function newLeaderEpochRecords(state: ControllerState, leader: number): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of state.image.topics.byName.values()) {
    for (const [index, partition] of topic.partitions) {
      if (partition.leader !== leader || partition.replicas.length === 1) continue;
      const message = { ...emptyPartitionChange(topic.id, index), leader };
      records.push({ type: "PartitionChangeRecord", version: 2, message });
    }
  }
  return records;
}

export interface TopicAndPartitionImage {
  readonly topic: TopicImage;
  readonly partitionIndex: number;
  readonly partition: PartitionImage;
}

export interface RequestedPartitionChange extends Pick<PartitionChangeInput, "target"> {
  /** If omitted, the topic's configuration determines whether an unclean election is allowed. */
  readonly election?: ElectionType;
  /** If omitted, the brokers are in the state that the image shows. */
  readonly change?: BrokerStateChange;
  /** For an unclean election. If omitted, the topic's configuration determines it. */
  readonly wait?: ElectionWait;
}

interface TopicPolicy {
  readonly uncleanElection: boolean;
  readonly wait: ElectionWait;
  readonly waitsWithoutLimit: boolean;
  readonly minInSyncReplicas: number;
  readonly isMinInSyncAutomatic: boolean;
}

export function* leaderlessPartitions(topics: TopicsImage): IterableIterator<TopicAndPartitionImage> {
  for (const topic of topics.byName.values()) {
    for (const [partitionIndex, partition] of topic.partitions)
      if (isLeaderless(partition)) yield { topic, partitionIndex, partition };
  }
}

/**
 * Calls `buildPartitionChange` with the state of brokers, directories and topics; each topic's configuration is looked up
 * once.
 */
export class PartitionLeaderElector {
  readonly #state: ControllerState;
  readonly #elrEnabled: boolean;
  readonly #policies = new Map<string, TopicPolicy>();

  constructor(state: ControllerState) {
    this.#state = state;
    this.#elrEnabled = state.image.features.level(elrFeature) > 0;
  }

  mayBeUnclean(topic: TopicImage): boolean {
    return this.#policy(topic).uncleanElection;
  }

  waitsWithoutLimit(topic: TopicImage): boolean {
    return this.#policy(topic).waitsWithoutLimit;
  }

  reportsLogs(brokerId: number): boolean {
    const broker = this.#state.image.cluster.broker(brokerId);
    return broker !== undefined && reportsLogs(broker);
  }

  /** Returns what an election of a partition without a clean candidate would result in now. */
  uncleanElection(
    partitionOfTopic: TopicAndPartitionImage,
    requested: Omit<RequestedPartitionChange, "target"> = {},
  ): UncleanElectionResult {
    const { partition } = partitionOfTopic;
    const lastKnownLeader = this.#elrEnabled ? lastKnownLeaderOf(partition) : undefined;
    return this.#decide(partitionOfTopic, requested, { replicas: partition.replicas, lastKnownLeader });
  }

  change(
    partitionOfTopic: TopicAndPartitionImage,
    requested: RequestedPartitionChange,
  ): PartitionChangeRecord | undefined {
    const { topic, partitionIndex, partition } = partitionOfTopic;
    const { target, election, change = {} } = requested;
    const { uncleanElection } = this.#policy(topic);
    return buildPartitionChange({
      topicId: topic.id,
      partitionIndex,
      partition,
      target,
      isAcceptableLeader: (brokerId) => mayLead(this.#state, change, brokerId, partition),
      election: election ?? (uncleanElection ? "unclean" : "clean"),
      elrEnabled: this.#elrEnabled,
      minInSyncReplicas: this.#minInSyncReplicas(partitionOfTopic),
      uncleanShutdownReplica: change.uncleanShutdown,
      uncleanLeader: (replicas, lastKnownLeader) => {
        const result = this.#decide(partitionOfTopic, requested, { replicas, lastKnownLeader });
        return result.kind === "elected" ? result.leader : undefined;
      },
      newDirectory: (brokerId) => defaultDirectoryId(this.#state.image.cluster, brokerId),
    });
  }

  /** The minimum that every possible leader enforces. Apache Kafka's brokers do not know the automatic one. */
  #minInSyncReplicas({ topic, partition }: TopicAndPartitionImage): number {
    const policy = this.#policy(topic);
    const isEnforcedBy = (id: number): boolean => enforcesAutomaticMinInSync(this.#state.image.cluster.broker(id));
    const isAutomatic = policy.isMinInSyncAutomatic && partition.replicas.every(isEnforcedBy);
    return isAutomatic ? automaticMinInSyncReplicas(partition) : policy.minInSyncReplicas;
  }

  #decide(
    partitionOfTopic: TopicAndPartitionImage,
    { election, change = {}, wait }: Omit<RequestedPartitionChange, "target">,
    { replicas, lastKnownLeader }: { replicas: readonly number[]; lastKnownLeader: number | undefined },
  ): UncleanElectionResult {
    const policy = this.#policy(partitionOfTopic.topic);
    return decideUncleanElection({
      replicas: replicas.map((id) => replicaStatus(this.#state, change, id, partitionOfTopic)),
      lastKnownLeader: lastKnownLeader ?? leaderSupersedingEligibleReplicas(this.#state, partitionOfTopic),
      isAllowed: election === undefined ? policy.uncleanElection : election === "unclean",
      wait: wait ?? policy.wait,
    });
  }

  #policy(topic: TopicImage): TopicPolicy {
    let policy = this.#policies.get(topic.id);
    if (policy === undefined) {
      const uncleanElection = isUncleanElectionEnabled(this.#state, topic);
      const waitsForAll = waitsForAllReplicas(this.#state, topic);
      const defaultWait = uncleanElection ? "running" : "missing";
      policy = {
        uncleanElection,
        wait: waitsForAll ? "all" : defaultWait,
        // A user who allows unclean elections has preferred availability to records.
        waitsWithoutLimit: waitsForAll ?? !uncleanElection,
        minInSyncReplicas: minInSyncReplicas(this.#state, topic),
        isMinInSyncAutomatic: isMinInSyncAutomatic(this.#state, topic),
      };
      this.#policies.set(topic.id, policy);
    }
    return policy;
  }
}

/** Returns the last leader if it is known to have all acknowledged records of the eligible replicas. */
function leaderSupersedingEligibleReplicas(
  { replicaLogs }: ControllerState,
  { topic, partitionIndex, partition }: TopicAndPartitionImage,
): number | undefined {
  const { elr, leaderEpoch } = partition;
  const leader = lastKnownLeaderOf({ ...partition, elr: [] });
  if (leader === undefined) return undefined;
  const log = replicaLogs.get(leader, { topicId: topic.id, partitionIndex, leaderEpoch });
  return typeof log === "object" && elr.every((id) => log.supersededReplicas?.includes(id)) ? leader : undefined;
}

function replicaStatus(
  state: ControllerState,
  change: BrokerStateChange,
  id: number,
  { topic, partitionIndex, partition }: TopicAndPartitionImage,
): ReplicaStatus {
  const broker = state.image.cluster.broker(id);
  if (broker === undefined) return { id, state: "unregistered" };
  if (id === change.uncleanShutdown) return { id, state: "starting" };
  if (id === change.remove) return { id, state: "missing" };
  if (id !== change.add && !isActiveBroker(broker))
    return { id, state: state.heartbeats.isStarting(id, state.nowMs) ? "starting" : "missing" };
  const log = state.replicaLogs.get(id, { topicId: topic.id, partitionIndex, leaderEpoch: partition.leaderEpoch });
  if (log === "offline") return { id, state: "missing" };
  if (!mayLead(state, change, id, partition)) return { id, state: log?.endOffset === 0 ? "replaced" : "missing" };
  if (log !== undefined) return { id, state: "reported", log };
  return { id, state: reportsLogs(broker) ? "reporting" : "unknown" };
}

function mayLead(
  state: ControllerState,
  change: BrokerStateChange,
  brokerId: number,
  partition: PartitionImage,
): boolean {
  if (brokerId === change.remove || brokerId === change.uncleanShutdown) return false;
  const broker = state.image.cluster.broker(brokerId);
  if (broker === undefined) return false;
  const directory = directoryIdOfReplica(partition, brokerId);
  if (directory === undefined || !isOnlineDirectory(broker, directory)) return false;
  if (brokerId !== change.add) return isActiveBroker(broker);
  return change.offlineDirectories?.includes(directory) !== true;
}

export function leadsAnyPartition(state: ControllerState, brokerId: number): boolean {
  for (const topic of state.image.topics.byName.values()) {
    for (const partition of topic.partitions.values()) if (partition.leader === brokerId) return true;
  }
  return false;
}

export const isInIsr = (brokerId: number) => (partition: PartitionImage) => partition.isr.includes(brokerId);

export const isInIsrOrElr = (brokerId: number) => (partition: PartitionImage) =>
  partition.isr.includes(brokerId) || partition.elr.includes(brokerId);

export const isLeaderless = (partition: PartitionImage) => partition.leader === noLeader;
