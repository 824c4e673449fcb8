/**
 * How fast a log is written and a group reads it, and when the lag will be gone. Groups commit in steps, after a batch
 * or every few seconds, so a rate is the slope of a line through all samples of the last minutes.
 */
import type { TopicPartition } from "@samsa/client";

const windowMs = 5 * 60_000;
/** Samples closer together than this replace each other, which bounds their number. */
const sampleMs = 4000;
/** In a shorter period, even a steady consumer may not have committed. */
const whileMsMin = 6000;
/** Groups that commit every few seconds always lag by this much, although they read everything immediately. */
const defaultWaitMs = 10_000;
/** Differences below this share of the write rate are treated as noise. */
const sameShare = 0.05;

export interface OffsetSample extends TopicPartition {
  readonly offset: number | null;
  readonly endOffset: number | null;
}

export interface ConsumeAndProduceRates {
  readonly readPerSecond: number;
  readonly writtenPerSecond: number;
  /** How long the group has not read on, as far as it was watched. */
  readonly stillForMs: number;
}

/** The expected development of a lag. */
export type LagForecast =
  /** `unread`: no active members. */
  | { readonly kind: "caught-up" | "keeps-up" | "falls-behind" | "unread" }
  | { readonly kind: "stands-still"; readonly forMs: number }
  | { readonly kind: "catches-up"; readonly inMs: number };

interface Sample {
  readonly atMs: number;
  readonly offset: number;
  readonly endOffset: number;
}

/** The recent offsets of a partition, or the sums of several. */
export class OffsetTrend {
  #samples: Sample[] = [];
  #movedMs = 0;

  add(sample: Sample): void {
    const last = this.#samples.at(-1);
    // The group was reset, or the topic was created again.
    if (last !== undefined && (sample.offset < last.offset || sample.endOffset < last.endOffset)) this.#samples = [];
    if (this.#samples.length === 0 || sample.offset !== last?.offset) this.#movedMs = sample.atMs;
    const beforeLast = this.#samples.at(-2);
    if (beforeLast !== undefined && sample.atMs - beforeLast.atMs < sampleMs) this.#samples.pop();
    this.#samples = this.#samples.filter(({ atMs }) => atMs > sample.atMs - windowMs);
    this.#samples.push(sample);
  }

  /** Returns null if the period is too short. */
  get rates(): ConsumeAndProduceRates | null {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)];
    if (first === undefined || last === undefined || last.atMs - first.atMs < whileMsMin) return null;
    return {
      readPerSecond: slopeOf(this.#samples, ({ offset }) => offset),
      writtenPerSecond: slopeOf(this.#samples, ({ endOffset }) => endOffset),
      stillForMs: last.atMs - this.#movedMs,
    };
  }
}

/** The slope of the line with the least squares, per second. */
function slopeOf(samples: readonly Sample[], valueIn: (sample: Sample) => number): number {
  const mean = (numbers: readonly number[]) => numbers.reduce((sum, number) => sum + number, 0) / numbers.length;
  const meanMs = mean(samples.map(({ atMs }) => atMs));
  const meanValue = mean(samples.map(valueIn));
  let above = 0;
  let below = 0;
  for (const sample of samples) {
    above += (sample.atMs - meanMs) * (valueIn(sample) - meanValue);
    below += (sample.atMs - meanMs) ** 2;
  }
  return (above / below) * 1000;
}

const nameOf = ({ topic, partition }: TopicPartition) => `${topic}-${partition}`;

/** The trends of a group's partitions, and of the group as a whole. */
export class GroupOffsetTrends {
  readonly #partitions = new Map<string, OffsetTrend>();
  #whole = new OffsetTrend();
  #countedPartitions = 0;

  add(atMs: number, partitions: readonly OffsetSample[]): void {
    const sum = { atMs, offset: 0, endOffset: 0 };
    let counted = 0;
    for (const each of partitions) {
      const { offset, endOffset } = each;
      if (offset === null || endOffset === null) continue;
      const name = nameOf(each);
      const trend = this.#partitions.getOrInsertComputed(name, () => new OffsetTrend());
      trend.add({ atMs, offset, endOffset });
      counted++;
      sum.offset += offset;
      sum.endOffset += endOffset;
    }
    // A sum over other partitions is no progress.
    if (counted !== this.#countedPartitions) this.#whole = new OffsetTrend();
    this.#countedPartitions = counted;
    this.#whole.add(sum);
  }

  /** Returns null if the period is too short. */
  of(partition: TopicPartition): ConsumeAndProduceRates | null {
    return this.#partitions.get(nameOf(partition))?.rates ?? null;
  }

  /** The rates over all partitions. */
  get whole(): ConsumeAndProduceRates | null {
    return this.#whole.rates;
  }
}

/**
 * `waitingMs` is how long the next record has been waiting. Returns null if the result depends on rates that are
 * unknown.
 */
export function forecastLag(
  lag: number,
  waitingMs: number | null,
  rates: ConsumeAndProduceRates | null,
): LagForecast | null {
  if (lag === 0) return { kind: "caught-up" };
  if (waitingMs !== null && waitingMs < defaultWaitMs) return { kind: "keeps-up" };
  if (rates === null) return null;
  const { readPerSecond, writtenPerSecond, stillForMs } = rates;
  if (readPerSecond === 0) return { kind: "stands-still", forMs: stillForMs };
  const gain = readPerSecond - writtenPerSecond;
  if (Math.abs(gain) <= writtenPerSecond * sameShare) return { kind: "keeps-up" };
  return gain < 0 ? { kind: "falls-behind" } : { kind: "catches-up", inMs: (lag / gain) * 1000 };
}
