/**
 * EXPLAIN of a running query, by its id or its view's name, or of a statement as if it were executed now. A *standard*
 * SELECT has PostgreSQL's dialect. A *pull* query returns the current rows, and a *push* query (EMIT CHANGES) keeps
 * running.
 */

import { Builder } from "@samsa/streams";
import { statementNameOf } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { applyStatement, isCatalogueStatement } from "../../../engine/catalogue/apply-statement.ts";
import { findQuery } from "../../../engine/catalogue/catalogue.ts";
import { sourcesReadByNode } from "../../../engine/catalogue/new-query.ts";
import { withDefaultTasks } from "../../../engine/catalogue/view-tasks.ts";
import { printDataflow } from "../../../engine/dataflow/nodes.ts";
import { processorNameGenerator } from "../../../engine/records/graph-context.ts";
import { buildTopologyOfNode } from "../../../engine/topology/build-graph.ts";
import type { SelectStatement } from "../../../language/ksqldb/parser/select.ts";
import { planPullQuery } from "../../../language/ksqldb/plan/plan-pull.ts";
import { planSelect } from "../../../language/ksqldb/plan/plan-select.ts";
import { printPlanNodes } from "../../../language/ksqldb/plan/print-nodes.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import type { PlanNode } from "../../../language/planning/plan-nodes.ts";
import { autoOffsetResetSetting } from "../../../language/settings/settings.ts";
import { printStatement } from "../../../language/statements/print-statement.ts";
import type { ExplainStatement } from "../../../language/statements/statement.ts";
import type { StandardSelect } from "../../../language/statements/views.ts";
import { printHints } from "../../reads/access/index-advice.ts";
import {
  chooseDialect,
  type PlannedStandardSelect,
  planStandardSelect,
  type SelectContext,
  sessionPlanContext,
} from "../../reads/select/plan-select.ts";
import { printReads } from "../../reads/select/print-reads.ts";
import type { DescribedQuery } from "../entities.ts";
import type { IntrospectionContext } from "./introspection-context.ts";
import { describePlannedQuery, describeQuery } from "./query-info.ts";
import { toSchemaInfo } from "./schema-info.ts";

/** Throws StatementError if the statement is invalid, or has no query. */
export function explainStatement({ what }: ExplainStatement, context: IntrospectionContext): DescribedQuery {
  const { state, session } = context;
  if (what.type === "query id") {
    const view = [...state.catalogue.queries.values()].find(
      ({ into, plan }) => into === what.id.name && "relation" in plan,
    );
    return describeQuery(view ?? findQuery(what.id, state.catalogue), context);
  }
  if (what.type === "select" || what.type === "standard select") return explainSelect(what, context);
  if (isCatalogueStatement(what)) {
    const options = state.applyOptions(session.properties);
    const statement = what.type === "create view" ? withDefaultTasks(what) : what;
    const { catalogue, queryId } = applyStatement(statement, state.catalogue, options);
    const query = queryId === undefined ? undefined : catalogue.queries.get(queryId);
    if (query !== undefined) return describePlannedQuery(query, catalogue);
  }
  throw new StatementError(what, `${printStatement(what)} has no query, so there is nothing to explain.`);
}

/** Plans the SELECT of a driver's EXPLAIN with its parameters. */
export function explainWithParameters(statement: StandardSelect, context: SelectContext): string {
  return describeStandardSelect(planStandardSelect(statement, context)).executionPlan;
}

function explainSelect(statement: SelectStatement | StandardSelect, context: IntrospectionContext): DescribedQuery {
  const {
    state: { catalogue },
    functions,
    session: { properties },
    written: text,
    tokens,
  } = context;
  const plan = sessionPlanContext(catalogue, functions, properties);
  const select = chooseDialect(statement, { text, tokens, properties, catalogue, plan });
  return {
    id: "",
    ...("root" in select ? describeStandardSelect(select) : describeSelect(select, plan, properties)),
    overriddenProperties: Object.fromEntries(properties),
    state: null,
    queryType: statement.emit === undefined ? "PULL" : "PUSH",
    queryErrors: [],
    tasksMetadata: [],
  };
}

type DescribedPlan = Pick<
  DescribedQuery,
  "statementText" | "windowType" | "fields" | "sources" | "sinks" | "topology" | "executionPlan"
>;

function describeSelect(
  select: SelectStatement,
  plan: PlanContext,
  properties: ReadonlyMap<string, string>,
): DescribedPlan {
  const isPush = select.emit !== undefined;
  const { node, columns, window } = isPush ? planSelect(select, plan, undefined) : planPullQuery(select, plan);
  return {
    statementText: `${printStatement(select)};`,
    windowType: window?.type ?? null,
    fields: columns.map(({ name, type }) => ({ name, schema: toSchemaInfo(type) })),
    sources: [...new Set(sourcesReadByNode(node).map(({ name }) => name))],
    sinks: [],
    // A pull query has no graph.
    topology: isPush ? topologyOf(node, autoOffsetResetSetting(properties)) : "",
    executionPlan: printPlanNodes(node),
  };
}

function describeStandardSelect(plan: PlannedStandardSelect): DescribedPlan {
  const { statement, fields, sources, root, kind } = plan;
  return {
    statementText: `${printStatement(statement)};`,
    windowType: null,
    fields: fields.map(({ written, type }) => ({ name: written, schema: toSchemaInfo(type) })),
    sources: sources.map(({ name }) => name),
    sinks: [],
    topology: "",
    executionPlan:
      kind === "pull"
        ? [printReads(plan), ...storageHintsOf(plan), ...printHints(plan)].join("\n")
        : printDataflow(root),
  };
}

/** ALTER TABLE needs a declaration of the dialect `postgresql`. */
function storageHintsOf({ sources }: PlannedStandardSelect): string[] {
  return sources
    .filter(
      ({ kind, declaration, isReadOnly, window, stored }) =>
        kind === "TABLE" && declaration && !(isReadOnly || window || stored),
    )
    .map(statementNameOf)
    .map(
      (name) =>
        `Hint: ${name} is read from its topic. ALTER TABLE ${name} SET (STORED = true) gives it a key and indexes to read by.`,
    );
}

function topologyOf(node: PlanNode, from: "earliest" | "latest"): string {
  const builder = new Builder({ watermarks: false });
  buildTopologyOfNode(node, {
    builder,
    keyFormat: { name: "JSON" },
    from: () => from,
    log: () => {},
    nameOf: processorNameGenerator(),
  });
  return builder.describe();
}
