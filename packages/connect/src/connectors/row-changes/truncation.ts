/** What the sinks of rows share for truncate records. Each sink deletes the rows of its own kind of target. */
import { createProblem, type Problem } from "@samsa/health/problems";
import type { RowChange } from "./row-change.ts";

/** Applies the changes in their order. `writeRows` gets those before, between and after truncate records. */
export async function applyRowChanges(
  changes: readonly RowChange[],
  writeRows: (changes: readonly RowChange[]) => Promise<void>,
  truncate: (change: RowChange) => Promise<void>,
): Promise<void> {
  let start = 0;
  for (const [index, change] of changes.entries()) {
    if (!change.isTruncate) continue;
    await writeRows(changes.slice(start, index));
    await truncate(change);
    start = index + 1;
  }
  await writeRows(changes.slice(start));
}

/** `outcome`: what the target keeps, why, and what to do. */
export const keptRowsProblem = (subject: string, topic: string, outcome: string): Problem =>
  createProblem("rows-not-deleted", subject, `The table of ${topic} was truncated or is read again, but ${outcome}`);
