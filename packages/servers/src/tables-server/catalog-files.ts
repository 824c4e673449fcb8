/** Opens the files of a table whose place another catalog has chosen. */
import type { FileSystem } from "@samsa/env";
import { LakeError, type StoreConfig, Warehouse } from "@samsa/lake";
import { FolderStore } from "@samsa/tiered";
import { s3PlaceOf } from "../remote-storage/s3-place.ts";
import type { S3Credentials, S3Place } from "../remote-storage/s3-requests.ts";
import { S3Store } from "../remote-storage/s3-store.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export interface CatalogFilesOptions {
  readonly files: FileSystem;
  /** The catalog is on this machine, so its folders are, too. */
  readonly isLocal: boolean;
  readonly environment?: Environment;
}

/** Iceberg's names for the settings of the store. */
const names: ReadonlyMap<string, readonly string[]> = new Map([
  ["storage.s3.endpoint.url", ["s3.endpoint"]],
  ["storage.s3.region", ["client.region", "s3.region"]],
  ["storage.s3.path.style.access.enabled", ["s3.path-style-access"]],
  ["storage.aws.access.key.id", ["s3.access-key-id"]],
  ["storage.aws.secret.access.key", ["s3.secret-access-key"]],
]);

/** Opens the folder that has the table's. What the catalog does not say is in the variables of AWS's tools. Throws `LakeError` or `StartError`. */
export function openCatalogFiles(
  location: string,
  config: () => StoreConfig,
  { files, isLocal, environment = process.env }: CatalogFilesOptions,
): Warehouse {
  const [, url = "", scheme = "", bucket = "", path = ""] = /^((\w+):\/\/([^/]*)(.*))\/[^/]+$/.exec(location) ?? [];
  if (scheme === "file" && isLocal)
    return new Warehouse({ store: new FolderStore(files, path || "/"), url, prefix: "" });
  if (!/^s3[an]?$/.test(scheme) || bucket === "")
    throw new LakeError(
      "refused",
      `The catalog keeps the table in ${location}. Only s3://BUCKET is supported, and folders if the catalog is on the same machine.`,
    );
  const store = new S3Store({
    ...placeNow(bucket, config(), environment),
    // The catalog's keys expire.
    credentials: () => credentialsOf(placeNow(bucket, config(), environment)),
  });
  return new Warehouse({ store, url, prefix: path === "" ? "" : `${path.slice(1)}/` });
}

function placeNow(bucket: string, config: StoreConfig, environment: Environment): S3Place {
  const text = (key: string) =>
    key === "storage.s3.bucket.name"
      ? bucket
      : names
          .get(key)
          ?.map((name) => config[name])
          .find(Boolean);
  const hasKeys = config["s3.access-key-id"] !== undefined;
  const login = { AWS_ACCESS_KEY_ID: config["s3.access-key-id"], AWS_SESSION_TOKEN: config["s3.session-token"] };
  return s3PlaceOf(text, hasKeys ? { ...environment, ...login } : environment);
}

async function credentialsOf({ credentials }: S3Place): Promise<S3Credentials> {
  return typeof credentials === "function" ? credentials() : credentials;
}
