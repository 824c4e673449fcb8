/** The queries of builders. The bundle `live-client.js` for pages replaces this module, and so lacks this folder. */
import type { LiveQuery } from "../live-query.ts";
import type { SharedQueries } from "../shared-queries.ts";
import { compiledText } from "../sql-text.ts";
import { builderParameter } from "./builder-parameters.ts";
import { createConvertedQuery } from "./converted-query.ts";
import { compileDrizzle, isDrizzleQuery } from "./drizzle.ts";
import { compileKysely } from "./kysely.ts";

export function createBuiltQuery<Row>(
  queries: SharedQueries,
  query: unknown,
  timeZone: string | undefined,
): LiveQuery<Row> {
  const { compiled, exact, convert } = isDrizzleQuery(query) ? compileDrizzle(query) : compileKysely(query);
  return createConvertedQuery(queries, { ...compiledText(compiled, builderParameter), timeZone, exact }, convert);
}
