/**
 * `.samsa_running` is in a log directory while a broker runs. If the broker was killed, it proves that nothing was
 * lost, as `.kafka_cleanshutdown` does after a clean shutdown: written data survives in the kernel's page cache, and
 * the file identifies that kernel and itself.
 *
 * Invariants: the file is removed as soon as it was read; it is not valid in a copy of the directory, or after a power
 * failure. It is replaced periodically, so that an older copy is not valid if it overwrites the file in place.
 */
import { completed, type FileSystem, FileSystemError } from "@samsa/env";
import { metaPropertiesFileName, runningMarkerFileName } from "../files/file-names.ts";

/**
 * Returns the epoch of the killed broker; -1 if data may have been lost, and undefined without the file. Rejects with
 * `FileSystemError`.
 */
export async function consumeRunningMarker(files: FileSystem, directory: string): Promise<number | undefined> {
  const path = `${directory}/${runningMarkerFileName}`;
  if ((await files.status(path)) === undefined) return undefined;
  const [epoch, ...identity] = (await files.readWhole(path)).toString("utf8").split(" ");
  const isSame = identity.join(" ") === (await files.cacheIdentity(path));
  await files.remove(path);
  return isSame ? Number(epoch) : -1;
}

/**
 * The file is not synced, because a power failure invalidates it anyway. If it cannot be written, only the next start
 * takes longer.
 */
export async function writeRunningMarker(files: FileSystem, directory: string, brokerEpoch: number): Promise<void> {
  const path = `${directory}/${runningMarkerFileName}`;
  try {
    // Only some file systems identify their files.
    if ((await files.cacheIdentity(`${directory}/${metaPropertiesFileName}`)) === undefined) return;
    const file = await files.open(`${path}.tmp`, "write");
    try {
      await file.truncate(0);
      const content = Buffer.from(`${brokerEpoch} ${await files.cacheIdentity(file.path)}`);
      await completed((done) => file.write([content], 0, done));
    } finally {
      await file.close();
    }
    await files.rename(file.path, path);
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
  }
}

export async function removeRunningMarker(files: FileSystem, directory: string): Promise<void> {
  try {
    await files.remove(`${directory}/${runningMarkerFileName}`);
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
  }
}
