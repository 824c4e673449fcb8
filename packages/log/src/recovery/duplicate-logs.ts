/**
 * Handles partitions that are in two log directories. An interrupted creation leaves an empty log without a topic id;
 * if the next attempt used another directory, the leftover is removed. In all other cases an operator must decide, as
 * with Kafka.
 */
import type { World } from "@samsa/env";
import { zeroUuid } from "@samsa/protocol";
import { LogDirectoryError } from "../files/meta-properties.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { LogDirectory } from "../store/log-directory.ts";

interface Found {
  readonly directory: LogDirectory;
  readonly log: PartitionLog;
}

/** Afterwards each partition is in one directory. Rejects with `LogDirectoryError`. */
export async function resolveDuplicateLogs(world: World, directories: readonly LogDirectory[]): Promise<void> {
  const found = new Map<string, Found>();
  for (const directory of directories) {
    for (const [name, log] of [...directory.partitions]) {
      const [first, second] = [found.get(name), { directory, log }];
      const leftover = [second, first].find((each) => each !== undefined && isUnfinished(each.log));
      if (first !== undefined && leftover === undefined) {
        throw new LogDirectoryError(
          `${name} is in ${first.directory.path} and in ${directory.path}: remove the outdated one manually`,
        );
      }
      if (first !== undefined && leftover !== undefined) await remove(world, name, leftover);
      found.set(name, first === undefined || leftover === first ? second : first);
    }
  }
}

function isUnfinished({ topicId, logEndOffset }: PartitionLog): boolean {
  return topicId === zeroUuid && logEndOffset === 0;
}

async function remove({ files, logger }: World, name: string, { directory, log }: Found): Promise<void> {
  directory.partitions.delete(name);
  await log.abandon();
  const path = `${directory.path}/${name}`;
  logger.warn("incomplete partition removed, because it is also in another directory", { directory: path });
  await files.removeTree(path).catch((problem: unknown) => {
    logger.warn("an incomplete partition directory could not be removed", {
      directory: path,
      problem: String(problem),
    });
  });
}
