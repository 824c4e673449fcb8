/** The supported features with their levels, and the default levels of a new cluster (Kafka 4.3). */

import type { FeatureRange } from "../image/cluster-image.ts";
import { metadataVersionFeature } from "../image/features-image.ts";

/** The feature that raft stores itself, in control records. */
export const kraftVersionFeature = "kraft.version";
export const elrFeature = "eligible.leader.replicas.version";

/** The supported levels of metadata.version: 4.3-IV0 to 4.4-IV2. A new cluster starts with the lowest. */
export const lowestMetadataVersion = 30;
const highestMetadataVersion = 33;
/** From 4.4-IV1 on, the host of an ACL can be an address range (KIP-1276). */
export const cidrAclMetadataLevel = 32;
/** From 4.4-IV2 on, there is a record for unregistered controllers. */
export const unregisterControllerMetadataLevel = 33;

/** The features that brokers and controllers register as supported. */
export const supportedFeatures: readonly FeatureRange[] = [
  range("group.version", 0, 1),
  range(kraftVersionFeature, 0, 1),
  range(metadataVersionFeature, 7, highestMetadataVersion),
  range("share.version", 0, 2),
  range("streams.version", 0, 1),
  range("transaction.version", 0, 2),
  range(elrFeature, 0, 1),
];

/**
 * This software cannot write records at the log's finalized levels; nothing was written. The message is meant for the
 * node's operator.
 */
export class UnsupportedFeatureLevelError extends Error {
  override readonly name = "UnsupportedFeatureLevelError";
}

type FeatureLevels = Pick<ReadonlyMap<string, number>, "get"> & Iterable<readonly [feature: string, level: number]>;

/**
 * Returns why this software cannot write records at these levels, or undefined if it can. Kafka supports every
 * metadata.version from 7 on, Samsa only those of the newest releases.
 */
export function featureLevelsError(levels: FeatureLevels): string | undefined {
  for (const [name, level] of levels) {
    const range = supportedFeatures.find((feature) => feature.name === name);
    if (range === undefined) return `unknown feature ${name} at level ${level}, which newer software has finalized`;
    const { minSupportedVersion: lowest, maxSupportedVersion: highest } = range;
    if (level < lowest || level > highest)
      return `${name} is at level ${level}, but only ${lowest} to ${highest} are supported`;
  }
  const metadataVersion = levels.get(metadataVersionFeature) ?? lowestMetadataVersion;
  return metadataVersion >= lowestMetadataVersion ? undefined : oldKafkaReason(metadataVersion);
}

/** Names the ways in for a cluster whose metadata.version is too low. */
export function oldKafkaReason(metadataVersion: number): string {
  return (
    `metadata.version is at level ${metadataVersion}, but ${lowestMetadataVersion} (Kafka 4.3) is the lowest that Samsa can write. ` +
    "To move from an older Kafka, keep it running, start a new cluster, and copy it with samsa standby follow, or single topics with a mirror. " +
    "Or upgrade Apache Kafka first (kafka-features.sh upgrade --release-version 4.3)"
  );
}

/** The levels of a freshly formatted cluster, in the order in which Kafka's storage tool writes them. */
export const initialFeatureLevels: readonly (readonly [feature: string, level: number])[] = [
  [metadataVersionFeature, lowestMetadataVersion],
  [elrFeature, 1],
  ["group.version", 1],
  ["share.version", 1],
  ["streams.version", 1],
  ["transaction.version", 2],
];

/** Whether a downgrade of metadata.version is lossless: no level in between has added records. */
export function isDowngradeLossless(current: number, level: number): boolean {
  return level >= lowestMetadataVersion && current < cidrAclMetadataLevel;
}

function range(name: string, minSupportedVersion: number, maxSupportedVersion: number): FeatureRange {
  return { name, minSupportedVersion, maxSupportedVersion };
}
