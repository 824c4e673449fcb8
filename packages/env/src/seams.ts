/**
 * The exports that are the same in Node and in browsers: the interfaces, the buffer pool and the errors.
 */

export { type BufferPoolOptions, createBufferPool } from "./buffer-pool.ts";
export type { Clock, Timer } from "./clock.ts";
export { Backoff, type BackoffBounds, backoffMs } from "./common/backoff.ts";
export { BoundedMap } from "./common/bounded-map.ts";
export { errorOf, messageOf } from "./common/errors.ts";
export { readableDuration, readableSize } from "./common/readable-units.ts";
export { sleep } from "./common/sleep.ts";
export { type DirectoryJournal, disklessCacheMarkName, type JournalStatus } from "./directory-journal.ts";
export { DiskTimeLeft, type DiskUsage, isDiskLow } from "./disk-time-left.ts";
export {
  type File,
  type FileLock,
  type FileRange,
  type FileStatus,
  type FileSystem,
  FileSystemError,
  type ReplaceOptions,
} from "./file-system.ts";
export {
  type Http,
  type HttpPool,
  type HttpRequest,
  type HttpResponse,
  type HttpStream,
  readResponse,
} from "./http.ts";
export {
  type Logger,
  type LoggerLevel,
  type LoggerLevels,
  loggerLevels,
  rootLogger,
  silentLogger,
} from "./logger.ts";
export type {
  Connection,
  ConnectionOwner,
  Destination,
  Listener,
  Network,
  SocketFactory,
  TlsListenerOptions,
  TlsOptions,
  TlsVersion,
  WritePart,
} from "./network.ts";
export {
  checkObjectKey,
  contentOf,
  hasParentSegment,
  type ObjectContent,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreErrorKind,
  type StoredObject,
} from "./object-store.ts";
export type { Random } from "./random.ts";
export type { BufferPool, SharedBuffer } from "./shared-buffer.ts";
export type { PoolCallback, ThreadPool, ThreadPoolTask } from "./thread-pool.ts";
export type { World } from "./world.ts";
