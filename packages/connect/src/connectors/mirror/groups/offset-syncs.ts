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
    known.runs.push({ upstream, downstream, since });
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
        known.runs = known.runs.filter(({ upstream }, index, { length }) => {
          if (upstream - keptUpstream < this.#spacing && index < length - newestRuns) return false;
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
