/** Checks at CREATE that the server's own user may use the internal topics of consistent views and stored tables. */
import { missingTopicOperations } from "@samsa/client/internals";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import { applicationIdOf } from "../../../engine/running/application-id.ts";
import type { QueryEnvironment } from "../../../engine/running/running-query.ts";

/** Rejects if the statement adds a consistent view that would never get rows. */
export async function requireViewAccess(
  { catalogue, queryId = "" }: StatementOutcome,
  before: Catalogue,
  { admin, epochs, statusTopic }: QueryEnvironment,
): Promise<void> {
  const query = before.queries.has(queryId) ? undefined : catalogue.queries.get(queryId);
  if (query === undefined || !("relation" in query.plan) || !query.plan.isOneTask) return;
  const missing = await missingTopicOperations(admin, [epochs.topic, statusTopic.name], ["READ", "WRITE"]);
  if (missing.size === 0) return;
  const acls = Array.from(missing, ([topic, operations]) => `${operations.join(", ")} on the topic ${topic}`);
  const action = query.replacement === undefined ? "created" : "replaced";
  throw new Error(`The view cannot be ${action}, because the server's own user lacks ${acls.join(", and ")}.`);
}

/** Warns of each table set that gets a table, and whose topics the server may not use. */
export async function storedTableAccessWarnings(
  before: Catalogue,
  after: Catalogue,
  { admin, prefix }: QueryEnvironment,
): Promise<string[]> {
  const progressTopics = [...after.sources.values()].flatMap(({ name, stored }) =>
    stored === undefined || stored.id === before.sources.get(name)?.stored?.id
      ? []
      : `${applicationIdOf(prefix, stored.set.id)}-progress`,
  );
  if (progressTopics.length === 0) return [];
  const missing = await missingTopicOperations(admin, progressTopics, ["READ", "WRITE"]);
  return Array.from(
    missing,
    ([topic, operations]) =>
      `The table cannot be stored while the server's own user lacks ${operations.join(", ")} on the topic ${topic}. Grant it all operations on the topics, groups and transactional ids with the prefix ${prefix}TABLES_.`,
  );
}
