/** Turns a journal into an ordinary directory. It writes nothing to the store, so a running node is not fenced. */
import type { World } from "@samsa/env";
import { CacheDirectory } from "./cache-directory.ts";
import { JournalStore, type ObjectStoreLocation } from "./journal-store.ts";
import { DisklessError } from "./stored-format.ts";
import { downloadJournalWithoutFence } from "./takeover.ts";

const downloadsMax = 5;

export interface RestoredDirectory {
  readonly files: number;
  readonly sizeInBytes: number;
  /** The number of the last journal object that it contains. */
  readonly lastObject: number;
}

/**
 * `directory` must be absolute, and empty or a cache. It stays marked as a cache until it is complete. Waits while the
 * store is unavailable. Rejects with `DisklessError` or `FileSystemError`.
 */
export async function restoreDirectoryFromJournal(
  world: World,
  options: ObjectStoreLocation & { readonly directory: string },
): Promise<RestoredDirectory> {
  const store = new JournalStore(world, options);
  const directory = await CacheDirectory.lock(world.files, options.directory);
  try {
    if ((await directory.state()) === "data")
      throw new DisklessError(`${directory.path} is not empty. Nothing was deleted. Choose an empty directory.`);
    for (let downloads = 0; downloads < downloadsMax; downloads++) {
      const download = await downloadJournalWithoutFence(world, { store, directory });
      if (download === "new")
        throw new DisklessError(
          `${store.locationOf()} has no journal of a diskless node. Check the location of the store.`,
        );
      if (download === "replaced") continue;
      const { tree, last } = download;
      await directory.unmark(tree);
      return { files: tree.files.size, sizeInBytes: tree.sizeInBytes, lastObject: last.number };
    }
    throw new DisklessError(
      "The node replaces its checkpoints faster than they are downloaded. Stop it or its producers, and restore again.",
    );
  } finally {
    await directory.unlock();
  }
}
