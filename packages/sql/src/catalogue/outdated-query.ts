/** Keeps a server from running the old version of a query whose CREATE OR REPLACE it cannot execute. */
import { parseStatements } from "../parser/read-statements.ts";
import type { Catalogue } from "./catalogue.ts";

/** Returns the catalogue unchanged if the statement replaces no query. */
export function withOutdatedQuery(catalogue: Catalogue, statement: string, error: Error): Catalogue {
  const name = replacedName(statement);
  const query = [...catalogue.queries.values()].find(({ into }) => into === name);
  if (query === undefined) return catalogue;
  const outdatedBecause = `It was replaced by a statement that this server cannot execute: ${error.message}`;
  // A running query is restarted when its plan is another object.
  const outdated = { ...query, plan: { ...query.plan }, outdatedBecause };
  return { ...catalogue, queries: new Map(catalogue.queries).set(query.id, outdated) };
}

function replacedName(text: string): string | undefined {
  try {
    const [statement] = parseStatements(text);
    const isReplacing = statement?.type === "create source" && statement.isReplacing && statement.query !== undefined;
    return isReplacing ? statement.name.name : undefined;
  } catch {
    return undefined;
  }
}
