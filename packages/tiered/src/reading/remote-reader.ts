/**
 * Reads the part of a partition that is only in the object store. A read never waits: it is served from the cache, or
 * what it needs is loaded, and the caller tries again.
 */
import {
  BoundedMap,
  backoffMs,
  type Clock,
  type Logger,
  messageOf,
  ObjectStoreError,
  sleep,
  type World,
} from "@samsa/env";
import {
  type AbortedTransaction,
  advanceProducerSnapshot,
  emptyReadResult,
  encodeOpenTransactionsSnapshot,
  type LocalLogStartState,
  openTransactionsInSnapshot,
  parseEpochEntries,
  type ReadRequest,
  type ReadResult,
} from "@samsa/log";
import { errorCode, type Int64 } from "@samsa/protocol";
import type { TieredPartition } from "../layout/object-names.ts";
import { collectAbortedTransactions } from "../layout/segment-indexes.ts";
import { type RemoteSegment, recoveredSegmentBrokerId } from "../metadata/remote-segment.ts";
import type { TransactionsOpenAtSegmentEnd } from "../recovery/lost-log.ts";
import type { RemotePartition } from "../remote-partition.ts";
import { RecentRemoteReads } from "./recent-reads.ts";
import { collectCachedBatches, readBatches, retryUntilCacheLoaded } from "./segment-batches.ts";
import {
  PendingCacheLoad,
  RemoteSegmentReader,
  readAheadBytes,
  type SegmentStoreOptions,
  UnreadableObjectError,
} from "./stored-segment.ts";
import {
  findRemoteOffsetByTimestamp,
  findRemoteOffsetOfMaxTimestamp,
  type TimestampedOffset,
} from "./timestamp-search.ts";

/** Only an offset if the next record is in the log's files, because compaction has removed those before it. */
export type RemoteReadResult = ReadResult | { readonly offset: number };

const retryMs = { min: 250, max: 30_000 };
/** How long a read that failed for good is not retried: Java's consumer retries at once. */
const unreadableMs = 10_000;
const unreadableMax = 1000;
/** The readers share this part of the cache. The rest is for indexes, and for what is read only once. */
const sharedPart = 0.75;
/** A smaller segment counts as this much of the read-ahead, because it takes three requests. */
const preloadedSegmentBytesMin = 256 * 1024;

export interface RemoteReaderOptions extends SegmentStoreOptions {
  /** Resolves when the partition's earlier records in `__remote_log_metadata` are replayed. Rejects if they cannot be. */
  readonly caughtUp: (partition: TieredPartition) => Promise<void>;
}

export class RemoteReader {
  readonly #options: RemoteReaderOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The reads whose data is being loaded, by partition and offset, with those that wait for them. */
  readonly #loading = new Map<string, (() => void)[]>();
  /** Until when a read that failed for good fails again without a request, by partition and offset. */
  readonly #unreadable = new BoundedMap<string, number>(unreadableMax);
  readonly #recent: RecentRemoteReads;
  #isClosed = false;

  constructor(world: World, options: RemoteReaderOptions) {
    this.#options = options;
    this.#clock = world.clock;
    this.#recent = new RecentRemoteReads(world.clock);
    this.#logger = world.logger.child("RemoteStorage");
  }

  close(): void {
    this.#isClosed = true;
  }

