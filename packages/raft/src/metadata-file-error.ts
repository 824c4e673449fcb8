/**
 * Adds the file or the batch to errors of decoding and replaying, which do not know where the bytes came from.
 */
import { messageOf } from "@samsa/env";

/** A file of the metadata log's directory is corrupt; `cause` states why. */
class MetadataFileError extends Error {
  override readonly name = "MetadataFileError";

  constructor(where: string, cause: unknown) {
    super(`${where} cannot be used: ${messageOf(cause)}`, { cause });
  }
}

/** Runs `use` and adds `where` to any error that it throws. */
export function withErrorLocation<T>(where: string, use: () => T): T {
  try {
    return use();
  } catch (cause) {
    throw new MetadataFileError(where, cause);
  }
}
