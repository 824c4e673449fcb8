/** The effective configuration from the file and the image, for the controller's decisions about topics. */

import { configResourceType } from "@samsa/protocol";
import { BrokerConfig } from "../configuration/broker-config.ts";
import { type DynamicConfigScope, dynamicConfigErrorsByKey } from "../configuration/dynamic-broker-config.ts";
import { waitForAllReplicasKey } from "../configuration/keys/election-keys.ts";
import { hasAutomaticMinInSync } from "../configuration/keys/min-insync-keys.ts";
import { effectiveTopicConfigValue } from "../configuration/topic-config.ts";
import { dynamicPropertiesOfBroker } from "../image/broker-properties.ts";
import type { ConfigurationsImage } from "../image/configurations-image.ts";
import type { TopicImage } from "../image/topics-image.ts";
import type { ControllerState } from "./control-operation.ts";

/** Caches the results of `validKeys` for as long as the image has the layer. */
const valid: Record<DynamicConfigScope, WeakMap<ReadonlyMap<string, string>, ReadonlyMap<string, string>>> = {
  "per-broker": new WeakMap(),
  "cluster-wide": new WeakMap(),
};

/**
 * Removes invalid keys: a log from Apache Kafka may have values of an older release that are now out of bounds. Kafka
 * ignores them too.
 */
function validKeys(layer: ReadonlyMap<string, string>, level: DynamicConfigScope): ReadonlyMap<string, string> {
  const known = valid[level].get(layer);
  if (known !== undefined) return known;
  const wrong = dynamicConfigErrorsByKey(layer, level);
  const keys = wrong.size === 0 ? layer : new Map([...layer].filter(([name]) => !wrong.has(name)));
  valid[level].set(layer, keys);
  return keys;
}

/**
 * The effective configuration of node `nodeId`: its file, overridden by the cluster-wide values, overridden by its own
 * dynamic values. Dynamic values that are invalid in this release are ignored.
 */
export function effectiveNodeConfig(
  configurations: ConfigurationsImage,
  node: { readonly nodeId: number; readonly staticProperties: ReadonlyMap<string, string> },
): BrokerConfig {
  return new BrokerConfig({
    fixed: node.staticProperties,
    clusterWide: validKeys(configurations.properties(configResourceType.broker, ""), "cluster-wide"),
    perBroker: validKeys(dynamicPropertiesOfBroker(configurations, node.nodeId), "per-broker"),
  });
}

/** `min.insync.replicas` of the topic, limited to its replication factor. */
export function minInSyncReplicas(state: ControllerState, topic: TopicImage): number {
  const configured = topicSetting(state, topic.name, "min.insync.replicas");
  const replicationFactor = topic.partitions.get(0)?.replicas.length ?? 1;
  return Math.min(typeof configured === "number" ? configured : 1, replicationFactor);
}

export function isMinInSyncAutomatic(
  { image: { configurations }, config }: ControllerState,
  topic: TopicImage,
): boolean {
  const overrides = configurations.properties(configResourceType.topic, topic.name);
  return hasAutomaticMinInSync(overrides, effectiveNodeConfig(configurations, config));
}

export function isUncleanElectionEnabled(state: ControllerState, topic: TopicImage): boolean {
  return topicSetting(state, topic.name, "unclean.leader.election.enable") === true;
}

/** The topic's own value, else the cluster's. Undefined if neither is set, or is a value that only Apache Kafka accepts. */
export function waitsForAllReplicas(
  { image: { configurations }, config }: ControllerState,
  topic: TopicImage,
): boolean | undefined {
  const value =
    configurations.properties(configResourceType.topic, topic.name).get(waitForAllReplicasKey) ??
    configurations.properties(configResourceType.broker, "").get(waitForAllReplicasKey) ??
    config.staticProperties.get(waitForAllReplicasKey);
  const text = value?.trim().toLowerCase();
  return text === "true" || text === "false" ? text === "true" : undefined;
}

function topicSetting(state: ControllerState, topicName: string, key: string) {
  const { configurations } = state.image;
  const overrides = configurations.properties(configResourceType.topic, topicName);
  return effectiveTopicConfigValue(key, overrides, effectiveNodeConfig(configurations, state.config));
}
