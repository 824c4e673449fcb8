/** The settings that every connector has, with Kafka Connect's names and defaults. */
import type { SettingDefinitions } from "../connector/index.ts";
import { regexSyntaxError } from "../transforms/patterns.ts";

export const commonConnectorSettings = {
  name: { type: "string", importance: "high", group: "Common", doc: "The name of the connector." },
  "connector.class": {
    type: "string",
    importance: "high",
    group: "Common",
    doc: "The connector's name, or the Java class that it replaces.",
  },
  "tasks.max": {
    type: "int",
    default: 1,
    min: 1,
    max: 1000,
    importance: "high",
    group: "Common",
    doc: "The maximum number of tasks.",
  },
  "tasks.max.enforce": { type: "boolean", default: true, importance: "low", group: "Common", doc: "Changes nothing." },
  "key.converter": { type: "string", optional: true, importance: "low", group: "Common", doc: "The format of keys." },
  "value.converter": {
    type: "string",
    optional: true,
    importance: "low",
    group: "Common",
    doc: "The format of values.",
  },
  "header.converter": {
    type: "string",
    optional: true,
    importance: "low",
    group: "Common",
    doc: "The format of headers.",
  },
  "config.action.reload": {
    type: "string",
    default: "restart",
    values: ["restart", "none"],
    importance: "low",
    group: "Common",
    doc: "Has no effect: secrets are read when a connector starts.",
  },
  transforms: {
    type: "list",
    default: [],
    importance: "low",
    group: "Transforms",
    doc: "Names of the transforms, in their order.",
  },
  predicates: { type: "list", default: [], importance: "low", group: "Predicates", doc: "Names of the predicates." },
  "errors.retry.timeout": {
    type: "long",
    default: 0,
    importance: "medium",
    group: "Error Handling",
    doc: "Has no effect: after an outage, tasks are restarted for as long as it lasts.",
  },
  "errors.retry.delay.max.ms": {
    type: "long",
    default: 60_000,
    importance: "medium",
    group: "Error Handling",
    doc: "Changes nothing.",
  },
  "errors.tolerance": {
    type: "string",
    default: "none",
    values: ["none", "all"],
    importance: "medium",
    group: "Error Handling",
    doc: "none: the task stops at a record that cannot be processed; all: it skips the record.",
  },
  "errors.log.enable": {
    type: "boolean",
    default: false,
    importance: "medium",
    group: "Error Handling",
    doc: "Whether each skipped record is logged.",
  },
  "errors.log.include.messages": {
    type: "boolean",
    default: false,
    importance: "medium",
    group: "Error Handling",
    doc: "Whether the log line includes the topic, partition and offset.",
  },
  "errors.deadletterqueue.topic.name": {
    type: "string",
    default: "",
    importance: "medium",
    group: "Error Handling",
    doc: "The dead letter queue topic for skipped records, also for sources.",
  },
  "errors.deadletterqueue.topic.replication.factor": {
    type: "int",
    default: -1,
    importance: "medium",
    group: "Error Handling",
    doc: "The replication factor of the dead letter queue topic if it is created; -1: the default.",
  },
  "errors.deadletterqueue.context.headers.enable": {
    type: "boolean",
    default: true,
    importance: "medium",
    group: "Error Handling",
    doc: "Whether skipped records get headers with the reason.",
  },
} as const satisfies SettingDefinitions;

export const commonSourceSettings = {
  "topic.creation.default.partitions": {
    type: "int",
    default: -1,
    importance: "low",
    group: "Topic Creation",
    doc: "The partitions of topics that the connector creates; -1: the broker's default.",
  },
  "topic.creation.default.replication.factor": {
    type: "int",
    default: -1,
    importance: "low",
    group: "Topic Creation",
    doc: "The replication factor of topics that the connector creates; -1: the broker's default.",
  },
  "topic.creation.groups": {
    type: "list",
    default: [],
    importance: "low",
    group: "Topic Creation",
    doc: "Groups of topics with their own settings, such as topic.creation.GROUP.include and topic.creation.GROUP.partitions.",
  },
  "types.header": {
    type: "boolean",
    optional: true,
    importance: "low",
    group: "Common",
    doc: "Whether records get the header samsa.types if their format loses types. By default true, except with a Java class as connector.class.",
  },
  "exactly.once.support": {
    type: "string",
    default: "requested",
    values: ["requested", "required"],
    importance: "medium",
    group: "Exactly Once Support",
    doc: "Has no effect: records are always committed together with their offset.",
  },
  "transaction.boundary": {
    type: "string",
    default: "poll",
    values: ["poll", "interval"],
    importance: "medium",
    group: "Exactly Once Support",
    doc: "With poll, each transaction has all batches that the connector has yielded since the last one. With interval, commits are transaction.boundary.interval.ms apart, which saves CPU.",
  },
  "transaction.boundary.interval.ms": {
    type: "int",
    default: 250,
    min: 0,
    max: 5000,
    importance: "low",
    group: "Exactly Once Support",
    doc: "The least time between two commits with transaction.boundary=interval. A fresh read or a full queue ends it.",
  },
} as const satisfies SettingDefinitions;

export const commonSinkSettings = {
  topics: { type: "list", default: [], importance: "high", group: "Common", doc: "The topics to read." },
  "topics.regex": {
    type: "string",
    default: "",
    importance: "high",
    group: "Common",
    doc: "Instead of topics: an expression that matches their whole names, in the syntax of RE2. It leaves out the topics of Samsa's own services, such as connect-configs.",
    check: regexSyntaxError,
  },
} as const satisfies SettingDefinitions;

/** Settings of the clients that connectors may override. All others are refused, so that nobody relies on them. */
export const clientOverrideSettings = {
  "consumer.override.group.id": {
    type: "string",
    optional: true,
    importance: "low",
    doc: "The group of a sink; by default connect-NAME.",
  },
  "consumer.override.auto.offset.reset": {
    type: "string",
    default: "earliest",
    values: ["earliest", "latest", "none"],
    importance: "low",
    doc: "Where a sink starts without a committed offset.",
  },
  "consumer.override.max.poll.records": {
    type: "int",
    default: 2000,
    min: 1,
    max: 100_000,
    importance: "low",
    doc: "The maximum number of records in a batch of a sink.",
  },
  "consumer.override.isolation.level": {
    type: "string",
    default: "read_committed",
    values: ["read_committed", "read_uncommitted"],
    importance: "low",
    doc: "Whether a sink also reads records of open and aborted transactions.",
  },
  "producer.override.compression.type": {
    type: "string",
    default: "none",
    values: ["none", "gzip", "snappy", "lz4", "zstd"],
    importance: "low",
    doc: "The compression of a source's batches.",
  },
  // Higher than Kafka's default, so that the topic's max.message.bytes alone decides.
  "producer.override.max.request.size": {
    type: "int",
    default: 64 * 1024 * 1024,
    min: 1,
    importance: "low",
    doc: "The maximum size of a source's requests, in bytes.",
  },
} as const satisfies SettingDefinitions;
