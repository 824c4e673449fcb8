/** Opens the folder or the bucket with the tables. */
import type { World } from "@samsa/env";
import { Warehouse } from "@samsa/lake";
import { FolderStore } from "@samsa/tiered";
import { S3Store } from "../remote-storage/s3-store.ts";
import { tablesPlaceOf } from "../settings/tables-place.ts";
import { ExplainedStore } from "./explained-store.ts";

/** Throws `StartError`. */
export function openWarehouse(place: string, world: World): Warehouse {
  const { url, folder, bucket, prefix } = tablesPlaceOf(place);
  const store =
    bucket === undefined ? new FolderStore(world.files, folder ?? "") : new ExplainedStore(new S3Store(bucket));
  return new Warehouse({ store, url, prefix });
}
