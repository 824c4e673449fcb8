/** The setting that selects the results of an earlier release where they contradict today's. */
import { StartError } from "@samsa/commands/calling";
import { type Properties, readStringSetting, type SettingDefinition } from "../settings/setting-values.ts";

export interface CompatibilitySettings {
  readonly compatibility?: "0.4" | undefined;
}

export const compatibilitySetting: SettingDefinition = {
  key: "samsa.compatibility",
  description:
    "`0.4` gives SQL, connectors, new tables and new clusters the results of that release where 0.5 has other ones.",
};

/** Throws `StartError` for an unknown release. */
export function readCompatibility(properties: Properties): CompatibilitySettings {
  const { key } = compatibilitySetting;
  const text = readStringSetting(properties, key);
  if (text === undefined || /^0\.[56](\.0)?$/.test(text)) return {};
  if (/^0\.4(\.0)?$/.test(text)) return { compatibility: "0.4" };
  throw new StartError(`Invalid value ${text} for configuration ${key}: expected 0.4, 0.5 or 0.6`);
}
