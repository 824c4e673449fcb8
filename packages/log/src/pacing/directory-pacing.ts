/** Creates the parts of a `StorageContext` that share one disk among its logs. */

import type { World } from "@samsa/env";
import { DiskSpaceReserve } from "../files/disk-reserve.ts";
import type { StorageContext } from "../storage-context.ts";
import { Disk } from "./disk.ts";
import { PacedFileRemover } from "./paced-removal.ts";
import { SteadyWriteback } from "./writeback.ts";

export type DirectoryPacing = Pick<StorageContext, "disk" | "reserve" | "writeback" | "remover">;

export function createDirectoryPacing(world: World, path: string, unsyncedBytesMax?: number): DirectoryPacing {
  const disk = new Disk(world, path);
  const reserve = new DiskSpaceReserve();
  // The files of a diskless node are only a cache.
  const writeback = new SteadyWriteback(world.clock, world.journal === undefined ? unsyncedBytesMax : undefined);
  return { disk, reserve, writeback, remover: new PacedFileRemover(world, disk, reserve) };
}
