/** Chooses an object store by the scheme of its URL. A text without a scheme is the path of a folder. */
// biome-ignore lint/style/noRestrictedImports: the URL of a folder must stay valid for readers in other directories
import { resolve } from "node:path";
import { type ObjectStore, ObjectStoreError, type World } from "@samsa/env";
import { fileUrlOfFolder, folderOfFileUrl } from "@samsa/env/platform";
import { type FolderCreationOptions, FolderStore } from "./folder-store.ts";
import {
  type EnvironmentVariables,
  resolveS3Location,
  resolveS3LocationWithProfile,
  type S3Settings,
} from "./s3-location.ts";
import type { OutagePolicy } from "./s3-requests.ts";
import { S3Store } from "./s3-store.ts";

export interface StoreLocation {
  /** `file://FOLDER` with an absolute path, or `s3://BUCKET/PREFIX`. */
  readonly url: string;
  /** Undefined for a bucket. */
  readonly folder?: string;
  /** Undefined for a folder. */
  readonly bucket?: string;
  /** What the caller puts before its keys: empty, or with a slash at its end. */
  readonly prefix: string;
  open(world: World): ObjectStore;
}

export interface StoreLocationOptions extends FolderCreationOptions {
  /** Has the variables of AWS's tools. */
  readonly environment: EnvironmentVariables;
  /** Has precedence over the variables. It is called again for the keys of each request, which may expire. */
  readonly s3?: () => S3Settings;
  /** Only for a bucket: the errors of a folder do not pass by themselves. */
  readonly outage?: OutagePolicy | undefined;
}

/** Throws `ObjectStoreError` for another scheme, and for invalid settings. Sends no request. */
export function parseStoreLocation(
  text: string,
  { environment, s3 = () => ({}), outage, ...creation }: StoreLocationOptions,
): StoreLocation {
  const plain = folderOfFileUrl(text);
  const [, scheme, rest = ""] = /^([a-z][a-z0-9+.-]+):\/\/(.*)$/is.exec(plain) ?? [];
  if (scheme === undefined) {
    const folder = resolve(plain);
    return {
      url: fileUrlOfFolder(folder),
      folder,
      prefix: "",
      open: ({ files }) => new FolderStore(files, folder, creation),
    };
  }
  const [bucket = "", ...path] = rest.split("/");
  if (scheme.toLowerCase() !== "s3" || bucket === "")
    throw new ObjectStoreError("refused", `${text}: only folders and s3://BUCKET/PREFIX are supported`);
  const folders = path.filter((folder) => folder !== "");
  const location = resolveS3Location(bucket, s3(), environment);
  const credentials = () => resolveS3Location(bucket, s3(), environment).credentials();
  const withProfile = async () => ({ ...(await resolveS3LocationWithProfile(bucket, s3(), environment)), credentials });
  return {
    url: ["s3:/", bucket, ...folders].join("/"),
    bucket,
    prefix: folders.map((folder) => `${folder}/`).join(""),
    open: (world) => new S3Store(world, { ...location, credentials }, { withProfile, outage }),
  };
}
