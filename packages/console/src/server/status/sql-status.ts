/** The queries, views and stored tables with their statuses. */
import type { ConsoleContext } from "../context.ts";
import type { PersistentQuerySummary, SqlServer, SqlStoredTable } from "../sql-server.ts";
import { readQueryProblems } from "./known-problems.ts";
import { type KnownProblems, type Status, statusesOfOwner, statusOf, worstStatus } from "./status.ts";

export interface QueryWithStatus extends PersistentQuerySummary {
  readonly status: Status;
}

export interface StoredTableWithStatus extends SqlStoredTable {
  readonly status: Status;
}

export async function readQueries(context: ConsoleContext, sql: SqlServer): Promise<QueryWithStatus[]> {
  const [queries, problems] = await Promise.all([sql.queries(), readQueryProblems(context)]);
  return withQueryStatuses(queries, problems);
}

export async function readStoredTables(context: ConsoleContext, sql: SqlServer): Promise<StoredTableWithStatus[]> {
  const [tables, problems] = await Promise.all([sql.storedTables(), readQueryProblems(context)]);
  return tables.map((table) => {
    const own = table.completeMs === undefined ? loading : running;
    return { ...table, status: worstStatus(own, ...statusesOfOwner(problems, table.queryId ?? "")) };
  });
}

const running = statusOf("ok", "Running");
const loading = statusOf("pending", "Loading");

/** The SQL server reports a problem only for the view that has it, but the reads of the views on top fail too. */
export function withQueryStatuses(
  queries: readonly PersistentQuerySummary[],
  problems: KnownProblems,
): QueryWithStatus[] {
  const statuses = new Map(
    queries.map((query) => [query, worstStatus(stateOf(query), ...statusesOfOwner(problems, query.id))]),
  );
  const failing = new Set(
    queries.filter(
      ({ id, view }) =>
        view !== undefined && "of" in problems && problems.of(id).some(({ code }) => failsReads.has(code)),
    ),
  );
  // The loop also visits the views that it adds.
  for (const input of failing)
    for (const [query, status] of statuses) {
      if (query.view === undefined || failing.has(query)) continue;
      if (!query.inputTopics.some((topic) => input.outputTopics.includes(topic))) continue;
      const reason = `It reads the view ${input.view}, whose reads fail.`;
      statuses.set(query, worstStatus(statusOf("failure", "Reads fail", reason), status));
      failing.add(query);
    }
  return Array.from(statuses, ([query, status]) => ({ ...query, status }));
}

const failsReads: ReadonlySet<string> = new Set(["view-stopped", "view-in-doubt", "rows-failed", "query-failed"]);

function stateOf({ state, view, failure, completeMs, rowErrors: [newest] }: PersistentQuerySummary): Status {
  if (state === "ERROR") return statusOf("failure", "Failed", ...(failure === null ? [] : [failure]));
  if (state === "PAUSED") return statusOf("warning", "Paused", "It processes nothing until it is resumed.");
  if (state !== "RUNNING") return statusOf("warning", state);
  if (newest !== undefined) return statusOf("warning", "Row errors", newest.message);
  return view !== undefined && completeMs === undefined ? loading : running;
}
