/** The object stores that connectors may open: folders for their files, and buckets of S3 servers. */
import type { MachineAccess } from "@samsa/connect/connector";
import { ConfigurationRefused } from "@samsa/connect/connector";
import { messageOf, type World } from "@samsa/env";
import { type EnvironmentVariables, parseStoreLocation } from "@samsa/stores";

export function createObjectStoreOpener(
  world: World,
  allowedPath: MachineAccess["allowedPath"],
  environment: EnvironmentVariables = process.env,
): MachineAccess["openObjectStore"] {
  return async (location) => {
    if ("folder" in location)
      return parseStoreLocation(await allowedPath(location.folder), { environment, isForOtherPrograms: true }).open(
        world,
      );
    const s3 = () => ({ ...location, isPathStyle: location.endpoint === undefined ? undefined : location.isPathStyle });
    try {
      return parseStoreLocation(`s3://${location.bucket}`, { environment, s3 }).open(world);
    } catch (error) {
      throw new ConfigurationRefused(`${messageOf(error)}.`);
    }
  };
}
