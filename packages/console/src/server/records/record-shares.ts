/**
 * Which share of a topic's offsets are records, and not transaction markers. Kafka only reports offsets, and a program
 * that commits often writes as many markers as records. The share comes from a sample of the newest batches.
 */
import { Deadline, iterateCompleteBatches } from "@samsa/client/internals";
import type { ConsoleContext } from "../context.ts";
import { RandomAccessReader, type RecordReader } from "./random-access-reader.ts";

export interface OffsetRange {
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/** What one call reads. The other topics get their turn in later calls. */
export const sampleMax = { topics: 50, partitions: 4, offsets: 500, bytes: 32 * 1024 } as const;
const freshMs = 15_000;
const keptMs = 5 * 60_000;
/** A broker that does not respond must not hold up the page. */
const timeoutMs = 2000;

interface Sample {
  readonly atMs: number;
  /** Undefined if the topic cannot be read. */
  readonly share: Promise<number | undefined>;
}

const samplesOfLogins = new WeakMap<ConsoleContext, Map<string, Sample>>();

/** Returns a number up to 1 by topic. It lacks the topics that the user may not read, or that were not sampled yet. */
export async function estimateRecordShares(
  context: ConsoleContext,
  ranges: readonly OffsetRange[],
  readerOf = (topic: string): RecordReader => new RandomAccessReader(context, { topic, isolation: "read_uncommitted" }),
): Promise<ReadonlyMap<string, number>> {
  const samples = samplesOfLogins.getOrInsertComputed(context, () => new Map<string, Sample>());
  const nowMs = context.clock.monotonicMs();
  for (const [topic, { atMs }] of samples) if (nowMs - atMs > keptMs) samples.delete(topic);
  const byTopic = Map.groupBy(
    ranges.filter(({ from, to }) => to > from),
    ({ topic }) => topic,
  );
  const ageMs = (topic: string): number => nowMs - (samples.get(topic)?.atMs ?? nowMs - keptMs);
  const outdated = [...byTopic].filter(([topic]) => ageMs(topic) >= freshMs).sort(([a], [b]) => ageMs(b) - ageMs(a));
  const deadline = new Deadline(context.clock, timeoutMs);
  for (const [topic, own] of outdated.slice(0, sampleMax.topics)) {
    const share = deadline.within(sampleTopic(readerOf(topic), own), `${topic} was not read`);
    samples.set(topic, { atMs: nowMs, share: share.catch(() => undefined) });
  }
  const shares = new Map<string, number>();
  for (const topic of byTopic.keys()) {
    const share = await samples.get(topic)?.share;
    if (share !== undefined) shares.set(topic, share);
  }
  return shares;
}

const lengthOf = ({ from, to }: OffsetRange): number => to - from;

/** A quiet partition has more markers for each record than a busy one, so the sample has both. */
async function sampleTopic(reader: RecordReader, ranges: readonly OffsetRange[]): Promise<number> {
  const step = Math.ceil(ranges.length / sampleMax.partitions);
  const chosen = ranges.toSorted((a, b) => lengthOf(b) - lengthOf(a)).filter((_, index) => index % step === 0);
  const records = await Promise.all(chosen.map(async (range) => lengthOf(range) * (await sampleRange(reader, range))));
  return records.reduce((sum, each) => sum + each) / chosen.reduce((sum, range) => sum + lengthOf(range), 0);
}

async function sampleRange(reader: RecordReader, { partition, from, to }: OffsetRange): Promise<number> {
  const read = await reader.read(partition, Math.max(from, to - sampleMax.offsets), sampleMax.bytes);
  if (read === undefined) return 1;
  let [end, markers] = [read.from, 0];
  for (const { lastOffset, isReadable } of iterateCompleteBatches(read.bytes, [])) {
    if (end >= to) break;
    end = Math.min(to, lastOffset + 1);
    if (!isReadable) markers++;
  }
  return end > read.from ? 1 - markers / (end - read.from) : 1;
}
