/** Creates the parts of a `StorageContext` that share one disk among its logs. */

import type { World } from "@samsa/env";
import { DiskSpaceReserve } from "../files/disk-reserve.ts";
import type { StorageContext } from "../storage-context.ts";
import { SlowDiskDetector } from "./disk-latency-guard.ts";
import { PacedFileRemover } from "./paced-removal.ts";
import { PooledWrites } from "./pooled-writes.ts";
import { SteadyWriteback } from "./writeback.ts";

export type DirectoryPacing = Pick<StorageContext, "pace" | "reserve" | "writeback" | "remover" | "pooledWrites">;

export function createDirectoryPacing(world: World, unsyncedBytesMax?: number): DirectoryPacing {
  const pace = new SlowDiskDetector(world.clock);
  const reserve = new DiskSpaceReserve();
  // The files of a diskless node are only a cache.
  const writeback = new SteadyWriteback(world.clock, pace, world.journal === undefined ? unsyncedBytesMax : undefined);
  const pooledWrites = new PooledWrites();
  return { pace, pooledWrites, reserve, writeback, remover: new PacedFileRemover(world, pace, reserve) };
}
