/**
 * A formatted log directory is never created again. If it is missing, its disk is gone, and an unmounted disk leaves an
 * empty folder. New logs there would pass for the replicas that the disk has.
 */
import { type FileSystem, FileSystemError } from "@samsa/env";
import { metaPropertiesFileName } from "../files/file-names.ts";

/** Rejects with `FileSystemError` if the directory has no meta.properties. */
export async function requireFormatted(files: FileSystem, directory: string): Promise<void> {
  if ((await files.status(`${directory}/${metaPropertiesFileName}`)) === undefined) throw notFormattedError(directory);
}

export function notFormattedError(directory: string): FileSystemError {
  return new FileSystemError({ code: "ENOENT", operation: "status", path: `${directory}/${metaPropertiesFileName}` });
}

/** Returns the folder's path. Does nothing if it exists. Rejects with `FileSystemError`. */
export async function makeFolderInLogDirectory(files: FileSystem, directory: string, name: string): Promise<string> {
  await requireFormatted(files, directory);
  await files.makeDirectory(`${directory}/${name}`, { withoutParents: true });
  return `${directory}/${name}`;
}
