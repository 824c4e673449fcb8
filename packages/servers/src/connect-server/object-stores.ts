/** The object stores that connectors may open: folders for their files, and buckets of S3 servers. */
import type { MachineAccess } from "@samsa/connect/connector";
import { ConfigurationRefused } from "@samsa/connect/connector";
import { type World, messageOf } from "@samsa/env";
import { type Environment, locateStore } from "@samsa/stores";

export function objectStoresOf(
  world: World,
  allowedPath: MachineAccess["allowedPath"],
  environment: Environment = process.env,
): MachineAccess["openObjectStore"] {
  return async (place) => {
    if ("folder" in place) return locateStore(await allowedPath(place.folder), { environment }).open(world);
    const s3 = () => ({ ...place, isPathStyle: place.endpoint === undefined ? undefined : place.isPathStyle });
    try {
      return locateStore(`s3://${place.bucket}`, { environment, s3 }).open(world);
    } catch (error) {
      throw new ConfigurationRefused(`${messageOf(error)}.`);
    }
  };
}
