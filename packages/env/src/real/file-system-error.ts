/** Converts Node's errors. */
import { FileSystemError } from "../file-system.ts";
import { readSystemErrorCode } from "../platform/system-error.ts";

/** A call that failed without an error (for example because nothing was written) becomes an I/O error. */
export function fileSystemError(operation: string, path: string, cause: unknown, written = 0): FileSystemError {
  return new FileSystemError({ code: readSystemErrorCode(cause) ?? "EIO", operation, path, written, cause });
}
