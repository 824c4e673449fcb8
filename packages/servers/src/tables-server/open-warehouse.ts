/** Opens the folder or the bucket with the tables. */
import type { World } from "@samsa/env";
import { Warehouse } from "@samsa/lake";
import { parseTablesLocation } from "../settings/tables-location.ts";
import { ObjectStoreWithErrorHints } from "./error-explaining-store.ts";

/** Throws `StartError`. */
export function openWarehouse(location: string, world: World): Warehouse {
  const { url, bucket, prefix, open } = parseTablesLocation(location);
  const store = bucket === undefined ? open(world) : new ObjectStoreWithErrorHints(open(world));
  return new Warehouse({ store, url, prefix });
}
