/** The object stores that connectors may open: folders for their files, and buckets of S3 servers. */
import type { MachineAccess } from "@samsa/connect/connector";
import { ConfigurationRefused } from "@samsa/connect/connector";
import type { World } from "@samsa/env";
import { FolderStore } from "@samsa/tiered";
import { s3PlaceOf } from "../remote-storage/s3-place.ts";
import { S3Store } from "../remote-storage/s3-store.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export function objectStoresOf(
  world: World,
  allowedPath: MachineAccess["allowedPath"],
  environment: Environment = process.env,
): MachineAccess["openObjectStore"] {
  return async (place) => {
    if ("folder" in place) return new FolderStore(world.files, await allowedPath(place.folder));
    const settings = new Map<string, string | undefined>([
      ["storage.s3.bucket.name", place.bucket],
      ["storage.s3.endpoint.url", place.endpoint],
      ["storage.s3.region", place.region],
      ["storage.s3.path.style.access.enabled", place.endpoint === undefined ? undefined : String(place.isPathStyle)],
      ["storage.aws.access.key.id", place.accessKeyId],
      ["storage.aws.secret.access.key", place.secretAccessKey],
    ]);
    try {
      return new S3Store(s3PlaceOf((key) => settings.get(key), environment));
    } catch (error) {
      throw new ConfigurationRefused(Error.isError(error) ? error.message : String(error));
    }
  };
}
