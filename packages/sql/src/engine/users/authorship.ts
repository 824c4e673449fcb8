/**
 * Records which user has created each stream, table, type and query: its *author*. A query runs only while its author
 * may read and write its topics, and a user who changes the object of another author needs WRITE on its topic. A
 * *principal* is a user's name in Kafka, such as `User:shop`. `before` and `after` are the catalogue around one
 * statement.
 */

import { lateRowsOptionOf } from "../../language/settings/settings.ts";
import type { DataSource, StatementAuthor } from "../../language/sources/source.ts";
import type { Catalogue } from "../catalogue/catalogue.ts";
import { sourcesReadByPlan } from "../catalogue/new-query.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import type { TopicAccess } from "./user.ts";

/** Sets the author of what the statement has created. Changed streams and tables keep their original author. */
export function withStatementAuthor(
  author: StatementAuthor | undefined,
  before: Catalogue,
  after: Catalogue,
): Catalogue {
  const typeAuthors = new Map(
    Array.from(after.types.keys(), (name) => [
      name,
      before.types.has(name) ? before.typeAuthors?.get(name) : author?.principal,
    ]),
  );
  if (author === undefined) return { ...after, typeAuthors };
  const plainViews = new Map(after.plainViews);
  for (const [name, view] of plainViews)
    if (!before.plainViews?.has(name)) plainViews.set(name, { ...view, principal: author.principal });
  const sources = new Map(after.sources);
  for (const [name, source] of after.sources) {
    const old = before.sources.get(name);
    if (old === undefined) sources.set(name, { ...source, author });
    else if (old !== source && old.author !== undefined) sources.set(name, { ...source, author: old.author });
  }
  const queries = new Map(after.queries);
  for (const [id, query] of after.queries)
    if (before.queries.get(id)?.plan !== query.plan) queries.set(id, { ...query, author });
  return { ...after, sources, queries, typeAuthors, plainViews };
}

/**
 * The topics of everything that a statement changes or terminates and that another principal has created. The topic of
 * a type or a plain view is that of the statements.
 */
export function topicsOfOtherAuthors(
  before: Catalogue,
  after: Catalogue,
  principal: string,
  statementTopic: string,
): string[] {
  const isOfOther = ({ author }: DataSource | PersistentQuery) => author?.principal !== principal;
  const sources = [...before.sources.values()].filter(
    (source) => after.sources.get(source.name) !== source && isOfOther(source),
  );
  const queries = [...before.queries.values()].filter(
    (query) => after.queries.get(query.id) !== query && isOfOther(query),
  );
  const targets = queries.flatMap(({ into }) => before.sources.get(into) ?? []);
  const topics = new Set([...sources, ...targets].map(({ topic }) => topic));
  for (const name of before.types.keys())
    if (
      (after.types.get(name) !== before.types.get(name) || after.domains?.get(name) !== before.domains?.get(name)) &&
      before.typeAuthors?.get(name) !== principal
    )
      topics.add(statementTopic);
  for (const [name, view] of before.plainViews ?? [])
    if (after.plainViews?.get(name)?.create !== view.create && view.principal !== principal) topics.add(statementTopic);
  return [...topics];
}

export function topicsAccessedByQuery(
  { plan, isKeeper, properties }: PersistentQuery,
  target: DataSource,
): TopicAccess {
  const reads = [...new Set(sourcesReadByPlan(plan).map(({ topic }) => topic))];
  const late = lateRowsOptionOf(properties, target.topic).lateRecordsTopic || [];
  return { reads, writes: isKeeper === true ? [] : [target.topic, late].flat() };
}
