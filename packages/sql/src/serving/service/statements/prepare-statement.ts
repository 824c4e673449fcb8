/**
 * Does the work in the cluster that a CREATE, ALTER or DROP needs before it is appended to the log of statements. It
 * checks the user's permissions, checks that the new query can run, creates topics and registers schemas.
 *
 * It returns the facts that are logged with the statement, so that every server replays it alike: where the query
 * starts, the ids of its topics, and its *author*, whose permissions the query keeps needing.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { topicsOfNewPlainViews } from "../../../engine/catalogue/plain-views.ts";
import { tablesWithNewCopies } from "../../../engine/catalogue/stored-tables.ts";
import { targetOfQuery } from "../../../engine/catalogue/view-versions.ts";
import { buildQueryTopology } from "../../../engine/running/query-graph.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import { topicsAccessedByQuery, topicsOfOtherAuthors } from "../../../engine/users/authorship.ts";
import { hasAllPermissions, requirePermissions } from "../../../engine/users/require-permissions.ts";
import type { AclLoader, AuthenticatedUser, TopicAccess } from "../../../engine/users/user.ts";
import type { DataSource, StatementAuthor } from "../../../language/sources/source.ts";
import type { StatementToLog } from "../log/statement-log.ts";
import { registerSchemas } from "../schemas/register-schemas.ts";
import { requireLastingTopics } from "../topics/expiring-tables.ts";
import { checkQueryTopics, ensureTopic, fetchQueryStartOffsets, fetchTopicIds } from "../topics/source-topics.ts";
import { fetchHistoryStart, requireHistory, requireTableHistory } from "../views/view-history.ts";
import { planViewTopic, requireLegalViewTopic, requireOwnableTopic } from "../views/view-topic.ts";

export interface PrepareStatementContext {
  readonly kafka: Kafka;
  readonly readRules: AclLoader | undefined;
  /** The authenticated user; undefined if authentication is off. */
  readonly user: AuthenticatedUser | undefined;
  /** The catalogue without the statement. */
  readonly before: Catalogue;
  readonly statementTopic: string;
}

/** Rejects with an Error whose message is shown to the user. */
export async function prepareStatement(
  {
    catalogue,
    queryId,
    topic: givenTopic,
    deletedTopic,
    cascadedTopics = [],
    newTopic,
    emptyTopic,
    allowsRowLoss = false,
  }: StatementOutcome,
  { kafka: asServer, readRules, user, before, statementTopic }: PrepareStatementContext,
): Promise<Pick<StatementToLog, "starts" | "topicIds" | "historyStart" | "author">> {
  const kafka = user?.kafka ?? asServer;
  if (user !== undefined) {
    const writes = topicsOfOtherAuthors(before, catalogue, user.principal, statementTopic);
    await requirePermissions(user, { writes, deletes: [deletedTopic ?? [], cascadedTopics].flat() });
    // The next REFRESH by another user would copy what the view reads into a topic that its author may read.
    await requirePermissions(user, { reads: topicsOfNewPlainViews(before, catalogue) });
  }
  // A replacement can refresh other views with it.
  const added = [...catalogue.queries.values()].filter(({ id, plan }) => before.queries.get(id)?.plan !== plan);
  const [query] = added;
  if (query !== undefined) await asServer.admin().cluster.requireCapability("streams groups", "A persistent query");
  const target = query === undefined ? undefined : targetOfQuery(query, catalogue);
  const isView = target?.view !== undefined;
  if (givenTopic && isView) requireLegalViewTopic(givenTopic.name);
  const uses = added.map((each) => topicsAccessedByQuery(each, targetOfQuery(each, catalogue) as DataSource));
  const use = { reads: [...new Set(uses.flatMap(({ reads }) => reads))], writes: uses.flatMap((each) => each.writes) };
  if (user !== undefined) await requirePermissions(user, { reads: use.reads });
  // The server reads the topic of a stored table with its own permissions.
  const stored = tablesWithNewCopies(before, catalogue);
  if (stored.length > 0) await asServer.admin().cluster.requireCapability("streams groups", "A stored table");
  if (user !== undefined) await requirePermissions(user, { reads: stored.map((table) => table.topic) });
  const isOwnQuery = query !== undefined && query.id === queryId;
  if (isOwnQuery && target !== undefined) await checkQueryTopics(kafka, query, target);
  for (const each of added) await requireHistory(asServer, each, catalogue);
  if (newTopic !== undefined) await requireOwnableTopic(kafka, newTopic);
  if (emptyTopic !== undefined && (await hasRecords(kafka, emptyTopic)))
    throw new Error(
      `The topic ${emptyTopic} has records, so its table cannot get another key, and only in JSON can its columns change. Create another table, and fill it with INSERT … SELECT.`,
    );
  const topic = givenTopic && isView ? await planViewTopic(kafka, givenTopic) : givenTopic;
  if (topic !== undefined) await ensureTopic(kafka, topic).catch((error: unknown) => refuse(error, topic.name, user));
  await requireLastingTopics(kafka, before, catalogue);
  const tableStart = stored.length > 0 && (await requireTableHistory(asServer, stored, before, allowsRowLoss));
  if (user && query && target) await ensureLateRowsTopic(user, query, target);
  for (const source of catalogue.sources.values()) {
    const old = before.sources.get(source.name);
    if (old !== source)
      await registerSchemas(source, { old, isResult: isOwnQuery, mayWrite: () => mayWrite(user, source) });
  }
  const author = user && (await authorOf(user, use, asServer, readRules));
  const copied = stored.map((table) => table.topic);
  const topicIds = query
    ? await fetchTopicIds(kafka, use.reads)
    : tableStart && (await fetchTopicIds(asServer, copied).catch(() => undefined));
  const starts = isOwnQuery ? await fetchQueryStartOffsets(kafka, query) : undefined;
  return {
    // Without it the view counts from offset 0, which can only refuse a replacement.
    ...(isView && { historyStart: await fetchHistoryStart(kafka, use.reads).catch(() => undefined) }),
    ...(tableStart && { historyStart: tableStart }),
    ...(starts && { starts }),
    ...(topicIds && { topicIds }),
    ...(author && { author }),
  };
}

