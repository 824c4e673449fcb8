/**
 * Finds the records in a copied topic that are no copies. A producer's records count as copies if it has written a synced
 * record, or if the source has its last one.
 */
import { type Kafka, KafkaError, type TopicPartition } from "@samsa/client";
import { Deadline, fetchOnce, iterateCompleteBatches, type RawRecord } from "@samsa/client/internals";
import { crc32c, recordBatch } from "@samsa/protocol/records";
import type { SyncGap } from "./offset-syncs.ts";

const fetchTimeoutMs = 30_000;
const fetchBytesMax = 1024 * 1024;
/** For each cluster. Other groups wait for a search, and copies without syncs can fill the whole log. */
const searchedBytesMax = 32 * 1024 * 1024;

interface Log extends TopicPartition {
  readonly kafka: Kafka;
  readonly signal: AbortSignal;
}

interface Sample extends Pick<RawRecord, "offset" | "timestamp"> {
  readonly digest: string;
}

/**
 * Returns the offset of such a record in the gaps from `from` on, or "unknown" if they are too large or cannot be read.
 * Rejects while a transaction in them is open.
 */
export async function findForeignRecord(
  { source, copy }: { readonly source: Log; readonly copy: Log },
  gaps: readonly SyncGap[],
  from: number,
): Promise<number | "unknown" | undefined> {
  try {
    const samples = await sampleOtherProducers(copy, gaps, from);
    return samples === "unknown" ? samples : await findMissingSample(source, samples, gaps.at(-1)?.upstream ?? 0);
  } catch (error) {
    if (!KafkaError.is(error) || error.retriable || copy.signal.aborted) throw error;
    return "unknown";
  }
}

async function sampleOtherProducers(copy: Log, gaps: readonly SyncGap[], from: number): Promise<Sample[] | "unknown"> {
  const samples = new Map<string, Sample>();
  const mirrors = new Set<string>();
  let [offset, index, searchedBytes] = [from, 0, 0];
  for (let gap = gaps[0]; gap !== undefined; ) {
    if (searchedBytes > searchedBytesMax) return "unknown";
    offset = Math.max(offset, gap.start);
    const fetched = await fetchRecords(copy, offset);
    if (fetched.nextOffset === offset) {
      await requireStable(copy, offset);
      return "unknown";
    }
    const { isSparse } = gap;
    const last = new Map<string, RawRecord>();
    for (const [producer, record] of fetched.records) {
      while (gap !== undefined && gap.end < record.offset) gap = gaps[++index];
      if (record.offset === gap?.end) mirrors.add(producer);
      else if (gap !== undefined && record.offset >= gap.start) last.set(producer, record);
    }
    for (const [producer, record] of last)
      samples.set(producer, { offset: record.offset, timestamp: record.timestamp, digest: digestOf(record) });
    if (isSparse || [...last.keys()].some((producer) => !mirrors.has(producer))) searchedBytes += fetched.sizeInBytes;
    offset = fetched.nextOffset;
    while (gap !== undefined && gap.end < offset) gap = gaps[++index];
  }
  return [...samples].flatMap(([producer, sample]) => (mirrors.has(producer) ? [] : [sample]));
}

async function requireStable({ kafka, topic, partition }: Log, offset: number): Promise<void> {
  const [end] = await kafka.admin().records.offsets([{ topic, partition }], "latest", { isolation: "read_committed" });
  if ((end?.offset ?? 0) <= offset) throw new Error(`${topic}-${partition} has an open transaction before ${offset}`);
}

/** Returns the offset of the first sample that the source does not have before its offset `end`. */
async function findMissingSample(
  source: Log,
  samples: readonly Sample[],
  end: number,
): Promise<number | "unknown" | undefined> {
  const { kafka, topic, partition } = source;
  const missing = new Set(samples.map(({ digest }) => digest));
  let searchedBytes = 0;
  for (const sample of samples.toSorted((a, b) => a.offset - b.offset)) {
    if (!missing.has(sample.digest)) continue;
    const [first] = await kafka.admin().records.offsets([{ topic, partition }], Math.max(0, sample.timestamp));
    if (first?.error !== undefined) throw first.error;
    for (let offset = first?.offset ?? -1; missing.has(sample.digest); ) {
      if (offset < 0 || offset >= end) return sample.offset;
      const { records, nextOffset, sizeInBytes } = await fetchRecords(source, offset);
      if (nextOffset === offset || searchedBytes > searchedBytesMax) return "unknown";
      for (const [, record] of records) if (record.offset < end) missing.delete(digestOf(record));
      searchedBytes += sizeInBytes;
      offset = nextOffset;
    }
  }
  return undefined;
}

/** Returns the committed records with their producers. Each batch without a producer id counts as another producer's. */
async function fetchRecords({ kafka: { cluster }, signal, topic, partition }: Log, offset: number) {
  const deadline = new Deadline(cluster.world.clock, fetchTimeoutMs, signal);
  const options = { deadline, isReadCommitted: true, bytesMax: fetchBytesMax, isServerErrorFinal: true };
  const { bytes, records } = await fetchOnce(cluster, { topic, partition, offset }, options);
  const batches = Array.from(iterateCompleteBatches(bytes, []), ({ at, lastOffset, isMessage }) => {
    const id = isMessage ? -1 : recordBatch.producerId(bytes, at);
    return { lastOffset, producer: id < 0 ? `batch ${lastOffset}` : String(id) };
  });
  function* withProducers(): Generator<[string, RawRecord], void, undefined> {
    let index = 0;
    for (let taken = records.take(); taken.length > 0; taken = records.take()) {
      for (const record of taken) {
        while (record.offset > (batches[index]?.lastOffset ?? record.offset)) index++;
        yield [batches[index]?.producer ?? "", record];
      }
    }
  }
  const nextOffset = Math.max(offset, (batches.at(-1)?.lastOffset ?? -1) + 1);
  return { records: withProducers(), nextOffset, sizeInBytes: bytes.length };
}

function digestOf({ timestamp, key, value }: RawRecord): string {
  return `${timestamp} ${key && crc32c(key)} ${value && crc32c(value)}`;
}
