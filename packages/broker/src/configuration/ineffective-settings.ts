/**
 * Finds the settings of a node's file, flags and environment that have no effect, each with its remedy.
 *
 * Invariants: a setting whose value applies anyway is not reported. No text contains a secret.
 */
import type { IneffectiveSetting } from "@samsa/client/connections";
import { isBalancerKey, readBalancerValue } from "@samsa/metadata/balancing";
import {
  type BrokerConfig,
  configKeysOfScope,
  dynamicOnlyKeys,
  hasEffectInSamsa,
  isMinInSyncAutoEnabled,
  minInSyncReplicasKey,
  stripListenerPrefix,
  timeUnitSynonyms,
  topicConfigSynonyms,
  waitForAllReplicasKey,
} from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { CheckedSettings, InitialPartitions } from "./node-config.ts";

interface Node {
  readonly nodeId: number;
  readonly config: BrokerConfig;
  readonly image: Pick<MetadataImage, "topics" | "configurations">;
}

/** The prefix of the settings with which each internal topic is created. */
const internalTopics: ReadonlyMap<string, string> = new Map([
  ["offsets.topic.", "__consumer_offsets"],
  ["transaction.state.log.", "__transaction_state"],
  ["share.coordinator.state.topic.", "__share_group_state"],
  ["rlmm.config.remote.log.metadata.topic.", "__remote_log_metadata"],
]);
/** The example files of Apache Kafka's releases have this value, which is not its default in all of them. */
const exampleValues: ReadonlyMap<string, string> = new Map([["num.recovery.threads.per.data.dir", "1"]]);
const deletesRecords = /^log\.(retention\.(ms|bytes)|cleanup\.policy)$/;

export function findIneffectiveSettings(node: Node, checked: CheckedSettings): IneffectiveSetting[] {
  const { keys, unknownKeys, initialTopics = [] } = checked;
  const ignored = keys.filter((key) => isIgnored(key, node.config));
  const others = keys.filter((key) => hasEffectInSamsa(key) || definitionOf(key) === undefined);
  return [
    ...others.flatMap(
      (key) =>
        clusterWideOnly(key, node) ?? readAtCreation(key, node) ?? belowAutomatic(key, node) ?? overridden(key, node),
    ),
    ...initialTopics.flatMap((topic) => existingTopic(topic, node)),
    ...listed(
      ignored,
      "Samsa accepts this setting of Apache Kafka, and ignores it",
      "Remove it, or keep it for Apache Kafka.",
    ),
    ...listed(
      unknownKeys.filter((key) => !isClusterWideOnly(key)),
      "it is not a setting of a broker",
      "Correct its name, or remove it.",
    ),
  ];
}

function listed(keys: readonly string[], reason: string, advice: string): IneffectiveSetting[] {
  return keys.map((key) => ({ key, setting: key, reason, advice, command: null }));
}

function isIgnored(key: string, config: BrokerConfig): boolean {
  if (hasEffectInSamsa(key) || definitionOf(key) === undefined) return false;
  const value = valueIn(key, config.layers.fixed);
  return !isDefault(key, value) && exampleValues.get(key) !== value;
}

const isClusterWideOnly = (key: string): boolean => isBalancerKey(key) || dynamicOnlyKeys.has(key);

/** Formatting copies `samsa.balancer.enable`. The others are never read from a node's settings. */
function clusterWideOnly(key: string, { nodeId, config }: Node): IneffectiveSetting[] | undefined {
  if (!isClusterWideOnly(key)) return undefined;
  const { fixed, clusterWide, perBroker } = config.layers;
  const value = valueIn(key, fixed);
  const applied = isBalancerKey(key)
    ? readBalancerValue(key, clusterWide)
    : (perBroker.get(key) ?? clusterWide.get(key));
  if (normalize(key, applied ?? "") === value) return [];
  const target = isBalancerKey(key) ? "--broker-defaults" : `--broker ${nodeId}`;
  const reason = `only its dynamic value counts, which is ${applied || "not set"}`;
  return [withCommand(key, config, reason, `configs alter ${target} ${assignment(key, value)}`)];
}

function readAtCreation(key: string, { config, image }: Node): IneffectiveSetting[] | undefined {
  const [prefix, name] = [...internalTopics].find(([each]) => key.startsWith(each)) ?? [];
  const topic = name === undefined ? undefined : image.topics.topic(name);
  if (prefix === undefined || topic === undefined) return undefined;
  const value = Number(valueIn(key, config.layers.fixed));
  const reasonFor = (fact: string): string => `it applies only when ${name} is created, which has ${fact}`;
  const ofTopic = (topicKey: string, differs: (actual: number) => boolean): IneffectiveSetting[] => {
    const own = image.configurations.properties(configResourceType.topic, topic.name).get(topicKey);
    const actual = Number(own ?? config.topicDefault(topicKey));
    const command = `configs alter topic ${name} ${topicKey}=${value}`;
    return differs(actual) ? [withCommand(key, config, reasonFor(`${topicKey}=${actual}`), command)] : [];
  };
  // A cluster that has grown has more replicas than the settings of its first nodes ask for.
  switch (key.slice(prefix.length)) {
    case "replication.factor": {
      const actual = Math.min(...Array.from(topic.partitions.values(), ({ replicas }) => replicas.length));
      const command = `reassign --topics=${name} --replication-factor ${value} --internal`;
      return actual < value ? [withCommand(key, config, reasonFor(`a replication factor of ${actual}`), command)] : [];
    }
    case "min.isr":
      return ofTopic("min.insync.replicas", (actual) => actual < value);
    case "segment.bytes":
      return ofTopic("segment.bytes", (actual) => actual !== value);
    case "num.partitions": {
      const { size } = topic.partitions;
      if (size === value) return [];
      const advice = `Set it to ${size}. With another number, the records of that topic would no longer be found.`;
      const reason = reasonFor(size === 1 ? "1 partition" : `${size} partitions`);
      return [{ key, setting: settingOf(key, config), reason, advice, command: null }];
    }
    default:
      return undefined;
  }
}