  /**
   * Returns undefined if the records must be loaded first; `arrived` is called when the next attempt will find them, or
   * an error. While the store is unavailable, the loading continues, and no error is returned.
   */
  read(partition: RemotePartition, request: ReadRequest, arrived: () => void): RemoteReadResult | undefined {
    const unreadableUntilMs = this.#unreadable.get(keyOf(partition, request)) ?? 0;
    if (this.#clock.monotonicMs() < unreadableUntilMs) return emptyReadResult(errorCode.CORRUPT_MESSAGE);
    try {
      const result = this.#attempt(partition, request);
      if (!(result instanceof PendingCacheLoad)) return result();
      this.#load(partition, request, { first: result, arrived });
      return undefined;
    } catch (error) {
      this.#noteUnreadable(partition, request, error);
      return emptyReadResult(errorCode.CORRUPT_MESSAGE);
    }
  }

  /**
   * Finds the first record with at least this timestamp that is only in the object store. Rejects with
   * `ObjectStoreError`, `UnreadableObjectError` or `ProtocolError`.
   */
  findByTimestamp(partition: RemotePartition, timestamp: Int64): Promise<TimestampedOffset | undefined> {
    return findRemoteOffsetByTimestamp(this.#options, partition, timestamp);
  }

  /** Like `findRemoteOffsetByTimestamp`, for the first record with the largest timestamp, if that is at least `timestampMin`. */
  findMaxTimestamp(partition: RemotePartition, timestampMin: Int64): Promise<TimestampedOffset | undefined> {
    return findRemoteOffsetOfMaxTimestamp(this.#options, partition, timestampMin);
  }

  /**
   * Returns how a log continues after the segment. Rejects with `ObjectStoreError`, `UnreadableObjectError` or
   * `CheckpointFormatError`.
   */
  async stateBehind(
    partition: TieredPartition,
    segment: RemoteSegment,
  ): Promise<Omit<LocalLogStartState, "logStartOffset">> {
    const stored = new RemoteSegmentReader(this.#options, partition, segment);
    const { epochCheckpoint, producerSnapshot: all } = await retryUntilCacheLoaded(() => stored.head());
    const epochs = parseEpochEntries(epochCheckpoint.toString("utf8"));
    const leaderEpochs = epochs.filter(({ startOffset }) => startOffset <= segment.endOffset);
    // A new producer with the id of an old one would be fenced, or its first batch dropped as a duplicate.
    const producerSnapshot = segment.brokerId === recoveredSegmentBrokerId ? encodeOpenTransactionsSnapshot(all) : all;
    return { offset: segment.endOffset + 1, leaderEpochs, producerSnapshot };
  }

  /** Resolves to undefined if the segment is damaged or cannot be decrypted. Rejects with `ObjectStoreError`. */
  async openTransactions(
    partition: TieredPartition,
    segment: RemoteSegment,
  ): Promise<TransactionsOpenAtSegmentEnd | undefined> {
    const stored = new RemoteSegmentReader(this.#options, partition, segment);
    try {
      const { manifest, producerSnapshot } = await retryUntilCacheLoaded(() => stored.head());
      const { committedLater } = manifest;
      const unknown = committedLater === undefined ? openTransactionsInSnapshot(producerSnapshot) : [];
      return {
        producerSnapshot: encodeOpenTransactionsSnapshot(producerSnapshot),
        committedLater: committedLater ?? [],
        unknown: unknown.map(({ transactionFirstOffset }) => transactionFirstOffset),
      };
    } catch (error) {
      return this.#reportUnknownTransactions(partition, error);
    }
  }

  /** Returns the producer snapshot at an offset below the log's files. Fails like `openTransactions`. */
  async producersAt(partition: RemotePartition, offset: number): Promise<Buffer | undefined> {
    const { log, remote } = partition;
    const segments = remote.readable(log);
    // The snapshot of a copy that the log shares only in part includes dropped records.
    const last = segments.findLast(
      ({ id, endOffset }) => endOffset < offset && endOffset === remote.get(id)?.endOffset,
    );
    const stored = segments.map((segment) => new RemoteSegmentReader(this.#options, partition, segment));
    try {
      const state = last && (await this.stateBehind(partition, last));
      return await advanceProducerSnapshot(state?.producerSnapshot, readBatches(stored, state?.offset ?? 0, offset));
    } catch (error) {
      return this.#reportUnknownTransactions(partition, error);
    }
  }

  /** Rethrows an error that a retry may heal. */
  #reportUnknownTransactions(partition: TieredPartition, error: unknown): undefined {
    if (!(error instanceof UnreadableObjectError)) throw error;
    const sentence = `The open transactions of ${nameOf(partition)} are unknown, so aborted records may be read as committed`;
    this.#logger.error(`${sentence}: ${error.message}`);
    return undefined;
  }

  #load(
    partition: RemotePartition,
    request: ReadRequest,
    { first, arrived }: { readonly first: PendingCacheLoad; readonly arrived: () => void },
  ): void {
    const key = keyOf(partition, request);
    const waiting = this.#loading.get(key);
    if (waiting !== undefined) {
      waiting.push(arrived);
      return;
    }
    const callbacks = [arrived];
    this.#loading.set(key, callbacks);
    void this.#loadAll(partition, request, first).finally(() => {
      this.#loading.delete(key);
      for (const callback of callbacks) callback();
    });
  }

  async #loadAll(partition: RemotePartition, request: ReadRequest, first: PendingCacheLoad): Promise<void> {
    const segmentId = partition.remote.at(request.offset, partition.log)?.id;
    let retries = 0;
    for (let missing: unknown = first; missing instanceof PendingCacheLoad && !this.#isClosed;) {
      try {
        await missing.load();
        missing = this.#attempt(partition, request);
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) {
          if (await this.#isStillStored(partition, request, segmentId)) this.#noteUnreadable(partition, request, error);
          return;
        }
        const { location } = this.#options.store;
        const delayMs = backoffMs(retryMs, retries++);
        const found = { offset: request.offset, problem: error.message, retryMs: delayMs };
        this.#logger.warn(
          `${nameOf(partition)} cannot be read from ${location}; fetches wait until it is available`,
          found,
        );
        await sleep(this.#clock, delayMs, { background: true });
      }
    }
  }

  /**
   * Another leader may have deleted the segment, and this node may not have read that record yet. Resolves to false if
   * that is unknown, so that the next read tries again.
   */
  async #isStillStored(partition: RemotePartition, { offset }: ReadRequest, id: string | undefined): Promise<boolean> {
    try {
      await this.#options.caughtUp(partition);
      return partition.remote.at(offset, partition.log)?.id === id;
    } catch {
      await sleep(this.#clock, retryMs.min, { background: true });
      return false;
    }
  }

  #noteUnreadable(partition: RemotePartition, request: ReadRequest, error: unknown): void {
    const problem = messageOf(error);
    this.#logger.error(`${nameOf(partition)} cannot be read at offset ${request.offset}: ${problem}`);
    this.#unreadable.set(keyOf(partition, request), this.#clock.monotonicMs() + unreadableMs);
  }

  /** Returns a function that serves the reader, and reads ahead for it. Throws `UnreadableObjectError`. */
  #attempt(partition: RemotePartition, request: ReadRequest): (() => RemoteReadResult) | PendingCacheLoad {
    const { log, remote } = partition;
    let { offset } = request;
    do {
      const segment = remote.at(offset, log);
      if (segment === undefined || segment.startOffset > offset)
        throw new UnreadableObjectError(`no segment in the object store contains offset ${offset}`);
      const read = segment.sizeInBytes === 0 ? undefined : this.#attemptIn(partition, segment, { ...request, offset });
      if (read !== undefined) return read;
      offset = segment.endOffset + 1;
    } while (offset < log.localStartOffset);
    return () => ({ offset });
  }

