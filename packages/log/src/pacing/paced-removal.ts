/**
 * Removes the large files of one directory one at a time, with pauses: freeing and discarding their blocks keeps the
 * disk busy. Files are not shrunk in steps, because sockets and hard links may still refer to their bytes.
 */
import { sleep, type World } from "@samsa/env";
import type { DiskSpaceReserve } from "../files/disk-reserve.ts";
import type { Disk } from "./disk.ts";

const pacedBytesMin = 16 * 1024 * 1024;
/** More than a broker writes, so that removals do not pile up. */
const removedBytesPerSecond = 2 * 1024 ** 3;
const checkIntervalMs = 100;

export class PacedFileRemover {
  readonly #world: World;
  readonly #disk: Disk;
  readonly #reserve: DiskSpaceReserve;
  /** Infinite during a removal. */
  #nextMs = Number.NEGATIVE_INFINITY;

  constructor(world: World, disk: Disk, reserve: DiskSpaceReserve) {
    this.#world = world;
    this.#disk = disk;
    this.#reserve = reserve;
  }

  /** Does not wait if the disk is nearly full or `isUrgent` returns true. Rejects with `FileSystemError`. */
  async remove(path: string, isUrgent: () => boolean): Promise<void> {
    const { clock, files } = this.#world;
    const size = (await files.status(path))?.size ?? 0;
    if (size < pacedBytesMin) return files.remove(path);
    const hasRoom = (): boolean => this.#reserve.usableBytes > 2 * this.#reserve.reserveBytes + size;
    while (clock.monotonicMs() < this.#nextMs && hasRoom() && !isUrgent())
      await sleep(clock, Math.min(checkIntervalMs, Math.max(1, this.#nextMs - clock.monotonicMs())));
    this.#nextMs = Number.POSITIVE_INFINITY;
    try {
      await this.#disk.busyWith(files.remove(path));
    } finally {
      const pauseMs = (1000 * size) / removedBytesPerSecond;
      this.#nextMs = clock.monotonicMs() + pauseMs;
      // The discards follow the removal.
      this.#disk.busyFor(pauseMs);
    }
  }
}
