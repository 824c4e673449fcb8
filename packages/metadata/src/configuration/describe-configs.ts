/**
 * The rows of DescribeConfigs for topics, brokers, groups and client metrics subscriptions, and of CreateTopics for a
 * new topic: every key with its value, its source and all its synonyms.
 *
 * Invariants: values of PASSWORD keys and of unknown keys are never returned; internal keys are listed only if they are
 * set.
 */

import { BrokerConfig, dynamicOnlyKeys, withNodeIdAndBrokerId } from "./broker-config.ts";
import { isDynamicBrokerKey } from "./dynamic-broker-config.ts";
import { firstBackupKey, lastBackupKey } from "./keys/backup-keys.ts";
import { type ConfigKey, type ConfigScope, configKeysOfScope } from "./keys/config-definition.ts";
import { type ConfigType, type ConfigValue, formatConfigValue } from "./keys/config-value.ts";
import { hasDefaultReplicasKey } from "./keys/default-replicas-key.ts";
import { automaticMinInSyncReplicas, hasAutomaticMinInSync, minInSyncReplicasKey } from "./keys/min-insync-keys.ts";
import { followerReportKeyPrefix } from "./keys/standby-keys.ts";
import { brokerConfigSynonyms, topicConfigSynonyms } from "./synonyms.ts";
import { effectiveTopicConfigValue } from "./topic-config.ts";

/** ConfigSource in DescribeConfigs. */
export const configSource = {
  dynamicTopic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  dynamicLogger: 6,
  clientMetrics: 7,
  group: 8,
} as const;

export type ConfigSource = (typeof configSource)[keyof typeof configSource];

const typeCodes: Readonly<Record<ConfigType, number>> = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
};
const unknownTypeCode = 0;

export interface DescribedSynonym {
  readonly name: string;
  readonly value: string | null;
  readonly source: ConfigSource;
}

/** Field names as in DescribeConfigsResponse. */
export interface DescribedConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: ConfigSource;
  readonly isSensitive: boolean;
  readonly synonyms: readonly DescribedSynonym[];
  readonly configType: number;
}

export const defaultReplicasMark: DescribedConfig = {
  name: hasDefaultReplicasKey,
  value: "true",
  readOnly: true,
  configSource: configSource.default,
  isSensitive: false,
  synonyms: [],
  configType: typeCodes.BOOLEAN,
};

/** A topic's keys, sorted by name. `overrides`: the topic's ConfigRecords. No `wanted` keys means all. */
export function describeTopicConfigs(
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
  wanted: readonly string[] = [],
): DescribedConfig[] {
  const definition = configKeysOfScope("topic");
  const names = new Set([...visibleNames(definition), ...overrides.keys()]);
  const selected = [...names].filter((name) => wanted.length === 0 || wanted.includes(name));
  return selected.sort().map((name) => {
    const key = definition.get(name);
    const value =
      key === undefined ? null : formatConfigValue(key.type, effectiveTopicConfigValue(name, overrides, broker));
    const brokerName = topicConfigSynonyms.get(name)?.[0]?.name;
    const synonymChain = brokerName === undefined ? [] : brokerSynonymChain(brokerName, broker, false);
    const synonyms = overrides.has(name)
      ? [{ name, value, source: configSource.dynamicTopic }, ...synonymChain]
      : synonymChain;
    return described(name, key, value, synonyms, false);
  });
}

/** Gives a topic's rows the automatic `min.insync.replicas`, if all of its partitions require two replicas. */
export function withAutomaticMinInSync<Row extends Pick<DescribedConfig, "name" | "value">>(
  rows: Row[],
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
  partitions: Iterable<Parameters<typeof automaticMinInSyncReplicas>[0]>,
): Row[] {
  if (!hasAutomaticMinInSync(overrides, broker)) return rows;
  for (const partition of partitions) if (automaticMinInSyncReplicas(partition) === 1) return rows;
  return rows.map((row) =>
    row.name === minInSyncReplicasKey ? { ...row, value: "2", configSource: configSource.dynamicDefaultBroker } : row,
  );
}

/**
 * A group's keys, sorted by name. Keys that the group does not set have the broker's value for all groups. `overrides`:
 * the group's ConfigRecords.
 */
