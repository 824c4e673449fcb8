/**
 * A topic with `samsa.key.index=strict` has each key in one known partition, so a read by key needs no other partition.
 * That only holds if every broker has refused misplaced records since the topic was created.
 *
 * Brokers declare that as a feature of their registration, which nobody finalizes. Once a broker without the feature
 * may have led a partition, strict topics become `on`: their reads then ask all partitions, and stay right.
 */
import { configResourceType } from "@samsa/protocol";
import { keyIndexKey } from "../configuration/keys/key-index-key.ts";
import type { BrokerRegistration, ClusterImage, FeatureRange } from "../image/cluster-image.ts";
import { type ConfigurationsImage, configRecord } from "../image/configurations-image.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

export const strictKeysFeature: FeatureRange = {
  name: "samsa.strict.keys",
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
};

function enforcesStrictKeys({ features }: BrokerRegistration): boolean {
  return features.some(({ name }) => name === strictKeysFeature.name);
}

export function allEnforceStrictKeys({ brokers }: ClusterImage): boolean {
  for (const broker of brokers.values()) if (!enforcesStrictKeys(broker)) return false;
  return true;
}

/** `overrides`: the topic's own settings. */
export function hasStrictKeys(overrides: ReadonlyMap<string, string>): boolean {
  return overrides.get(keyIndexKey)?.trim() === "strict";
}

/** For a new registration. The others count too, because a controller of Apache Kafka may have registered them. */
export function endStrictKeysRecords(
  { cluster, configurations }: { readonly cluster: ClusterImage; readonly configurations: ConfigurationsImage },
  registration: BrokerRegistration,
): MetadataRecord[] {
  if (enforcesStrictKeys(registration) && allEnforceStrictKeys(cluster)) return [];
  return [...configurations.resources()]
    .filter(({ resourceType, properties }) => resourceType === configResourceType.topic && hasStrictKeys(properties))
    .map(({ resourceType, resourceName }) => configRecord(resourceType, resourceName, keyIndexKey, "on"));
}
