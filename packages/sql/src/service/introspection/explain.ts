/** EXPLAIN of a running query, by its id, or of a statement as if it were executed now. */
import { Builder } from "@samsa/streams";
import { applyStatement, isCatalogueStatement, planContext } from "../../catalogue/apply-statement.ts";
import { findQuery } from "../../catalogue/catalogue.ts";
import { sourcesOf } from "../../catalogue/new-query.ts";
import { offsetResetOf } from "../../catalogue/settings.ts";
import { buildGraph } from "../../graph/build-graph.ts";
import { processorNameGenerator } from "../../graph/graph-context.ts";
import { printStatement } from "../../parser/print-statement.ts";
import type { Select } from "../../parser/select.ts";
import type { Explain } from "../../parser/statement.ts";
import { planPull } from "../../plan/plan-pull.ts";
import { planSelect } from "../../plan/plan-select.ts";
import { printSteps } from "../../plan/print-steps.ts";
import type { Step } from "../../plan/steps.ts";
import { StatementError } from "../../refusal.ts";
import type { DescribedQuery } from "../entities.ts";
import type { IntrospectionContext } from "./introspection-context.ts";
import { describePlanned, describeQuery } from "./query-info.ts";
import { schemaInfo } from "./schema-info.ts";

/** Throws StatementError if the statement is invalid, or has no query. */
export function explain({ what }: Explain, context: IntrospectionContext): DescribedQuery {
  const { state, session } = context;
  if (what.type === "query id") return describeQuery(findQuery(what.id, state.catalogue), context);
  if (what.type === "select") return explainSelect(what, context);
  if (isCatalogueStatement(what)) {
    const { catalogue, queryId } = applyStatement(what, state.catalogue, state.applyOptions(session.properties));
    const query = queryId === undefined ? undefined : catalogue.queries.get(queryId);
    if (query !== undefined) return describePlanned(query, catalogue);
  }
  throw new StatementError(what, `${printStatement(what)} has no query, so there is nothing to explain.`);
}

function explainSelect(select: Select, { state, functions, session }: IntrospectionContext): DescribedQuery {
  const plan = planContext(state.catalogue, functions);
  const isPush = select.emit !== undefined;
  const { step, columns, window } = isPush ? planSelect(select, plan, undefined) : planPull(select, plan);
  return {
    id: "",
    statementText: `${printStatement(select)};`,
    windowType: window?.type ?? null,
    fields: columns.map(({ name, type }) => ({ name, schema: schemaInfo(type) })),
    sources: [...new Set(sourcesOf(step).map(({ name }) => name))],
    sinks: [],
    // A pull query has no graph.
    topology: isPush ? topologyOf(step, offsetResetOf(session.properties)) : "",
    executionPlan: printSteps(step),
    overriddenProperties: Object.fromEntries(session.properties),
    state: null,
    queryType: isPush ? "PUSH" : "PULL",
    queryErrors: [],
    tasksMetadata: [],
  };
}

function topologyOf(step: Step, from: "earliest" | "latest"): string {
  const builder = new Builder();
  buildGraph(step, {
    builder,
    keyFormat: { name: "JSON" },
    from: () => from,
    log: () => {},
    nameOf: processorNameGenerator(),
  });
  return builder.describe();
}
