/**
 * Queries over a database's table are exactly-once by default. At least once, an update that is repeated after a crash
 * would leave a sum wrong for ever. The property is stored with the statement, so earlier queries keep their guarantee.
 */
import type { Catalogue } from "./catalogue.ts";
import type { PersistentQuery } from "./persistent-query.ts";

const property = "processing.guarantee";

/** `catalogue`: with the query that the statement creates or replaces, if any. */
export function withDefaultGuarantee(
  properties: ReadonlyMap<string, string>,
  { catalogue, queryId }: { readonly catalogue: Catalogue; readonly queryId?: string },
): ReadonlyMap<string, string> {
  const query = catalogue.queries.get(queryId ?? "");
  if (query === undefined || properties.has(property) || !readsDatabaseTable(query, catalogue)) return properties;
  return new Map(properties).set(property, "exactly_once_v2");
}

/** Directly, or through other queries. */
function readsDatabaseTable(query: PersistentQuery, { sources, queries }: Catalogue): boolean {
  const names = new Set(query.reads);
  for (const name of names) {
    const source = sources.get(name);
    if (source?.kind === "TABLE" && source.envelope !== undefined) return true;
    for (const writer of queries.values()) if (writer.into === name) for (const each of writer.reads) names.add(each);
  }
  return false;
}
