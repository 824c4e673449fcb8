/** Searches a partition for a key with ordinary fetches, for brokers that have no index, such as Apache Kafka's. */
import { recordBatch } from "@samsa/protocol/records";
import type { Cluster } from "../cluster/cluster.ts";
import { iterateCompleteBatches } from "../consumer/reading/batches/complete-batches.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import { fetchOnce } from "../consumer/reading/fetch-once.ts";
import { KafkaError } from "../kafka-error.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import {
  type KeyPage,
  type KeySearch,
  type OffsetRange,
  pageBytesMax,
  type RawKeyRecord,
  sizeOfKeyRecord,
} from "./key-page.ts";

const fetchBytesMax = 1_048_576;
/** A log can only be read forwards, so a search from the end reads this many offsets at a time. */
const windowOffsets = 10_000;

export async function scanPage(cluster: Cluster, search: KeySearch, range: OffsetRange): Promise<KeyPage> {
  const { partition } = range;
  const list = async (timestamp: number): Promise<number> => {
    const options = { isReadCommitted: false, deadline: search.deadline() };
    const [found] = await listOffsetsForTimestamp(cluster, [{ ...search.layout, partition }], timestamp, options);
    return found?.offset ?? 0;
  };
  const { earliest, latest } = listOffsetsTimestamps;
  const [logStartOffset, highWatermark] = await Promise.all([list(earliest), list(latest)]);
  const [from, to] = [Math.max(range.from, logStartOffset), Math.min(range.to ?? highWatermark, highWatermark)];
  const found = await (search.newestFirst ? scanBackwards : scanForwards)(cluster, search, { partition, from, to });
  const rest = found.rest.from < found.rest.to ? found.rest : undefined;
  return { partition, records: found.records, logStartOffset, endOffset: to, rest, isStrict: false };
}

type ClosedRange = OffsetRange & { readonly to: number };

interface Found {
  readonly records: RawKeyRecord[];
  readonly rest: ClosedRange;
}

async function scanForwards(cluster: Cluster, search: KeySearch, range: ClosedRange): Promise<Found> {
  const records: RawKeyRecord[] = [];
  let bytes = 0;
  const from = await scan(cluster, search, range, (record) => {
    records.push(record);
    bytes += sizeOfKeyRecord(record);
    return records.length < search.recordsMax && bytes < pageBytesMax;
  });
  return { records, rest: { ...range, from } };
}

async function scanBackwards(cluster: Cluster, search: KeySearch, range: ClosedRange): Promise<Found> {
  const records: RawKeyRecord[] = [];
  let bytes = 0;
  let to = Math.max(range.from, range.to - windowOffsets);
  const reached = await scan(cluster, search, { ...range, from: to }, (record) => {
    records.push(record);
    bytes += sizeOfKeyRecord(record);
    while (records.length > search.recordsMax || (bytes > pageBytesMax && records.length > 1)) {
      const oldest = records.shift() as RawKeyRecord;
      bytes -= sizeOfKeyRecord(oldest);
      to = oldest.offset + 1;
    }
    return true;
  });
  return reached < range.to ? { records: [], rest: range } : { records: records.reverse(), rest: { ...range, to } };
}

/**
 * Visits the key's committed records until `visit` returns false, or until one may be in an open transaction.
 * Returns the offset up to which it has searched.
 */
async function scan(
  cluster: Cluster,
  { layout, key, deadline }: KeySearch,
  { partition, from, to }: ClosedRange,
  visit: (record: RawKeyRecord) => boolean,
): Promise<number> {
  const read = (offset: number, isReadCommitted: boolean) =>
    fetchOnce(
      cluster,
      { topic: layout.topic, partition, offset },
      { deadline: deadline(), isReadCommitted, bytesMax: fetchBytesMax },
    ).catch((error: unknown) => {
      // The next attempt lists the offsets again, and so finds out what has happened.
      if (!KafkaError.is(error) || error.code !== "OFFSET_OUT_OF_RANGE") throw error;
      throw new KafkaError(error.code, error.message, { retriable: true });
    });
  let offset = from;
  while (offset < to) {
    const committed = await read(offset, true);
    // Beyond the last stable offset, the open transactions of other keys need not delay this one.
    const isStable = committed.bytes.length > 0;
    const { records, bytes } = isStable ? committed : await read(offset, false);
    for (let some = records.take(); some.length > 0; some = records.take())
      for (const record of some) {
        if (record.offset >= to) return to;
        if (record.key === null || !record.key.equals(key)) continue;
        if (!isStable && isInTransaction(bytes, record.offset)) return record.offset;
        if (!visit(copyKeyRecord(record, layout.topicId, partition, key))) return record.offset + 1;
      }
    if (records.nextOffset === offset) break;
    offset = records.nextOffset;
  }
  return offset;
}

function isInTransaction(bytes: Buffer, offset: number): boolean {
  const batch = iterateCompleteBatches(bytes, []).find(({ lastOffset }) => lastOffset >= offset);
  return batch !== undefined && !batch.isMessage && recordBatch.isTransactional(bytes, batch.at);
}

/** A fetched record is a view of its response, so it would keep the records of all other keys in memory. */
export function copyKeyRecord(record: RawRecord, topicId: string, partition: number, key: Buffer): RawKeyRecord {
  const { offset, timestamp, timestampType, leaderEpoch } = record;
  const value = record.value && Buffer.from(record.value);
  const headers = record.headers?.headers.map((each) => ({
    key: each.key,
    value: each.value && Buffer.from(each.value),
  }));
  return { topicId, partition, offset, timestamp, timestampType, leaderEpoch, key, value, headers: headers ?? [] };
}
