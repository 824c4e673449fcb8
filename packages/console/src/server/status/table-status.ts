/** The Iceberg tables that the user may read, with their statuses. */
import type { ConsoleContext, TableSummary } from "../context.ts";
import { visibleTables } from "../platform/visible-tables.ts";
import { readTableProblems } from "./known-problems.ts";
import { notCurrent, type Status, statusesOfOwner, statusOf, worstStatus } from "./status.ts";

export interface TableWithStatus extends TableSummary {
  readonly status: Status;
}

/** Resolves to null if no catalog runs. */
export async function readTables(context: ConsoleContext): Promise<TableWithStatus[] | null> {
  const tables = await visibleTables(context);
  if (tables === null) return null;
  const problems = await readTableProblems(context);
  return tables.map((table) => {
    const own = stateOf(table);
    // Its problems repeat what the state says.
    return {
      ...table,
      status: own.severity === "ok" ? worstStatus(own, ...statusesOfOwner(problems, table.name)) : own,
    };
  });
}

function stateOf({ problem, warnings = [], problems = [], unfitRows }: TableSummary): Status {
  if (problem !== null) return statusOf("failure", "Problem", problem, ...warnings);
  const unfit = `${unfitRows.toLocaleString("en")} row${unfitRows === 1 ? "" : "s"} did not fit the columns.`;
  const reasons = unfitRows > 0 ? [...warnings, unfit] : warnings;
  if (reasons.length === 0) return statusOf("ok", "Healthy");
  const isWaiting = problems.some(({ code }) => code === "source-silent");
  return statusOf("warning", isWaiting ? notCurrent : "Warning", ...reasons);
}
