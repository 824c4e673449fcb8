/** Decides how many runs of a shard are merged with new blocks. More runs cost reads, and more merges cost writes. */

import type { Block } from "./block.ts";
import type { Run } from "./run.ts";

export interface Shard {
  /** The newest comes first. */
  readonly runs: readonly Run[];
  /** The deletions that scans have passed since all runs were merged. */
  skipped: number;
}

/** A run is merged once the newer ones are so many times its size. That of the oldest also bounds the outdated bytes. */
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
