/** The options of a consumer and of its `run`, with kafkajs's defaults. */
import type { ConsumerOptions } from "@samsa/client";
import type { ConsumerConfig, ConsumerRunConfig, EachBatchHandler, EachMessageHandler } from "../api/consumer.ts";
import { checkArgument, parseIntegerOption } from "../common/arguments.ts";

export type ConsumerGroupSettings = ConsumerOptions<never, never> & {
  readonly group: string;
  readonly heartbeatIntervalMs: number;
  readonly rebalanceTimeoutMs: number;
};

export function resolveConsumerGroupSettings(config: ConsumerConfig): ConsumerGroupSettings {
  checkArgument(config.groupId, "groupId must be a non-empty string");
  const sessionTimeoutMs = parseIntegerOption(config.sessionTimeout, "sessionTimeout", 30_000);
  const heartbeatIntervalMs = parseIntegerOption(config.heartbeatInterval, "heartbeatInterval", 3000);
  checkArgument(heartbeatIntervalMs < sessionTimeoutMs, "heartbeatInterval must be less than sessionTimeout");
  return {
    group: String(config.groupId),
    sessionTimeoutMs,
    heartbeatIntervalMs,
    rebalanceTimeoutMs: parseIntegerOption(config.rebalanceTimeout, "rebalanceTimeout", 60_000),
    fetchBytesMin: parseIntegerOption(config.minBytes, "minBytes", 1, 0),
    fetchBytesMax: parseIntegerOption(config.maxBytes, "maxBytes", 10_485_760),
    fetchPartitionBytesMax: parseIntegerOption(config.maxBytesPerPartition, "maxBytesPerPartition", 1_048_576),
    fetchWaitMsMax: parseIntegerOption(config.maxWaitTimeInMs, "maxWaitTimeInMs", 5000, 0),
    // Nothing is prefetched, so `maxBytes` for each broker is the limit.
    bufferBytes: Number.MAX_SAFE_INTEGER,
    isolation: config.readUncommitted ? "read_uncommitted" : "read_committed",
    rack: String(config.rackId ?? ""),
  };
}

export interface ConsumerRunSettings {
  readonly eachMessage: EachMessageHandler | undefined;
  readonly eachBatch: EachBatchHandler | undefined;
  readonly resolvesBatches: boolean;
  readonly concurrency: number;
  readonly autoCommit: boolean;
  /** Infinite if they are not set. */
  readonly commitIntervalMs: number;
  readonly commitThreshold: number;
}

export function resolveConsumerRunSettings(config: ConsumerRunConfig = {}): ConsumerRunSettings {
  const { autoCommit = true, eachBatchAutoResolve = true } = config;
  const limit = (name: "autoCommitInterval" | "autoCommitThreshold") =>
    (config[name] ?? null) === null ? Number.POSITIVE_INFINITY : parseIntegerOption(config[name], name, 0, 0);
  return {
    eachMessage: config.eachMessage || undefined,
    eachBatch: config.eachBatch || undefined,
    resolvesBatches: Boolean(eachBatchAutoResolve),
    concurrency: parseIntegerOption(config.partitionsConsumedConcurrently, "partitionsConsumedConcurrently", 1),
    autoCommit: Boolean(autoCommit),
    commitIntervalMs: limit("autoCommitInterval"),
    commitThreshold: limit("autoCommitThreshold"),
  };
}
