/**
 * A topic's effective configuration, from its overrides and the broker's defaults, as the typed value that the log
 * uses. Also validates changes before the controller records them.
 */
import assert from "node:assert";
import type { LogConfig } from "@samsa/protocol/log-config";
import type { BrokerConfig } from "./broker-config.ts";
import { retentionResumeKey, unfinishedRestoreKey } from "./keys/backup-keys.ts";
import { configKeysOfScope } from "./keys/config-definition.ts";
import type { ConfigValue } from "./keys/config-value.ts";
import { keyIndexKey, keyIndexModes } from "./keys/key-index-key.ts";
import { hasAutomaticMinInSync } from "./keys/min-insync-keys.ts";
import { standbySourceKey } from "./keys/standby-keys.ts";
import { topicConfigSynonyms } from "./synonyms.ts";

/**
 * The effective value of a topic key: the override, else the broker's value, else Kafka's default. An override that an
 * older release accepted but that is invalid now (a `segment.bytes` below a megabyte) is ignored.
 */
export function effectiveTopicConfigValue(
  name: string,
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): ConfigValue {
  const key = configKeysOfScope("topic").get(name);
  assert(key !== undefined, `${name} is not a topic key`);
  const text = overrides.get(name);
  const parsed = text === undefined ? undefined : key.parse(text);
  return parsed === undefined || parsed.error !== undefined
    ? (broker.topicDefault(name) ?? key.defaultValue)
    : parsed.value;
}

/** The value of `local.retention.*` that stands for that of `retention.*`. */
const asTotal = -2;
const quietCompactionMs = 7 * 24 * 60 * 60 * 1000;

/** `overrides`: the topic's ConfigRecords. */
export function buildTopicLogConfig(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): LogConfig {
  const effective = (name: string) => effectiveTopicConfigValue(name, overrides, broker);
  const number = (name: string) => asNumber(name, effective(name));
  const unlimited = (name: string) => {
    const value = number(name);
    return value < 0 || value > Number.MAX_SAFE_INTEGER ? Number.POSITIVE_INFINITY : value;
  };
  const isSet = (name: string): boolean =>
    overrides.has(name) || (topicConfigSynonyms.get(name) ?? []).some((synonym) => broker.isSet(synonym.name));
  const localLimit = (name: string, total: string) => unlimited(number(name) === asTotal ? total : name);
  const localRetentionBytes = localLimit("local.retention.bytes", "retention.bytes");
  const localRetentionMs = localLimit("local.retention.ms", "retention.ms");
  const copyLag = (name: string, localRetention: number) => (number(name) < 0 ? localRetention : number(name));
  const cleanupPolicy = effective("cleanup.policy");
  assert(cleanupPolicy !== null && typeof cleanupPolicy === "object");
  const isStandby = effective(standbySourceKey) !== "";
  const isBeingRestored = isStandby || effective(unfinishedRestoreKey) !== "";
  // Without a cleanup policy nothing is deleted by time or size, and nothing is compacted.
  return {
    segmentBytes: asNumber("segment.bytes", effective("internal.segment.bytes") ?? effective("segment.bytes")),
    segmentMs: unlimited("segment.ms"),
    segmentJitterMs: unlimited("segment.jitter.ms"),
    segmentIndexBytes: number("segment.index.bytes"),
    indexIntervalBytes: number("index.interval.bytes"),
    maxMessageBytes: number("max.message.bytes"),
    maxDecompressedMessageBytes: number("max.decompressed.message.bytes"),
    retentionBytes: isStandby ? Number.POSITIVE_INFINITY : unlimited("retention.bytes"),
    retentionMs: unlimited("retention.ms"),
    ...(!isSet("retention.ms") && { agesFromArrival: true }),
    retentionResumeMs: isBeingRestored ? Number.POSITIVE_INFINITY : number(retentionResumeKey),
    isBeingRestored,
    isStandby,
    remoteStorageEnable: effective("remote.storage.enable") === true,
    remoteLogCopyDisable: effective("remote.log.copy.disable") === true,
    remoteCopyLagMs: copyLag("remote.copy.lag.ms", localRetentionMs),
    remoteCopyLagBytes: copyLag("remote.copy.lag.bytes", localRetentionBytes),
    localRetentionBytes,
    localRetentionMs,
    // The backup may be deleted after the restore, and any replica may be elected after a power failure.
    flushMessages: isBeingRestored && !isStandby ? 1 : unlimited("flush.messages"),
    flushMs: unlimited("flush.ms"),
    fileDeleteDelayMs: unlimited("file.delete.delay.ms"),
    cleanupCompact: cleanupPolicy.includes("compact"),
    cleanupDelete: cleanupPolicy.includes("delete"),
    compressionType: asChoice("compression.type", effective("compression.type"), compressionTypes),
    compressionLevels: {
      gzip: number("compression.gzip.level"),
      lz4: number("compression.lz4.level"),
      zstd: number("compression.zstd.level"),
    },
    messageTimestampType: asChoice("message.timestamp.type", effective("message.timestamp.type"), timestampTypes),
    messageTimestampBeforeMaxMs: unlimited("message.timestamp.before.max.ms"),
    messageTimestampAfterMaxMs: unlimited("message.timestamp.after.max.ms"),
    preallocate: effective("preallocate") === true,
    minCleanableDirtyRatio: number("min.cleanable.dirty.ratio"),
    minCompactionLagMs: unlimited("min.compaction.lag.ms"),
    maxCompactionLagMs: unlimited("max.compaction.lag.ms"),
    ...(!isSet("max.compaction.lag.ms") && !isSet("min.cleanable.dirty.ratio") && { quietCompactionMs }),
    deleteRetentionMs: unlimited("delete.retention.ms"),
    minInSyncReplicas: number("min.insync.replicas"),
    ...(hasAutomaticMinInSync(overrides, broker) && { isMinInSyncAutomatic: true }),
    scrubEnable: effective("samsa.scrub.enable") === true,
    keyIndex: asChoice(keyIndexKey, effective(keyIndexKey), keyIndexModes),
  };
}

