/**
 * Reads the part of a partition that is only in the object store. A read never waits: it is answered from the cache, or
 * what it needs is loaded, and the caller tries again.
 */
import { type Clock, type Logger, ObjectStoreError, type World } from "@samsa/env";
import {
  type AbortedTransaction,
  emptyRead,
  parseEpochEntries,
  type ReadRequest,
  type ReadResult,
  type RemoteBeginning,
} from "@samsa/log";
import { errorCode, type Int64 } from "@samsa/protocol";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import type { TieredPartition } from "../layout/object-names.ts";
import { collectAborted, offsetBefore, positionOf } from "../layout/segment-indexes.ts";
import type { RemoteSegment } from "../metadata/remote-segment.ts";
import type { RemotePartition } from "../remote-partition.ts";
import { RecentReads } from "./recent-reads.ts";
import {
  addPart,
  Missing,
  type SegmentHead,
  type SegmentStoreOptions,
  StoredSegment,
  UnreadableObjectError,
} from "./stored-segment.ts";

interface FoundRecord {
  readonly offset: number;
  readonly timestamp: Int64;
  readonly leaderEpoch: number;
}

const retryMs = { first: 250, max: 30_000 };
/** How long a read that failed for good is not tried again: Java's consumer asks again at once. */
const unreadableMs = 10_000;
const unreadableMax = 1000;
/** The smallest batch of any message format, with the fields that are read here. */
const headerBytesMin = 27;
/** The readers share this part of the cache. The rest is for indexes, and for what is read only once. */
const sharedPart = 0.75;

export class RemoteReader {
  readonly #options: SegmentStoreOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The reads whose data is being loaded, by partition and offset, with those that wait for them. */
  readonly #loading = new Map<string, (() => void)[]>();
  /** Until when a read that failed for good fails again without a request, by partition and offset. */
  readonly #unreadable = new Map<string, number>();
  readonly #recent: RecentReads;
  #isClosed = false;

  constructor(world: World, options: SegmentStoreOptions) {
    this.#options = options;
    this.#clock = world.clock;
    this.#recent = new RecentReads(world.clock);
    this.#logger = world.logger.child("RemoteStorage");
  }

  close(): void {
    this.#isClosed = true;
  }

