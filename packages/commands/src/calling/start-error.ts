/**
 * The reason why a command has failed, as a sentence for the user. It is printed without a stack trace; the exit code
 * is 1.
 */
export class StartError extends Error {
  override readonly name = "StartError";
}

/** The names of errors whose messages are written for users: what is wrong, where, and how to fix it. */
const namesOfRefusals: ReadonlySet<string> = new Set([
  "StartError",
  "KafkaError",
  "SqlError",
  "LogDirectoryError",
  "FileSystemError",
  "ObjectStoreError",
  "NodeStartError",
  "DisklessError",
  "QuorumRefusedError",
  "UnsupportedFeatureLevelError",
  "MetadataFileError",
  "MissingSnapshotError",
  "InvalidQuorumStateError",
]);

/** Returns the original error if its cleanup has failed, too. */
export function unwrapSuppressedError(error: unknown): unknown {
  return Error.isError(error) && "suppressed" in error ? unwrapSuppressedError(error.suppressed) : error;
}

/**
 * Whether the message is sufficient for the user: an error written for users, or a system error (a port in use, a
 * missing permission). Other errors are printed with their stack trace.
 */
export function isUserFacingError(error: unknown): error is Error {
  if (!Error.isError(error)) return false;
  return namesOfRefusals.has(error.name) || "syscall" in error;
}
