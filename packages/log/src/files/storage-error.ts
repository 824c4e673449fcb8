/**
 * Classifies errors of file operations. A `FileSystemError` comes from the system; anything else is a bug and is
 * rethrown.
 */
import { FileSystemError } from "@samsa/env";

/**
 * A full disk is temporary and takes no directory offline. The exception is a failed sync, because data that was
 * written before may be lost.
 */
export function isDiskFull(error: FileSystemError): boolean {
  return error.code === "ENOSPC" && !error.operation.startsWith("sync");
}

const closedCode = "ECLOSED";

/** Returns the error for using a file or partition after it was closed. It does not mean that the disk has failed. */
export function closedFileError(operation: string, path: string): FileSystemError {
  return new FileSystemError({ code: closedCode, operation, path });
}

/**
 * Returns whether the segment or the partition was closed meanwhile. Then the caller looks it up again, or reports that
 * it no longer exists.
 */
export function isClosedFileError(error: FileSystemError): boolean {
  return error.code === closedCode;
}

/** Returns the error with its stack, for logging unexpected errors. */
export function formatErrorWithStack(error: unknown): string {
  return Error.isError(error) ? (error.stack ?? error.message) : String(error);
}

export function asFileSystemError(error: unknown): FileSystemError {
  if (error instanceof FileSystemError) return error;
  throw error;
}
