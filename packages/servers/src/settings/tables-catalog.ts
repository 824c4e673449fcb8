/** The settings of another catalog that has the tables, if `--tables` is the address of one. */
import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { type CatalogSettings, catalogKeys, loginVariable } from "@samsa/lake/catalog-settings";

const { url: placeKey, ...others } = catalogKeys;
export const tablesCatalogKeyNames: readonly string[] = Object.values(others);

/** Returns undefined if `place` is a folder or a bucket. Throws `StartError`. */
export function tablesCatalogOf(place: string, settings: ReadonlyMap<string, string>): CatalogSettings | undefined {
  const text = (key: string) => settings.get(key)?.trim() || undefined;
  if (!/^https?:/i.test(place)) {
    const unused = tablesCatalogKeyNames.find((key) => text(key) !== undefined);
    if (unused === undefined) return undefined;
    throw new StartError(`${unused} requires --tables https://…, the address of the catalog, but that is ${place}.`);
  }
  const url = addressIn(placeKey, place);
  if (url.search !== "")
    throw new StartError(`${placeKey}=${place}: the warehouse belongs into ${catalogKeys.warehouse}.`);
  const tokenUrl = text(catalogKeys.tokenUrl);
  const namespace = text(catalogKeys.namespace) ?? "kafka";
  if (namespace.split(".").includes(""))
    throw new StartError(`${catalogKeys.namespace}=${namespace}: a level of the namespace has no name.`);
  const loginFile = text(catalogKeys.loginFile);
  return {
    url: url.href,
    warehouse: text(catalogKeys.warehouse),
    namespace,
    loginFile: loginFile && resolve(loginFile),
    tokenUrl: tokenUrl && addressIn(catalogKeys.tokenUrl, tokenUrl).href,
    scope: text(catalogKeys.scope) ?? "catalog",
  };
}

function addressIn(key: string, text: string): URL {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol)) throw new StartError(`${key}=${text} is no valid URL.`);
  if (url.username === "" && url.password === "") return url;
  // Everybody on the machine can read command lines.
  throw new StartError(
    `${key} must not contain a login: it belongs into ${loginVariable} or ${catalogKeys.loginFile}.`,
  );
}
