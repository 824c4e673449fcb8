/**
 * `.samsa_metadata_synced` shows that the metadata log was synced when it was closed. That log has no recovery point,
 * so without this file a start writes all its batches again (docs/internals/power-failures.md#after-a-failed-sync).
 *
 * Invariant: the file is removed before the log is opened. Its name needs no sync, because after a power failure the
 * page cache has nothing that the disk lacks.
 */
import { type FileSystem, FileSystemError } from "@samsa/env";

const fileName = ".samsa_metadata_synced";

/** Returns whether the file was there. Rejects with `FileSystemError`. */
export async function consumeSyncedMarker(files: FileSystem, directory: string): Promise<boolean> {
  const path = `${directory}/${fileName}`;
  if ((await files.status(path)) === undefined) return false;
  await files.remove(path);
  return true;
}

/** If the file cannot be created, the next start only takes longer. */
export async function writeSyncedMarker(files: FileSystem, directory: string): Promise<void> {
  try {
    await (await files.open(`${directory}/${fileName}`, "write")).close();
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
  }
}
