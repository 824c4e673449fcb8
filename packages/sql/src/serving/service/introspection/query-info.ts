/**
 * What SHOW, DESCRIBE and EXPLAIN return about a persistent query. The plan of a materialized view has a `relation`,
 * and that of a ksqlDB query has a `node`. A *keeper* only stores an existing table for reads, so it has no sink.
 */

import { completenessWaitMs } from "@samsa/client/internals";
import { defaultSpelling } from "../../../common/parser/names.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { targetOfQuery } from "../../../engine/catalogue/view-versions.ts";
import { buildViewDataflow } from "../../../engine/dataflow/build-dataflow.ts";
import { printDataflow } from "../../../engine/dataflow/nodes.ts";
import { buildQueryTopology } from "../../../engine/running/query-graph.ts";
import { printPlanNodes } from "../../../language/ksqldb/plan/print-nodes.ts";
import { viewTasksOf } from "../../../language/settings/settings.ts";
import type {
  DescribedQuery,
  QueriesEntity,
  QueryDescriptions,
  QueryDisplayState,
  QueryError,
  QueryInfo,
} from "../entities.ts";
import { type IntrospectionContext, type QueryStatus, queryStatusOf } from "./introspection-context.ts";
import { toFieldInfos } from "./schema-info.ts";

type WithState = Pick<IntrospectionContext, "state">;

export function toQueryInfo(query: PersistentQuery, { state: { catalogue, queries } }: WithState): QueryInfo {
  const { id, statement, into, isKeeper } = query;
  const status = queries.get(id);
  const state = shownState(status);
  const sinks = isKeeper ? [] : [into];
  return {
    id,
    queryString: `${statement};`,
    sinks,
    sinkKafkaTopics: sinks.flatMap((name) => catalogue.sources.get(name)?.topic ?? []),
    state,
    statusCount: { [state]: 1 },
    queryType: "PERSISTENT",
    ...(status?.failure === undefined ? {} : { reason: status.failure.reason }),
  };
}

/** ksqlDB's state, where a starting query is also RUNNING. */
function shownState(status: QueryStatus | undefined): QueryDisplayState {
  return status === undefined || status.state === "STARTING" ? "RUNNING" : status.state;
}

export function describeQuery(query: PersistentQuery, { state }: WithState): DescribedQuery {
  const status = queryStatusOf({ state }, query.id);
  return {
    ...describePlannedQuery(query, state.catalogue),
    id: query.id,
    ...("relation" in query.plan && { view: defaultSpelling(query.into) }),
    state: shownState(status),
    queryErrors: status === undefined ? [] : errorsOf(status),
    tasksMetadata: (status?.tasks ?? []).map(({ name, lag }) => ({ taskId: name, lag })),
  };
}

/** Describes a query that is not running, as for EXPLAIN of a statement: without its id, state, errors and tasks. */
export function describePlannedQuery(query: PersistentQuery, { sources }: Catalogue): DescribedQuery {
  const { statement, plan, into, reads, properties, isKeeper } = query;
  const target = targetOfQuery(query, { sources });
  if (target === undefined) throw new Error(`${query.id} writes to ${into}, which does not exist`);
  const nodes =
    "relation" in plan
      ? printDataflow(buildViewDataflow(plan, viewTasksOf(properties)).root, 1)
      : printPlanNodes(plan.node, 1);
  return {
    id: "",
    statementText: `${statement};`,
    windowType: "relation" in plan ? null : (plan.window?.type ?? null),
    fields: toFieldInfos(target.columns),
    sources: [...new Set(reads)],
    sinks: isKeeper ? [] : [into],
    topology: buildQueryTopology(query, target, () => {}).builder.describe(),
    executionPlan: `${isKeeper ? "KEEP" : "WRITE"} ${into}\n${nodes}`,
    overriddenProperties: Object.fromEntries(properties),
    state: null,
    queryType: "PERSISTENT",
    queryErrors: [],
    tasksMetadata: [],
  };
}

function errorsOf({ problems, failure }: QueryStatus): QueryError[] {
  const ofRows = problems.last.map(({ timeMs, doing, reason }): QueryError => {
    return { timestamp: timeMs, errorMessage: `${doing}: ${reason}`, type: "USER" };
  });
  return failure === undefined
    ? ofRows
    : [...ofRows, { timestamp: failure.timeMs, errorMessage: failure.reason, type: "SYSTEM" }];
}

/** SHOW QUERIES: the persistent queries with their state on this server, and its push queries. */
export async function showQueries(
  isExtended: boolean,
  context: IntrospectionContext,
): Promise<QueriesEntity | QueryDescriptions> {
  const { state, transientQueries } = context;
  const persistent = [...state.catalogue.queries.values()];
  if (isExtended) {
    const [queryDescriptions, storedTables] = await Promise.all([
      Promise.all(
        persistent.map(async (query) => {
          const ofView = "relation" in query.plan ? state.queries.get(query.id)?.completeness : undefined;
          const completeMs = await ofView?.completeMs(completenessWaitMs.list);
          return { ...describeQuery(query, context), ...(completeMs !== undefined && { completeMs }) };
        }),
      ),
      describeCopies(context),
    ]);
    return { "@type": "query_descriptions", queryDescriptions, ...(storedTables.length > 0 && { storedTables }) };
  }
  const push = Array.from(transientQueries.push, ([id, queryString]): QueryInfo => {
    return { id, queryString, sinks: [], sinkKafkaTopics: [], state: "RUNNING", queryType: "PUSH" };
  });
  return { "@type": "queries", queries: [...persistent.map((query) => toQueryInfo(query, context)), ...push] };
}

function describeCopies({ state }: IntrospectionContext): Promise<NonNullable<QueryDescriptions["storedTables"]>> {
  const copies = [...state.catalogue.sources.values()].flatMap((source) => state.tables?.copyOf(source) ?? []);
  return Promise.all(
    copies.map(async ({ query, target, completeness }) => {
      const completeMs = await completeness.completeMs(completenessWaitMs.list);
      return { name: target.name, queryId: query.id, ...(completeMs !== undefined && { completeMs }) };
    }),
  );
}
