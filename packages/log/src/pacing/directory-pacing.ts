/** Creates the parts of a `StorageContext` that share one disk among its logs. */

import type { World } from "@samsa/env";
import { DiskSpaceReserve } from "../files/disk-reserve.ts";
import type { StorageContext } from "../storage-context.ts";
import { AppendThreads } from "./append-threads.ts";
import { Disk } from "./disk.ts";
import { PacedFileRemover } from "./paced-removal.ts";
import { SteadyWriteback } from "./writeback.ts";

export type DirectoryPacing = Pick<StorageContext, "disk" | "appendThreads" | "reserve" | "writeback" | "remover">;

export function createDirectoryPacing(world: World, path: string, unsyncedBytesMax?: number): DirectoryPacing {
  const disk = new Disk(world);
  const appendThreads = new AppendThreads(world.threads.shares.of(path).write.slots);
  const reserve = new DiskSpaceReserve();
  // The files of a diskless node are only a cache.
  const writeback = new SteadyWriteback(world.clock, world.journal === undefined ? unsyncedBytesMax : undefined);
  return { disk, appendThreads, reserve, writeback, remover: new PacedFileRemover(world, disk, reserve) };
}
