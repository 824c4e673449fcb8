/**
 * Creates a log directory and its parent directories durably: if the directory's own name were lost in a power failure,
 * so would be everything in it.
 */
import type { FileSystem } from "@samsa/env";
import { parentDirectoryOf } from "../files/file-names.ts";

/** Does nothing if the directory exists. Rejects with `FileSystemError`. */
export async function makeLogDirectory(files: FileSystem, path: string): Promise<void> {
  const parents: string[] = [];
  for (let at = path; (await files.status(at)) === undefined; at = parentDirectoryOf(at)) {
    const parent = parentDirectoryOf(at);
    if (parent === at) break;
    parents.push(parent);
  }
  await files.makeDirectory(path);
  for (const parent of parents.reverse()) await files.syncDirectory(parent);
}
