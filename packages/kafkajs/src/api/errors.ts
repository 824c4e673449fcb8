/** The error classes. Programs compare their `name`, and the `type` of errors from brokers. */
import type { PartitionMetadata } from "./basics.ts";

type Reason = Error | string;

export interface KafkaJSErrorMetadata {
  retriable?: boolean;
  cause?: unknown;
  topic?: string;
  partitionId?: number;
  metadata?: PartitionMetadata;
}

function textOf(reason: Reason | undefined): string {
  return (reason as Error | undefined)?.message || String(reason ?? "");
}

export class KafkaJSError extends Error {
  override readonly name: string = "KafkaJSError";
  /** Whether the same call may succeed later. */
  readonly retriable: boolean;
  declare readonly cause?: Error;
  declare readonly helpUrl?: string;

  constructor(reason?: Reason, { retriable = true, cause }: KafkaJSErrorMetadata = {}) {
    super(textOf(reason), cause === undefined ? undefined : { cause });
    this.retriable = retriable;
  }
}

export class KafkaJSNonRetriableError extends KafkaJSError {
  override readonly name: string = "KafkaJSNonRetriableError";

  constructor(reason?: Reason, { cause }: { cause?: unknown } = {}) {
    super(reason, { retriable: false, cause });
  }
}

/** An error code in a broker's response. */
export class KafkaJSProtocolError extends KafkaJSError {
  override readonly name: string = "KafkaJSProtocolError";
  /** The name of the code, such as `TOPIC_ALREADY_EXISTS`. */
  readonly type: string;
  readonly code: number;

  constructor(reason: Reason, options: { retriable?: boolean } = {}) {
    const { type, code, retriable = true } = reason as KafkaJSProtocolError;
    super(reason, { retriable: options.retriable ?? retriable });
    this.type = type;
    this.code = code;
  }
}

export interface KafkaJSNumberOfRetriesExceededMetadata extends Record<"retryCount" | "retryTime", number> {}

/** `cause` is the error of the last try. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSNumberOfRetriesExceeded";
  declare readonly stack: string;
  declare readonly retryCount: number;
  /** The next backoff in milliseconds. */
  declare readonly retryTime: number;

  constructor(reason: Reason, details?: KafkaJSNumberOfRetriesExceededMetadata) {
    super(reason, { cause: reason });
    Object.assign(this, details);
  }
}

export interface KafkaJSConnectionErrorMetadata extends Partial<Record<"broker" | "code", string>> {}

export class KafkaJSConnectionError extends KafkaJSError {
  override readonly name: string = "KafkaJSConnectionError";
  declare readonly broker: string;
  /** Node's code, such as `ECONNREFUSED`. */
  declare readonly code?: string;

  constructor(reason: Reason, details?: KafkaJSConnectionErrorMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override readonly name: string = "KafkaJSConnectionClosedError";
  declare readonly host: string;
  declare readonly port: number;

  constructor(reason: Reason, address?: { host: string; port: number }) {
    super(reason, address && { broker: `${address.host}:${address.port}` });
    Object.assign(this, address);
  }
}

export interface KafkaJSRequestTimeoutErrorMetadata
  extends Record<"broker" | "clientId", string>,
    Record<"correlationId" | "createdAt" | "sentAt" | "pendingDuration", number> {}

export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override readonly name: string = "KafkaJSRequestTimeoutError";
  declare readonly broker: string;
  declare readonly correlationId: number;
  declare readonly createdAt: number;
  declare readonly sentAt: number;
  declare readonly pendingDuration: number;

  constructor(reason: Reason, details?: KafkaJSRequestTimeoutErrorMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string;
  partition: number;
}

export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSOffsetOutOfRange";
  declare readonly topic: string;
  declare readonly partition: number;

  constructor(reason: Reason, details?: KafkaJSOffsetOutOfRangeMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSMemberIdRequired";
  declare readonly memberId: string;

  constructor(reason: Reason, details?: { memberId: string }) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSCreateTopicError";
  readonly topic: string;

  constructor(reason: Reason, topic: string) {
    super(reason);
    this.topic = topic;
  }
}

export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override readonly name: string = "KafkaJSAlterPartitionReassignmentsError";
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;

  constructor(reason: Reason, topic?: string, partition?: number) {
    super(reason);
    this.topic = topic;
    this.partition = partition;
  }
}

/** The errors of several topics or partitions. */
export class KafkaJSAggregateError extends Error {
  override readonly name: string = "KafkaJSAggregateError";
  readonly errors: Reason[];

  constructor(reason: Reason, errors: Reason[]) {
    super(textOf(reason));
    this.errors = errors;
  }
}

export interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string;
  errorCode: number;
  error: KafkaJSError;
}

export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override readonly name: string = "KafkaJSDeleteGroupsError";
  /** The groups that were not deleted. */
  readonly groups: { groupId: string; errorCode?: number; error?: KafkaJSProtocolError }[];

  constructor(reason: Reason, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    this.groups = groups as KafkaJSDeleteGroupsError["groups"];
  }
}

export interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number;
  offset: string;
  error: KafkaJSError;
}

export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}

export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override readonly name: string = "KafkaJSDeleteTopicRecordsError";
  readonly partitions?: KafkaJSDeleteTopicRecordsErrorPartition[];

  constructor({ topic, partitions }: KafkaJSDeleteTopicRecordsErrorTopic) {
    const retriable = partitions.every(({ error }) => error?.retriable !== false);
    super(`the records of ${topic} could not be deleted`, { retriable });
    this.partitions = partitions;
  }
}

export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override readonly name: string = "KafkaJSMetadataNotLoaded";
}

export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string;
}

export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override readonly name: string = "KafkaJSTopicMetadataNotLoaded";
  declare readonly topic: string;

  constructor(reason: Reason, details?: KafkaJSTopicMetadataNotLoadedMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string;
  unknownPartitions: PartitionMetadata[];
}

export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override readonly name: string = "KafkaJSStaleTopicMetadataAssignment";
  declare readonly topic: string;
  declare readonly unknownPartitions: number;

  constructor(reason: Reason, details?: KafkaJSStaleTopicMetadataAssignmentMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number;
  apiName: string;
}

export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSServerDoesNotSupportApiKey";
  declare readonly apiKey: number;
  declare readonly apiName: string;

  constructor(reason: Reason, details?: KafkaJSServerDoesNotSupportApiKeyMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

export class KafkaJSBrokerNotFound extends KafkaJSError {
  override readonly name: string = "KafkaJSBrokerNotFound";
}

export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override readonly name: string = "KafkaJSNoBrokerAvailableError";
}

export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSSASLAuthenticationError";
}

export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSGroupCoordinatorNotFound";
}

export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSNotImplemented";
}

export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSTimeout";
}

export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override readonly name: string = "KafkaJSLockTimeout";
}

export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSPartialMessageError";
}

export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSUnsupportedMagicByteInMessageSet";
}

export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override readonly name: string = "KafkaJSInvariantViolation";
}

export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

export class KafkaJSFetcherRebalanceError extends Error {}
