/** SHOW QUERIES: the persistent queries with their state on this server, and its push queries. */
import { completenessWaitMs } from "@samsa/client/internals";
import type { QueriesEntity, QueryDescriptions, QueryInfo } from "../entities.ts";
import type { IntrospectionContext } from "./introspection-context.ts";
import { describeQuery, toQueryInfo } from "./query-info.ts";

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
