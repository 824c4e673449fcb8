/** The options of a producer. Unless stated otherwise, the defaults are those of Kafka's Java producer. */
import {
  anyOfRule,
  booleanRule,
  checkOptions,
  functionRule,
  minimumRule,
  type OptionRules,
  type OptionValidationRule,
  oneOfRule,
  stringRule,
  wholeNumberRule,
} from "../check-options.ts";
import { KafkaError } from "../kafka-error.ts";
import type { ValueType } from "../values/value-type.ts";
import { type Partitioner, type PartitionerName, partitionerNames } from "./partitioners/partitioner.ts";

/** The compression of a producer's batches. */
export type CompressionName = "none" | "gzip" | "snappy" | "lz4" | "zstd";

/** The options of `kafka.producer`. */
export interface ProducerOptions<Key, Value, KeyInput = never, ValueInput = never> {
  /** The type of the keys, such as `text` or `int32`. By default they are strings or bytes. */
  readonly key?: ValueType<Key, KeyInput>;
  /** The type of the values, such as `json()`. By default they are strings or bytes. */
  readonly value?: ValueType<Value, ValueInput>;
  /**
   * When a record counts as sent. -1 (the default): all in-sync replicas have it, and Samsa has synced an only copy
   * to its disk. 1: the leader has it in memory. 0: it was sent, and the broker does not respond.
   */
  readonly acks?: -1 | 0 | 1;
  /** True is the same as `acks: -1`, also if `acks` is 1; false by default. */
  readonly durable?: boolean;
  /** The compression of batches; `none` by default. */
  readonly compression?: CompressionName;
  /** The compression level. The default depends on the compression. */
  readonly compressionLevel?: number;
  /**
   * Stores each record exactly once and in order, even if it has to be sent again. By default true with `acks: -1` and
   * otherwise false.
   */
  readonly idempotent?: boolean;
  /**
   * How many milliseconds a record waits for others of its partition while a batch of that partition is in flight; 5 by
   * default. The first batch is sent at once.
   */
  readonly lingerMs?: number;
  /**
   * The maximum size of a batch in bytes; 512 KiB by default. Memory is allocated only as records are added, so a high
   * limit costs nothing.
   */
  readonly batchBytes?: number;
  /** The maximum size of a request in bytes, and so of a record; 1 MiB by default. */
  readonly requestBytesMax?: number;
  /**
   * The maximum size of all unacknowledged records in bytes; 32 MiB by default. Above it, new records wait for free
   * memory.
   */
  readonly bufferBytes?: number;
  /** The maximum time from `send` to the acknowledgement; two minutes by default. */
  readonly deliveryTimeoutMs?: number;
  /**
   * Chooses the partition of a record that specifies none: a function, or the name of another client's partitioner. The
   * default partitioner is that of Kafka's Java producer.
   */
  readonly partitioner?: Partitioner | PartitionerName;
  /** The rack of this producer, for `rackAware`. */
  readonly rack?: string;
  /**
   * Sends records without a key to partitions whose leader is in `rack`, if there are any; false by default. Partitions
   * that are led in a rack without producers then get no such records.
   */
  readonly rackAware?: boolean;
  /** Enables `transaction`. Only one producer at a time can use an id: a new one fences the old one. */
  readonly transactionalId?: string;
  /** The maximum duration of a transaction before the broker aborts it; one minute by default. */
  readonly transactionTimeoutMs?: number;
}

/** Limits for other packages that build on the producer. */
export interface SendingLimits {
  /** Returns the backoff after so many retries, or undefined if the batch fails instead. */
  readonly retryDelayMs?: (retries: number) => number | undefined;
  readonly requestsPerBrokerMax?: number;
  /** With 1, retries keep the order even without idempotence. */
  readonly batchesPerPartitionMax?: number;
  /** Unlike the option, it applies only to requests with a single batch. */
  readonly requestBytesMax?: number;
  /** Replaces the option for a batch of this size. */
  readonly compressionOf?: ((topic: string, bytes: number) => CompressionName) | undefined;
}

/**
 * Leaves the limit for a record to its topic. By default, brokers close the connection for a request above 100 MiB
 * (`socket.request.max.bytes`), which would look like an outage.
 */
export const topicSizeLimits: SendingLimits = { requestBytesMax: 100_000_000 };

