/** The HTTP API has the names of the catalogue, such as ORDERS. The dialect `postgresql` shows that one as orders. */
import type { DescribedQuery, Entity } from "@samsa/sql/entities";
import { defaultSpelling } from "@samsa/sql/names";

export function withPostgresqlNames(entity: Entity): Entity {
  switch (entity["@type"]) {
    case "streams":
      return { ...entity, streams: (entity.streams ?? []).map(respell) };
    case "tables":
      return { ...entity, tables: (entity.tables ?? []).map(respell) };
    case "queries":
      return {
        ...entity,
        queries: entity.queries.map((each) => ({ ...each, sinks: each.sinks.map(defaultSpelling) })),
      };
    case "queryDescription":
      return { ...entity, queryDescription: respellQuery(entity.queryDescription) };
    case "query_descriptions":
      return { ...entity, queryDescriptions: entity.queryDescriptions.map(respellQuery) };
    default:
      return entity;
  }
}

function respell<Named extends { readonly name: string }>(named: Named): Named {
  return { ...named, name: defaultSpelling(named.name) };
}

function respellQuery(query: DescribedQuery): DescribedQuery {
  return {
    ...query,
    sources: query.sources.map(defaultSpelling),
    sinks: query.sinks.map(defaultSpelling),
    fields: query.fields.map(respell),
  };
}
