/**
 * Checks and prepares a statement before it is written to the log: the user has the permissions, and its query can run.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import type { Applied } from "../catalogue/apply-statement.ts";
import type { Catalogue } from "../catalogue/catalogue.ts";
import { topicsOfOthers, topicUseOf } from "../people/authorship.ts";
import type { Author, Person, ReadRules, TopicUse } from "../people/person.ts";
import { mayDoEverything, requireRights } from "../people/require-rights.ts";
import type { Source } from "../sources/source.ts";
import type { NewStatement } from "./log/statement-log.ts";
import { registerSchemas } from "./schemas/register-schemas.ts";
import { checkTopicsOf, makeTopic, startsOf } from "./source-topics.ts";

export interface Preparation {
  readonly kafka: Kafka;
  readonly readRules: ReadRules | undefined;
  /** The authenticated user; undefined if authentication is off. */
  readonly person: Person | undefined;
  /** The catalogue without the statement. */
  readonly before: Catalogue;
}

/** Creates the topic of a new stream or table, and registers its schemas. Rejects with an Error whose message is shown to the user. */
export async function prepareStatement(
  { catalogue, queryId, topic, deletedTopic }: Applied,
  { kafka: own, readRules, person, before }: Preparation,
): Promise<Pick<NewStatement, "starts" | "author">> {
  const kafka = person?.kafka ?? own;
  const writes = person === undefined ? [] : topicsOfOthers(before, catalogue, person.principal);
  if (person !== undefined)
    await requireRights(person, { writes, deletes: deletedTopic === undefined ? [] : [deletedTopic] });
  const query = [...catalogue.queries.values()].find(({ id, plan }) => before.queries.get(id)?.plan !== plan);
  const target = query === undefined ? undefined : catalogue.sources.get(query.into);
  const use = query === undefined || target === undefined ? { reads: [], writes: [] } : topicUseOf(query, target);
  if (person !== undefined) await requireRights(person, { reads: use.reads });
  const isShared = query !== undefined && query.id === queryId;
  if (isShared && target !== undefined) await checkTopicsOf(kafka, query, target);
  if (topic !== undefined) await makeTopic(kafka, topic).catch((error: unknown) => refuse(error, topic.name, person));
  for (const source of catalogue.sources.values()) {
    const old = before.sources.get(source.name);
    if (old !== source)
      await registerSchemas(source, { old, isResult: isShared, mayWrite: () => mayWrite(person, source) });
  }
  const author = person && (await authorOf(person, use, own, readRules));
  const starts = isShared ? await startsOf(kafka, query) : undefined;
  return { ...(starts === undefined ? {} : { starts }), ...(author === undefined ? {} : { author }) };
}

async function mayWrite(person: Person | undefined, { topic }: Source): Promise<boolean> {
  if (person === undefined) return true;
  return requireRights(person, { writes: [topic] }).then(
    () => true,
    () => false,
  );
}

function refuse(error: unknown, topic: string, person: Person | undefined): never {
  if (person === undefined || !KafkaError.is(error) || error.code !== "TOPIC_AUTHORIZATION_FAILED") throw error;
  throw new Error(`${person.principal} has no permission to DESCRIBE and CREATE the topic ${topic}.`);
}

/**
 * Rejects if the user lacks a permission for the new query. This compares what the brokers allow now with the ACLs,
 * since only the ACLs can be checked once the user is disconnected.
 */
async function authorOf(
  person: Person,
  use: TopicUse,
  kafka: Kafka,
  readRules: ReadRules | undefined,
): Promise<Author> {
  const author = { principal: person.principal };
  const topics = [...use.reads, ...use.writes];
  if (topics.length === 0) return author;
  await requireRights(person, use);
  const judge = await readRules?.(kafka);
  const refusal = judge?.(author, use);
  if (judge === undefined || refusal === undefined) return author;
  const amongAll: Author = { ...author, beyondRules: "no rule" };
  if (judge(amongAll, use) === undefined) return amongAll;
  const superUser: Author = { ...author, beyondRules: "super user" };
  if (judge(superUser, use) === undefined && (await mayDoEverything(person, topics))) return superUser;
  throw new Error(refusal);
}
