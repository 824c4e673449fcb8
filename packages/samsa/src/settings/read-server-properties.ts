/** Reads a configuration file, applies overrides and validates the result. */
import { readProperties, resolveConfigProviders, withAllowedOAuthUrls } from "@samsa/commands/properties";
import { withCurrentKeys } from "./renamed-keys.ts";
import { checkedProperties, parseOverrides, type ServerProperties } from "./server-properties.ts";

/** Rejects with `StartError`. */
export function readServerProperties(file: string, overrides: readonly string[] = []): Promise<ServerProperties> {
  const written = new Map([...withCurrentKeys(readProperties(file)), ...parseOverrides(overrides)]);
  return resolveAndValidate(withAllowedOAuthUrls(written, process.env.KAFKA_OPTS));
}

/** Resolves the variables of `config.providers` and validates the settings. Rejects with `StartError`. */
export function resolveAndValidate(
  written: ReadonlyMap<string, string>,
  check: (settings: ReadonlyMap<string, string>) => ServerProperties = checkedProperties,
): Promise<ServerProperties> {
  return resolveConfigProviders(written, (settings, warnings) => {
    const checked = check(settings);
    return { ...checked, warnings: [...warnings, ...checked.warnings] };
  });
}
