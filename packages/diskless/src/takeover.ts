/**
 * Makes this node the only writer of a journal, and brings the directory to the journal's state.
 *
 * The download comes before the fence, so that the predecessor serves meanwhile, and survives a start that fails.
 */
import { disklessCacheMarkerFile, type World } from "@samsa/env";
import type { CacheDirectory } from "./cache-directory.ts";
import {
  emptyJournalPosition,
  JournalDownload,
  type JournalResumePosition,
  readNewestChangesHeader,
} from "./download.ts";
import { JournaledFileTree } from "./file-tree.ts";
import type { JournalStore, ListedJournalObject } from "./journal-store.ts";
import {
  DisklessError,
  type FileChangesHeader,
  fenceObjectContent,
  journalObjectKey,
  packFolder,
} from "./stored-format.ts";

/** A busy predecessor can replace its checkpoint faster than it is downloaded. Then the fence has to come first. */
const downloadsBeforeFenceMax = 2;

export interface JournalTakeoverOptions {
  readonly store: JournalStore;
  readonly directory: CacheDirectory;
  /**
   * The last check before the predecessor is fenced. The directory has a recent state, unless the journal is new. It
   * lacks files if the predecessor has deleted their packs during the download.
   */
  readonly beforeFence: () => Promise<void>;
}

export interface JournalTakeoverResult {
  readonly fence: number;
  readonly position: JournalResumePosition;
  /** The directory has files, and the store has none of them yet. */
  readonly needsUpload: boolean;
}

/** Waits for the store. Rejects with `DisklessError`, `FileSystemError`, or the error of `beforeFence`. */
export async function takeOverJournal(world: World, options: JournalTakeoverOptions): Promise<JournalTakeoverResult> {
  const { store, directory, beforeFence } = options;
  for (;;) {
    let early: JournalDownload | undefined;
    for (let downloads = 0; downloads < downloadsBeforeFenceMax && early === undefined; downloads++) {
      const result = await downloadJournalWithoutFence(world, options);
      if (result === "new") break;
      if (result !== "replaced") early = result;
    }
    await beforeFence();
    const entries = await writeFence(store);
    const fence = entries.at(-1)?.number ?? 0;
    try {
      const newest = await readNewestChangesHeader(store, entries);
      await checkDirectory(options, entries, newest);
      if (newest !== undefined) {
        const position = await completeDownload(world, options, { early, newest });
        return { fence, position, needsUpload: false };
      }
      if ((await directory.state()) === "data")
        return { fence, position: emptyJournalPosition(await directory.scan()), needsUpload: true };
      await directory.mark(store.locationOf(), 0);
      await directory.clear();
      await directory.deletePrevious();
      return { fence, position: emptyJournalPosition(new JournaledFileTree()), needsUpload: false };
    } catch (error) {
      // A successor may have deleted the objects.
      if (!(error instanceof DisklessError) || (await listJournal(store)).at(-1)?.number === fence) throw error;
    }
  }
}

const listJournal = (store: JournalStore): Promise<ListedJournalObject[]> =>
  store.untilAvailable(() => store.listJournal());

/** Resolves to the journal, whose last object is the new fence. */
async function writeFence(store: JournalStore): Promise<ListedJournalObject[]> {
  for (let entries = await listJournal(store); ;) {
    let fence = (entries.at(-1)?.number ?? 0) + 1;
    while (!(await store.untilAvailable(() => store.putNew(journalObjectKey(fence), fenceObjectContent)))) fence++;
    // This process may have been frozen, and have taken a number whose object was deleted meanwhile.
    entries = await listJournal(store);
    if (entries.at(-1)?.number === fence) return entries;
  }
}

/**
 * Downloads the journal's state without a fence. Resolves to "new" if the journal has no changes, and to "replaced" if
 * its writer has deleted objects meanwhile. Rejects like `takeOverJournal`.
 */
export async function downloadJournalWithoutFence(
  world: World,
  options: Pick<JournalTakeoverOptions, "store" | "directory">,
): Promise<JournalDownload | "new" | "replaced"> {
  const { store, directory } = options;
  const entries = await listJournal(store);
  let newest: FileChangesHeader | undefined;
  try {
    newest = await readNewestChangesHeader(store, entries);
    await checkDirectory(options, entries, newest);
    if (newest === undefined) return "new";
    world.logger.info(`Downloading ${store.locationOf()} to ${directory.path}`);
    return await JournalDownload.upTo(world, store, { directory, newest });
  } catch (error) {
    if (!(error instanceof DisklessError)) throw error;
    const now = await readNewestChangesHeader(store, await listJournal(store));
    if (now?.checkpoint === newest?.checkpoint) throw error;
    return "replaced";
  }
}

async function completeDownload(
  world: World,
  { store, directory }: JournalTakeoverOptions,
  { early, newest }: { readonly early: JournalDownload | undefined; readonly newest: FileChangesHeader },
): Promise<JournalDownload> {
  // The extents of an older checkpoint must not be reused, because its packs may be deleted.
  if (early === undefined || (early.checkpoint?.name ?? null) !== newest.checkpoint)
    return JournalDownload.upTo(world, store, { directory, newest });
  await early.replayUpTo(newest);
  return early;
}

/** Refuses the combinations in which either the directory or the store might have data that the other lacks. */
async function checkDirectory(
  { store, directory }: Pick<JournalTakeoverOptions, "store" | "directory">,
  entries: readonly ListedJournalObject[],
  newest: FileChangesHeader | undefined,
): Promise<void> {
  const state = await directory.state();
  const location = store.locationOf();
  const known = await directory.storedNumber();
  if (entries.length > 0 && known > (newest?.number ?? 0))
    throw new DisklessError(
      `${store.locationOf(journalObjectKey(known))} is missing: the cache ${directory.path} shows that it was stored. Without it, acknowledged records would be lost. Check the location of the store, or restore its newest objects. To continue without them, delete the directory.`,
    );
  if (newest !== undefined) {
    if (state !== "data") return;
    throw new DisklessError(
      `${directory.path} has files and is not a cache, and ${location} already has a journal. Nothing was deleted. To use the journal, choose an empty directory. To upload the directory, choose an empty store.`,
    );
  }
  if (state === "cache" && entries.length === 0)
    throw new DisklessError(
      `${directory.path} is a cache of a journal, but ${location} has none. Check the location of the store. To begin a new cluster, delete the directory. To upload it, delete only ${disklessCacheMarkerFile} in it.`,
    );
  if (state !== "cache" && (await directory.hasUnfinishedDownload()))
    throw new DisklessError(
      `${directory.path} has an unfinished download, which cannot be uploaded. The previous cache, if there was one and the disk had room to keep it, is in ${directory.previousPath}. To upload that cache, move it elsewhere and use it as the log directory.`,
    );
  const mayRepeatUpload = state === "data" && entries.length > 0;
  if (!mayRepeatUpload && (await store.untilAvailable(() => store.list(packFolder))).size > 0)
    throw new DisklessError(
      `${location} has packs but no journal that names them: the journal was deleted, or an upload was interrupted. Restore the journal, or start again with the directory that was being uploaded.`,
    );
}
