/** Which offsets of the two clusters belong together. */
import { formatTopicPartition } from "@samsa/client/internals";
import type { OffsetSync, OffsetSyncPartition } from "../mirror-records.ts";

/** Of all partitions together: about 50 MB. Beyond that, translations become less exact. */
const defaultRunsMax = 1_000_000;
/** The newest runs of a partition are never thinned out, because most groups are there. */
const newestRuns = 50;

interface Run {
  upstream: number;
  downstream: number;
  readonly since: number;
  /** Set if the offsets before the run have room for more than the expected transaction marker. */
  gap?: SyncGap;
}

/** Offsets of the target that no sync explains: aborted records, copies whose syncs are lost, or others' records. */
export interface SyncGap {
  /** The offset after the previous run, or 0. */
  readonly start: number;
  /** The first offset of the next run. */
  readonly end: number;
  /** The source's offset of the record at `end`. */
  readonly upstream: number;
  /** Whether it may have any number of copies, because their syncs are compacted, thinned out or MirrorMaker 2's. */
  readonly isSparse: boolean;
}

interface PartitionRuns {
  topicId: string | undefined;
  targetTopicId: string | undefined;
  /** In the order of the offsets. */
  runs: Run[];
}

export class OffsetSyncStore {
  readonly #partitions = new Map<string, PartitionRuns>();
  readonly #runsMax: number;
  #runCount = 0;
  /** A dropped run is at most this far from the kept one before it, in offsets of the source. */
  #spacing = 25;

  constructor(runsMax = defaultRunsMax) {
    this.#runsMax = runsMax;
  }

  add(sync: OffsetSync): void {
    const { upstream, downstream, since, topicId, targetTopicId } = sync;
    const known = this.#partitions.get(formatTopicPartition(sync)) ?? { topicId, targetTopicId, runs: [] };
    this.#partitions.set(formatTopicPartition(sync), known);
    const before = known.runs.at(-1);
    // Syncs of MirrorMaker 2 have no ids, so a new topic shows only in its lower offsets.
    const isLower = before !== undefined && (upstream < before.upstream || downstream < before.downstream);
    if (isLower || isOfOtherTopic(known, sync)) this.#runCount -= known.runs.splice(0).length;
    known.topicId = topicId;
    known.targetTopicId = targetTopicId;
    this.#dropFrom(known.runs, since);
    const last = known.runs.at(-1);
    if (
      last !== undefined &&
      since === last.upstream + 1 &&
      upstream - last.upstream === downstream - last.downstream
    ) {
      last.upstream = upstream;
      last.downstream = downstream;
      return;
    }
    const isSparse = last === undefined || targetTopicId === undefined;
    const gap = {
      start: (last?.downstream ?? -1) + 1,
      end: downstream - (upstream - since),
      upstream: since,
      isSparse,
    };
    const hasGap = gap.end - gap.start > (last === undefined || sync.hasNoMarker ? 0 : 1);
    known.runs.push(hasGap ? { upstream, downstream, since, gap } : { upstream, downstream, since });
    if (++this.#runCount > this.#runsMax + this.#partitions.size * (newestRuns + 1)) this.#thinOut();
  }

  /**
   * Returns an offset of the target cluster before which the group has read everything. Undefined if nothing is known
   * about records that old.
   */
  translate(partition: OffsetSyncPartition, offset: number): number | undefined {
    const runs = this.#runsOf(partition);
    const next = findRunFrom(runs, offset);
    const run = runs[next];
    if (run !== undefined && run.since <= offset) return run.downstream - (run.upstream - offset);
    // How many of the records in between were copied is unknown, so the group gets them again.
    const before = runs[next - 1];
    return before && before.downstream + 1;
  }

  /** Returns the offset in the target of the first synced record from the offset on, or else the end. */
  firstUnread(partition: OffsetSyncPartition, offset: number): number | undefined {
    const runs = this.#runsOf(partition);
    return this.translate(partition, Math.max(offset, runs[findRunFrom(runs, offset)]?.since ?? offset));
  }

  /** Returns whether the record at the offset or the one before it is synced. */
  isExact(partition: OffsetSyncPartition, offset: number): boolean {
    const runs = this.#runsOf(partition);
    return (runs[findRunFrom(runs, offset - 1)]?.since ?? Number.POSITIVE_INFINITY) <= offset;
  }

  /** Returns the offset in the target after the last synced record; undefined if there is none. */
  endOf(partition: OffsetSyncPartition): number | undefined {
    return this.translate(partition, Number.POSITIVE_INFINITY);
  }

  /** Returns the gaps that a group passes on its way from the target's offset `from` to the source's offset `upstream`. */
  gapsBetween(partition: OffsetSyncPartition, from: number, upstream: number): SyncGap[] {
    const runs = this.#runsOf(partition);
    const gaps: SyncGap[] = [];
    for (let index = Math.min(findRunFrom(runs, upstream), runs.length - 1); index >= 0; index--) {
      const { gap, since, downstream } = runs[index] as Run;
      if (downstream <= from) break;
      if (gap !== undefined && since <= upstream && gap.end > from) gaps.push(gap);
    }
    return gaps.reverse();
  }

  /** Records are copied again if the target has lost them, so their earlier offsets may belong to others now. */
  #dropFrom(runs: Run[], upstream: number): void {
    this.#runCount -= runs.splice(runs.findLastIndex(({ since }) => since < upstream) + 1).length;
    const last = runs.at(-1);
    if (last === undefined || last.upstream < upstream) return;
    last.downstream -= last.upstream - (upstream - 1);
    last.upstream = upstream - 1;
  }

  #runsOf(partition: OffsetSyncPartition): readonly Run[] {
    const known = this.#partitions.get(formatTopicPartition(partition));
    return known === undefined || isOfOtherTopic(known, partition) ? [] : known.runs;
  }

  /** Drops runs evenly, so that the error is the same for old and new offsets. */
  #thinOut(): void {
    const countMax = this.#runsMax * 0.75 + this.#partitions.size * (newestRuns + 1);
    for (; ; this.#spacing *= 2) {
      this.#runCount = 0;
      for (const known of this.#partitions.values()) {
        let keptUpstream = Number.NEGATIVE_INFINITY;
        let dropped: SyncGap | undefined;
        known.runs = known.runs.filter((run, index, { length }) => {
          const { upstream, downstream, since } = run;
          if (upstream - keptUpstream < this.#spacing && index < length - newestRuns) {
            dropped ??= run.gap;
            return false;
          }
          if (dropped !== undefined)
            run.gap = { start: dropped.start, end: downstream - (upstream - since), upstream: since, isSparse: true };
          dropped = undefined;
          keptUpstream = upstream;
          return true;
        });
        this.#runCount += known.runs.length;
      }
      if (this.#runCount <= countMax) return;
    }
  }
}

/** Returns the index of the first run that does not end before the source's offset. */
function findRunFrom(runs: readonly Run[], offset: number): number {
  let [next, end] = [0, runs.length];
  while (next < end) {
    const middle = (next + end) >>> 1;
    if ((runs[middle] as Run).upstream < offset) next = middle + 1;
    else end = middle;
  }
  return next;
}

type TopicIds = Pick<OffsetSyncPartition, "topicId" | "targetTopicId">;

function isOfOtherTopic(one: TopicIds, other: TopicIds): boolean {
  const differ = (a: string | undefined, b: string | undefined): boolean =>
    a !== undefined && b !== undefined && a !== b;
  return differ(one.topicId, other.topicId) || differ(one.targetTopicId, other.targetTopicId);
}
