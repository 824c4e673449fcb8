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
  if (isExtended)
    return {
      "@type": "query_descriptions",
      queryDescriptions: await Promise.all(
        persistent.map(async (query) => {
          const ofView = "relation" in query.plan ? state.queries.get(query.id)?.completeness : undefined;
          const completeMs = await ofView?.completeMs(completenessWaitMs.list);
          return { ...describeQuery(query, context), ...(completeMs !== undefined && { completeMs }) };
        }),
      ),
    };
  const push = Array.from(transientQueries.push, ([id, queryString]): QueryInfo => {
    return { id, queryString, sinks: [], sinkKafkaTopics: [], state: "RUNNING", queryType: "PUSH" };
  });
  return { "@type": "queries", queries: [...persistent.map((query) => toQueryInfo(query, context)), ...push] };
}