const compressionTypes = ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"] as const;
const timestampTypes = ["CreateTime", "LogAppendTime"] as const;

function asNumber(name: string, value: ConfigValue): number {
  if (typeof value === "number") return value;
  assert(typeof value === "bigint", `${name} is not a number`);
  return Number(value);
}

function asChoice<T extends string>(name: string, value: ConfigValue, choices: readonly T[]): T {
  const choice = choices.find((each) => each === value);
  assert(choice !== undefined, `${name} is not one of its choices`);
  return choice;
}

/**
 * Validates all overrides of a topic for CreateTopics and IncrementalAlterConfigs. Returns the error message (for
 * INVALID_CONFIG), or undefined if they are valid. `existing`: the overrides before the change, empty for a new topic.
 */
export function topicConfigsError(
  overrides: ReadonlyMap<string, string>,
  existing: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): string | undefined {
  const definition = configKeysOfScope("topic");
  for (const name of overrides.keys()) if (!definition.has(name)) return `Unknown topic config name: ${name}`;
  for (const [name, text] of overrides) {
    const error = definition.get(name)?.parse(text).error;
    if (error !== undefined) return error;
  }
  return (
    compactionLagError(overrides, broker) ??
    tableNameError(overrides.get("samsa.table.name")) ??
    remoteStorageError(overrides, existing, broker)
  );
}

/** The name is also that of a folder, so it follows the rules for topics. */
function tableNameError(name = ""): string | undefined {
  if (name === "" || (/^[\w.-]{1,249}$/.test(name) && !/^\.\.?$/.test(name))) return undefined;
  return `Invalid value ${name} for configuration samsa.table.name: must consist of ASCII letters, digits, '.', '_' and '-'`;
}

function compactionLagError(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): string | undefined {
  const lowest = effectiveTopicConfigValue("min.compaction.lag.ms", overrides, broker) ?? 0;
  const highest = effectiveTopicConfigValue("max.compaction.lag.ms", overrides, broker) ?? 0;
  return lowest > highest
    ? `conflict topic config setting min.compaction.lag.ms (${lowest}) > max.compaction.lag.ms (${highest})`
    : undefined;
}

const isTrue = (text: string | undefined) => text?.trim().toLowerCase() === "true";

/** Kafka's rules for tiered topics, with its messages. */
function remoteStorageError(
  overrides: ReadonlyMap<string, string>,
  existing: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): string | undefined {
  if (!isRemoteStorageEnabled(overrides))
    return isRemoteStorageEnabled(existing) ? switchOffError(overrides, broker) : undefined;
  if (!broker.boolean("remote.log.storage.system.enable"))
    return "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage. Start all nodes, also the controllers, with samsa start --remote-storage LOCATION (remote.log.storage.system.enable).";
  const cleanupPolicy = effectiveTopicConfigValue("cleanup.policy", overrides, broker);
  if (Array.isArray(cleanupPolicy) && cleanupPolicy.includes("compact"))
    return "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.";
  return (
    localRetentionError("local.retention.bytes", "retention.bytes", overrides, broker) ??
    localRetentionError("local.retention.ms", "retention.ms", overrides, broker) ??
    copyLagError("bytes", overrides, broker) ??
    copyLagError("ms", overrides, broker)
  );
}

function switchOffError(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): string | undefined {
  if (!broker.boolean("remote.log.storage.system.enable"))
    return "Tiered storage can only be switched off while the brokers have it (remote.log.storage.system.enable), because the topic's remote data would remain.";
  return isTrue(overrides.get("remote.log.delete.on.disable"))
    ? undefined
    : "It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.";
}

function localRetentionError(
  name: string,
  total: string,
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): string | undefined {
  const local = asNumber(name, effectiveTopicConfigValue(name, overrides, broker));
  const limit = asNumber(total, effectiveTopicConfigValue(total, overrides, broker));
  if (limit < 0 || local === asTotal) return undefined;
  const invalid = (reason: string) => `Invalid value ${local} for configuration ${name}: ${reason}`;
  if (local < 0) return invalid(`Value must not be -1 as ${total} value is set as ${limit}.`);
  return local > limit ? invalid(`Value must not be more than property: ${total} value.`) : undefined;
}

/** A segment that is copied later than it is deleted would stay longer than configured. */
function copyLagError(
  unit: "bytes" | "ms",
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): string | undefined {
  const number = (name: string): number => asNumber(name, effectiveTopicConfigValue(name, overrides, broker));
  const name = `remote.copy.lag.${unit}`;
  const lag = number(name);
  const local = number(`local.retention.${unit}`);
  const limit = local === asTotal ? number(`retention.${unit}`) : local;
  if (lag <= 0 || limit < 0 || lag <= limit) return undefined;
  const reason = `Value must not exceed local.retention.${unit} (effective value: ${limit})`;
  return `Invalid value ${lag} for configuration ${name}: ${reason}`;
}

/** Whether remote storage is enabled for the topic. */
export function isRemoteStorageEnabled(overrides: ReadonlyMap<string, string>): boolean {
  return isTrue(overrides.get("remote.storage.enable"));
}
