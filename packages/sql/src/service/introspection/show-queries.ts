/** SHOW QUERIES: the persistent queries with their state on this server, and its push queries. */
import type { QueriesEntity, QueryDescriptions, QueryInfo } from "../entities.ts";
import type { IntrospectionContext } from "./introspection-context.ts";
import { describeQuery, toQueryInfo } from "./query-info.ts";

export function showQueries(isExtended: boolean, context: IntrospectionContext): QueriesEntity | QueryDescriptions {
  const { state, shown } = context;
  const persistent = [...state.catalogue.queries.values()];
  if (isExtended)
    return {
      "@type": "query_descriptions",
      queryDescriptions: persistent.map((query) => describeQuery(query, context)),
    };
  const push = Array.from(shown.push, ([id, queryString]): QueryInfo => {
    return { id, queryString, sinks: [], sinkKafkaTopics: [], state: "RUNNING", queryType: "PUSH" };
  });
  return { "@type": "queries", queries: [...persistent.map((query) => toQueryInfo(query, context)), ...push] };
}
