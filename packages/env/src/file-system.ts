/**
 * The interface for files. Rare operations (open, rename, list …) return promises. Frequent operations on an open file
 * are either synchronous (`writeNow`, `readNow`) or run in the thread pool and call back (`write`, `read`, `sync`).
 *
 * Errors are `FileSystemError` with the operation, the path and the platform's code; they are thrown, rejected or
 * passed to the callback. Invariants: callbacks are never called synchronously; operations on one file that overlap in
 * position are carried out in order; `writeNow` and `write` write all parts or fail (`written` is then the number of
 * bytes written).
 */
export class FileSystemError extends Error {
  override readonly name = "FileSystemError";
  /** The platform's code: ENOENT, EIO, ENOSPC, EEXIST, EACCES … */
  readonly code: string;
  readonly operation: string;
  readonly path: string;
  /** For a failed write: the number of bytes written before the failure. */
  readonly written: number;
  constructor(options: { code: string; operation: string; path: string; written?: number; cause?: unknown }) {
    super(`${options.operation} ${options.path}: ${options.code}`, { cause: options.cause });
    this.code = options.code;
    this.operation = options.operation;
    this.path = options.path;
    this.written = options.written ?? 0;
  }
}

/**
 * Bytes of a file that a connection reads only while it sends them (`Connection.sendsRanges`). They must never be
 * overwritten or truncated, not even after `release`: the kernel keeps referring to the file's pages until the peer has
 * read them. The file may be closed, renamed, replaced or removed at any time.
 */
export interface FileRange {
  readonly length: number;
  /** How many of the bytes have been sent without a copy. */
  readonly zeroCopyBytes: number;
  /** Must be called when the range was sent, or never will be. */
  release(): void;
}

export interface File {
  readonly path: string;
  size(): Promise<number>;
  /** Synchronous `size`. */
  sizeNow(): number;
  /** Writes all parts one after another, starting at `position`. Throws `FileSystemError`. */
  writeNow(parts: readonly Buffer[], position: number): void;
  /** Like `writeNow`, in the thread pool. The parts must not change until `done` is called. */
  write(parts: readonly Buffer[], position: number, done: (error: FileSystemError | undefined) => void): void;
  /**
   * Fills `target` from `position` on. Returns the number of bytes read, which is smaller only at the end of the file.
   */
  readNow(target: Buffer, position: number): number;
  /** Like `readNow`, in the thread pool. */
  read(target: Buffer, position: number, done: (error: FileSystemError | undefined, bytesRead: number) => void): void;
  /** Like `readNow`, but returns undefined instead of waiting for the disk, and if that cannot be ruled out. */
  readCached(target: Buffer, position: number): number | undefined;
  /**
   * Returns undefined if the file system cannot store `sentUpTo`. `failed` is called if the bytes cannot be read while
   * they are sent; their connection is then closed.
   */
  range(position: number, length: number, failed: (error: FileSystemError) => void): FileRange | undefined;
  /** The end of the last range, including those of earlier processes; the size if it is unknown. Throws `FileSystemError`. */
  sentUpTo(): number;
  /** Makes written data durable (fdatasync). */
  sync(done: (error: FileSystemError | undefined) => void): void;
  truncate(size: number): Promise<void>;
  /** Synchronous `truncate`. */
  truncateNow(size: number): void;
  /** Idempotent. */
  close(): Promise<void>;
  /**
   * Synchronous `close`. No operation on the file may be in progress. It never throws: the kernel has the written data,
   * and only `sync` guarantees more.
   */
  closeNow(): void;
}

export interface FileStatus {
  readonly size: number;
  readonly isDirectory: boolean;
  /** A named pipe, a socket or a device. Opening it may block. */
  readonly isSpecial?: boolean;
  readonly modifiedMs: number;
  /** Stays the same when the file is renamed, and is reused after it is removed. Undefined if the volume has none. */
  readonly inode?: string | undefined;
  /** Undefined if the volume does not store it. */
  readonly createdMs?: number | undefined;
}

export interface ReplaceFileOptions {
  /**
   * Writes the new content synchronously, for a disk that is known to be fast. Syncs and the rename, which may wait for
   * the disk, never are synchronous.
   */
  readonly quickly?: boolean;
  /**
   * Does not sync the directory: after a power failure before its next `syncDirectory`, the old content may be back.
   */
  readonly nameLater?: boolean;
}

