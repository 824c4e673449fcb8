/** The options of a share consumer, and the rules for them. */
import {
  booleanRule,
  checkOptions,
  functionRule,
  int32Max,
  minimumRule,
  type OptionRules,
  objectRule,
  oneOfRule,
  requiredRule,
  stringRule,
  wholeNumberRule,
} from "../check-options.ts";
import { nonEmptyNameRule, topicsRule } from "../consumer/consumer-option-rules.ts";
import type { TopicsOption } from "../consumer/group/subscribed-topics.ts";
import type { KafkaError } from "../kafka-error.ts";
import type { TopicPartitionOffset } from "../offsets/topic-partition.ts";
import type { ValueType } from "../values/value-type.ts";

/** The options of `kafka.shareConsumer`. */
export interface ShareConsumerOptions<Key, Value> {
  /** The id of the share group. Each record is delivered to one of its members. */
  readonly group: string;
  /** One topic, several topics, or a pattern that must match the whole topic name. */
  readonly topics: TopicsOption;
  /** The type of the keys, such as `text` or `int32`. By default they are bytes. */
  readonly key?: ValueType<Key>;
  /** The type of the values, such as `json()`. By default they are bytes. */
  readonly value?: ValueType<Value>;
  /**
   * By default the consumer makes its group start at the earliest record and get only committed records, unless the
   * group has those settings already. That needs ALTER_CONFIGS on the group. With false, it leaves the settings to an
   * administrator.
   */
  readonly configureGroup?: boolean;
  /**
   * Whether a record is accepted automatically when the loop requests the next one, or when the handler of `run` ends;
   * true by default. With false, only `accept`, `release` and `reject` acknowledge records.
   */
  readonly autoAccept?: boolean;
  /**
   * The maximum time for processing a record; five minutes by default. Until then the consumer renews the record's
   * lock. After that it releases the record, and in a loop also the prefetched ones. 0 means no limit.
   */
  readonly handlerTimeoutMs?: number;
  /**
   * With `batch_optimized` (the default) the broker returns whole batches, so there may be more records than
   * `recordsMax`. With `record_limit`, from Kafka 4.2 on, there are never more. If neither option is set, `run` acquires
   * about as many records as it can start.
   */
  readonly acquireMode?: "batch_optimized" | "record_limit";
  /** The maximum number of records in a fetch; 500 by default. */
  readonly recordsMax?: number;
  /** A broker responds when it has this many bytes, or after `fetchWaitMsMax`; 1 by default. */
  readonly fetchBytesMin?: number;
  /**
   * The maximum size of a fetch response in bytes; 50 MiB by default. A single batch that is larger is still delivered.
   */
  readonly fetchBytesMax?: number;
  /** How long a broker waits for `fetchBytesMin`; 500 milliseconds by default. */
  readonly fetchWaitMsMax?: number;
  /** The rack of this consumer. */
  readonly rack?: string;
  /**
   * Called with records whose acknowledgement was too late or lost, so that they may be delivered again, here or
   * elsewhere. By default a warning is logged.
   */
  readonly onRefused?: (records: readonly TopicPartitionOffset[], error: KafkaError) => unknown;
}

const rules: OptionRules<ShareConsumerOptions<never, never>> = {
  group: requiredRule(nonEmptyNameRule),
  topics: requiredRule(topicsRule),
  key: objectRule,
  value: objectRule,
  configureGroup: booleanRule,
  autoAccept: booleanRule,
  handlerTimeoutMs: minimumRule(0),
  acquireMode: oneOfRule("batch_optimized", "record_limit"),
  recordsMax: wholeNumberRule(1),
  fetchBytesMin: wholeNumberRule(0),
  fetchBytesMax: wholeNumberRule(1),
  fetchWaitMsMax: wholeNumberRule(0),
  rack: stringRule,
  onRefused: functionRule,
};

export interface ShareConsumerSettings {
  /** The consumer's number among the consumers of its client. */
  readonly number: number;
  readonly group: string;
  readonly configureGroup: boolean;
  readonly autoAccept: boolean;
  readonly handlerTimeoutMs: number;
  readonly acquireMode: "batch_optimized" | "record_limit";
  readonly recordsMax: number;
  /** Whether the application has chosen how many records are acquired. */
  readonly hasFixedLimit: boolean;
  /**
   * Whether transaction markers are acknowledged as accepted. Between accepted records they then form one run in the
   * broker's state, which counts as one lock.
   */
  acceptsGaps: boolean;
  /**
   * Whether fetches wait longer while there are no records. A stop then cuts the connection, so the broker must cancel
   * the fetch of a closed one.
   */
  waitsLongWhenIdle: boolean;
  /** Whether a new session tries to renew the locks of the lost one. The handlers must then outlast the loss. */
  regainsLocks: boolean;
  readonly fetchBytesMin: number;
  readonly fetchBytesMax: number;
  readonly fetchWaitMsMax: number;
  readonly rack: string;
}

/** For new partitions, a member waits until its last fetch has completed. */
const gatewayWaitMs = 5000;

/** Throws KafkaError BAD_OPTION. */
export function resolveShareConsumerSettings(
  options: ShareConsumerOptions<never, never>,
  { number, isBehindGateway }: { readonly number: number; readonly isBehindGateway: boolean },
): ShareConsumerSettings {
  checkOptions("kafka.shareConsumer", options, rules);
  const handlerTimeoutMs = options.handlerTimeoutMs ?? 300_000;
  return {
    number,
    group: options.group,
    configureGroup: options.configureGroup ?? true,
    autoAccept: options.autoAccept ?? true,
    // A timer cannot wait longer than this, so a longer time means "never", and so does 0.
    handlerTimeoutMs: handlerTimeoutMs > int32Max ? 0 : handlerTimeoutMs,
    acquireMode: options.acquireMode ?? "batch_optimized",
    recordsMax: options.recordsMax ?? 500,
    hasFixedLimit: (options.acquireMode ?? options.recordsMax ?? null) !== null,
    acceptsGaps: false,
    waitsLongWhenIdle: false,
    regainsLocks: false,
    fetchBytesMin: options.fetchBytesMin ?? 1,
    fetchBytesMax: options.fetchBytesMax ?? 52_428_800,
    fetchWaitMsMax: options.fetchWaitMsMax ?? (isBehindGateway ? gatewayWaitMs : 500),
    rack: options.rack ?? "",
  };
}
