/** The replicas of new partitions, placed by the controller or assigned manually, as PartitionRecords. */
import { errorCode } from "@samsa/protocol";
import type { BrokerRegistration, ClusterImage } from "../image/cluster-image.ts";
import { countNodes, nodeOfBroker } from "../image/node-brokers.ts";
import { leaderRecoveryState, type PartitionImage, partitionRecord } from "../image/partition-image.ts";
import type { ApiError, ControllerState } from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { defaultDirectoryId, isLiveBroker } from "./broker-availability.ts";
import { placeReplicasOnCores } from "./core-placement.ts";
import { machineNameOfEndpoints } from "./machine.ts";
import type { UsableBroker } from "./replica-placement.ts";

/** The replicas of each new partition, or the error if they cannot be placed. */
export type PartitionPlacement =
  | { readonly replicas: readonly (readonly number[])[]; readonly error?: undefined }
  | { readonly replicas?: undefined; readonly error: ApiError };

/** Returns INVALID_REPLICATION_FACTOR if there are not enough brokers. */
export function placePartitions(
  state: ControllerState,
  requested: { partitions: number; replicationFactor: number },
): PartitionPlacement {
  const placement = placeReplicasOnCores(usableBrokers(state), requested, state.random);
  const refused = (message: string) => ({ error: { code: errorCode.INVALID_REPLICATION_FACTOR, message } });
  if (placement.error !== undefined) return refused(placement.error);
  const isLive = (id: number) => isLiveBroker(state.image.cluster, id);
  if (placement.replicas.every((replicas) => replicas.some(isLive))) return placement;
  return refused("All brokers are currently fenced or in controlled shutdown.");
}

/** For topics created without a replication factor. */
export function defaultReplicationFactor(state: ControllerState): number {
  const { defaultReplicationFactor: fixed, defaultReplicationFactorMax: most } = state.config;
  return Math.max(fixed, Math.min(most, countNodes(usableBrokers(state))));
}

/** Brokers that are not shutting down and have a directory for new replicas. */
function usableBrokers(state: ControllerState): UsableBroker[] {
  return [...state.image.cluster.brokers.values()]
    .filter((broker) => !state.heartbeats.inControlledShutdown(broker.id) && takesReplicas(broker))
    .map(({ id, rack, fenced, endPoints }) => ({ id, rack, fenced, machine: machineNameOfEndpoints(endPoints) }));
}

/** Whether at least one directory is not cordoned (KIP-1066). Manual assignments ignore this. */
function takesReplicas({ logDirs, cordonedLogDirs }: BrokerRegistration): boolean {
  if (logDirs.length === 0 || cordonedLogDirs === null) return true;
  return logDirs.some((directory) => !cordonedLogDirs.includes(directory));
}

/**
 * Returns INVALID_REPLICA_ASSIGNMENT unless the replicas are registered, on different nodes, and as many as in the other
 * partitions. `existing`: the current replicas, which a controller of Apache Kafka may have put on one node.
 */
export function manualAssignmentError(
  cluster: ClusterImage,
  replicas: readonly number[],
  replicationFactor: number | undefined,
  existing: readonly number[] = [],
): ApiError | undefined {
  const invalid = (rest: string) => ({
    code: errorCode.INVALID_REPLICA_ASSIGNMENT,
    message: `The manual partition assignment includes ${rest}`,
  });
  if (replicas.length === 0) return invalid("an empty replica list.");
  const sorted = [...replicas].sort((a, b) => a - b);
  for (const [index, id] of sorted.entries()) {
    if (cluster.broker(id) === undefined) return invalid(`broker ${id}, but no such broker is registered.`);
    if (id === sorted[index - 1]) return invalid(`the broker ${id} more than once.`);
  }
  for (const id of replicas.filter((each) => !existing.includes(each))) {
    const sibling = replicas.find((other) => other !== id && nodeOfBroker(other) === nodeOfBroker(id));
    if (sibling !== undefined) return invalid(`the brokers ${id} and ${sibling}, which are one node.`);
  }
  if (replicationFactor === undefined || replicas.length === replicationFactor) return undefined;
  return invalid(
    `a partition with ${replicas.length} replica(s), but this is not consistent with previous partitions, ` +
      `which have ${replicationFactor} replica(s).`,
  );
}

/** Returns INVALID_REPLICA_ASSIGNMENT if none of the replicas can lead. */
export function manualAssignmentLeaderError(
  cluster: ClusterImage,
  replicas: readonly number[],
  partitionIndex: number,
): ApiError | undefined {
  if (replicas.some((id) => isLiveBroker(cluster, id))) return undefined;
  return {
    code: errorCode.INVALID_REPLICA_ASSIGNMENT,
    message: `All brokers specified in the manual partition assignment for partition ${partitionIndex} are fenced or in controlled shutdown.`,
  };
}

/** Returns the record of a new partition: all live replicas are in sync, and the first of them leads. */
export function newPartitionRecord(
  cluster: ClusterImage,
  topicId: string,
  partitionIndex: number,
  replicas: readonly number[],
  leaderEpoch = 0,
): MetadataRecord {
  const isr = replicas.filter((id) => isLiveBroker(cluster, id));
  const partition: PartitionImage = {
    replicas,
    directories: replicas.map((id) => defaultDirectoryId(cluster, id)),
    isr,
    removingReplicas: [],
    addingReplicas: [],
    elr: [],
    lastKnownElr: [],
    leader: isr[0] ?? -1,
    leaderRecoveryState: leaderRecoveryState.recovered,
    leaderEpoch,
    partitionEpoch: 0,
  };
  return partitionRecord(topicId, partitionIndex, partition);
}
