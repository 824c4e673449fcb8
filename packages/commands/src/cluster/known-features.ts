/**
 * Commands about features that need no cluster: `version-mapping` and `feature-dependencies`, for both `samsa features`
 * and `samsa storage`.
 */

import {
  featureDependencies,
  featureLevelsForRelease,
  featureNames,
  kafkaReleases,
  metadataVersionName,
  newestKafkaRelease,
} from "@samsa/metadata/releases";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

export function parseFeatureLevel(text: string): [string, number] {
  const [, name, level] = /^([^=]+)=(\d+)$/.exec(text) ?? [];
  if (name === undefined) throw new StartError(`${text}: expected name=level, such as transaction.version=2`);
  return [checkFeatureName(name), Number(level)];
}

/** Only typos of known names are refused, because a newer cluster may have additional features. */
export function checkFeatureName(name: string): string {
  const nearest = featureNames.includes(name) ? undefined : findMostSimilarName(name, featureNames);
  if (nearest !== undefined) throw new StartError(`Unknown feature ${name}; did you mean ${nearest}?`);
  return name;
}

export function featureLevelsOfRelease(release: string): ReadonlyMap<string, number> {
  const levels = featureLevelsForRelease(release);
  if (levels === undefined)
    throw new StartError(`Unknown release ${release}; expected one of: ${kafkaReleases.join(", ")}.`);
  return levels;
}

/** `release`: the newest one by default. */
export function showReleaseFeatureLevels(
  terminal: Terminal,
  release: string = newestKafkaRelease,
  options: OutputOptions = {},
): void {
  const levels = Array.from(featureLevelsOfRelease(release), ([name, level]) => ({ name, level }));
  printResult(terminal, options, levels, () =>
    levels.map(({ name, level }, index) => `${name}=${level}${index === 0 ? ` (${release})` : ""}\n`).join(""),
  );
}

export function showFeatureDependencies(
  terminal: Terminal,
  features: readonly string[],
  options: OutputOptions = {},
): void {
  if (features.length === 0) throw new StartError("Missing feature: --feature NAME=LEVEL.");
  const all = features
    .map(parseFeatureLevel)
    .map(([name, level]) => ({ name, level, needs: [...featureDependencies(name, level)] }));
  printResult(terminal, options, all, () =>
    all
      .map(({ name, level, needs }) => {
        if (needs.length === 0) return `${name}=${level} has no dependencies.\n`;
        const lines = needs.map(([other, least]) => `    ${other}=${least} (${metadataVersionName(least)})\n`);
        return `${name}=${level} requires:\n${lines.join("")}`;
      })
      .join(""),
  );
}
