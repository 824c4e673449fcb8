/** `samsa consume --tail`: the last records of a topic. Partitions are merged by the records' timestamps. */
import type { ConsumerOptions, Kafka, TopicPartition } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import type { PrintedRecord, RecordFormatter } from "./consume-format.ts";
import type { DecodedValue } from "./registry-values.ts";

type Options = ConsumerOptions<DecodedValue, DecodedValue>;

type OpenConsumer = (settings: Options) => AsyncIterable<PrintedRecord> & AsyncDisposable;

interface FormattedRecord {
  readonly timestamp: number;
  readonly text: string | Buffer;
}

export interface PartitionTail extends TopicPartition {
  readonly earliest: number;
  readonly end: number;
  /** The last ones that were read, in the order of their offsets. */
  records: FormattedRecord[];
}

/** Of the records that are held until all partitions are read. */
const tailBytesMax = 256 * 1024 * 1024;
/** The memory of a record besides its text. */
const overheadBytes = 200;
/** Transaction markers, compaction and other keys leave offsets without records, so the range grows until it has enough. */
const rangeFactor = 4;

/** `settings` name one topic or one partition. Returns the formatted records, the oldest first. */
export async function readTail(
  kafka: Kafka,
  { topics, partitions, ...settings }: Options,
  count: number,
  format: (...record: Parameters<RecordFormatter>) => string | Promise<string | Buffer>,
  open: OpenConsumer = (own) => kafka.consumer(own),
): Promise<(string | Buffer)[]> {
  const tails = await findRanges(kafka, partitions ?? (await partitionsOf(kafka, String(topics))), settings);
  let pending = count === 0 ? [] : tails.filter(({ earliest, end }) => end > earliest);
  for (let offsets = count; pending.length > 0; offsets *= rangeFactor) {
    const startOf = ({ earliest, end }: PartitionTail): number => Math.max(earliest, end - offsets);
    const starts = pending.map((tail) => ({ topic: tail.topic, partition: tail.partition, offset: startOf(tail) }));
    const byPartition = new Map(pending.map((tail) => [tail.partition, tail]));
    for (const tail of pending) tail.records = [];
    let heldBytes = tails.flatMap(({ records }) => records).reduce((sum, record) => sum + bytesOf(record), 0);
    await using consumer = open({ ...settings, partitions: starts, from: "earliest", until: "end" });
    for await (const record of consumer) {
      const tail = byPartition.get(record.partition);
      if (tail === undefined || record.offset >= tail.end) continue;
      const formatted = { timestamp: record.timestamp, text: await format(record) };
      tail.records.push(formatted);
      heldBytes += bytesOf(formatted);
      if (tail.records.length > count) heldBytes -= bytesOf(tail.records.shift() ?? formatted);
      if (heldBytes > tailBytesMax)
        throw new StartError(
          `The last ${count} records of each partition exceed ${tailBytesMax / 2 ** 20} MB. Use a smaller --tail, or --partition with --offset.`,
        );
    }
    pending = pending.filter((tail) => tail.records.length < count && startOf(tail) > tail.earliest);
  }
  return takeNewest(tails, count);
}

const bytesOf = ({ text }: FormattedRecord): number => text.length + overheadBytes;

export async function partitionsOf(kafka: Kafka, topic: string): Promise<TopicPartition[]> {
  const [described] = await kafka.admin().topics.describe([topic]);
  if (described?.error !== undefined) throw described.error;
  return (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
}

export async function findRanges(
  kafka: Kafka,
  partitions: readonly TopicPartition[],
  { isolation = "read_committed" }: Options,
): Promise<PartitionTail[]> {
  const offsetsAt = async (at: "earliest" | "latest"): Promise<ReadonlyMap<number, number>> => {
    const outcomes = await kafka.admin().records.offsets(partitions, at, { isolation });
    return new Map(
      outcomes.map((outcome) => {
        if (outcome.error !== undefined) throw outcome.error;
        return [outcome.partition, outcome.offset];
      }),
    );
  };
  const [starts, ends] = await Promise.all([offsetsAt("earliest"), offsetsAt("latest")]);
  return partitions.map(({ topic, partition }) => ({
    topic,
    partition,
    earliest: starts.get(partition) ?? 0,
    end: ends.get(partition) ?? 0,
    records: [],
  }));
}

/**
 * Keeps the order within each partition, also where its timestamps go back. A record counts as no older than the one
 * before it, so one old timestamp does not hide its partition.
 */
function takeNewest(tails: readonly PartitionTail[], count: number): (string | Buffer)[] {
  const timeOf = ({ records }: PartitionTail): number =>
    Math.max(...records.slice(-2).map(({ timestamp }) => timestamp));
  const newestFirst: (string | Buffer)[] = [];
  while (newestFirst.length < count) {
    const record = tails.reduce((newest, tail) => (timeOf(tail) > timeOf(newest) ? tail : newest)).records.pop();
    if (record === undefined) break;
    newestFirst.push(record.text);
  }
  return newestFirst.reverse();
}
