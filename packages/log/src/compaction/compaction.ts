/**
 * Cleans one partition. First it builds the offset map of the dirty part. Then it rewrites the segments from the start
 * of the log without the records that later ones replace, combining each group of segments into one.
 *
 * A new segment is written as `.cleaned`. When it is complete and durable, its files are renamed to `.swap`; from then
 * on the next start can complete the replacement: the old segments' files are renamed to `.deleted`, and the `.swap`
 * suffix is removed. Before the first rename the recovery point must be durable above the cleaned part, because
 * recovery would mistake removed records for data loss.
 *
 * Invariants: readers see either all old segments of a group or the new one; nothing at or above the end of the range
 * is changed; an aborted cleaning leaves the segments that it has not replaced as they were.
 */

import { TimeSlice } from "@samsa/env";
import { type RecordView, recordBatch } from "@samsa/protocol/records";
import { relativeOffsetMax } from "../batches/batch-check.ts";
import { processLargeBatch } from "../batches/incremental-work-runner.ts";
import {
  type IncrementalWork,
  type LargeBatchMemory,
  sliceBatch,
  tryVisitRecordsSync,
  visitRecordsIncrementally,
} from "../batches/large-batch.ts";
import { offsetAfterSegment, positionOfOffset } from "../batches/stored-batch-scans.ts";
import { type VisitBatchesOptions, visitBatchesThrottled } from "../batches/visit-batches-throttled.ts";
import type { ByteRateThrottle } from "../long-work/throttle.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { abortedTransactionsInRange } from "../reading/aborted-transactions.ts";
import type { SegmentRemover } from "../retention/segment-removal.ts";
import { offsetIndexEntryBytes } from "../segments/offset-index.ts";
import type { LogSegment } from "../segments/segment.ts";
import { timeIndexEntryBytes } from "../segments/time-index.ts";
import { BatchCleaner, batchTooLargeToCleanInline, type LastProducerBatch } from "./batch-cleaner.ts";
import { type CleanableRange, segmentsInOffsetRange } from "./cleanable-range.ts";
import { CleanedSegmentWriter, cleanerWriteBufferBytes } from "./cleaned-segment.ts";
import { CleanerTransactionTracker } from "./cleaned-transactions.ts";
import { OffsetMap } from "./offset-map.ts";

export interface CompactionContext {
  readonly throttle: ByteRateThrottle;
  /** `log.cleaner.dedupe.buffer.size` */
  readonly offsetMapBytesMax: number;
  /** `log.cleaner.io.buffer.load.factor` */
  readonly offsetMapLoadFactor: number;
}

/** The cleaning was aborted because the log was truncated or closed. */
export class CompactionAborted extends Error {
  override readonly name = "CompactionAborted";
}

export interface CompactionInput {
  readonly state: PartitionLogState;
  readonly removal: SegmentRemover;
  readonly range: CleanableRange;
  readonly tools: CompactionContext;
  /** Runs a change of the segments when no other one is in progress. */
  readonly exclusively: (change: () => Promise<void>) => Promise<void>;
}

export class CompactionRun {
  readonly #parts: CompactionInput;
  readonly #feed: VisitBatchesOptions;
  #isAborted = false;