export function describeGroupConfigs(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): DescribedConfig[] {
  const brokerKeys = configKeysOfScope("broker");
  return ownKeys("group", overrides, configSource.group, (key) => {
    // The broker has a list of assignors for all groups; its first entry is the default.
    const name = key.name === "streams.assignor.name" ? "group.streams.assignors" : `group.${key.name}`;
    if (brokerKeys.has(name)) return { value: broker.value(name), synonyms: brokerSynonymChain(name, broker, false) };
    const synonyms = [{ name: key.name, value: key.defaultText, source: configSource.default }];
    return { value: key.defaultValue, synonyms };
  });
}

/** The keys of a client metrics subscription, sorted by name. `overrides`: its ConfigRecords. */
export function describeClientMetricsConfigs(overrides: ReadonlyMap<string, string>): DescribedConfig[] {
  return ownKeys("client-metrics", overrides, configSource.clientMetrics, (key) => ({
    value: key.defaultValue,
    synonyms: [],
  }));
}

function ownKeys(
  scope: ConfigScope,
  overrides: ReadonlyMap<string, string>,
  source: ConfigSource,
  inherited: (key: ConfigKey) => { readonly value: ConfigValue; readonly synonyms: readonly DescribedSynonym[] },
): DescribedConfig[] {
  const definition = configKeysOfScope(scope);
  return visibleNames(definition)
    .sort()
    .map((name) => {
      const key = definition.get(name) as ConfigKey;
      const text = overrides.get(name);
      const below = inherited(key);
      const value = formatConfigValue(key.type, text === undefined ? below.value : (key.parse(text).value ?? null));
      const synonyms = text === undefined ? below.synonyms : [{ name, value, source }, ...below.synonyms];
      return described(name, key, value, synonyms, false);
    });
}

/** The keys of one broker, sorted by name. */
export function describeBrokerConfigs(broker: BrokerConfig): DescribedConfig[] {
  const definition = configKeysOfScope("broker");
  const names = new Set([
    ...visibleNames(definition).filter((name) => !dynamicOnlyKeys.has(name)),
    ...broker.texts.keys(),
  ]);
  return [...names].sort().map((name) => describeBrokerKey(name, broker));
}

function describeBrokerKey(name: string, broker: BrokerConfig): DescribedConfig {
  const key = keyBehind(name);
  const exact = configKeysOfScope("broker").get(name);
  const plain = exact === undefined || exact.internal || exact.type === "STRING";
  const value =
    exact !== undefined && !plain
      ? formatConfigValue(exact.type, broker.value(name))
      : (broker.texts.get(name) ?? exact?.defaultText ?? null);
  return described(
    name,
    key,
    value?.trim() ?? null,
    brokerSynonymChain(name, broker, isSensitive(key)),
    !isDynamicBrokerKey(name),
  );
}

/** The cluster-wide broker configuration (the broker resource ""), sorted by name. */
export function describeClusterWideBrokerConfigs(broker: BrokerConfig): DescribedConfig[] {
  const { clusterWide } = broker.layers;
  return [...clusterWide.keys()].sort().map((name) => {
    const key = keyBehind(name);
    const synonymChain = brokerSynonymChain(name, broker, isSensitive(key)).filter(
      ({ source }) => source === configSource.dynamicDefaultBroker,
    );
    return described(name, key, clusterWide.get(name) ?? null, synonymChain, !isDynamicBrokerKey(name));
  });
}

function visibleNames(definition: ReadonlyMap<string, ConfigKey>): string[] {
  return [...definition.values()].filter((key) => !key.internal).map((key) => key.name);
}

/**
 * The key that defines the type of `name`: the key itself, or the one that `listener.name.<listener>.<key>` overrides.
 */
function keyBehind(name: string): ConfigKey | undefined {
  const definition = configKeysOfScope("broker");
  return [name, ...brokerConfigSynonyms(name)].map((each) => definition.get(each)).find((key) => key !== undefined);
}

/** An unknown key may hold a secret. */
function isSensitive(key: ConfigKey | undefined): boolean {
  return key === undefined || key.sensitive;
}

