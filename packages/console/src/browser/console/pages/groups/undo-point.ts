/** The offsets to which an undo returns. Resets that follow each other count as one. */

export interface CompletedOffsetReset {
  /** The time of the first reset. */
  readonly atMs: number;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    /** Null if the group had no offset. */
    readonly before: number | null;
    readonly after: number;
  }[];
}

interface Change {
  readonly topic: string;
  readonly partition: number;
  readonly current: number | null;
  readonly offset: number;
}

/** A later reset is a new decision, and no correction of the earlier one. */
const correctionMsMax = 3_600_000;

const keyOf = ({ topic, partition }: Pick<Change, "topic" | "partition">): string => `${topic} ${partition}`;

/** The offsets from before `earlier` stay if the new reset changes its partitions again, and the group has not moved there. */
export function recordReset(
  earlier: CompletedOffsetReset | undefined,
  changes: readonly Change[],
  nowMs: number,
): CompletedOffsetReset {
  const own = changes.map(({ topic, partition, current, offset }) => ({
    topic,
    partition,
    before: current,
    after: offset,
  }));
  if (earlier === undefined || nowMs - earlier.atMs > correctionMsMax) return { atMs: nowMs, offsets: own };
  const merged = new Map(earlier.offsets.map((each) => [keyOf(each), each]));
  const repeated = own.filter((each) => merged.has(keyOf(each)));
  const hasStayed = repeated.every((each) => {
    const { before, after } = merged.get(keyOf(each)) ?? each;
    // The earlier reset may have been refused for this partition.
    return each.before === after || each.before === before;
  });
  if (repeated.length === 0 || !hasStayed) return { atMs: nowMs, offsets: own };
  for (const each of own) merged.set(keyOf(each), { ...each, before: (merged.get(keyOf(each)) ?? each).before });
  return { atMs: earlier.atMs, offsets: [...merged.values()] };
}