/** The query would otherwise create the topic with the server's permissions. */
async function ensureLateRowsTopic(user: AuthenticatedUser, query: PersistentQuery, target: DataSource): Promise<void> {
  const name = buildQueryTopology(query, target, () => {}).builder.topology.lateRecordsTopic;
  if (!name) return;
  const topic = { name, properties: {}, likeTopic: target.topic, isTable: false };
  await ensureTopic(user.kafka, topic).catch((error: unknown) => refuse(error, name, user));
}

async function mayWrite(user: AuthenticatedUser | undefined, { topic }: DataSource): Promise<boolean> {
  if (user === undefined) return true;
  return requirePermissions(user, { writes: [topic] }).then(
    () => true,
    () => false,
  );
}

function refuse(error: unknown, topic: string, user: AuthenticatedUser | undefined): never {
  if (user === undefined || !KafkaError.is(error) || error.code !== "TOPIC_AUTHORIZATION_FAILED") throw error;
  throw conditionError(
    "insufficient_privilege",
    `${user.principal} has no permission to DESCRIBE and CREATE the topic ${topic}.`,
  );
}

/**
 * Rejects if the user lacks a permission for the new query. This compares what the brokers allow now with the ACLs,
 * since only the ACLs can be checked once the user is disconnected.
 */
async function authorOf(
  user: AuthenticatedUser,
  use: TopicAccess,
  kafka: Kafka,
  readRules: AclLoader | undefined,
): Promise<StatementAuthor> {
  const { principal } = user;
  const topics = [...use.reads, ...use.writes];
  if (topics.length === 0) return { principal };
  await requirePermissions(user, use);
  const groups = (await user.groups?.()) ?? [];
  const author: StatementAuthor = {
    principal,
    ...((await isScramUser(kafka, principal)) && { isScramUser: true }),
    ...(groups.length > 0 && { groups }),
  };
  const authorize = await readRules?.(kafka);
  const refusal = authorize?.(author, use);
  if (authorize === undefined || refusal === undefined) return author;
  const amongAll: StatementAuthor = { ...author, beyondRules: "no rule" };
  if (authorize(amongAll, use) === undefined) return amongAll;
  const ofGroup = groups
    .flatMap((group) => [author, amongAll].map((each): StatementAuthor => ({ ...each, group })))
    .find((each) => authorize(each, use) === undefined);
  if (ofGroup !== undefined) return ofGroup;
  if (groups.length > 0 && authorize(amongAll, use, groups) === undefined)
    throw new Error(`${refusal} A query outlives the login, so the user or a single group needs all its permissions.`);
  const superUser: StatementAuthor = { ...author, beyondRules: "super user" };
  if (authorize(superUser, use) === undefined && (await hasAllPermissions(user, topics))) return superUser;
  throw new Error(refusal);
}

/** Returns false if the cluster refuses to describe its users. */
async function isScramUser(kafka: Kafka, principal: string): Promise<boolean> {
  try {
    return (await kafka.admin().users.describe()).some(({ name }) => `User:${name}` === principal);
  } catch (error) {
    if (KafkaError.is(error) && !error.retriable && error.code !== "TIMED_OUT") return false;
    throw error;
  }
}
