/**
 * Finds a table without its schema through the setting `search_path`, as applications with a schema for each tenant do.
 * With `SET search_path = acme`, `orders` means `acme.orders`. Only a SELECT follows the path, and any other statement
 * is refused if the path would change its meaning.
 */

import { nameInSchema } from "../../common/parser/qualified-names.ts";
import type { NamedTable, Query } from "../../common/parser/query-tree.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { allNodes } from "../../language/postgresql/parser/nodes.ts";
import type { Statement } from "../../language/statements/statement.ts";
import { type Catalogue, tryFindSource } from "./catalogue.ts";

/** SET has dropped the quotes and may have changed the case, so each schema is followed by its lower case. */
export function searchPathOf(properties: ReadonlyMap<string, string>): string[] {
  const given = (properties.get("search_path") ?? "").split(",").map((each) => each.trim().replace(/^"(.*)"$/, "$1"));
  return [...new Set([...given.flatMap((each) => (each === "" ? [] : [each, each.toLowerCase()])), "public"])];
}

/** Returns the name with the first schema that has it. It stays as it is if that is `public`, or if none has it. */
function findInSearchPath(name: Identifier, path: readonly string[], catalogue: Catalogue): Identifier {
  const found = path
    .map((schema) => nameInSchema(schema, name.written ?? name.name, name.at))
    .find((each) => tryFindSource(each, catalogue) !== undefined || catalogue.plainViews?.has(each.name));
  return found?.schema === undefined ? name : found;
}

export function withSearchPath(
  plan: PlanContext,
  properties: ReadonlyMap<string, string>,
  catalogue: Catalogue,
): PlanContext {
  if (!properties.has("search_path")) return plan;
  const path = searchPathOf(properties);
  return { ...plan, findInSearchPath: (name) => findInSearchPath(name, path, catalogue) };
}

/** A view outlasts the session, and a write is planned without its path. They must not read a namesake in `public`. */
export function requireQualifiedTables(
  statement: Statement,
  properties: ReadonlyMap<string, string>,
  catalogue: Catalogue,
): void {
  if (!properties.has("search_path")) return;
  const [path, nodes] = [searchPathOf(properties), allNodes(statement)];
  // The table that a statement changes could be in one of these schemas.
  const schemas = Array.from(catalogue.sources.values(), ({ declaration }) =>
    declaration?.connector === undefined ? declaration?.name.schema : undefined,
  );
  // PostgreSQL creates a table in the first schema of the path.
  if (statement.type === "create source" && statement.connector === undefined && statement.name.schema === undefined)
    schemas.push(path.find((each) => each !== "$user" && each !== "pg_catalog"));
  for (const schema of schemas) {
    if (schema !== undefined && schema !== "public" && path.includes(schema))
      throw new StatementError(
        statement,
        `Only a SELECT follows search_path. Remove ${schema} from it, and write that schema before its tables.`,
        "feature_not_supported",
      );
  }
  const queries = nodes.filter((node) => node.type === "query");
  for (const node of nodes) {
    if (node.type !== "named" || (node.schema ?? node.name.schema) !== undefined) continue;
    const { schema } = findInSearchPath(node.name, path, catalogue);
    if (schema !== undefined && !queries.some((query) => meansCommonTable(node, query)))
      throw new StatementError(
        node.name,
        `Only a SELECT follows search_path. Write the schema ${schema} before ${node.name.written}.`,
        "feature_not_supported",
      );
  }
}

/** A table of WITH is in scope in its query, but not in its own definition or in the definitions before it. */
function meansCommonTable(table: NamedTable, query: Query): boolean {
  const index = query.with.findIndex(({ alias }) => alias.name.name === table.name.name);
  return index >= 0 && allNodes({ ...query, with: query.with.slice(index + 1) }).includes(table);
}
