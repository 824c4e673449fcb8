/** Applies TERMINATE, PAUSE and RESUME to the persistent queries of the catalogue. */

import { StatementError } from "../../common/statement-error.ts";
import type { QueryControlStatement } from "../../language/statements/running-queries.ts";
import { type Catalogue, findQuery } from "./catalogue.ts";
import type { StatementOutcome } from "./catalogue-statement.ts";
import { withoutQueries } from "./view-versions.ts";

const done = { TERMINATE: "terminated", PAUSE: "paused", RESUME: "resumed" } as const;

export function applyQueryControl({ action, query }: QueryControlStatement, catalogue: Catalogue): StatementOutcome {
  const controlled = query === "ALL" ? [...catalogue.queries.values()] : [findQuery(query, catalogue)];
  const message = `${query === "ALL" ? "All queries" : "Query"} ${done[action]}.`;
  if (action === "TERMINATE") {
    if (query !== "ALL" && controlled[0]?.replacement?.stage === "switching")
      throw new StatementError(
        query,
        "It is too late to cancel, because the new version is being published. Replace the view again instead.",
      );
    return { catalogue: withoutQueries(controlled, catalogue), message };
  }
  const queries = new Map(catalogue.queries);
  for (const each of controlled) queries.set(each.id, { ...each, isPaused: action === "PAUSE" });
  return { catalogue: { ...catalogue, queries }, message };
}
