/** The catalog of a console, and the tables that a user may see: those whose topics the user may read. */
import { KafkaError } from "@samsa/client";
import { permittedTopics } from "@samsa/client/internals";
import type { ConsoleContext, TableSummary, TablesCatalog } from "../context.ts";

/** The setting that makes a topic a table. */
export const tableNameConfigKey = "samsa.table.name";
export const tableLatestConfigKey = "samsa.table.latest";

export function requireCatalog({ tables }: ConsoleContext): TablesCatalog {
  if (tables === undefined) throw new KafkaError("BAD_VALUE", "This console has no catalog of tables.");
  return tables;
}

/** Returns null if no catalog runs. */
export async function visibleTables({ kafka, tables }: ConsoleContext): Promise<readonly TableSummary[] | null> {
  const all = (await tables?.list()) ?? null;
  if (all === null) return null;
  const topics = all.map(({ topic }) => topic);
  const readable = await permittedTopics(kafka, topics, "READ");
  return all.filter(({ topic }) => readable.has(topic));
}
