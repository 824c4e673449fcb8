/** The history of a topic: the number of records over time, and the offsets of its partitions at any time. */
import type { OffsetsAtTime } from "../../../../../server/operations/records/offsets-at-time.ts";
import type { PartitionPosition } from "../../../../../server/records/to-record-dto.ts";
import type { PartitionOffsetRanges } from "../records/rows.ts";

/** Each interval takes the brokers one index lookup for each partition. */
const lookupsMax = 2000;
const slicesMax = 60;
const slicesMin = 6;

/** The times at which offsets are looked up, from the oldest record to now. */
export function sampleTimestamps(oldest: number, now: number, partitions: number): number[] {
  const slices = Math.max(slicesMin, Math.min(slicesMax, Math.floor(lookupsMax / Math.max(1, partitions))));
  const length = Math.max(1, now - oldest) / slices;
  return Array.from({ length: slices + 1 }, (_, at) => Math.floor(oldest + at * length));
}

/** The number of records between each time and the next. */
export function recordsPerInterval(history: readonly OffsetsAtTime[]): number[] {
  const sums = history.map(({ offsets }) => offsets.reduce((sum, { offset }) => sum + offset, 0));
  return sums.slice(1).map((sum, at) => Math.max(0, sum - (sums[at] ?? 0)));
}

/**
 * Interpolates the offsets at a time between the two nearest known ones, until the brokers have returned the exact
 * ones.
 */
export function interpolateOffsets(history: readonly OffsetsAtTime[], time: number): ReadonlyMap<number, number> {
  const after = history.findIndex((each) => each.time >= time);
  const next = history[after === -1 ? history.length - 1 : after];
  const before = history[Math.max(0, after === -1 ? history.length - 1 : after - 1)];
  if (next === undefined || before === undefined) return new Map();
  const share = next.time === before.time ? 1 : Math.min(1, (time - before.time) / (next.time - before.time));
  const from = new Map(before.offsets.map(({ partition, offset }) => [partition, offset]));
  return new Map(
    next.offsets.map(({ partition, offset }) => {
      const start = from.get(partition) ?? offset;
      return [partition, Math.round(start + (offset - start) * share)];
    }),
  );
}

/**
 * Returns positions with about `count` records before them. All partitions are split at about the same time, according
 * to the history, so the records after the positions belong together.
 */
export function positionsAtRecordCount(
  history: readonly OffsetsAtTime[],
  bounds: PartitionOffsetRanges,
  count: number,
): PartitionPosition[] {
  const known = history.map(({ offsets }) => new Map(offsets.map(({ partition, offset }) => [partition, offset])));
  const cuts = [
    (partition: number) => bounds.get(partition)?.start,
    ...known.map((offsets) => (partition: number) => offsets.get(partition)),
    (partition: number) => bounds.get(partition)?.end,
  ].map((offsetOf) =>
    Array.from(bounds, ([partition, { start, end }]) => {
      return { partition, offset: Math.max(start, Math.min(end, offsetOf(partition) ?? start)) };
    }),
  );
  const sum = (cut: readonly PartitionPosition[]): number =>
    cut.reduce((all, { partition, offset }) => all + offset - (bounds.get(partition)?.start ?? 0), 0);
  const after = Math.max(
    1,
    cuts.findIndex((cut) => sum(cut) >= count),
  );
  const [before = [], next = []] = cuts.slice(after - 1, after + 1);
  const length = sum(next) - sum(before);
  const share = length === 0 ? 0 : Math.min(1, (count - sum(before)) / length);
  return before.map(({ partition, offset }, at) => {
    return { partition, offset: Math.floor(offset + ((next[at]?.offset ?? offset) - offset) * share) };
  });
}
