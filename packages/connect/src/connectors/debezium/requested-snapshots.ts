/** What the snapshots on request of all databases share. */
import type { SettingDefinitions, SnapshotRequest, SourceContext } from "../../connector/index.ts";
import { acceptsTruncate } from "./earlier-rows.ts";

const listedMax = 10;

/** Returns why the table can get no snapshot. `tables`: the names of those that the connector reads. */
export function snapshotRequestProblem(mode: string, table: string, tables: readonly string[]): string | undefined {
  if (mode === "initial_only") return "With snapshot.mode=initial_only the connector ends. Reset its offsets instead.";
  if (tables.includes(table)) return undefined;
  const listed = [...tables.slice(0, listedMax), ...(tables.length > listedMax ? ["…"] : [])].join(", ");
  return `The connector does not read that table. It reads: ${listed || "none"}`;
}

export const droppedRequestMessage = (table: string): string =>
  `The requested snapshot of ${table} is cancelled, because the connector no longer reads that table.`;

/** Whether a truncate record precedes the requested rows of a table with a key. */
export async function truncatesBeforeRows(
  { kafka, logger }: Pick<SourceContext<SettingDefinitions>, "kafka" | "logger">,
  { table, truncate }: SnapshotRequest,
  topic: string,
): Promise<boolean> {
  if (!truncate || (await acceptsTruncate(kafka, topic))) return truncate;
  logger.warn(
    `The snapshot of ${table} has no truncate record, because its topic is missing, compacted or has several partitions. Sinks keep rows that were deleted without a change event.`,
  );
  return false;
}
