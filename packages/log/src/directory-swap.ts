/**
 * Switches a partition from its directory to a copy in another log directory (KIP-113). The copy must be complete and
 * durable, and nothing may be written meanwhile: the old directory is renamed to `-delete`, and the copy's directory
 * gets the partition's name.
 *
 * The old directory is renamed first, so that there are never two directories with the partition's name, with which
 * neither Samsa nor Apache Kafka would start. After a stop in between only the copy is left, under its `-future` name;
 * both brokers then use it as the partition, because the metadata names its directory.
 *
 * Invariant: after a failure the partition is where it was; if that is impossible, its old directory fails.
 */
import { parentDirectoryOf } from "./files/file-names.ts";
import { asFileSystemError, isDiskFull } from "./files/storage-error.ts";
import type { PartitionLogState } from "./partition-state.ts";

export interface SwappedDirectoryPaths {
  /** The new path of the old files, which are removed later. */
  readonly removed: string;
  /** The partition's path in the new log directory. */
  readonly current: string;
}

/** The new directory failed. The partition stays in the old one. */
export class DirectorySwapError extends Error {
  override readonly name = "HandOverError";
}

/**
 * Rejects with `FileSystemError` if the old directory fails or a disk is full, and with `DirectorySwapError` if the new
 * directory fails.
 */
export async function swapDirectories(
  live: PartitionLogState,
  future: PartitionLogState,
  directories: SwappedDirectoryPaths,
): Promise<void> {
  const { directory } = live;
  await renamePartition(live, directories.removed);
  const { directory: copied } = future;
  try {
    await renamePartition(future, directories.current);
  } catch (error) {
    const failure = asFileSystemError(error);
    if (!isDiskFull(failure)) future.fail(failure);
    // Otherwise two directories would have the partition's name.
    if (future.directory === directories.current) await renamePartition(future, copied).catch(() => {});
    await renamePartition(live, directory);
    if (isDiskFull(failure)) throw failure;
    throw new DirectorySwapError(`the destination log directory failed: ${failure.message}`);
  }
}

async function renamePartition(state: PartitionLogState, to: string): Promise<void> {
  const { context, directory } = state;
  await context.fileCache.renameDirectory(directory, to, () => {
    state.directory = to;
    for (const segment of state.segments.all) segment.moved(to);
  });
  await context.world.files.syncDirectory(parentDirectoryOf(to));
}