/** New files and directories are for their owner only, and for the group if their folder was set up for one. */
export interface CreationOptions {
  /** They are output, such as a table, which all users may read who can read its folder. */
  readonly isForOtherPrograms?: boolean | undefined;
  /** `makeDirectory` fails with ENOENT if the parent is missing. */
  readonly withoutParents?: boolean;
}

export interface FileLock {
  release(): Promise<void>;
}

export interface FileSystem {
  /** Whether a directory cannot be renamed while a file in it is open, as on Windows. */
  readonly renamesOnlyClosedDirectories?: boolean;
  /** True for files that do not outlive the process. Their syncs do nothing. */
  readonly skipsSyncs?: boolean;
  /**
   * `read`: the file must exist. `write`: opened for reading and writing, created if it does not exist. `create`: like
   * `write`, but fails with EEXIST if it exists. `append`: like `write`, for files that other processes append to.
   * Callers use `writeNow` with the size as the position; it writes at the end even if the file has grown meanwhile.
   */
  open(path: string, mode: "read" | "write" | "create" | "append", options?: CreationOptions): Promise<File>;
  /** Synchronous `open`. */
  openNow(path: string, mode: "read" | "write" | "create" | "append", options?: CreationOptions): File;
  /** Returns undefined if the path does not exist. */
  status(path: string): Promise<FileStatus | undefined>;
  /** Synchronous `status`. */
  statusNow(path: string): FileStatus | undefined;
  /** Returns the names in the directory, sorted. */
  list(path: string): Promise<string[]>;
  /** Synchronous `list`. */
  listNow(path: string): string[];
  /** Returns the names of the subdirectories, sorted. */
  listDirectories(path: string): Promise<string[]>;
  /**
   * Calls the listener with the name of an entry that was written to, or with `isRenamed` one that has appeared or
   * disappeared. Changes can be missed, such as those of other machines. Never throws. Returns the function that stops it.
   */
  watchDirectory?(path: string, listener: (name: string, isRenamed: boolean) => void): () => void;
  /** Resolves all symbolic links in the path. A file system without links lacks it. */
  realPath?(path: string): Promise<string>;
  /** Creates missing parents, too. Does nothing if the directory exists. */
  makeDirectory(path: string, options?: CreationOptions): Promise<void>;
  /** Atomic. Replaces an existing file at `to`. */
  rename(from: string, to: string): Promise<void>;
  /** Synchronous `rename`. */
  renameNow(from: string, to: string): void;
  /** Like `rename`, but fails with EEXIST if `to` exists. A crash can leave the file with both names. */
  renameToNew(from: string, to: string): Promise<void>;
  /** Removes a file; fails with ENOENT if it does not exist. */
  remove(path: string): Promise<void>;
  /** Synchronous `remove`. */
  removeNow(path: string): void;
  /** Removes a directory and everything in it. Does nothing if it does not exist. */
  removeTree(path: string): Promise<void>;
  /** Returns the whole content of a (small) file. */
  readWhole(path: string): Promise<Buffer>;
  /** Synchronous `readWhole`. */
  readWholeNow(path: string): Buffer;
  /** Replaces the file atomically: writes and syncs `<path>.tmp`, renames it, and syncs the directory. */
  replace(path: string, content: Buffer | string, options?: ReplaceFileOptions): Promise<void>;
  /** Makes file creations, renames and removals in this directory durable. */
  syncDirectory(path: string): Promise<void>;
  /**
   * Returns an identifier of the file and of the kernel's page cache. While it is unchanged, nothing that was written
   * to the volume is lost, synced or not. It changes after a power failure, and a copy of the file has another one.
   * Undefined if the platform does not support it.
   */
  cacheIdentity(path: string): Promise<string | undefined>;
  /** Returns the total and usable bytes of the volume. */
  space(path: string): Promise<{ totalBytes: number; usableBytes: number }>;
  /**
   * Takes an exclusive lock on the file, which is created if it does not exist. The lock also excludes Java's FileLock.
   * Returns undefined if another process holds it.
   */
  lock(path: string): Promise<FileLock | undefined>;
}

/** Starts an operation with a callback, such as `File.write`. Resolves when it is done, or rejects with its error. */
export function completed(start: (done: (error: Error | undefined) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => start((error) => (error === undefined ? resolve() : reject(error))));
}
