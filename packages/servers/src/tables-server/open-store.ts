/** Opens the folder or the bucket with the tables. */
import type { ObjectStore, World } from "@samsa/env";
import { parseTablesLocation } from "../settings/tables-location.ts";
import { ObjectStoreWithErrorHints } from "./error-explaining-store.ts";

/** The tables of a secured node are not for all users of the machine. Throws `StartError`. */
export function openTablesStore(
  location: string,
  world: World,
  isSecured: boolean,
): { readonly store: ObjectStore; readonly url: string; readonly prefix: string } {
  const { url, bucket, prefix, open } = parseTablesLocation(location, undefined, isSecured);
  const store = bucket === undefined ? open(world) : new ObjectStoreWithErrorHints(open(world));
  return { store, url, prefix };
}