  /**
   * Returns undefined if the records must be loaded first; `arrived` is called when the next attempt will find them, or
   * an error. While the store is unavailable, the loading continues, and no error is returned.
   */
  read(partition: RemotePartition, request: ReadRequest, arrived: () => void): ReadResult | undefined {
    const unreadableUntilMs = this.#unreadable.get(keyOf(partition, request)) ?? 0;
    if (this.#clock.monotonicMs() < unreadableUntilMs) return emptyRead(errorCode.CORRUPT_MESSAGE);
    try {
      const result = this.#attempt(partition, request);
      if (!(result instanceof Missing)) return result();
      this.#load(partition, request, { first: result, arrived });
      return undefined;
    } catch (error) {
      this.#noteUnreadable(partition, request, error);
      return emptyRead(errorCode.CORRUPT_MESSAGE);
    }
  }

  /**
   * Finds the first record with at least this timestamp that is only in the object store. Rejects with
   * `ObjectStoreError`, `UnreadableObjectError` or `ProtocolError`.
   */
  async findByTimestamp(partition: RemotePartition, timestamp: Int64): Promise<FoundRecord | undefined> {
    const { log, remote } = partition;
    for (const segment of remote.readable(log)) {
      if (segment.startOffset >= log.localStartOffset) break;
      if (segment.endOffset < log.logStartOffset || segment.maxTimestamp < timestamp) continue;
      const stored = new StoredSegment(this.#options, partition, segment);
      const head = await loaded(() => stored.head());
      let position = positionOf(head.indexes, Math.max(log.logStartOffset, offsetBefore(head.indexes, timestamp)));
      while (position < segment.sizeInBytes) {
        const from = position;
        const header = await loaded(() => headerAt(stored, head, from));
        if (recordBatch.baseOffset(header, 0) > segment.endOffset) break;
        position += recordBatch.sizeInBytes(header, 0);
        const isNewEnough = recordBatch.magic(header, 0) !== 2 || recordBatch.maxTimestamp(header, 0) >= timestamp;
        if (!isNewEnough) continue;
        const end = position;
        const found = await log.findInRemoteBatch(await loaded(() => stored.bytes(head, from, end)), timestamp);
        if (found !== undefined) return found;
      }
    }
    return undefined;
  }

  /**
   * Returns how a log continues after the segment. Rejects with `ObjectStoreError`, `UnreadableObjectError` or
   * `CheckpointFormatError`.
   */
  async stateBehind(
    partition: TieredPartition,
    segment: RemoteSegment,
  ): Promise<Omit<RemoteBeginning, "logStartOffset">> {
    const stored = new StoredSegment(this.#options, partition, segment);
    const { epochCheckpoint, producerSnapshot } = await loaded(() => stored.head());
    const epochs = parseEpochEntries(epochCheckpoint.toString("utf8"));
    const leaderEpochs = epochs.filter(({ startOffset }) => startOffset <= segment.endOffset);
    return { offset: segment.endOffset + 1, leaderEpochs, producerSnapshot };
  }

  #load(
    partition: RemotePartition,
    request: ReadRequest,
    { first, arrived }: { readonly first: Missing; readonly arrived: () => void },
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

  async #loadAll(partition: RemotePartition, request: ReadRequest, first: Missing): Promise<void> {
    let delayMs = retryMs.first;
    for (let missing: unknown = first; missing instanceof Missing && !this.#isClosed; ) {
      try {
        await missing.load();
        missing = this.#attempt(partition, request);
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) {
          this.#noteUnreadable(partition, request, error);
          return;
        }
        const { place } = this.#options.store;
        const found = { offset: request.offset, problem: error.message, retryMs: delayMs };
        this.#logger.warn(`${nameOf(partition)} cannot be read from ${place}; the readers wait`, found);
        await new Promise<void>((resolve) => this.#clock.setTimer(delayMs, resolve, { background: true }));
        delayMs = Math.min(retryMs.max, delayMs * 2);
      }
    }
  }

  #noteUnreadable(partition: RemotePartition, request: ReadRequest, error: unknown): void {
    const problem = Error.isError(error) ? error.message : String(error);
    this.#logger.error(`${nameOf(partition)} cannot be read at offset ${request.offset}: ${problem}`);
    const [oldest] = this.#unreadable.keys();
    if (this.#unreadable.size >= unreadableMax && oldest !== undefined) this.#unreadable.delete(oldest);
    this.#unreadable.set(keyOf(partition, request), this.#clock.monotonicMs() + unreadableMs);
  }

  /** Returns a function that answers the reader, and reads ahead for it. Throws `UnreadableObjectError`. */
  #attempt(partition: RemotePartition, request: ReadRequest): (() => ReadResult) | Missing {
    const { log, remote } = partition;
    const segment = remote.at(request.offset, log);
    if (segment === undefined || segment.startOffset > request.offset) {
      throw new UnreadableObjectError("no segment in the object store contains it");
    }
    const stored = new StoredSegment(this.#options, partition, segment);
    const head = stored.head();
    if (head instanceof Missing) return head;
    const batches = collectBatches(stored, head, request);
    if (batches instanceof Missing) return batches;
    const { parts, sizeInBytes, cutShort, endOffset, position } = batches;
    const aborted =
      request.includeAborted === true && parts.length > 0
        ? this.#aborted(partition, { from: request.offset, to: endOffset })
        : [];
    if (aborted instanceof Missing) return aborted;
    return () => {
      const read = { topicId: partition.topicId, partition: partition.partition, offset: request.offset, endOffset };
      const streak = parts.length === 0 ? 0 : this.#recent.add(read);
      const shareBytes = (sharedPart * this.#options.cache.bytesMax) / this.#recent.readersInOrder;
      if (streak > 0) stored.readAhead(head, position, { streak, shareBytes });
      return { error: errorCode.NONE, parts, sizeInBytes, cutShort, abortedTransactions: aborted, release() {} };
    };
  }

  /**
   * A transaction is in the index of the segment that has its marker, which may be a later one, and also a local one.
   */
  #aborted(
    partition: RemotePartition,
    range: { readonly from: number; readonly to: number },
  ): AbortedTransaction[] | Missing {
    const { log, remote } = partition;
    const found: AbortedTransaction[] = [];
    let nextOffset = range.from;
    for (const segment of remote.readable(log)) {
      if (segment.endOffset < nextOffset) continue;
      // What a later copy of the same offsets repeats is not collected twice.
      if (segment.startOffset >= log.localStartOffset) break;
      nextOffset = segment.endOffset + 1;
      if (!segment.hasAbortedTransactions) continue;
      const head = new StoredSegment(this.#options, partition, segment).head();
      if (head instanceof Missing) return head;
      if (collectAborted(head.indexes, { ...range, lastMarker: segment.endOffset }, found)) return found;
    }
    found.push(...log.abortedTransactions(range.from, range.to));
    return found;
  }
}

function keyOf({ topicId, partition }: RemotePartition, { offset }: ReadRequest): string {
  return `${topicId}/${partition}/${offset}`;
}

function nameOf({ topic, partition }: RemotePartition): string {
  return `${topic}-${partition}`;
}

async function loaded<T>(attempt: () => T | Missing): Promise<T> {
  for (;;) {
    const result = attempt();
    if (!(result instanceof Missing)) return result;
    await result.load();
  }
}

/** Returns at least the fields up to the last offset. Throws `UnreadableObjectError` if there is no whole batch. */
function headerAt(stored: StoredSegment, head: SegmentHead, position: number): Buffer | Missing {
  const { sizeInBytes } = stored.segment;
  const header = stored.bytes(head, position, Math.min(sizeInBytes, position + recordBatchHeaderBytes));
  if (header instanceof Missing) return header;
  const batchBytes = header.length < headerBytesMin ? 0 : recordBatch.sizeInBytes(header, 0);
  if (batchBytes < headerBytesMin - 1 || position + batchBytes > sizeInBytes) {
    throw new UnreadableObjectError(`${stored.place} has no batch at position ${position}`);
  }
  return header;
}

interface Batches {
  readonly parts: Buffer[];
  readonly sizeInBytes: number;
  readonly cutShort: "size" | "segment";
  /** The offset and the position after the last batch. */
  readonly endOffset: number;
  readonly position: number;
}

/** Collects whole batches from the one that contains the offset on, as far as they are loaded. */
function collectBatches(stored: StoredSegment, head: SegmentHead, request: ReadRequest): Batches | Missing {
  const { sizeInBytes: segmentBytes, endOffset: segmentEnd } = stored.segment;
  const parts: Buffer[] = [];
  let sizeInBytes = 0;
  let endOffset = request.offset;
  let position = positionOf(head.indexes, request.offset);
  while (position < segmentBytes) {
    const header = headerAt(stored, head, position);
    if (header instanceof Missing) return parts.length === 0 ? header : cut("size");
    const batchBytes = recordBatch.sizeInBytes(header, 0);
    const lastOffset = lastOffsetOf(header);
    if (lastOffset > segmentEnd) return cut("segment");
    if (lastOffset >= request.offset) {
      if (lastOffset >= request.upTo) return cut("size");
      const isFirst = parts.length === 0 && request.minOneBatch;
      if (sizeInBytes + batchBytes > request.bytesMax && !isFirst) return cut("size");
      const batch = stored.bytes(head, position, position + batchBytes);
      if (batch instanceof Missing) return parts.length === 0 ? batch : cut("size");
      addPart(parts, batch);
      sizeInBytes += batchBytes;
      endOffset = lastOffset + 1;
    }
    position += batchBytes;
  }
  return cut("segment");

  function cut(cutShort: "size" | "segment"): Batches {
    return { parts, sizeInBytes, cutShort, endOffset, position };
  }
}

function lastOffsetOf(header: Buffer): number {
  // Before v2, this field of a message is its last offset.
  return recordBatch.magic(header, 0) === 2 ? recordBatch.lastOffset(header, 0) : recordBatch.baseOffset(header, 0);
}