/** A `min.insync.replicas` in the file turns the automatic minimum off only when the cluster is formatted. */
function belowAutomatic(key: string, { config }: Node): IneffectiveSetting[] | undefined {
  const { fixed, clusterWide } = config.layers;
  if (key !== minInSyncReplicasKey || valueIn(key, fixed) !== "1" || !isMinInSyncAutoEnabled(clusterWide))
    return undefined;
  const reason = "this cluster requires two replicas of a partition that has three";
  return [withCommand(key, config, reason, `configs alter --broker-defaults ${key}=1`)];
}

/** Partitions that were added to the topic later are no mistake. */
function existingTopic({ name, numPartitions }: InitialPartitions, { image }: Node): IneffectiveSetting[] {
  const size = image.topics.topic(name)?.partitions.size ?? numPartitions;
  if (size >= numPartitions) return [];
  return [
    {
      key: name,
      setting: `${name}:${numPartitions}`,
      reason: `the partitions of an initial topic apply only when it is created, and ${name} has ${size}`,
      advice: "Lower the number, or add partitions, which sends keys to other ones:",
      command: `samsa topics alter ${name} --partitions ${numPartitions}`,
    },
  ];
}

function overridden(key: string, { nodeId, config }: Node): IneffectiveSetting[] {
  const { fixed, clusterWide, perBroker } = config.layers;
  const value = valueIn(key, fixed);
  const names = key === "log.dir" ? ["log.dirs", key] : timeUnitSynonyms(key);
  const [inFile = key] = names.filter((name) => fixed.has(name));
  if (inFile !== key) {
    if (valueIn(inFile, fixed) === value || isDefault(key, value)) return [];
    const reason = `${settingOf(inFile, config)} has precedence`;
    return [{ key, setting: settingOf(key, config), reason, advice: "Remove one of them.", command: null }];
  }
  // A controller reads this key of Samsa's own. Other unknown keys belong to plug-ins, which read no dynamic values.
  if (definitionOf(key) === undefined && key !== waitForAllReplicasKey) return [];
  const found: IneffectiveSetting[] = [];
  for (const layer of [perBroker, clusterWide]) {
    const name = names.find((each) => layer.has(each));
    if (name === undefined) continue;
    if (valueIn(name, layer) === value) break;
    const [level, target] =
      layer === perBroker ? ["this broker's", `--broker ${nodeId}`] : ["the cluster-wide", "--broker-defaults"];
    const reason = `${level} dynamic setting ${isSecret(name) ? name : `${name}=${layer.get(name)}`} has precedence`;
    // With eligible leader replicas, the first start copies this key to the cluster, where it cannot be deleted.
    const change =
      key === "min.insync.replicas" && layer === clusterWide ? `${key}=${value}` : `--delete-config ${name}`;
    const remedy = withCommand(key, config, reason, `configs alter ${target} ${change}`);
    const advice = "Remove it, or apply it, which may delete records:";
    found.push(deletesRecords.test(name) ? { ...remedy, advice } : remedy);
  }
  return found;
}

function withCommand(key: string, config: BrokerConfig, reason: string, command: string): IneffectiveSetting {
  return {
    key,
    setting: settingOf(key, config),
    reason,
    advice: "Remove it, or apply it:",
    command: `samsa ${command}`,
  };
}

const definitionOf = (key: string) => configKeysOfScope("broker").get(stripListenerPrefix(key) ?? key);
const isSecret = (key: string): boolean => definitionOf(key)?.sensitive === true;

function isDefault(key: string, value: string): boolean {
  const text = definitionOf(key)?.defaultText;
  return typeof text === "string" && normalize(key, text) === value;
}

function settingOf(key: string, { layers }: BrokerConfig): string {
  return isSecret(key) ? key : `${key}=${layers.fixed.get(key)?.trim()}`;
}

/** A list needs brackets. */
const assignment = (key: string, value: string): string =>
  value.includes(",") ? `'${key}=[${value}]'` : `${key}=${value}`;

const valueIn = (key: string, layer: ReadonlyMap<string, string>): string => normalize(key, layer.get(key) ?? "");

/** Equal values get the same text: times are in milliseconds, and lists have no spaces. */
function normalize(key: string, text: string): string {
  const parsed = definitionOf(key)?.parse(text).value;
  if (parsed === undefined || isSecret(key)) {
    const trimmed = text.trim().replaceAll(/\s*,\s*/g, ",");
    return /^(true|false)$/i.test(trimmed) ? trimmed.toLowerCase() : trimmed;
  }
  const unit = [...topicConfigSynonyms.values()].flat().find(({ name }) => name === key)?.multiplier ?? 1;
  return unit === 1 || Number(parsed) < 0 ? String(parsed) : String(Number(parsed) * unit);
}
