/**
 * Decides how many of a shard's newest runs are merged with new blocks of entries. A *shard* is a range of the LSM
 * tree's keys, and a *run* is one sorted list of its entries. More runs cost reads, and more merges cost writes.
 *
 * With runs of 10, 200 and 1,000 KiB, newest first, 50 KiB of new blocks are merged with the first run only. All runs
 * are merged if deletions take up much room or much time, because only such a merge can drop them.
 */

import type { Block } from "./block.ts";
import type { Run } from "./run.ts";

export interface Shard {
  /** The newest comes first. */
  readonly runs: readonly Run[];
  /** The deletions that scans have passed since all runs were merged. */
  skipped: number;
}

/** A run is merged once all newer data is this many times its size. `oldest` also bounds the outdated bytes. */
const growth = { oldest: 2, others: 4 };
const runsMax = 10;
const deletedShareMax = 1 / 4;

export function countRunsToMerge({ runs, skipped }: Shard, blocks: readonly Block[]): number {
  let [bytes, entries, deletions, count] = [0, 0, 0, 0];
  for (const block of blocks)
    [bytes, entries, deletions] = [bytes + block.bytes.length, entries + block.count, deletions + block.deletions];
  for (const [at, { content }] of runs.entries()) {
    const factor = at === runs.length - 1 ? growth.oldest : runs.length < runsMax ? growth.others : 1;
    if (bytes >= factor * content.bytes) count = at + 1;
    [bytes, entries, deletions] = [bytes + content.bytes, entries + content.entries, deletions + content.deletions];
  }
  return deletions > deletedShareMax * entries || skipped > entries ? runs.length : count;
}
