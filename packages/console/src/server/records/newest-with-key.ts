/**
 * Finds the newest record with a key with the topic's key index, or by searching backwards from the end of the log.
 *
 * Without an index, the partition that the default partitioner chooses is searched first, and the others only if the
 * key is not in it. With a custom partitioner, a newer record may be in another partition.
 */

import { murmur2PartitionForKey, type RawRecord } from "@samsa/client/internals";
import type { TimeSlice } from "@samsa/env";
import { BackwardRecordSource } from "./backward-record-source.ts";
import { fetchBytesPerPartition } from "./open-record-sources.ts";
import type { KeyPageReader, PartitionBounds, RandomAccessReader } from "./random-access-reader.ts";

export interface FoundRecord {
  readonly partition: number;
  readonly record: RawRecord;
}

export interface KeySearchOptions {
  readonly reader: RandomAccessReader;
  readonly key: Buffer;
  readonly partitions: readonly number[];
  readonly turns: TimeSlice;
  /** Called occasionally with the number of offsets that were searched, and of all offsets. */
  readonly progress: (searched: number, total: number) => void;
}

/** The approximate number of offsets in the first range. */
const firstRange = 1000;

export async function findNewestRecordByKey(options: KeySearchOptions): Promise<FoundRecord | undefined> {
  const { reader, key, partitions, progress } = options;
  const bounds = await reader.bounds(partitions);
  const readKey = await reader.openKey(key);
  if (readKey !== undefined)
    return newestOf(await Promise.all(Array.from(bounds, (each) => lastWithKey(readKey, ...each))));
  const total = [...bounds.values()].reduce((sum, { start, end }) => sum + end - start, 0);
  const own = murmur2PartitionForKey(key, partitions.length);
  let searched = 0;
  const searchOne = async (partition: number): Promise<FoundRecord | undefined> => {
    const { start, end } = bounds.get(partition) as PartitionBounds;
    const bytesMax = fetchBytesPerPartition(partition === own ? 1 : partitions.length);
    const sizes = { bytes: bytesMax, bytesMax, count: firstRange };
    const records = new BackwardRecordSource({ reader, partition, before: end, start, ...sizes });
    for (let position = end; ; position = records.position) {
      const record = await nextWithKey(records, options);
      searched += position - records.position;
      progress(searched, total);
      if (record !== undefined) return { partition, record };
      if (records.isOver) return undefined;
    }
  };
  const found = await searchOne(own);
  if (found !== undefined) return found;
  return newestOf(await Promise.all(partitions.filter((each) => each !== own).map(searchOne)));
}

async function lastWithKey(
  readKey: KeyPageReader,
  partition: number,
  { start: from, end }: PartitionBounds,
): Promise<FoundRecord | undefined> {
  for (let before = end; before > from;) {
    const { records, next } = await readKey({ partition, from, end: before }, { newestFirst: true, recordsMax: 1 });
    if (records[0] !== undefined) return { partition, record: records[0] };
    before = next;
  }
  return undefined;
}

function newestOf(found: readonly (FoundRecord | undefined)[]): FoundRecord | undefined {
  return found
    .filter((each) => each !== undefined)
    .toSorted((a, b) => b.record.timestamp - a.record.timestamp)
    .at(0);
}

/** Returns undefined if none of the loaded records has the key. */
async function nextWithKey(
  records: BackwardRecordSource,
  { key, turns }: KeySearchOptions,
): Promise<RawRecord | undefined> {
  await records.fill();
  for (let head = records.head; head !== undefined; head = records.head) {
    if (head.key?.equals(key)) return head;
    records.take();
  }
  if (turns.isOver) await turns.pause();
  return undefined;
}
