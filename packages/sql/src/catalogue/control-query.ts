/** TERMINATE, PAUSE and RESUME. */
import type { QueryControlStatement } from "../statements/running-queries.ts";
import type { StatementOutcome } from "./apply-statement.ts";
import { type Catalogue, findQuery, withMapEntry, withoutMapEntry } from "./catalogue.ts";

const done = { TERMINATE: "terminated", PAUSE: "paused", RESUME: "resumed" } as const;

export function applyQueryControl({ action, query }: QueryControlStatement, catalogue: Catalogue): StatementOutcome {
  const controlled = query === "ALL" ? [...catalogue.queries.values()] : [findQuery(query, catalogue)];
  let { queries } = catalogue;
  for (const running of controlled) {
    const { id } = running;
    queries =
      action === "TERMINATE"
        ? withoutMapEntry(queries, id)
        : withMapEntry(queries, id, { ...running, isPaused: action === "PAUSE" });
  }
  const what = query === "ALL" ? "All queries" : "Query";
  return { catalogue: { ...catalogue, queries }, message: `${what} ${done[action]}.` };
}
