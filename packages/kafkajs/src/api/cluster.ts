/** The view of the cluster that assigners get. */
import type { PartitionMetadata, TopicOffsets, Untyped } from "./basics.ts";

type BrokerAddress = { nodeId: number; host: string; port: number };

export interface BrokerMetadata {
  brokers: (BrokerAddress & { rack?: string })[];
  topicMetadata: { topic: string; topicErrorCode: number; partitionMetadata: PartitionMetadata[] }[];
}

export interface CoordinatorMetadata {
  coordinator: BrokerAddress;
  errorCode: number;
}

export interface ApiVersions {
  [apiKey: number]: Record<"minVersion" | "maxVersion", number>;
}

type BrokerRequest =
  | "describeGroups"
  | "offsetCommit"
  | "offsetFetch"
  | "fetch"
  | "produce"
  | "alterPartitionReassignments"
  | "listPartitionReassignments";

/** Only a type: the methods of `Cluster` that would return a broker reject with `KafkaJSNotImplemented`. */
export type Broker = Record<BrokerRequest, (request: Untyped) => Promise<Untyped>> & {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  isConnected(): boolean;
  apiVersions(): Promise<ApiVersions>;
  metadata(topics: string[]): Promise<BrokerMetadata>;
};

export type ConsumerGroup = { groupId: string; memberId: string; generationId: number; coordinator: Broker };

export interface OffsetsQuery {
  topic: string;
  partitions: { partition: number }[];
  fromBeginning?: boolean;
  /** Takes precedence over `fromBeginning`. */
  fromTimestamp?: number;
}

export type Cluster = {
  /** Returns what the client knows, without a request. */
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  findLeaderForPartitions(topic: string, partitions: number[]): { [nodeId: string]: number[] };
  getNodeIds(): number[];
  metadata(): Promise<BrokerMetadata>;
  refreshMetadata(): Promise<void>;
  refreshMetadataIfNecessary(): Promise<void>;
  /** Includes the topic in the client's metadata. */
  addTargetTopic(topic: string): Promise<void>;
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  defaultOffset(start: { fromBeginning: boolean }): number;
  fetchTopicsOffset(queries: OffsetsQuery[]): Promise<TopicOffsets[]>;
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  isConnected(): boolean;
  removeBroker(address: { host: string; port: number }): void;
  findBroker(broker: { nodeId: string }): Promise<Broker>;
  findControllerBroker(): Promise<Broker>;
  findGroupCoordinator(group: { groupId: string }): Promise<Broker>;
  findGroupCoordinatorMetadata(group: { groupId: string }): Promise<CoordinatorMetadata>;
};
