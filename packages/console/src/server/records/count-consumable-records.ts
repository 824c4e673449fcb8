/**
 * Counts the records that a consumer will get between two offsets. Kafka's own lag is the difference of the offsets, so
 * it never reaches 0 if the log ends with a transaction marker.
 *
 * Transaction markers and aborted, deleted or compacted records are not counted. Records of open transactions are,
 * because these may be committed; the result is an upper bound then.
 *
 * Batch headers have the number of records, but Kafka only sends them together with the records. So counting is as
 * expensive as reading, and stops at a limit; the rest is estimated by its offsets.
 */
import { type BatchLocation, FetchedRecords, iterateCompleteBatches, nextFetchOffset } from "@samsa/client/internals";
import { recordBatch } from "@samsa/protocol/records";
import type { ConsoleContext } from "../context.ts";
import { type FetchResult, RandomAccessReader, type RecordReader } from "./random-access-reader.ts";

export interface ConsumableRecordCount {
  readonly records: number;
  /** If false, the count is an upper bound. */
  readonly isExact: boolean;
}

/** Bytes that one count reads by default. */
const countBytesMax = 8 * 1024 * 1024;
const responseBytesMax = 1024 * 1024;

export async function countConsumableRecords(
  context: ConsoleContext,
  topic: string,
  partition: number,
  from: number,
  to: number,
  bytesMax = countBytesMax,
): Promise<ConsumableRecordCount> {
  if (from >= to) return { records: 0, isExact: true };
  return countRecordsBetween(new RandomAccessReader(context, { topic }), partition, { from, to, bytesMax });
}

export async function countRecordsBetween(
  reader: RecordReader,
  partition: number,
  { from, to, bytesMax = countBytesMax }: { readonly from: number; readonly to: number; readonly bytesMax?: number },
): Promise<ConsumableRecordCount> {
  const { start = 0, end = 0 } = (await reader.bounds([partition])).get(partition) ?? {};
  const until = Math.min(to, end);
  let position = Math.max(from, start);
  let records = 0;
  for (let bytesLeft = bytesMax; position < until && bytesLeft > 0;) {
    const reading = await reader.read(partition, position, Math.min(bytesLeft, responseBytesMax));
    // The last records of a log may all be compacted away.
    if (reading === undefined || reading.bytes.length === 0) position = until;
    else {
      records += countIn(reading, position, until);
      position = Math.min(until, nextFetchOffset(reading.bytes, reading.from));
      bytesLeft -= reading.bytes.length;
    }
  }
  const left = Math.max(0, to - Math.max(position, start));
  return { records: records + left, isExact: left === 0 };
}

function countIn({ bytes, aborted }: FetchResult, from: number, to: number): number {
  let records = 0;
  for (const bounds of iterateCompleteBatches(bytes, aborted))
    if (bounds.isReadable) records += countOf(bytes, bounds, from, to);
  return records;
}

function countOf(bytes: Buffer, { at, end, lastOffset, isMessage }: BatchLocation, from: number, to: number): number {
  if (!isMessage) {
    const baseOffset = recordBatch.baseOffset(bytes, at);
    const count = recordBatch.recordCount(bytes, at);
    if (baseOffset >= from && lastOffset < to) return count;
    const isWithoutGaps = count === lastOffset - baseOffset + 1;
    if (isWithoutGaps) return Math.max(0, Math.min(to, lastOffset + 1) - Math.max(from, baseOffset));
  }
  const records = new FetchedRecords("the log", bytes.subarray(at, end), from);
  let count = 0;
  for (let taken = records.take(); taken.length > 0; taken = records.take())
    for (const { offset } of taken) if (offset < to) count++;
  return count;
}