  constructor(parts: CompactionInput) {
    this.#parts = parts;
    const { pool, world } = parts.state.context;
    this.#feed = {
      pool,
      slice: new TimeSlice(world.clock),
      throttle: parts.tools.throttle,
      checkAborted: () => this.#checkAborted(),
    };
  }

  abort(): void {
    this.#isAborted = true;
  }

  #checkAborted(): void {
    if (this.#isAborted || this.#parts.state.failure !== undefined) throw new CompactionAborted();
  }

  /**
   * Returns the offset up to which the log is now clean. Rejects with `CompactionAborted`, `FileSystemError` or, if the
   * log is unreadable, `ProtocolError`.
   */
  async run(): Promise<number> {
    const { state, range, tools } = this.#parts;
    const { clock, random } = state.context.world;
    const nowMs = clock.nowMs();
    // A tombstone in the dirty part may have its horizon from another replica. The record that it deletes is then still
    // here, and a follower may copy that record during this cleaning.
    const tombstonesKeptFrom = Math.min(range.firstDirtyOffset, state.lowestFollowerOffset());
    const map = new OffsetMap({
      bytesMax: tools.offsetMapBytesMax,
      loadFactor: tools.offsetMapLoadFactor,
      seed: random.bytes(8),
    });
    await this.#fill(map);
    const endOffset = map.latestOffset + 1;
    const buffer = Buffer.allocUnsafeSlow(cleanerWriteBufferBytes);
    let cleaned: CleanedSegmentWriter | undefined;
    const transactions = new CleanerTransactionTracker((entry) => cleaned?.noteAborted(entry));
    for (const group of groups(state, segmentsInOffsetRange(state, 0, endOffset), range.firstUncleanableOffset)) {
      this.#checkAborted();
      cleaned = new CleanedSegmentWriter(state, group, buffer);
      try {
        await cleaned.create();
        const cleaner = new BatchCleaner({
          map,
          transactions,
          lastOfProducers: lastOfProducers(state),
          nowMs,
          deleteRetentionMs: state.config.deleteRetentionMs,
          tombstonesKeptFrom,
          upTo: range.firstUncleanableOffset,
        });
        for (const segment of group) await this.#cleanInto(cleaned, segment, cleaner, transactions);
        await cleaned.finish(tools.throttle);
        await this.#swap(cleaned);
      } catch (error) {
        await cleaned.discard();
        throw error;
      }
    }
    return endOffset;
  }

  /** Adds the keys of the dirty part until the map is full. `map.latestOffset` is the last offset that was added. */
  async #fill(map: OffsetMap): Promise<void> {
    const { state, range } = this.#parts;
    const { firstDirtyOffset: from, firstUncleanableOffset: to } = range;
    const dirty = segmentsInOffsetRange(state, from, to);
    const transactions = new CleanerTransactionTracker();
    transactions.add(abortedTransactionsInRange(state, from, to));
    for (const [index, segment] of dirty.entries()) {
      const position = await positionOfOffset(state.context, segment, from);
      const filling = new Filling(map, from);
      await visitBatchesThrottled(segment.log, { from: position, to: segment.sizeInBytes }, this.#feed, (b, at) => {
        if (transactions.canDiscard(b, at) || recordBatch.isControl(b, at)) return filling.pass(b, at);
        return (
          filling.add(b, at) ??
          processLargeBatch(state.context, (memory) => filling.addInSteps(sliceBatch(b, at), memory))
        );
      });
      if (filling.isFull) return;
      map.latestOffset = (dirty[index + 1]?.baseOffset ?? to) - 1;
    }
  }

  async #cleanInto(
    cleaned: CleanedSegmentWriter,
    segment: LogSegment,
    cleaner: BatchCleaner,
    transactions: CleanerTransactionTracker,
  ): Promise<void> {
    const { state, tools } = this.#parts;
    transactions.add(abortedTransactionsInRange(state, segment.baseOffset, offsetAfterSegment(state, segment)));
    const keep = (kept: Buffer | undefined): boolean | Promise<boolean> => {
      if (kept === undefined) return true;
      cleaned.append(kept);
      return cleaned.isBufferFull ? cleaned.write(tools.throttle).then(() => true) : true;
    };
    await visitBatchesThrottled(segment.log, { from: 0, to: segment.sizeInBytes }, this.#feed, (b, at) => {
      const kept = cleaner.clean(b, at);
      if (kept !== batchTooLargeToCleanInline) return keep(kept);
      return processLargeBatch(state.context, (memory) => cleaner.cleanInSteps(sliceBatch(b, at), memory)).then(keep);
    });
  }

  /** Replaces the old segments, which must still be part of the log. */
  #swap(cleaned: CleanedSegmentWriter): Promise<void> {
    const { exclusively, removal } = this.#parts;
    return exclusively(async () => {
      this.#checkAborted();
      if (!cleaned.canReplace) throw new CompactionAborted();
      await cleaned.replace(removal);
    });
  }
}

