/** Reads a configuration file, applies overrides and validates the result. */
import { readProperties, resolveConfigProviders, withAllowedOAuthUrls } from "@samsa/commands/properties";
import { replaceDeprecatedKeys } from "./renamed-keys.ts";
import { parseOverrides, type ServerProperties, validateServerProperties } from "./server-properties.ts";

/** Rejects with `StartError`. */
export function readServerProperties(file: string, overrides: readonly string[] = []): Promise<ServerProperties> {
  const written = new Map([...replaceDeprecatedKeys(readProperties(file)), ...parseOverrides(overrides)]);
  return resolveServerProperties(withAllowedOAuthUrls(written, process.env.KAFKA_OPTS));
}

/** Resolves the variables of `config.providers` and validates the settings. Rejects with `StartError`. */
export function resolveServerProperties(
  written: ReadonlyMap<string, string>,
  check: (settings: ReadonlyMap<string, string>) => ServerProperties = validateServerProperties,
): Promise<ServerProperties> {
  return resolveConfigProviders(written, (settings, warnings) => {
    const checked = check(settings);
    return { ...checked, warnings: [...warnings, ...checked.warnings] };
  });
}
