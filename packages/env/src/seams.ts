/**
 * The exports that are the same in Node and in browsers: the interfaces, the buffer pool and the errors.
 */

export { type BufferPoolOptions, createBufferPool } from "./buffer-pool.ts";
export type { Clock, Timer } from "./clock.ts";
export { Backoff, type BackoffBounds, backoffMs } from "./common/backoff.ts";
export { BoundedMap } from "./common/bounded-map.ts";
export { formatCommaList, splitCommaList } from "./common/comma-list.ts";
export { ConcurrencyLimit } from "./common/concurrency-limit.ts";
export { messageOf, toError } from "./common/errors.ts";
export { mapConcurrently } from "./common/map-concurrently.ts";
export { checkedRe2Pattern } from "./common/re2-pattern.ts";
export { readableDuration, readableSize } from "./common/readable-units.ts";
export { scaledBudget } from "./common/scaled-budget.ts";
export { sleep } from "./common/sleep.ts";
export { backquoteIdentifier, quoteIdentifier } from "./common/sql-identifiers.ts";
export {
  decodeTextFile,
  decodeTextLeniently,
  detectUnicodeEncoding,
  encodingFromBom,
  encodingSampleBytes,
  withLineFeeds,
  withPlainSpaces,
} from "./common/text-file.ts";
export { foregroundSliceMs, TimeSlice } from "./common/time-slice.ts";
export { type DirectoryJournal, disklessCacheMarkerFile, type JournalStatus } from "./directory-journal.ts";
export { type DiskLatency, slowDiskCallMs } from "./disk-latency.ts";
export { DiskFullForecast, type DiskUsage, isDiskSpaceLow } from "./disk-time-left.ts";
export {
  type CreationOptions,
  completed,
  type File,
  type FileLock,
  type FileRange,
  type FileStatus,
  type FileSystem,
  FileSystemError,
  type ReplaceFileOptions,
} from "./file-system.ts";
export {
  type Http,
  type HttpConnectionPool,
  type HttpRequest,
  type HttpResponse,
  type HttpStreamRequest,
  type HttpStreamResponse,
  readHttpResponse,
} from "./http.ts";
export {
  type Logger,
  type LoggerLevel,
  type LoggerLevels,
  loggerLevels,
  rootLoggerName,
  silentLogger,
} from "./logger.ts";
export type {
  BufferOrFileRange,
  ConnectDestination,
  Connection,
  ConnectionOwner,
  Listener,
  Network,
  RenewableTlsOptions,
  SocketFactory,
  TlsCertificates,
  TlsListenerOptions,
  TlsOptions,
  TlsVersion,
} from "./network.ts";
export {
  checkObjectKey,
  hasParentSegment,
  type ObjectContent,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreErrorKind,
  objectContentFromBytes,
  type StoredObject,
} from "./object-store.ts";
export type { Random } from "./random.ts";
export type { BufferPool, SharedBuffer } from "./shared-buffer.ts";
export type { ThreadPool, ThreadPoolCallback, ThreadPoolTask } from "./thread-pool.ts";
export { samsaVersion } from "./version.ts";
export type { WorkerProgram, WorkerThreads } from "./worker-threads.ts";
export type { World } from "./world.ts";
