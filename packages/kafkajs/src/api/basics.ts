/** The types that producers, consumers and the admin client share: logging, retries, messages and offsets. */
import type { logLevel } from "./enums.ts";

/** A value that programs may use without a check. */
// biome-ignore lint/suspicious/noExplicitAny: programs rely on it.
export type Untyped = any;

export type ValueOf<Table> = Table[keyof Table];

type LogMethod = (message: string, extra?: object) => void;

export type Logger = Record<"error" | "warn" | "info" | "debug", LogMethod> & {
  /** Returns a logger with this name, and with a level of its own if one is given. */
  namespace: (namespace: string, level?: logLevel) => Logger;
  setLogLevel: (level: logLevel) => void;
};

export interface LoggerEntryContent {
  readonly message: string;
  /** In the format of ISO 8601. */
  readonly timestamp: string;
  [field: string]: Untyped;
}

export interface LogEntry {
  level: logLevel;
  /** The name of the level. */
  label: string;
  namespace: string;
  log: LoggerEntryContent;
}

export type logCreator = (level: logLevel) => (entry: LogEntry) => void;

export interface RetryOptions {
  /** 5 by default. */
  retries?: number;
  /** The first backoff in milliseconds; 300 by default. */
  initialRetryTime?: number;
  /** The longest backoff in milliseconds; 30 seconds by default. */
  maxRetryTime?: number;
  /** Each backoff is this multiple of the one before; 2 by default. */
  multiplier?: number;
  /** The random share of a backoff; 0.2 by default. */
  factor?: number;
  /** Decides whether a consumer restarts after a crash with a retriable error. */
  restartOnFailure?: (error: Error) => Promise<boolean>;
}

type Bytes = Buffer | string;

/** A header that occurs several times has a list of values. */
export interface IHeaders {
  [name: string]: Bytes | Bytes[] | undefined;
}

/** A record to send. */
export interface Message {
  value: Bytes | null;
  key?: Bytes | null;
  headers?: IHeaders;
  partition?: number;
  /** Milliseconds since 1970; the current time by default. */
  timestamp?: string;
}

interface ReceivedMessage {
  offset: string;
  timestamp: string;
  key: Buffer | null;
  value: Buffer | null;
  attributes: number;
}

/** A record from before Kafka 0.11. */
export interface MessageSetEntry extends ReceivedMessage {
  size: number;
  headers?: never;
}

export interface RecordBatchEntry extends ReceivedMessage {
  headers: IHeaders;
  size?: never;
}

export type KafkaMessage = MessageSetEntry | RecordBatchEntry;

export type PartitionMetadata = {
  partitionId: number;
  /** -1 without a leader. */
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
  partitionErrorCode: number;
};

export type TopicPartition = { topic: string; partition: number };
export type TopicPartitions = { topic: string; partitions: number[] };
export type TopicPartitionOffset = TopicPartition & { offset: string };
export type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & { metadata?: string | null };

export interface PartitionOffset {
  partition: number;
  offset: string;
}

export interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}

export interface Offsets {
  topics: TopicOffsets[];
}

export interface OffsetsByTopicPartition extends Offsets {}

export type MemberDescription = Record<"memberId" | "clientId" | "clientHost", string> &
  Record<"memberMetadata" | "memberAssignment", Buffer>;

export type ConsumerGroupState = "Stable" | "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Dead" | "Unknown";

export type GroupDescription = Record<"groupId" | "protocolType" | "protocol", string> & {
  state: ConsumerGroupState;
  members: MemberDescription[];
};
