/** The setting that selects the results of an earlier release where they contradict today's. */
import { StartError } from "@samsa/commands/calling";
import { compatibilityKey, healthCompatibilityKey, parseRelease, type Release, releases } from "@samsa/env";
import { type Properties, readStringSetting, type SettingDefinition } from "../settings/setting-values.ts";

export interface CompatibilitySettings {
  readonly compatibility?: "0.4" | undefined;
}

export const compatibilitySetting: SettingDefinition = {
  key: compatibilityKey,
  description:
    "A release such as `0.7`. It is the default of `samsa.health.compatibility`. Up to `0.9`, new views run in stages, and the topics of new SQL tables are not compacted. Up to `0.8`, the topics of windowed SQL tables keep all windows. Up to `0.7`, automatically created topics do not get the controller's defaults, and inferred SQL sources write field names in upper case. `0.4` also gives SQL, connectors, new tables and new clusters the results of that release where 0.5 has other ones.",
};

export const healthCompatibilitySetting: SettingDefinition = {
  key: healthCompatibilityKey,
  description:
    "A release such as `0.7`. Findings of later releases do not fail `samsa health`. The current release turns all findings on, although `samsa.compatibility` names an earlier one.",
};

/** Throws `StartError` for an unknown release. */
export function readCompatibility(properties: Properties): CompatibilitySettings {
  return readRelease(properties) === "0.4" ? { compatibility: "0.4" } : {};
}

/** Returns undefined without the setting. Throws `StartError` for an unknown release. */
export function readRelease(properties: Properties, key: string = compatibilityKey): Release | undefined {
  const text = readStringSetting(properties, key);
  if (text === undefined) return undefined;
  const release = parseRelease(text);
  if (release === undefined)
    throw new StartError(`Invalid value ${text} for configuration ${key}: expected one of ${releases.join(", ")}`);
  return release;
}
