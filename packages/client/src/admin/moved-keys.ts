/** Finds the topics whose rows would become wrong with more partitions. The commands and the console refuse those. */
import type { Admin } from "./admin.ts";

const consequence =
  "More partitions move keys, and a record replaces or deletes only the rows of its own partition, so old and deleted rows would come back.";

/** Returns the reason for each such topic, by its name. A topic whose settings cannot be read may be one of them. */
export async function findTopicsWithFixedKeys(
  admin: Pick<Admin, "configs">,
  topics: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const reasons = new Map<string, string>();
  if (topics.length === 0) return reasons;
  const resources = topics.map((name) => ({ type: "topic" as const, name }));
  for (const { name, configs, error } of await admin.configs.describe(resources, {
    keys: ["cleanup.policy", "samsa.table.latest"],
  })) {
    const setting = (key: string): string => configs?.find((each) => each.name === key)?.value ?? "";
    const refuse = (fact: string): unknown => reasons.set(name, `Topic ${name} ${fact}. ${consequence}`);
    if (error !== undefined) refuse(`may be compacted: its settings cannot be read (${error.code})`);
    else if (setting("cleanup.policy").includes("compact")) refuse("is compacted");
    else if (setting("samsa.table.latest") === "true") refuse("has a table with the latest row of each key");
  }
  return reasons;
}
