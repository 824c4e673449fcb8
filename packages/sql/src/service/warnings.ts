/** The warnings in the results of statements: rows that queries could not process. */
import { queriesOf } from "../catalogue/catalogue.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import type { Statement } from "../parser/statement.ts";
import type { IntrospectionContext } from "./introspection/introspection-context.ts";

export async function warningsOf(statement: Statement, context: IntrospectionContext): Promise<string[]> {
  const { sources, queries } = context.state.catalogue;
  if (statement.type === "show" && statement.what === "QUERIES") return problemsOf([...queries.values()], context);
  if (statement.type !== "describe" || typeof statement.what === "string") return [];
  const source = sources.get(statement.what.name);
  // EXTENDED has the problems in its result.
  if (source === undefined || statement.isExtended) return [];
  const { readers, writers } = queriesOf(source, context.state.catalogue);
  return problemsOf([...new Set([...writers, ...readers])], context);
}

function problemsOf(queries: readonly PersistentQuery[], { state }: IntrospectionContext): string[] {
  return queries.flatMap(({ id }) => {
    const summary = state.queries.get(id)?.problems.summary;
    return summary === undefined ? [] : [`In ${id}, ${summary}`];
  });
}
