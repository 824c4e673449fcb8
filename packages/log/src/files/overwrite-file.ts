/** Writes the small files of a new segment while its directory is busy. */
import { completed, type FileSystem } from "@samsa/env";

/** Creates or overwrites a file in the thread pool, without a sync. Rejects with `FileSystemError`. */
export async function overwriteFile(files: FileSystem, path: string, content?: Buffer): Promise<void> {
  const file = await files.open(path, "write");
  try {
    const length = content?.length ?? 0;
    if ((await file.size()) > length) await file.truncate(length);
    if (content !== undefined) await completed((done) => file.write([content], 0, done));
  } finally {
    file.closeNow();
  }
}
