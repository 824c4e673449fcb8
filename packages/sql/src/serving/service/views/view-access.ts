/** Refuses a statement if the server's own user lacks an ACL that the guarantee of its query, view or table needs. */
import { mayUseTransactionalId, missingTopicOperations } from "@samsa/client/internals";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { tablesWithNewCopies } from "../../../engine/catalogue/stored-tables.ts";
import { sharedTablesOf } from "../../../engine/catalogue/view-sharing.ts";
import { applicationIdOf } from "../../../engine/running/application-id.ts";
import { toStreamsRunOptions } from "../../../engine/running/run-settings.ts";
import type { QueryEnvironment } from "../../../engine/running/running-query.ts";

export async function requireOwnAccess(
  { catalogue, queryId = "" }: StatementOutcome,
  before: Catalogue,
  environment: QueryEnvironment,
): Promise<void> {
  const query = catalogue.queries.get(queryId);
  if (query !== undefined && query.plan !== before.queries.get(queryId)?.plan) {
    const acls = await missingAclsOfQuery(query, environment);
    const subject = "relation" in query.plan ? "view" : "query";
    const action = query.replacement === undefined && !before.queries.has(queryId) ? "created" : "replaced";
    if (acls.length > 0) throw new Error(`The ${subject} cannot be ${action}, ${becauseOf(acls)}`);
  }
  for (const id of new Set(tablesWithNewCopies(before, catalogue).map(({ stored }) => stored.set.id))) {
    const applicationId = applicationIdOf(environment.prefix, id);
    const acls = await missingAcls([`${applicationId}-progress`], applicationId, environment);
    if (acls.length > 0)
      throw new Error(
        `The table cannot be stored, ${becauseOf(acls)} Grant it all operations on the topics, groups and transactional ids with the prefix ${environment.prefix}.`,
      );
  }
}

const becauseOf = (acls: readonly string[]): string => `because the server's own user lacks ${acls.join(", and ")}.`;

function missingAclsOfQuery(query: PersistentQuery, environment: QueryEnvironment): Promise<string[]> {
  const { prefix, epochs, statusTopic } = environment;
  const isConsistent = "relation" in query.plan && query.plan.isOneTask === true;
  const hasTransactions = toStreamsRunOptions(query, isConsistent).guarantee === "exactly-once";
  const applicationId = applicationIdOf(prefix, sharedTablesOf(query)[0]?.stored.set.id ?? query.id);
  const topics = isConsistent ? [epochs.topic, statusTopic.name] : [];
  return missingAcls(topics, hasTransactions ? applicationId : undefined, environment);
}

/** `applicationId` is that of an application which commits in transactions. */
async function missingAcls(
  topics: readonly string[],
  applicationId: string | undefined,
  { admin, prefix }: QueryEnvironment,
): Promise<string[]> {
  const [missing, mayCommit] = await Promise.all([
    topics.length === 0 ? [] : missingTopicOperations(admin, topics, ["READ", "WRITE"]),
    applicationId === undefined || mayUseTransactionalId(admin, `${applicationId}-`),
  ]);
  return [
    ...Array.from(missing, ([topic, operations]) => `${operations.join(", ")} on the topic ${topic}`),
    ...(mayCommit ? [] : [`WRITE on the transactional ids with the prefix ${prefix}`]),
  ];
}
