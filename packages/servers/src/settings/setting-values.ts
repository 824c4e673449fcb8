/** Reads and validates the values of Samsa's own configuration keys. */
import { StartError } from "@samsa/commands/calling";

export type Properties = ReadonlyMap<string, string>;

/** A configuration key, as docs/reference/settings.md lists it. */
export interface SettingDefinition {
  readonly key: string;
  readonly defaultValue?: string | number | boolean;
  readonly description: string;
}

interface NumberRule {
  readonly defaultValue: number;
  readonly lowest: number;
}

const portMax = 65_535;

/** Returns undefined if the key is not set or empty. */
export function readStringSetting(properties: Properties, key: string): string | undefined {
  return properties.get(key)?.trim() || undefined;
}

/** -1 stands for no port. Throws `StartError` if the port is invalid. */
export function readPortSetting(properties: Properties, key: string, defaultValue: number): number {
  const port = readIntegerSetting(properties, key, { defaultValue, lowest: -1 });
  if (port > portMax)
    throw new StartError(`Invalid value ${port} for configuration ${key}: must be at most ${portMax}`);
  return port;
}

/** Throws `StartError` if the value is not `true` or `false`. By default it is false. */
export function readBooleanSetting(properties: Properties, key: string): boolean {
  const text = properties.get(key)?.trim().toLowerCase() ?? "false";
  if (text !== "true" && text !== "false")
    throw new StartError(`Invalid value ${text} for configuration ${key}: expected true or false`);
  return text === "true";
}

/** Throws `StartError` if the value is not an integer in range. */
export function readIntegerSetting(properties: Properties, key: string, rule: NumberRule | undefined): number {
  const { defaultValue = 0, lowest = 0 } = rule ?? {};
  const text = properties.get(key)?.trim();
  if (text === undefined) return defaultValue;
  const value = Number(text);
  if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(value) || value < lowest)
    throw new StartError(
      `Invalid value ${text} for configuration ${key}: expected a whole number of at least ${lowest}`,
    );
  return value;
}
