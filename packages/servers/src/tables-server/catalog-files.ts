/** Opens the files of a table whose location another catalog has chosen. */
import type { World } from "@samsa/env";
import { LakeError, type ObjectStoreConfig, Warehouse } from "@samsa/lake";
import { type EnvironmentVariables, parseStoreLocation, type S3Settings } from "@samsa/stores";

export interface CatalogFilesOptions {
  readonly world: World;
  /** The catalog is on this machine, so its folders are, too. */
  readonly isLocal: boolean;
  readonly environment?: EnvironmentVariables;
}

/** Opens the folder that has the table's. What the catalog does not say is in the variables of AWS's tools. Throws `LakeError` or `ObjectStoreError`. */
export function openCatalogTableWarehouse(
  location: string,
  config: () => ObjectStoreConfig,
  { world, isLocal, environment = process.env }: CatalogFilesOptions,
): Warehouse {
  const [, url = "", scheme = "", bucket = "", path = ""] = /^((\w+):\/\/([^/]*)(.*))\/[^/]+$/.exec(location) ?? [];
  if (scheme === "file" && isLocal)
    return new Warehouse({
      store: parseStoreLocation(`file://${path || "/"}`, { environment, isForOtherPrograms: true }).open(world),
      url,
      prefix: "",
    });
  if (!/^s3[an]?$/.test(scheme) || bucket === "")
    throw new LakeError(
      "refused",
      `The catalog keeps the table in ${location}, which is not supported. Expected s3://BUCKET, or a folder if the catalog is on the same machine.`,
    );
  const store = parseStoreLocation(`s3://${bucket}`, { environment, s3: () => s3SettingsOf(config()) }).open(world);
  return new Warehouse({ store, url, prefix: path === "" ? "" : `${path.slice(1)}/` });
}

/** Reads Iceberg's names for the settings of the store. */
function s3SettingsOf(config: ObjectStoreConfig): S3Settings {
  const setting = (name: string): string | undefined => config[name] || undefined;
  const pathStyle = setting("s3.path-style-access");
  return {
    endpoint: setting("s3.endpoint"),
    region: setting("client.region") ?? setting("s3.region"),
    isPathStyle: pathStyle === undefined ? undefined : pathStyle.toLowerCase() === "true",
    accessKeyId: setting("s3.access-key-id"),
    secretAccessKey: setting("s3.secret-access-key"),
    sessionToken: setting("s3.access-key-id") && setting("s3.session-token"),
  };
}
