/** The types of producers and their transactions. */
import type { Logger, Message, Offsets, PartitionMetadata, RetryOptions } from "./basics.ts";
import type { CompressionTypes } from "./enums.ts";
import type { ConnectionEvents, EventSource, ProducerEvents } from "./events.ts";

export interface ProducerConfig {
  /** False by default. */
  idempotent?: boolean;
  transactionalId?: string;
  /** One minute by default. */
  transactionTimeout?: number;
  createPartitioner?: ICustomPartitioner;
  /** True by default. */
  allowAutoTopicCreation?: boolean;
  /** Five minutes by default. */
  metadataMaxAge?: number;
  /** For each broker; never more than five. */
  maxInFlightRequests?: number;
  retry?: RetryOptions;
}

export interface PartitionerArgs {
  message: Message;
  topic: string;
  partitionMetadata: PartitionMetadata[];
}

export type ICustomPartitioner = () => (record: PartitionerArgs) => number;

export interface TopicMessages {
  topic: string;
  messages: Message[];
}

interface SendOptions {
  /** -1 (the default): all in-sync replicas; 1: the leader; 0: no response. */
  acks?: number;
  compression?: CompressionTypes;
  /** How long the leader waits for its followers; 30 seconds by default. */
  timeout?: number;
}

export interface ProducerRecord extends SendOptions, TopicMessages {}

export interface ProducerBatch extends SendOptions {
  topicMessages?: TopicMessages[];
}

/** The result for one partition. */
export type RecordMetadata = { topicName: string; partition: number; errorCode: number } & Partial<
  Record<"baseOffset" | "logAppendTime" | "logStartOffset" | "offset" | "timestamp", string>
>;

export type Sender = {
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
};

export interface Transaction extends Sender {
  /** The offsets are those of the next records to read. */
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  isActive(): boolean;
  commit(): Promise<void>;
  abort(): Promise<void>;
}

export interface Producer extends Sender, EventSource<ProducerEvents, ConnectionEvents> {
  connect(): Promise<void>;
  /** Waits for the records that are being sent. */
  disconnect(): Promise<void>;
  transaction(): Promise<Transaction>;
  isIdempotent(): boolean;
  logger(): Logger;
}