  /** Returns undefined if the segment has no batch at or after the offset, because the log was compacted once. */
  #attemptIn(
    partition: RemotePartition,
    segment: RemoteSegment,
    request: ReadRequest,
  ): (() => ReadResult) | PendingCacheLoad | undefined {
    const stored = new RemoteSegmentReader(this.#options, partition, segment);
    const head = stored.head();
    if (head instanceof PendingCacheLoad) return head;
    const batches = collectCachedBatches(stored, head, request);
    if (batches instanceof PendingCacheLoad) return batches;
    const { parts, sizeInBytes, cutShort, endOffset, position } = batches;
    if (parts.length === 0 && cutShort === "segment") return undefined;
    const aborted =
      request.includeAborted === true && parts.length > 0
        ? this.#aborted(partition, { from: request.offset, to: endOffset })
        : [];
    if (aborted instanceof PendingCacheLoad) return aborted;
    return () => {
      const read = { topicId: partition.topicId, partition: partition.partition, offset: request.offset, endOffset };
      const streak = parts.length === 0 ? 0 : this.#recent.add(read);
      const shareBytes = (sharedPart * this.#options.cache.bytesMax) / this.#recent.readersInOrder;
      if (streak > 0) {
        const state = { streak, shareBytes };
        stored.readAhead(head, position, state);
        this.#preloadAfter(partition, segment, readAheadBytes(state) - (segment.sizeInBytes - position));
      }
      return { error: errorCode.NONE, parts, sizeInBytes, cutShort, abortedTransactions: aborted, release() {} };
    };
  }

  /** Loads the next `bytesMax` of the segments that follow `current`, all at once. */
  #preloadAfter(partition: RemotePartition, current: RemoteSegment, bytesMax: number): void {
    const { log, remote } = partition;
    let { endOffset } = current;
    for (let left = bytesMax; left > 0 && this.#options.cache.hasSpareLoads;) {
      const next = remote.at(endOffset + 1, log);
      if (next === undefined || next.endOffset <= endOffset || next.startOffset >= log.localStartOffset) return;
      if (next.sizeInBytes > 0) void new RemoteSegmentReader(this.#options, partition, next).preload(left);
      left -= Math.max(next.sizeInBytes, preloadedSegmentBytesMin);
      endOffset = next.endOffset;
    }
  }

  /**
   * A transaction is in the index of the segment that has its marker, which may be a later one, and also a local one.
   */
  #aborted(
    partition: RemotePartition,
    range: { readonly from: number; readonly to: number },
  ): AbortedTransaction[] | PendingCacheLoad {
    const { log, remote } = partition;
    const found: AbortedTransaction[] = [];
    let nextOffset = range.from;
    for (const segment of remote.readable(log)) {
      if (segment.endOffset < nextOffset) continue;
      // What a later copy of the same offsets repeats is not collected twice.
      if (segment.startOffset >= log.localStartOffset) break;
      nextOffset = segment.endOffset + 1;
      if (!segment.hasAbortedTransactions) continue;
      const head = new RemoteSegmentReader(this.#options, partition, segment).head();
      if (head instanceof PendingCacheLoad) return head;
      if (collectAbortedTransactions(head.indexes, { ...range, lastMarker: segment.endOffset }, found)) return found;
    }
    found.push(...log.abortedTransactions(range.from, range.to));
    return found;
  }
}

function keyOf({ topicId, partition }: RemotePartition, { offset }: ReadRequest): string {
  return `${topicId}/${partition}/${offset}`;
}

function nameOf({ topic, partition }: TieredPartition): string {
  return `${topic}-${partition}`;
}
