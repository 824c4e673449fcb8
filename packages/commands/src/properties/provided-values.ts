/**
 * `config.providers`: resolves references to values that are stored outside the configuration, such as
 * `ssl.key.password=${env:PASSWORD}`. They are replaced once, when the configuration is read; the values are not
 * searched for further references.
 *
 * Invariant: an error names the reference and never contains its value.
 */
import { messageOf, splitCommaList } from "@samsa/env";
import { StartError } from "../calling/start-error.ts";
import { type ConfigProviderLookup, configProvidersByClassName } from "./provider-classes.ts";

type Settings = ReadonlyMap<string, string>;

const providersKey = "config.providers";
/** `${provider:key}` or `${provider:path:key}`; other text in braces is not replaced. */
const variable = /\$\{(?<provider>[^:}]*):(?<rest>[^}]*)\}/g;

/**
 * Calls `use` with the resolved settings and returns its result. `warnings`: the references without a value. Throws
 * `StartError` if a provider class is not supported, or a file cannot be read.
 */
export async function resolveConfigProviders<Result>(
  written: Settings,
  use: (settings: Settings, warnings: readonly string[]) => Result | Promise<Result>,
): Promise<Result> {
  const lookups = await lookupsOf(written);
  if (lookups.size === 0) return use(written, []);
  const values = new Map<string, string>();
  const warnings: string[] = [];
  const settings = [...written].map(([name, text]): [string, string] => {
    // The settings of the providers themselves are not resolved.
    if (name === providersKey || name.startsWith(`${providersKey}.`)) return [name, text];
    const provided = text.replace(variable, (whole, provider: string, rest: string) => {
      const lookup = lookups.get(provider);
      if (lookup === undefined) return whole;
      const value = lookedUp(lookup, { name, whole, rest });
      if (value === undefined) warnings.push(`${name}: ${whole} cannot be resolved and is used literally`);
      else values.set(whole, value);
      return value ?? whole;
    });
    return [name, provided];
  });
  try {
    return await use(new Map(settings), warnings);
  } catch (error) {
    throw error instanceof StartError ? new StartError(withoutValues(error.message, values)) : error;
  }
}

function lookedUp(
  lookup: ConfigProviderLookup,
  { name, whole, rest }: { readonly name: string; readonly whole: string; readonly rest: string },
): string | undefined {
  const colon = rest.indexOf(":");
  try {
    return lookup(colon < 0 ? "" : rest.slice(0, colon), rest.slice(colon + 1));
  } catch (error) {
    throw new StartError(`${name} has ${whole}: ${messageOf(error)}`);
  }
}

/** Longer values are replaced first, because one value may be part of another. */
function withoutValues(message: string, values: Settings): string {
  return [...values]
    .map(([whole, value]): [string, string] => [whole, value.trim()])
    .filter(([, value]) => value !== "")
    .sort(([, left], [, right]) => right.length - left.length)
    .reduce((text, [whole, value]) => text.replaceAll(value, () => whole), message);
}

async function lookupsOf(settings: Settings): Promise<ReadonlyMap<string, ConfigProviderLookup>> {
  const lookups = new Map<string, ConfigProviderLookup>();
  for (const provider of splitCommaList(settings.get(providersKey))) {
    const prefix = `${providersKey}.${provider}`;
    const name = settings.get(`${prefix}.class`)?.trim();
    const open = name === undefined ? () => () => undefined : configProvidersByClassName.get(name);
    if (open === undefined)
      throw new StartError(
        `${prefix}.class=${name} is not supported: Java plug-in classes cannot be loaded. Expected one of: ${[...configProvidersByClassName.keys()].join(", ")}.`,
      );
    lookups.set(provider, await open((parameter) => settings.get(`${prefix}.param.${parameter}`)));
  }
  return lookups;
}