export interface ProducerSettings extends SendingLimits {
  readonly acks: -1 | 0 | 1;
  readonly compression: CompressionName;
  readonly compressionLevel: number | undefined;
  readonly isIdempotent: boolean;
  readonly lingerMs: number;
  batchBytes: number;
  readonly requestBytesMax: number;
  /** The limit for a request of several batches. Azure Event Hubs closes the connection just below 1 MiB. */
  readonly combinedBytesMax: number;
  readonly bufferBytes: number;
  readonly deliveryTimeoutMs: number;
  /** How exactly the ages of the records within one batch are known. */
  readonly ageStepMs: number;
  /** The rack whose leaders get the records without a key; undefined for all. */
  readonly preferredRack: string | undefined;
  readonly transactionalId: string | undefined;
  readonly transactionTimeoutMs: number;
}

/** The field in the request has room for 32,767 bytes, and a character may take three. */
const transactionalIdCharactersMax = 10_000;

const valueType: OptionValidationRule = {
  admits: (type) => typeof type === "object" && type !== null && "encode" in type && typeof type.encode === "function",
  expected: "a value type such as text or json()",
};

export const producerOptionRules: OptionRules<ProducerOptions<never, never>> = {
  key: valueType,
  value: valueType,
  acks: oneOfRule(-1, 0, 1),
  compression: oneOfRule("none", "gzip", "snappy", "lz4", "zstd"),
  compressionLevel: wholeNumberRule(-131_072, 22),
  idempotent: booleanRule,
  lingerMs: minimumRule(0),
  batchBytes: wholeNumberRule(1),
  requestBytesMax: wholeNumberRule(1),
  bufferBytes: wholeNumberRule(1, Number.MAX_SAFE_INTEGER),
  deliveryTimeoutMs: minimumRule(1),
  partitioner: anyOfRule(
    `a function, or one of ${partitionerNames.join(", ")}`,
    functionRule,
    oneOfRule(...partitionerNames),
  ),
  rack: stringRule,
  rackAware: booleanRule,
  durable: booleanRule,
  transactionalId: {
    admits: (id) => typeof id === "string" && id !== "" && id.length <= transactionalIdCharactersMax,
    expected: `a string of 1 to ${transactionalIdCharactersMax} characters`,
  },
  transactionTimeoutMs: wholeNumberRule(1),
};

/** So much too early a record may expire. */
const ageStepShare = 0.005;

const gzipLevel = wholeNumberRule(-1, 9);
/** About three weeks, which is close to the longest time that a timer can wait. */
const longestMs = 2_000_000_000;

/** Throws KafkaError BAD_OPTION. */
export function resolveProducerSettings(options: ProducerOptions<never, never>): ProducerSettings {
  checkOptions("kafka.producer", options, producerOptionRules);
  checkTogether(options);
  const acks = options.durable ? -1 : (options.acks ?? -1);
  const deliveryTimeoutMs = Math.min(options.deliveryTimeoutMs ?? 120_000, longestMs);
  return {
    acks,
    compression: options.compression ?? "none",
    compressionLevel: options.compressionLevel ?? undefined,
    isIdempotent: options.idempotent ?? acks === -1,
    lingerMs: Math.min(options.lingerMs ?? 5, longestMs),
    batchBytes: options.batchBytes ?? 524_288,
    requestBytesMax: options.requestBytesMax ?? 1_048_576,
    combinedBytesMax: options.requestBytesMax ?? 1_000_000,
    bufferBytes: options.bufferBytes ?? 33_554_432,
    deliveryTimeoutMs,
    ageStepMs: deliveryTimeoutMs * ageStepShare,
    preferredRack: options.rackAware ? options.rack : undefined,
    transactionalId: options.transactionalId ?? undefined,
    transactionTimeoutMs: options.transactionTimeoutMs ?? 60_000,
  };
}

function checkTogether(options: AnyOptions): void {
  const { acks, compression, compressionLevel, idempotent, rack, rackAware, transactionalId } = options;
  if (options.durable && acks === 0) throw new KafkaError("BAD_OPTION", "kafka.producer: durable requires acks");
  if (rackAware && !rack) throw new KafkaError("BAD_OPTION", "kafka.producer: rackAware requires rack");
  if (compression === "gzip" && !gzipLevel.admits(compressionLevel ?? -1))
    throw new KafkaError("BAD_OPTION", `kafka.producer: compressionLevel of gzip must be ${gzipLevel.expected}`);
  const isOnce = (acks ?? -1) === -1 && idempotent !== false;
  if (transactionalId && !isOnce)
    throw new KafkaError("BAD_OPTION", "kafka.producer: transactionalId requires acks -1 and idempotent true");
}

type AnyOptions = ProducerOptions<never, never>;
