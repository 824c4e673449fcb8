/** The types of consumers, their handlers and their assigners. */
import type {
  GroupDescription,
  KafkaMessage,
  Logger,
  Offsets,
  OffsetsByTopicPartition,
  RetryOptions,
  TopicPartition,
  TopicPartitionOffset,
  TopicPartitionOffsetAndMetadata,
  TopicPartitions,
} from "./basics.ts";
import type { Cluster } from "./cluster.ts";
import type { ConsumerEvents, EventSource, EventsOfConsumer } from "./events.ts";

export interface ConsumerConfig {
  groupId: string;
  /** `PartitionAssigners.roundRobin` by default. */
  partitionAssigners?: PartitionAssigner[];
  /** 30 seconds by default. */
  sessionTimeout?: number;
  /** One minute by default. */
  rebalanceTimeout?: number;
  /** Three seconds by default. */
  heartbeatInterval?: number;
  /** A broker responds when it has `minBytes`, or after `maxWaitTimeInMs`; 1 byte and five seconds by default. */
  minBytes?: number;
  maxWaitTimeInMs?: number;
  /** The size of a response; 10 MiB by default. */
  maxBytes?: number;
  /** 1 MiB by default. */
  maxBytesPerPartition?: number;
  readUncommitted?: boolean;
  rackId?: string;
  /** Whether `subscribe` creates missing topics; true by default. */
  allowAutoTopicCreation?: boolean;
  /** Five minutes by default. */
  metadataMaxAge?: number;
  /** Has no effect: a broker has one fetch and one commit of a consumer at a time. */
  maxInFlightRequests?: number;
  retry?: RetryOptions;
}

export type ConsumerSubscribeTopics = { topics: (string | RegExp)[]; fromBeginning?: boolean };
export type ConsumerSubscribeTopic = { topic: string | RegExp; fromBeginning?: boolean };

export type ConsumerRunConfig = {
  /** Takes precedence over `eachBatch`. */
  eachMessage?: EachMessageHandler;
  eachBatch?: EachBatchHandler;
  /** Whether a batch is resolved when `eachBatch` returns; true by default. */
  eachBatchAutoResolve?: boolean;
  /** 1 by default. */
  partitionsConsumedConcurrently?: number;
  /** Whether resolved offsets are committed after each batch; true by default. */
  autoCommit?: boolean;
  /** Also commits within a batch, after so many milliseconds or resolved records. */
  autoCommitInterval?: number | null;
  autoCommitThreshold?: number | null;
};

interface HandlerControls {
  /** Rejects when the group rebalances. */
  heartbeat(): Promise<void>;
  /** Pauses the partition, and returns a function that resumes it. */
  pause(): () => void;
}

export interface EachMessagePayload extends TopicPartition, HandlerControls {
  message: KafkaMessage;
}

export type Batch = TopicPartition & {
  messages: KafkaMessage[];
  highWatermark: string;
  isEmpty(): boolean;
  firstOffset(): string | null;
  lastOffset(): string;
  /** The number of records in the partition after the last and after the first one of the batch. */
  offsetLag(): string;
  offsetLagLow(): string;
};

export interface EachBatchPayload extends HandlerControls {
  batch: Batch;
  /** Marks the record as processed. The next batch begins after it. */
  resolveOffset(offset: string): void;
  uncommittedOffsets(): OffsetsByTopicPartition;
  /** Commits the given offsets, or else the resolved ones if the interval or threshold is reached. */
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  /** False after `stop`. */
  isRunning(): boolean;
  /** True after a `seek` in the partition. */
  isStale(): boolean;
}

export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;
export type ConsumerEachMessagePayload = EachMessagePayload;
export type ConsumerEachBatchPayload = EachBatchPayload;

/** Without `partitions` it stands for the whole topic. */
export type TopicSelection = { topic: string; partitions?: number[] };

export interface Consumer extends EventSource<ConsumerEvents, EventsOfConsumer> {
  connect(): Promise<void>;
  /** A pattern selects the topics that exist now and have a match in their names. */
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  /** Resolves when the consumer has joined its group, or has crashed. */
  run(config?: ConsumerRunConfig): Promise<void>;
  /** Waits for the running handlers and leaves the group. */
  stop(): Promise<void>;
  disconnect(): Promise<void>;
  commitOffsets(offsets: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  /** Takes effect when the partition is assigned. With `autoCommit` it commits the offset. */
  seek(position: TopicPartitionOffset): void;
  pause(topics: TopicSelection[]): void;
  resume(topics: TopicSelection[]): void;
  /** Returns the assigned partitions that are paused. */
  paused(): TopicPartitions[];
  describeGroup(): Promise<GroupDescription>;
  logger(): Logger;
}

export type Assignment = { [topic: string]: number[] };
export type GroupMember = { memberId: string; memberMetadata: Buffer };
export type GroupMemberAssignment = { memberId: string; memberAssignment: Buffer };
export type GroupState = { name: string; metadata: Buffer };

export type Assigner = {
  name: string;
  version: number;
  /** Returns what this member joins with. */
  protocol(subscription: { topics: string[] }): GroupState;
  /** Called at the leader of the group, with its own topics. */
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>;
};

export type PartitionAssigner = (context: { groupId: string; cluster: Cluster; logger: Logger }) => Assigner;

export interface ISerializer<Value> {
  encode(value: Value): Buffer;
  decode(bytes: Buffer): Value | null;
}

type Versioned = { version: number; userData: Buffer };
export type MemberMetadata = Versioned & { topics: string[] };
export type MemberAssignment = Versioned & { assignment: Assignment };
