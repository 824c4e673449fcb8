/**
 * After a failed sync, Linux keeps the pages that it could not write in its cache, and marks them as clean. A later
 * process can read them, and its syncs succeed without writing them. So a start writes the bytes again that it has
 * found but does not know to be durable (docs/internals/power-failures.md#after-a-failed-sync).
 */
import type { File } from "@samsa/env";
import { asFileSystemError, isDiskFull } from "./storage-error.ts";

/** Makes the file's next sync store the bytes that it has at this position. Throws `FileSystemError`. */
export function writeAgain(file: File, bytes: Buffer, position: number): void {
  try {
    file.writeNow([bytes], position);
  } catch (error) {
    // A file system that copies on write needs space even for equal bytes, but a node must start on a full disk.
    if (!isDiskFull(asFileSystemError(error))) throw error;
  }
}
