/**
 * Computes a view's *fingerprint*, a hash of its operators that is logged with its statement. The view is planned again
 * at each start, and another plan would misread its state. So a server that gets another fingerprint stops the view.
 */

import { viewTasksOf } from "../../language/settings/settings.ts";
import { buildViewDataflow } from "../dataflow/build-dataflow.ts";
import { fingerprintOf } from "../dataflow/fingerprint.ts";
import { withQuery } from "./catalogue.ts";
import type { StatementOutcome } from "./catalogue-statement.ts";
import { hasCorrections } from "./persistent-query.ts";

/** Returns undefined unless the statement has created a view. `tasks` replaces the number that it was planned with. */
export function viewFingerprintOf(
  { catalogue, queryId = "" }: Pick<StatementOutcome, "catalogue" | "queryId">,
  tasks?: number,
): string | undefined {
  const query = catalogue.queries.get(queryId);
  if (query === undefined || !("relation" in query.plan)) return undefined;
  const ofNodes = fingerprintOf(buildViewDataflow(query.plan, tasks ?? viewTasksOf(query.properties)));
  // A server without the corrections could not retract these rows, so the suffix makes that server stop the view.
  return hasCorrections(query) ? `${ofNodes}+0.11` : ofNodes;
}

/** Stops the view if its plan differs. `stored-plans.test.ts` guards the statements that have no fingerprint. */
export function checkStoredPlan(outcome: StatementOutcome, fingerprint: string | undefined): StatementOutcome {
  const { catalogue, queryId = "" } = outcome;
  const query = catalogue.queries.get(queryId);
  if (fingerprint === undefined || query === undefined || viewFingerprintOf(outcome) === fingerprint) return outcome;
  const outdatedBecause = `This server has another plan for ${query.into} than the one that wrote its state, so the view is stopped and keeps its rows. Run the release and the user-defined functions that created it, or REFRESH MATERIALIZED VIEW.`;
  return { ...outcome, catalogue: withQuery(catalogue, { ...query, outdatedBecause }) };
}