/** Unknown settings are hidden, but `samsa health` reads these. */
const keysOfHealth: ReadonlySet<string> = new Set([firstBackupKey, lastBackupKey]);

function described(
  name: string,
  key: ConfigKey | undefined,
  value: string | null,
  synonyms: readonly DescribedSynonym[],
  readOnly: boolean,
): DescribedConfig {
  const sensitive = isSensitive(key) && !keysOfHealth.has(name) && !name.startsWith(followerReportKeyPrefix);
  return {
    name,
    value: sensitive ? null : value,
    readOnly,
    configSource: synonyms[0]?.source ?? configSource.default,
    isSensitive: sensitive,
    synonyms: sensitive ? synonyms.map((synonym) => ({ ...synonym, value: null })) : synonyms,
    configType: key === undefined ? unknownTypeCode : typeCodes[key.type],
  };
}

/**
 * Every source in which a broker key or one of its synonyms is set, highest precedence first. As in Kafka, the list
 * starts with the key's own name, and is empty if only a synonym in another unit is set.
 */
function brokerSynonymChain(name: string, broker: BrokerConfig, sensitive: boolean): DescribedSynonym[] {
  const names = brokerConfigSynonyms(name);
  const synonymChain: DescribedSynonym[] = [];
  const { fixed, clusterWide, perBroker } = broker.layers;
  const levels = [
    [perBroker, configSource.dynamicBroker],
    [clusterWide, configSource.dynamicDefaultBroker],
    [withNodeIdAndBrokerId(fixed), configSource.staticBroker],
  ] as const;
  for (const [layer, source] of levels) {
    for (const synonym of names) {
      const value = layer.get(synonym);
      if (value !== undefined) synonymChain.push({ name: synonym, value: sensitive ? null : value, source });
    }
  }
  const definition = configKeysOfScope("broker");
  for (const synonym of names) {
    const value = dynamicOnlyKeys.has(synonym) ? null : (definition.get(synonym)?.defaultText ?? null);
    if (value !== null)
      synonymChain.push({ name: synonym, value: sensitive ? null : value, source: configSource.default });
  }
  const start = synonymChain.findIndex((synonym) => synonym.name === name);
  return start < 0 ? [] : synonymChain.slice(start);
}

export interface CreatedTopicConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: ConfigSource;
  readonly isSensitive: boolean;
}

/** A new topic's keys as in CreateTopicsResponse: sorted, with values as they were written at their source. */
export function createdTopicConfigs(
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): CreatedTopicConfig[] {
  const definition = configKeysOfScope("topic");
  return [...new Set([...visibleNames(definition), ...overrides.keys()])].sort().map((name) => {
    const { value, source } = originOf(name, overrides, broker);
    return { name, value, readOnly: false, configSource: source, isSensitive: false };
  });
}

function originOf(
  name: string,
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): { value: string | null; source: ConfigSource } {
  const override = overrides.get(name);
  if (override !== undefined) return { value: override, source: configSource.dynamicTopic };
  const { fixed, clusterWide, perBroker } = broker.layers;
  const layers = [
    [perBroker, configSource.dynamicBroker],
    [clusterWide, configSource.dynamicDefaultBroker],
    [fixed, configSource.staticBroker],
  ] as const;
  for (const [layer, source] of layers) {
    for (const synonym of topicConfigSynonyms.get(name) ?? []) {
      const text = layer.get(synonym.name);
      if (text === undefined) continue;
      return { value: synonym.multiplier === 1 ? text : String(Number(text) * synonym.multiplier), source };
    }
  }
  return { value: configKeysOfScope("topic").get(name)?.defaultText ?? null, source: configSource.default };
}

/**
 * The defaults for topics of a broker, or of one with these settings. They have the topics' keys, so that the same time
 * in hours and in milliseconds is no difference.
 */
export function readTopicConfigDefaults(broker: BrokerConfig | ReadonlyMap<string, string>): Map<string, string> {
  const config = broker instanceof BrokerConfig ? broker : BrokerConfig.ofFile(broker);
  const described = describeTopicConfigs(new Map(), config).filter(({ name }) => topicConfigSynonyms.has(name));
  return new Map(described.map(({ name, value }) => [name, value ?? ""]));
}
