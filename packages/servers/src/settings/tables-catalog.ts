/** The settings of another catalog that has the tables, if `--tables` is the address of one. */
import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { type CatalogSettings, catalogLoginEnvVariable, catalogSettingNames } from "@samsa/lake/catalog-settings";
import type { SettingDefinition } from "./setting-values.ts";

const defaults = { namespace: "kafka", scope: "catalog" };

export const tablesCatalogKeys: readonly SettingDefinition[] = [
  { key: catalogSettingNames.warehouse, description: "The warehouse in another catalog." },
  {
    key: catalogSettingNames.namespace,
    defaultValue: defaults.namespace,
    description: "The namespace of the tables in that catalog; dots separate its levels.",
  },
  {
    key: catalogSettingNames.loginFile,
    description: `A file with the login for that catalog, instead of \`${catalogLoginEnvVariable}\`. It may change at any time.`,
  },
  {
    key: catalogSettingNames.tokenUrl,
    description: "The URL that issues tokens for `CLIENT_ID:CLIENT_SECRET`; by default the catalog's own.",
  },
  { key: catalogSettingNames.scope, defaultValue: defaults.scope, description: "The scope of these tokens." },
];

/** Returns undefined if `location` is a folder or a bucket. Throws `StartError`. */
export function parseTablesCatalogSettings(
  location: string,
  settings: ReadonlyMap<string, string>,
): CatalogSettings | undefined {
  const text = (key: string) => settings.get(key)?.trim() || undefined;
  if (!/^https?:/i.test(location)) {
    const unused = tablesCatalogKeys.find(({ key }) => text(key) !== undefined)?.key;
    if (unused === undefined) return undefined;
    throw new StartError(`${unused} requires --tables https://…, the URL of a catalog, but --tables is ${location}.`);
  }
  const url = addressIn(catalogSettingNames.url, location);
  if (url.search !== "")
    throw new StartError(
      `${catalogSettingNames.url}=${location} must not have a query string: set the warehouse with ${catalogSettingNames.warehouse}.`,
    );
  const tokenUrl = text(catalogSettingNames.tokenUrl);
  const namespace = text(catalogSettingNames.namespace) ?? defaults.namespace;
  if (namespace.split(".").includes(""))
    throw new StartError(`${catalogSettingNames.namespace}=${namespace}: a level of the namespace is empty.`);
  const loginFile = text(catalogSettingNames.loginFile);
  return {
    url: url.href,
    warehouse: text(catalogSettingNames.warehouse),
    namespace,
    loginFile: loginFile && resolve(loginFile),
    tokenUrl: tokenUrl && addressIn(catalogSettingNames.tokenUrl, tokenUrl).href,
    scope: text(catalogSettingNames.scope) ?? defaults.scope,
  };
}

function addressIn(key: string, text: string): URL {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol)) throw new StartError(`${key}=${text} is not a valid URL.`);
  if (url.username === "" && url.password === "") return url;
  // Everybody on the machine can read command lines.
  throw new StartError(
    `${key} must not contain a login: set it with ${catalogLoginEnvVariable} or ${catalogSettingNames.loginFile}.`,
  );
}
