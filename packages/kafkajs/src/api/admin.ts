/** The types of the admin client. */

import type {
  GroupDescription,
  Logger,
  PartitionMetadata,
  PartitionOffset,
  RetryOptions,
  TopicPartitions,
  Untyped,
} from "./basics.ts";
import type {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  ResourcePatternTypes,
} from "./enums.ts";
import type { KafkaJSProtocolError } from "./errors.ts";
import type { AdminEvents, ConnectionEvents, EventSource } from "./events.ts";

export interface AdminConfig {
  retry?: RetryOptions;
}

/** How long the controller may take; five seconds by default. */
type Timeout = { timeout?: number };
type TopicChange = Timeout & { validateOnly?: boolean };
type Status = { errorCode: number; errorMessage?: string };

export interface TopicAdministration {
  listTopics(): Promise<string[]>;
  /** Returns false if the only errors are topics that exist already. */
  createTopics(request: TopicChange & { topics: ITopicConfig[]; waitForLeaders?: boolean }): Promise<boolean>;
  createPartitions(request: TopicChange & { topicPartitions: ITopicPartitionConfig[] }): Promise<boolean>;
  deleteTopics(request: Timeout & { topics: string[] }): Promise<void>;
  /** Describes all topics by default. */
  fetchTopicMetadata(request?: { topics: string[] }): Promise<{ topics: ITopicMetadata[] }>;
  describeCluster(): Promise<{
    clusterId: string;
    controller: number | null;
    brokers: { nodeId: number; host: string; port: number }[];
  }>;
  alterPartitionReassignments(request: Timeout & { topics: PartitionReassignment[] }): Promise<void>;
  listPartitionReassignments(
    request: Timeout & { topics?: TopicPartitions[] },
  ): Promise<ListPartitionReassignmentsResponse>;
}

export interface OffsetAdministration {
  fetchTopicOffsets(topic: string): Promise<(SeekEntry & { low: string; high: string })[]>;
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<SeekEntry[]>;
  /** Deletes the records before the offsets; -1 stands for all. */
  deleteTopicRecords(request: { topic: string; partitions: SeekEntry[] }): Promise<void>;
  /** `resolveOffsets` replaces -1 and -2 by the end and the start of the log, and commits the result. */
  fetchOffsets(request: {
    groupId: string;
    topics?: string[];
    resolveOffsets?: boolean;
  }): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]>;
  /** The group must be empty. */
  setOffsets(request: { groupId: string; topic: string; partitions: SeekEntry[] }): Promise<void>;
  resetOffsets(request: { groupId: string; topic: string; earliest?: boolean }): Promise<void>;
}

export interface GroupAdministration {
  listGroups(): Promise<{ groups: GroupOverview[] }>;
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>;
}

export interface ConfigAdministration {
  describeConfigs(request: {
    resources: ResourceConfigQuery[];
    includeSynonyms?: boolean;
  }): Promise<DescribeConfigResponse>;
  /** Replaces the whole configuration of each resource. */
  alterConfigs(request: { resources: IResourceConfig[]; validateOnly?: boolean }): Promise<Untyped>;
}

export interface AclAdministration {
  createAcls(request: { acl: AclEntry[] }): Promise<boolean>;
  describeAcls(filter: AclFilter): Promise<DescribeAclResponse>;
  deleteAcls(request: { filters: AclFilter[] }): Promise<DeleteAclResponse>;
}

export interface Admin
  extends TopicAdministration,
    OffsetAdministration,
    GroupAdministration,
    ConfigAdministration,
    AclAdministration,
    EventSource<AdminEvents, ConnectionEvents> {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  logger(): Logger;
}

export interface ITopicConfig {
  topic: string;
  /** The broker's defaults apply to what is missing. */
  numPartitions?: number;
  replicationFactor?: number;
  replicaAssignment?: ReplicaAssignment[];
  configEntries?: IResourceConfigEntry[];
}

export interface ITopicPartitionConfig {
  topic: string;
  /** The new total. */
  count: number;
  /** The brokers of each new partition. */
  assignments?: number[][];
}

export interface ITopicMetadata {
  name: string;
  partitions: PartitionMetadata[];
}

export interface ReplicaAssignment {
  partition: number;
  replicas: number[];
}

export interface PartitionReassignment {
  topic: string;
  partitionAssignment: ReplicaAssignment[];
}

export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[];
}

export interface OngoingTopicReassignment {
  topic: string;
  partitions: OngoingPartitionReassignment[];
}

export interface OngoingPartitionReassignment extends Partial<Record<"addingReplicas" | "removingReplicas", number[]>> {
  partitionIndex: number;
  replicas: number[];
}

export type SeekEntry = PartitionOffset;
export type FetchOffsetsPartition = PartitionOffset & { metadata: string | null };
export type GroupOverview = Record<"groupId" | "protocolType", string>;
export type GroupDescriptions = { groups: GroupDescription[] };
export type DeleteGroupsResult = { groupId: string; errorCode?: number; error?: KafkaJSProtocolError };

type ConfigResource = { type: ConfigResourceTypes; name: string };

export interface ResourceConfigQuery extends ConfigResource {
  /** All by default. */
  configNames?: string[];
}

export interface IResourceConfig extends ConfigResource {
  configEntries: IResourceConfigEntry[];
}

export interface IResourceConfigEntry extends Record<"name" | "value", string> {}

export interface ConfigSynonyms extends Record<"configName" | "configValue", string> {
  configSource: ConfigSource;
}

export interface ConfigEntries extends ConfigSynonyms, Record<"isDefault" | "isSensitive" | "readOnly", boolean> {
  configSynonyms: ConfigSynonyms[];
}

export interface DescribeConfigResponse {
  resources: (Required<Status> & {
    resourceType: ConfigResourceTypes;
    resourceName: string;
    configEntries: ConfigEntries[];
  })[];
  throttleTime: number;
}

export interface AclResource {
  resourceType: AclResourceTypes;
  resourcePatternType: ResourcePatternTypes;
  resourceName: string;
}

export interface Acl extends Record<"principal" | "host", string> {
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}

export type AclEntry = AclResource & Acl;

type AclName = "resourceName" | "principal" | "host";

/** A missing name matches all. */
export interface AclFilter extends Omit<AclEntry, AclName>, Partial<Record<AclName, string>> {}

export type DescribeAclResource = AclResource & { acls: Acl[] };

export interface DescribeAclResponse extends Status {
  resources: DescribeAclResource[];
  throttleTime: number;
}

export interface MatchingAcl extends AclEntry, Status {}

export interface DeleteAclFilterResponses extends Status {
  matchingAcls: MatchingAcl[];
}

export interface DeleteAclResponse {
  filterResponses: DeleteAclFilterResponses[];
  throttleTime: number;
}
