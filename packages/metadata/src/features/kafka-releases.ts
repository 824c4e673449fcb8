/**
 * The feature levels of each Apache Kafka release, as in `kafka-features.sh version-mapping`, and the dependencies
 * between features.
 */

/** The levels of `metadata.version`, in ascending order. */
const metadataVersions = [
  ...["3.3-IV3", "3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1", "3.6-IV2"],
  ...["3.7-IV0", "3.7-IV1", "3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0", "3.9-IV0"],
  ...["4.0-IV0", "4.0-IV1", "4.0-IV2", "4.0-IV3", "4.1-IV0", "4.1-IV1", "4.2-IV0", "4.2-IV1", "4.3-IV0"],
  ...["4.4-IV0", "4.4-IV1", "4.4-IV2"],
];
const firstLevel = 7;
export const metadataVersionFeatureName = "metadata.version";

/**
 * For each level of a feature, the `metadata.version` from which it is the default; before the first, the feature is
 * off.
 */
const others = [
  { name: "kraft.version", level: 1, from: 21 },
  { name: "transaction.version", level: 2, from: 24 },
  { name: "group.version", level: 1, from: 22 },
  { name: "eligible.leader.replicas.version", level: 1, from: 26 },
  { name: "share.version", level: 1, from: 28 },
  { name: "share.version", level: 2, from: 31 },
  { name: "streams.version", level: 1, from: 29 },
] as const;

export const featureNames: readonly string[] = [metadataVersionFeatureName, ...new Set(others.map(({ name }) => name))];
export const newestKafkaRelease = metadataVersions.at(-1) ?? "";

/**
 * Returns the feature levels of a release (`4.1`, which means its last version) or of a version between two releases
 * (`4.1-IV0`). Returns undefined if the release is unknown.
 */
export function featureLevelsForRelease(release: string): ReadonlyMap<string, number> | undefined {
  const index = metadataVersions.findLastIndex((version) => version === release || version.startsWith(`${release}-IV`));
  if (index < 0) return undefined;
  const metadataLevel = firstLevel + index;
  return new Map([
    [metadataVersionFeatureName, metadataLevel],
    ...others.map(({ name }) => [name, levelAt(name, metadataLevel)] as const),
  ]);
}

function levelAt(feature: string, metadataLevel: number): number {
  return others.findLast(({ name, from }) => name === feature && from <= metadataLevel)?.level ?? 0;
}

export function metadataVersionName(level: number): string | undefined {
  return metadataVersions[level - firstLevel];
}

/** Returns the features that this one depends on, with their lowest levels. */
export function featureDependencies(feature: string, level: number): ReadonlyMap<string, number> {
  return new Map(feature === "eligible.leader.replicas.version" && level > 0 ? [[metadataVersionFeatureName, 23]] : []);
}

export const kafkaReleases: readonly string[] = [
  ...new Set(metadataVersions.map((version) => version.replace(/-IV\d$/, ""))),
];
