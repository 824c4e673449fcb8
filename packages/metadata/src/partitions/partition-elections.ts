/** Computes the PartitionChangeRecords for all partitions affected when a broker joins, leaves or has lost data. */
import type { PartitionChangeRecord } from "@samsa/protocol/messages/partition-change-record";
import { elrFeature } from "../features/feature-levels.ts";
import { directoryIdOfReplica, noLeader, type PartitionImage } from "../image/partition-image.ts";
import type { TopicImage } from "../image/topics-image.ts";
import type { ControllerState } from "../operation/control-operation.ts";
import { isUncleanElectionEnabled, minInSyncReplicas } from "../operation/effective-configuration.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { defaultDirectoryId, isActiveBroker, isOnlineDirectory } from "../replicas/broker-availability.ts";
import {
  buildPartitionChange,
  type ElectionType,
  emptyPartitionChange,
  type PartitionChangeInput,
} from "./partition-change.ts";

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
}

/**
 * Calls `buildPartitionChange` with the state of brokers, directories and topics; each topic's configuration is looked up
 * once.
 */
export class PartitionLeaderElector {
  readonly #state: ControllerState;
  readonly #elrEnabled: boolean;
  readonly #policies = new Map<string, { uncleanElection: boolean; minInSyncReplicas: number }>();

  constructor(state: ControllerState) {
    this.#state = state;
    this.#elrEnabled = state.image.features.level(elrFeature) > 0;
  }

  mayBeUnclean(topic: TopicImage): boolean {
    return this.#policy(topic).uncleanElection;
  }

  change(
    { topic, partitionIndex, partition }: TopicAndPartitionImage,
    { target, election, change = {} }: RequestedPartitionChange,
  ): PartitionChangeRecord | undefined {
    const { uncleanElection, minInSyncReplicas } = this.#policy(topic);
    return buildPartitionChange({
      topicId: topic.id,
      partitionIndex,
      partition,
      target,
      isAcceptableLeader: (brokerId) => mayLead(this.#state, change, brokerId, partition),
      election: election ?? (uncleanElection ? "unclean" : "clean"),
      elrEnabled: this.#elrEnabled,
      minInSyncReplicas,
      uncleanShutdownReplica: change.uncleanShutdown,
      newDirectory: (brokerId) => defaultDirectoryId(this.#state.image.cluster, brokerId),
    });
  }

  #policy(topic: TopicImage) {
    let policy = this.#policies.get(topic.id);
    if (policy === undefined) {
      policy = {
        uncleanElection: isUncleanElectionEnabled(this.#state, topic),
        minInSyncReplicas: minInSyncReplicas(this.#state, topic),
      };
      this.#policies.set(topic.id, policy);
    }
    return policy;
  }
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
