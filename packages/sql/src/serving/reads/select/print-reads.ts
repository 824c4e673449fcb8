/** Prints the plan of a one-off SELECT for EXPLAIN: its nodes, their indexes, and what runs them. */

import { type DataflowNode, printDataflow } from "../../../engine/dataflow/nodes.ts";
import { printAccessPaths } from "../access/access-path.ts";
import type { RangeFeed } from "../access/feeds.ts";
import type { BoundedPath } from "../cursors/bounded-scan.ts";
import type { FirstMatches } from "../cursors/first-matches.ts";
import { chooseExecutor } from "../cursors/plan-cursors.ts";
import { declaredIndexes, planReads } from "./plan-reads.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

export function printReads(plan: PlannedStandardSelect): string {
  const reads = planReads(plan, declaredIndexes);
  const executor = chooseExecutor(reads);
  const notes = new Map<DataflowNode, string>();
  for (const [feed, { firstNode }] of reads.flows) {
    if (feed.type !== "range") continue;
    notes.set(firstNode, (notes.get(firstNode) ?? "") + printAccess(feed, executor));
  }
  const runner = executor.type === "cursors" ? "cursors" : `operators, because it has ${executor.cause}`;
  return `${printDataflow(reads.root, 0, notes)}\nIt runs on ${runner}.`;
}

/** The text is empty for a scan of all rows, and contains none of the query's values. */
export function printAccess(feed: RangeFeed, executor: ReturnType<typeof chooseExecutor>): string {
  const bounded = executor.type === "cursors" ? executor.bounded.get(feed) : undefined;
  return bounded ? printBounded(bounded) : printAccessPaths(feed.paths);
}

function printBounded({ path, first }: BoundedPath & Partial<FirstMatches>): string {
  const paths = first ? `${printAccessPaths(first.feed.paths)} FOR THE FIRST MATCHES` : printAccessPaths([path]);
  return `${paths} WITHIN THE RANGES OF THE JOIN`;
}