/**
 * Adds a segment's keys to the offset map. Each method returns false when the map is full; its batch may then be only
 * partly in it.
 */
class Filling {
  isFull = false;
  readonly #map: OffsetMap;
  readonly #from: number;
  readonly #visit = (record: RecordView): void => {
    if (this.isFull || record.keyLength < 0 || record.offset < this.#from) return;
    if (this.#map.isFull) {
      this.isFull = true;
      return;
    }
    this.#map.put(record.bytes, record.keyStart, record.keyLength, record.offset);
    this.#map.latestOffset = record.offset;
  };

  /** Records below `from` are ignored. */
  constructor(map: OffsetMap, from: number) {
    this.#map = map;
    this.#from = from;
  }

  /** Returns undefined, and has done nothing, if the batch would block the event loop. */
  add(b: Buffer, at: number): boolean | undefined {
    return tryVisitRecordsSync(b, at, this.#visit) ? this.pass(b, at) : undefined;
  }

  *addInSteps(batch: Buffer, memory: LargeBatchMemory): IncrementalWork<boolean> {
    const records = yield* memory.records(batch);
    yield* visitRecordsIncrementally(batch, records, this.#visit, () => this.isFull);
    return this.pass(batch, 0);
  }

  /** Marks the batch as complete. */
  pass(b: Buffer, at: number): boolean {
    if (this.isFull) return false;
    const lastOffset = recordBatch.lastOffset(b, at);
    if (lastOffset >= this.#from) this.#map.latestOffset = lastOffset;
    return true;
  }
}

function lastOfProducers({ producers }: PartitionLogState): Map<number, LastProducerBatch> {
  const last = new Map<number, LastProducerBatch>();
  for (const entry of producers.entries) {
    last.set(entry.producerId, { lastDataOffset: entry.lastBatch?.lastOffset ?? -1, epoch: entry.epoch });
  }
  return last;
}

/** Groups adjacent segments that fit into one, based on their sizes before the cleaning. */
function groups(
  state: PartitionLogState,
  segments: readonly LogSegment[],
  firstUncleanableOffset: number,
): LogSegment[][] {
  const { segmentBytes, segmentIndexBytes } = state.config;
  const grouped: LogSegment[][] = [];
  let total = noSizes;
  for (const [index, segment] of segments.entries()) {
    const group = grouped.at(-1);
    const endOffset = segments[index + 1]?.baseOffset ?? firstUncleanableOffset;
    const sum = sumOf(total, sizesOf(segment));
    const fits =
      group?.[0] !== undefined &&
      sum.log <= segmentBytes &&
      sum.offsetIndex <= segmentIndexBytes &&
      sum.timeIndex <= segmentIndexBytes &&
      (segment.sizeInBytes === 0 || endOffset - 1 - group[0].baseOffset <= relativeOffsetMax);
    if (fits) group.push(segment);
    else grouped.push([segment]);
    total = fits ? sum : sizesOf(segment);
  }
  return grouped;
}

interface Sizes {
  readonly log: number;
  readonly offsetIndex: number;
  readonly timeIndex: number;
}

const noSizes: Sizes = { log: 0, offsetIndex: 0, timeIndex: 0 };

function sizesOf(segment: LogSegment): Sizes {
  return {
    log: segment.sizeInBytes,
    offsetIndex: segment.offsetIndex.count * offsetIndexEntryBytes,
    timeIndex: segment.timeIndex.count * timeIndexEntryBytes,
  };
}

function sumOf(left: Sizes, right: Sizes): Sizes {
  return {
    log: left.log + right.log,
    offsetIndex: left.offsetIndex + right.offsetIndex,
    timeIndex: left.timeIndex + right.timeIndex,
  };
}
