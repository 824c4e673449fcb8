/** TERMINATE, PAUSE and RESUME. */
import type { ControlQuery } from "../parser/statements/running-queries.ts";
import type { StatementOutcome } from "./apply-statement.ts";
import { type Catalogue, findQuery, withEntry, withoutEntry } from "./catalogue.ts";

const done = { TERMINATE: "terminated", PAUSE: "paused", RESUME: "resumed" } as const;

export function controlQuery({ action, query }: ControlQuery, catalogue: Catalogue): StatementOutcome {
  const controlled = query === "ALL" ? [...catalogue.queries.values()] : [findQuery(query, catalogue)];
  let { queries } = catalogue;
  for (const running of controlled) {
    const { id } = running;
    queries =
      action === "TERMINATE"
        ? withoutEntry(queries, id)
        : withEntry(queries, id, { ...running, isPaused: action === "PAUSE" });
  }
  const what = query === "ALL" ? "All queries" : "Query";
  return { catalogue: { ...catalogue, queries }, message: `${what} ${done[action]}.` };
}
