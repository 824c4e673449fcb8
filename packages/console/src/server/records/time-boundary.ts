/**
 * Finds where the records of a partition pass a time, for a jump of the list. The brokers return the first record with
 * at least that timestamp, which can be a single one with a wrong time, long before the others.
 */
import type { RawRecord } from "@samsa/client/internals";
import { ForwardRecordSource } from "./forward-record-source.ts";
import type { RecordReader } from "./random-access-reader.ts";

interface SearchedPartition {
  readonly partition: number;
  /** The offset that the brokers have returned. */
  readonly from: number;
  readonly end: number;
}

const sampleRecords = 20;
const sampleBytes = 16 * 1024;

/** Records in the order of their timestamps take one sample, and others a binary search. */
export async function findTimeBoundary(
  reader: RecordReader,
  { partition, from, end }: SearchedPartition,
  timeMs: number,
): Promise<number> {
  let [low, high] = [from, end];
  for (let at = from; low < high; at = Math.floor((low + high) / 2)) {
    const sample = await readSample(reader, { partition, from: at, end });
    const before = countBeforeBoundary(sample, timeMs);
    const lastBefore = sample[before - 1];
    if (lastBefore === undefined) high = at;
    else if (sample.length === sampleRecords && before > sampleRecords / 2) low = lastBefore.offset + 1;
    else return lastBefore.offset + 1;
  }
  return low;
}

async function readSample(reader: RecordReader, range: SearchedPartition): Promise<RawRecord[]> {
  const source = new ForwardRecordSource({
    ...range,
    reader,
    bytes: sampleBytes,
    bytesMax: sampleRecords * sampleBytes,
  });
  const sample: RawRecord[] = [];
  while (sample.length < sampleRecords) {
    await source.fill();
    if (source.head === undefined) break;
    sample.push(source.head);
    source.take();
  }
  return sample;
}

/** The boundary leaves the fewest records on its wrong side. Of equal ones, it is the first. */
function countBeforeBoundary(sample: readonly RawRecord[], timeMs: number): number {
  let best = { count: 0, gain: 0 };
  let gain = 0;
  for (const [index, { timestamp }] of sample.entries()) {
    gain += timestamp < timeMs ? 1 : -1;
    if (gain > best.gain) best = { count: index + 1, gain };
  }
  return best.count;
}
