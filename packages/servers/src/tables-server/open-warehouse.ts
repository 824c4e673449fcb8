/** Opens the folder or the bucket with the tables. */
import type { World } from "@samsa/env";
import { Warehouse } from "@samsa/lake";
import { tablesPlaceOf } from "../settings/tables-place.ts";
import { ExplainedStore } from "./explained-store.ts";

/** Throws `StartError`. */
export function openWarehouse(place: string, world: World): Warehouse {
  const { url, bucket, prefix, open } = tablesPlaceOf(place);
  const store = bucket === undefined ? open(world) : new ExplainedStore(open(world));
  return new Warehouse({ store, url, prefix });
}
