/**
 * Queries over a database's table are exactly-once by default. At least once, an update that is repeated after a crash
 * would leave a sum wrong for ever. The property is stored with the statement, so earlier queries keep their guarantee.
 */
import { type Catalogue, upstreamNamesOf } from "./catalogue.ts";

const property = "processing.guarantee";

/** `catalogue`: with the query that the statement creates or replaces, if any. */
export function withDefaultGuarantee(
  properties: ReadonlyMap<string, string>,
  { catalogue, queryId }: { readonly catalogue: Catalogue; readonly queryId?: string },
): ReadonlyMap<string, string> {
  const query = catalogue.queries.get(queryId ?? "");
  if (query === undefined || properties.has(property)) return properties;
  const inputs = upstreamNamesOf(query.reads, catalogue).map((name) => catalogue.sources.get(name));
  const readsDatabaseTable = inputs.some((source) => source?.kind === "TABLE" && source.envelope !== undefined);
  return readsDatabaseTable ? new Map(properties).set(property, "exactly_once_v2") : properties;
}
