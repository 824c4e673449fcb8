/**
 * Checks at CREATE that the server's own user may use the internal topics of consistent views and stored tables. The
 * ACLs of 0.9 lack the former, and those of 0.10 the latter.
 */
import { missingTopicOperations } from "@samsa/client/internals";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { CatalogueStatement, StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import { declaredTasksOf } from "../../../engine/catalogue/view-tasks.ts";
import { buildViewDataflow } from "../../../engine/dataflow/build-dataflow.ts";
import { hasClock } from "../../../engine/dataflow/nodes.ts";
import { applicationIdOf } from "../../../engine/running/application-id.ts";
import type { QueryEnvironment } from "../../../engine/running/running-query.ts";

export interface ViewAccess {
  /** Whether the statement must be applied without its default of one task. */
  readonly needsStages: boolean;
  readonly warnings: string[];
}

/** `outcome` is that of the statement with its default tasks. Rejects for a replacement, which would never end. */
export async function checkViewAccess(
  statement: CatalogueStatement,
  { catalogue, queryId = "" }: StatementOutcome,
  before: Catalogue,
  { admin, epochs, statusTopic }: QueryEnvironment,
): Promise<ViewAccess> {
  const query = before.queries.has(queryId) ? undefined : catalogue.queries.get(queryId);
  if (query === undefined || !("relation" in query.plan) || !query.plan.isOneTask)
    return { needsStages: false, warnings: [] };
  const missing = await missingTopicOperations(admin, [epochs.topic, statusTopic.name], ["READ", "WRITE"]);
  if (missing.size === 0) return { needsStages: false, warnings: [] };
  const acls = Array.from(missing, ([topic, operations]) => `${operations.join(", ")} on the topic ${topic}`);
  const reason = `the server's own user lacks ${acls.join(", and ")}`;
  if (query.replacement !== undefined) throw new Error(`The view cannot be replaced, because ${reason}.`);
  const needsStages =
    statement.type === "create view" &&
    declaredTasksOf(statement) === undefined &&
    !hasClock(buildViewDataflow(query.plan, 1).root);
  const warning = needsStages
    ? `The view runs in stages and is eventually consistent, because ${reason}. Grant these, and run REFRESH MATERIALIZED VIEW.`
    : `The view has no rows while ${reason}.`;
  return { needsStages, warnings: [warning] };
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
