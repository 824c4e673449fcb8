/**
 * Reads a partition backwards. Kafka only reads forwards, so this reads ranges of offsets, each of them forwards and the
 * last one first. A search takes several fetches for a range, so that nothing is read twice but the ends of ranges.
 * A page keeps a whole range in memory, so a range that does not fit into one fetch is read again in a shorter form.
 */
import { iterateCompleteBatches, nextFetchOffset } from "@samsa/client/internals";
import { recordBatch, timestampType } from "@samsa/protocol/records";
import type { FetchResult, RecordReader } from "./random-access-reader.ts";

export interface BackwardReadOptions {
  readonly reader: Pick<RecordReader, "read">;
  readonly partition: number;
  /** The start of the first records, where reading ends. */
  readonly from: number;
  /** Exclusive. */
  readonly end: number;
  /** The maximum size of a fetch. */
  readonly bytesMax: number;
  /** The length and the expected size of the first range. With this option, each range is one chunk. */
  readonly oneFetch?: { readonly count: number; readonly bytes: number };
}

export interface BackwardReadChunk {
  readonly reading: FetchResult | undefined;
  /** The offsets that belong to this part of the range. */
  readonly from: number;
  readonly end: number;
  /** Whether the range ends here. Then everything from `low` on was read. */
  readonly isLast: boolean;
  readonly low: number;
  /** The approximate timestamp at `low`; undefined if there are no records. */
  readonly time: number | undefined;
}

/** The first range is short, so that the first records come soon. */
const firstRangeOffsets = 2000;
const growth = 4;
/** Longer ranges would not be faster. */
const rangeFetches = 4;
const recordBytesGuess = 256;
/** A range that must fit into one fetch leaves room for records that are larger than the last ones. */
const headroom = 1.2;
const fetchBytesMin = 16 * 1024;
/** The position of the timestamp in messages from before Kafka 0.11. */
const messageTimestampAt = 18;

export async function* readPartitionBackwards(options: BackwardReadOptions): AsyncGenerator<BackwardReadChunk> {
  const { reader, partition, from: start, end, bytesMax, oneFetch } = options;
  let length = oneFetch?.count ?? firstRangeOffsets;
  let recordBytes = oneFetch === undefined ? recordBytesGuess : oneFetch.bytes / length;
  for (let high = end; high > start;) {
    let low = Math.max(start, high - length);
    let time: number | undefined;
    let isGap = false;
    let bytes = 0;
    let at = low;
    while (at < high) {
      const requestedBytes = fetchBytesMin + Math.ceil((high - at) * recordBytes);
      const reading = await reader.read(partition, at, Math.min(requestedBytes, bytesMax));
      const first = bytes === 0 && reading !== undefined ? beginningOf(reading.bytes) : undefined;
      if (first !== undefined) {
        // The first batch is here as a whole, so the range begins with it.
        low = Math.max(start, Math.min(low, first.offset));
        time = first.time;
        isGap = first.offset >= high;
      }
      const from = bytes === 0 ? low : at;
      at = reading === undefined || reading.bytes.length === 0 ? high : nextFetchOffset(reading.bytes, reading.from);
      bytes += reading?.bytes.length ?? 0;
      if (oneFetch !== undefined && at < high && length > 1) break;
      yield { reading, from, end: high, isLast: at >= high, low, time };
    }
    if (bytes > 0) recordBytes = oneFetch === undefined ? bytes / (high - low) : (headroom * bytes) / (at - low);
    // Compaction can leave wide gaps. The response for such a range only has later records, which say nothing about it.
    const fitting = isGap ? Infinity : ((oneFetch === undefined ? rangeFetches : 1) * bytesMax) / recordBytes;
    length = Math.max(1, Math.floor(Math.min(at < high ? length / 2 : growth * length, fitting)));
    if (at >= high) high = low;
  }
}

function beginningOf(bytes: Buffer): { readonly offset: number; readonly time: number } | undefined {
  const { value: first } = iterateCompleteBatches(bytes, []).next();
  if (!first) return undefined;
  const { at, isMessage, lastOffset } = first;
  if (isMessage) return { offset: lastOffset, time: Number(bytes.readBigInt64BE(at + messageTimestampAt)) };
  // Otherwise the base timestamp is not that of the first record.
  const isOfRecord =
    recordBatch.timestampType(bytes, at) === timestampType.CREATE_TIME && !recordBatch.hasDeleteHorizon(bytes, at);
  const time = isOfRecord ? recordBatch.baseTimestamp(bytes, at) : recordBatch.maxTimestamp(bytes, at);
  return { offset: recordBatch.baseOffset(bytes, at), time: Number(time) };
}
