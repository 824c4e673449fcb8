/** The rules for the options of a consumer. */
import type { Logger } from "@samsa/env";
import {
  anyOfRules,
  atLeast,
  callback,
  checkOption,
  checkOptions,
  flag,
  listOf,
  type OptionRules,
  object,
  oneOf,
  type Rule,
  required,
  text,
  wholeNumber,
} from "../check-options.ts";
import type { TopicPartition } from "../offsets/topic-partition.ts";
import type { ConsumerOptions } from "./consumer-options.ts";

const anyNumber = atLeast(0);
const offset = wholeNumber(0, Number.MAX_SAFE_INTEGER);
export const nameRule: Rule = {
  admits: (value) => typeof value === "string" && value !== "",
  says: "a non-empty string",
};
const pattern: Rule = { admits: (value) => object.admits(value) && "source" in (value as object), says: "a RegExp" };
export const topicsRule: Rule = anyOfRules(
  "a topic name, a list of names, or a RegExp",
  nameRule,
  listOf(nameRule),
  pattern,
);
const partition: Rule = {
  admits: (value) => {
    if (!object.admits(value)) return false;
    const caller = value as Partial<TopicPartition & { readonly offset: number }>;
    const isOffset = caller.offset === undefined || offset.admits(caller.offset);
    return nameRule.admits(caller.topic) && wholeNumber(0).admits(caller.partition) && isOffset;
  },
  says: "in the form { topic, partition } or { topic, partition, offset }",
};
const deadLetters: Rule = {
  admits: (value) =>
    object.admits(value) && nameRule.admits((value as { readonly deadLetterTopic?: unknown }).deadLetterTopic),
  says: "in the form { deadLetterTopic }",
};

// Java's numbers for the first and the last record work too.
const startPosition = anyOfRules(
  '"earliest", "latest", "none", or a time in milliseconds',
  oneOf("earliest", "latest", "none"),
  atLeast(-2),
);
const startPositions: Rule = {
  // A Date or a Map has no values of its own, and must not pass for an object without topics.
  admits: (value) =>
    Object.prototype.toString.call(value) === "[object Object]" &&
    Object.values(value as object).every(startPosition.admits),
  says: "an object with start positions",
};
const assignorName = oneOf("range", "roundrobin", "cooperative-sticky", "RoundRobinAssigner");
const customAssignor: Rule = {
  admits: (value) => {
    const { name, assign } = (value ?? {}) as { readonly name?: unknown; readonly assign?: unknown };
    return nameRule.admits(name) && callback.admits(assign);
  },
  says: "in the form { name, assign }",
};

export const consumerOptionRules: OptionRules<ConsumerOptions<never, never>> = {
  group: nameRule,
  topics: topicsRule,
  partitions: listOf(partition),
  until: oneOf("end"),
  from: anyOfRules(`${startPosition.says}, or an object with these by topic`, startPosition, startPositions),
  key: object,
  value: object,
  onBadRecord: anyOfRules(
    '"stop", "skip", { deadLetterTopic } or a function',
    oneOf("stop", "skip"),
    deadLetters,
    callback,
  ),
  isolation: oneOf("read_committed", "read_uncommitted"),
  protocol: oneOf("classic", "consumer"),
  assignors: listOf(anyOfRules(`${assignorName.says}, or ${customAssignor.says}`, assignorName, customAssignor)),
  instanceId: nameRule,
  sessionTimeoutMs: wholeNumber(1),
  heartbeatIntervalMs: wholeNumber(1),
  rebalanceTimeoutMs: wholeNumber(1),
  handlerTimeoutMs: anyNumber,
  autoCommit: flag,
  commitIntervalMs: anyNumber,
  bufferBytes: atLeast(1),
  fetchBytesMin: wholeNumber(0),
  fetchBytesMax: wholeNumber(1),
  fetchPartitionBytesMax: wholeNumber(1),
  fetchWaitMsMax: wholeNumber(0),
  partitionBytes: wholeNumber(1),
  maxWaitMs: wholeNumber(0),
  rack: text,
  onDeleted: callback,
  onJoined: callback,
  onAssigned: callback,
  onRevoked: callback,
  onLost: callback,
};

/** Without a group nothing is committed, so `autoCommit` would have no meaning. */
const rulesWithoutGroup: typeof consumerOptionRules = {
  ...consumerOptionRules,
  autoCommit: { admits: () => false, says: "no value without a `group`" },
};

/**
 * Returns the options without those that are null, because null stands for the default. Throws KafkaError BAD_OPTION.
 */
export function checkedConsumerOptions<Key, Value>(
  options: ConsumerOptions<Key, Value>,
  logger: Logger,
): ConsumerOptions<Key, Value> {
  const rules = (options?.group ?? null) === null ? rulesWithoutGroup : consumerOptionRules;
  checkOptions("kafka.consumer", options as ConsumerOptions<never, never>, rules, logger);
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== null));
}

export function checkTopics(value: unknown): void {
  checkOption("consumer.subscribe", "topics", value, required(topicsRule));
}

export function checkOffset(caller: string, value: unknown): void {
  checkOption(caller, "offset", value, required(offset));
}

export function checkTime(caller: string, value: unknown): void {
  checkOption(caller, "timestamp", value, required(atLeast(-2)));
}

/** Checks a number of records, such as the size of a batch. */
export function checkCount(caller: string, countName: string, value: unknown): void {
  checkOption(caller, countName, value, required(atLeast(0)));
}
