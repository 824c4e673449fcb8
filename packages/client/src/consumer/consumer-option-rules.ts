/** The rules for the options of a consumer. */
import {
  anyOfRule,
  booleanRule,
  checkOption,
  checkOptions,
  findClosestName,
  functionRule,
  listRule,
  minimumRule,
  type OptionRules,
  type OptionValidationRule,
  objectRule,
  oneOfRule,
  requiredRule,
  stringRule,
  wholeNumberRule,
} from "../check-options.ts";
import type { TopicPartition } from "../offsets/topic-partition.ts";
import type { ConsumerOptions } from "./consumer-options.ts";

const anyNumber = minimumRule(0);
const offset = wholeNumberRule(0, Number.MAX_SAFE_INTEGER);
export const nonEmptyNameRule: OptionValidationRule = {
  admits: (value) => typeof value === "string" && value !== "",
  expected: "a non-empty string",
};
const pattern: OptionValidationRule = {
  admits: (value) => objectRule.admits(value) && "source" in (value as object),
  expected: "a RegExp",
};
export const topicsRule: OptionValidationRule = anyOfRule(
  "a topic name, a list of names, or a RegExp",
  nonEmptyNameRule,
  listRule(nonEmptyNameRule),
  pattern,
);
const partition: OptionValidationRule = {
  admits: (value) => {
    if (!objectRule.admits(value)) return false;
    const caller = value as Partial<TopicPartition & { readonly offset: number }>;
    // A record or a result may be passed with all its fields, so only a misspelt offset is refused.
    const isOffset =
      caller.offset === undefined
        ? !Object.keys(caller).some((name) => name !== "offset" && findClosestName(name, ["offset"]))
        : offset.admits(caller.offset);
    return nonEmptyNameRule.admits(caller.topic) && wholeNumberRule(0).admits(caller.partition) && isOffset;
  },
  expected: "in the form { topic, partition } or { topic, partition, offset }",
};
const deadLetters: OptionValidationRule = {
  admits: (value) =>
    objectRule.admits(value) &&
    nonEmptyNameRule.admits((value as { readonly deadLetterTopic?: unknown }).deadLetterTopic),
  expected: "in the form { deadLetterTopic }",
};

// Java's numbers for the first and the last record work too.
const startPosition = anyOfRule(
  '"earliest", "latest", "none", or a time in milliseconds',
  oneOfRule("earliest", "latest", "none"),
  minimumRule(-2),
);
const startPositions: OptionValidationRule = {
  // A Date or a Map has no values of its own, and must not pass for an object without topics.
  admits: (value) =>
    Object.prototype.toString.call(value) === "[object Object]" &&
    Object.values(value as object).every(startPosition.admits),
  expected: "an object with start positions",
};
const assignorName = oneOfRule("range", "roundrobin", "cooperative-sticky", "RoundRobinAssigner");
const customAssignor: OptionValidationRule = {
  admits: (value) => {
    const { name, assign } = (value ?? {}) as { readonly name?: unknown; readonly assign?: unknown };
    return nonEmptyNameRule.admits(name) && functionRule.admits(assign);
  },
  expected: "in the form { name, assign }",
};

export const consumerOptionRules: OptionRules<ConsumerOptions<never, never>> = {
  group: nonEmptyNameRule,
  topics: topicsRule,
  partitions: listRule(partition),
  until: oneOfRule("end"),
  from: anyOfRule(`${startPosition.expected}, or an object with these by topic`, startPosition, startPositions),
  key: objectRule,
  value: objectRule,
  onBadRecord: anyOfRule(
    '"stop", "skip", { deadLetterTopic } or a function',
    oneOfRule("stop", "skip"),
    deadLetters,
    functionRule,
  ),
  isolation: oneOfRule("read_committed", "read_uncommitted"),
  protocol: oneOfRule("classic", "consumer"),
  assignors: listRule(
    anyOfRule(`${assignorName.expected}, or ${customAssignor.expected}`, assignorName, customAssignor),
  ),
  instanceId: nonEmptyNameRule,
  sessionTimeoutMs: wholeNumberRule(1),
  heartbeatIntervalMs: wholeNumberRule(1),
  rebalanceTimeoutMs: wholeNumberRule(1),
  handlerTimeoutMs: anyNumber,
  autoCommit: booleanRule,
  commitIntervalMs: anyNumber,
  bufferBytes: minimumRule(1),
  fetchBytesMin: wholeNumberRule(0),
  fetchBytesMax: wholeNumberRule(1),
  fetchPartitionBytesMax: wholeNumberRule(1),
  fetchWaitMsMax: wholeNumberRule(0),
  rack: stringRule,
  onDeleted: functionRule,
  onJoined: functionRule,
  onAssigned: functionRule,
  onRevoked: functionRule,
  onLost: functionRule,
};

/** Without a group nothing is committed, so `autoCommit` would have no meaning. */
const rulesWithoutGroup: typeof consumerOptionRules = {
  ...consumerOptionRules,
  autoCommit: { admits: () => false, expected: "no value without a `group`" },
};

/**
 * Returns the options without those that are null, because null stands for the default. Throws KafkaError BAD_OPTION.
 */
export function validateConsumerOptions<Key, Value>(options: ConsumerOptions<Key, Value>): ConsumerOptions<Key, Value> {
  const rules = (options?.group ?? null) === null ? rulesWithoutGroup : consumerOptionRules;
  checkOptions("kafka.consumer", options as ConsumerOptions<never, never>, rules);
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== null));
}

export function checkTopics(value: unknown): void {
  checkOption("consumer.subscribe", "topics", value, requiredRule(topicsRule));
}

export function checkOffset(caller: string, value: unknown): void {
  checkOption(caller, "offset", value, requiredRule(offset));
}

export function checkTimestampArgument(caller: string, value: unknown): void {
  checkOption(caller, "timestamp", value, requiredRule(minimumRule(-2)));
}

/** Checks a number of records, such as the size of a batch. */
export function checkRecordCount(caller: string, countName: string, value: unknown): void {
  checkOption(caller, countName, value, requiredRule(minimumRule(0)));
}
