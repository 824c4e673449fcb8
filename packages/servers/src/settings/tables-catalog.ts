/** The settings of another catalog that has the tables, if `--tables` is the address of one. */
import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { type CatalogSettings, catalogKeys, loginVariable } from "@samsa/lake/catalog-settings";
import type { SettingDefinition } from "./setting-values.ts";

const defaults = { namespace: "kafka", scope: "catalog" };

export const tablesCatalogKeys: readonly SettingDefinition[] = [
  { key: catalogKeys.warehouse, description: "The warehouse in another catalog." },
  {
    key: catalogKeys.namespace,
    defaultValue: defaults.namespace,
    description: "The namespace of the tables in that catalog; dots separate its levels.",
  },
  {
    key: catalogKeys.loginFile,
    description: `A file with the login for that catalog, instead of \`${loginVariable}\`. It may change at any time.`,
  },
  {
    key: catalogKeys.tokenUrl,
    description: "The URL that issues tokens for `CLIENT_ID:CLIENT_SECRET`; by default the catalog's own.",
  },
  { key: catalogKeys.scope, defaultValue: defaults.scope, description: "The scope of these tokens." },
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
  const url = addressIn(catalogKeys.url, location);
  if (url.search !== "")
    throw new StartError(`${catalogKeys.url}=${location}: set the warehouse with ${catalogKeys.warehouse}.`);
  const tokenUrl = text(catalogKeys.tokenUrl);
  const namespace = text(catalogKeys.namespace) ?? defaults.namespace;
  if (namespace.split(".").includes(""))
    throw new StartError(`${catalogKeys.namespace}=${namespace}: a level of the namespace is empty.`);
  const loginFile = text(catalogKeys.loginFile);
  return {
    url: url.href,
    warehouse: text(catalogKeys.warehouse),
    namespace,
    loginFile: loginFile && resolve(loginFile),
    tokenUrl: tokenUrl && addressIn(catalogKeys.tokenUrl, tokenUrl).href,
    scope: text(catalogKeys.scope) ?? defaults.scope,
  };
}

function addressIn(key: string, text: string): URL {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol)) throw new StartError(`${key}=${text} is not a valid URL.`);
  if (url.username === "" && url.password === "") return url;
  // Everybody on the machine can read command lines.
  throw new StartError(`${key} must not contain a login: set it with ${loginVariable} or ${catalogKeys.loginFile}.`);
}
