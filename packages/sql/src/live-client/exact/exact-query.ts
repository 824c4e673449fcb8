/** The queries of `values: "exact"`. The bundle `live-client.js` for pages replaces this module, and so lacks this folder. */
import { createLiveQuery, type LiveQuery } from "../live-query.ts";
import type { SharedQueries } from "../shared-queries.ts";
import { compiledText, templateText } from "../sql-text.ts";
import { builderParameter } from "./builder-parameters.ts";
import { createConvertedQuery } from "./converted-query.ts";
import { compileDrizzle, isDrizzleQuery } from "./drizzle.ts";
import { compileKysely } from "./kysely.ts";

/** The SQL server writes the final rows of a template. A builder converts its own. */
export function createExactQuery<Row>(
  queries: SharedQueries,
  query: unknown,
  values: readonly unknown[],
  timeZone: string | undefined,
): LiveQuery<Row> {
  if (Array.isArray(query))
    return createLiveQuery(queries, { ...templateText(query, values, "utc"), timeZone, exact: "template" });
  const { compiled, exact, convert } = isDrizzleQuery(query) ? compileDrizzle(query) : compileKysely(query);
  return createConvertedQuery(queries, { ...compiledText(compiled, builderParameter), timeZone, exact }, convert);
}
