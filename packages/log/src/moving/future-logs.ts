/**
 * Handles future logs found at a start: copies of partitions that were being moved to another log directory when the
 * node stopped.
 *
 * Invariant: afterwards each partition has at most one future log, with the same topic id and in another directory than
 * the partition's own log. Copying continues, or the future log replaces the partition's log if that is gone. No log is
 * removed unless another copy exists. Of several future logs the longest is kept.
 */
import { FileSystemError, type World } from "@samsa/env";
import { zeroUuid } from "@samsa/protocol";
import { LogDirectoryError } from "../files/meta-properties.ts";
import type { PartitionLog } from "../partition-log.ts";
import { markLogDeleted } from "../retention/partition-removal.ts";
import type { LogDirectory } from "../store/log-directory.ts";

/** Rejects with `LogDirectoryError` if there are two copies but not the original, because an operator must choose. */
export async function recoverFutureLogs(world: World, directories: readonly LogDirectory[]): Promise<void> {
  const kept = new Map<string, PartitionLog>();
  for (const { directory, future } of longestFirst(directories)) {
    const { name } = future;
    const holder = directories.find(({ partitions }) => partitions.has(name));
    const isWhole = future.topicId !== zeroUuid || holder === undefined;
    const isValid = isWhole && holder !== directory;
    const duplicate = kept.get(name);
    if (duplicate !== undefined && isValid && holder === undefined) {
      throw new LogDirectoryError(
        `${duplicate.directory} and ${future.directory} are copies of the same partition: remove the outdated one manually`,
      );
    }
    if (isValid && duplicate === undefined) {
      kept.set(name, future);
      directory.futures.set(name, future);
    } else await discard(world, future);
  }
  for (const directory of directories) {
    for (const [name, future] of directory.futures) {
      if (directories.some(({ partitions }) => partitions.has(name))) await truncateAtGap(world, directory, future);
    }
  }
}

/** Copying continues at the end of the future log, so it would skip records that a power failure has removed before. */
async function truncateAtGap(world: World, directory: LogDirectory, future: PartitionLog): Promise<void> {
  if (future.gapOffset === undefined) return;
  try {
    await future.truncateTo(future.gapOffset);
    future.forgetGap();
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    directory.futures.delete(future.name);
    await discard(world, future);
  }
}

function longestFirst(
  directories: readonly LogDirectory[],
): { readonly directory: LogDirectory; readonly future: PartitionLog }[] {
  return directories
    .flatMap((directory) => directory.foundFutures.splice(0).map((future) => ({ directory, future })))
    .sort((left, right) => right.future.logEndOffset - left.future.logEndOffset);
}

/** Renamed first, because a partly deleted directory must never be mistaken for a copy. */
async function discard(world: World, future: PartitionLog): Promise<void> {
  const { files, logger } = world;
  const { directory } = future;
  await future.abandon();
  logger.warn("obsolete copy of a partition removed", { directory });
  try {
    await files.removeTree(await markLogDeleted(world, future));
  } catch (problem) {
    logger.warn("the future log of a partition could not be removed", { directory, problem: String(problem) });
  }
}
