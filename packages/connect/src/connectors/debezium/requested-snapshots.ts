/** What the snapshots on request of all databases share. */

import { createProblem, type Problem } from "@samsa/health/problems";
import type { SnapshotRequest } from "../../connector/index.ts";
import { topicHasRecords } from "../../connector/topics/topic-records.ts";
import { findTruncateProblem, type TopicRoutingContext } from "./earlier-rows.ts";

const listedMax = 10;

/** Returns why the table can get no snapshot. `tables`: the names of those that the connector reads. */
export function snapshotRequestProblem(mode: string, table: string, tables: readonly string[]): string | undefined {
  if (mode === "initial_only") return "With snapshot.mode=initial_only the connector ends. Reset its offsets instead.";
  if (tables.includes(table)) return undefined;
  const listed = [...tables.slice(0, listedMax), ...(tables.length > listedMax ? ["…"] : [])].join(", ");
  return `The connector does not read that table. It reads: ${listed || "none"}`;
}

export const droppedSnapshotRequestProblem = (table: string): Problem =>
  createProblem(
    "snapshot-cancelled",
    table,
    `The requested snapshot of ${table} is cancelled, because the connector no longer reads that table.`,
  );

interface TruncatePlan {
  readonly truncates: boolean;
  /** No copy has rows yet, so the snapshot repairs as much as one with a truncate record. */
  readonly isFirstCopy?: true;
  /** For the command and the status, if copies may keep rows that the request should remove. */
  readonly warning?: string;
}

/** Whether a truncate record precedes the requested rows of a table with a key. */
export async function planTruncateRecord(
  context: TopicRoutingContext,
  { table, truncate }: Pick<SnapshotRequest, "table" | "truncate">,
  topic: string,
): Promise<TruncatePlan> {
  const problem = truncate ? await findTruncateProblem(context, topic) : undefined;
  if (problem === undefined) return { truncates: truncate };
  // No copy has rows yet, as after snapshot.mode=no_data.
  if (!context.hasTransforms && !context.routesOf?.(topic).length && !(await topicHasRecords(context.kafka, topic)))
    return { truncates: false, isFirstCopy: true };
  return {
    truncates: false,
    warning: `The requested snapshot of ${table} has no truncate record, because ${topic} ${problem}. Copies keep rows that were deleted without a change event, so delete those there.`,
  };
}
