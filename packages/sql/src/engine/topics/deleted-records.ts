/**
 * Builds the reports for a query that may have missed or repeated records: its next records or its committed offsets
 * were deleted, or its topic was created again. The query continues, and the reports go to its processing log.
 */
import type { DeletedRecords, Kafka } from "@samsa/client";
import { findLateStarts, lateStartDetail } from "@samsa/health/problems";
import { sourcesReadByPlan } from "../catalogue/new-query.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import type { ProcessingError } from "../records/graph-context.ts";

export const deletedRecordsError = ({ topic, partition, offset, nextOffset }: DeletedRecords): ProcessingError => ({
  code: "records-missed",
  doing: `fetching ${topic}`,
  reason: `${topic}-${partition} no longer has offset ${offset}, so the query continues at ${nextOffset}. Its result may lack rows or keep outdated ones.`,
});

export const recreatedTopicError = (topic: string): ProcessingError => ({
  code: "log-replaced",
  doing: `fetching ${topic}`,
  reason: `${topic} was deleted and created again, so the query reads it from its first record. Its result may lack rows or keep outdated ones.`,
});

export const lostOffsetsError = (topic: string): ProcessingError => ({
  code: "offsets-lost",
  doing: `starting to read ${topic}`,
  reason:
    "The query has no committed offsets, so it starts over. If it has run before, they have expired or were deleted, and its result may have rows twice or lack some.",
});

interface RestartedQuery {
  readonly applicationId: string;
  readonly query: PersistentQuery;
  readonly targetTopic: string;
}

/**
 * For a query without committed offsets: whether starting over on `source` can change the result. Only the offsets of
 * the topics show whether the query has run before.
 */
export async function mayRepeatOrSkipRecords(
  kafka: Kafka,
  { applicationId, query, targetTopic }: RestartedQuery,
  source: string,
  options: { readonly timeoutMs: number },
): Promise<boolean> {
  const topics = await kafka.admin().topics.list(options);
  const isAboveZero = async (at: "earliest" | "latest", isSelected: (name: string) => boolean): Promise<boolean> => {
    const partitions = topics
      .filter(({ name }) => isSelected(name))
      .flatMap((topic) => topic.partitions.map((_, partition) => ({ topic: topic.name, partition })));
    const offsets = await kafka.admin().records.offsets(partitions, at, options);
    return offsets.some((each) => each.error !== undefined || each.offset > 0);
  };
  if (await isAboveZero("latest", (name) => name === targetTopic || name.startsWith(`${applicationId}-`))) return true;
  const isSource = (name: string): boolean => name === source;
  if (query.topicIds?.has(source) !== true) return isAboveZero("latest", isSource);
  // The application itself reports a recreated topic, and deleted records after `starts`.
  const partitionCount = topics.find(({ name }) => isSource(name))?.partitions.length;
  return query.starts?.get(source)?.length !== partitionCount && isAboveZero("earliest", isSource);
}

/** Returns a report for each table of a database that the query is about to read without its first records. */
export async function lateStartErrors(
  kafka: Kafka,
  { applicationId, query }: Pick<RestartedQuery, "applicationId" | "query">,
  options: { readonly timeoutMs: number },
): Promise<ProcessingError[]> {
  const names = sourcesReadByPlan(query.plan).flatMap(({ kind, envelope, topic }) =>
    kind === "TABLE" && envelope !== undefined && !query.starts?.has(topic) ? [topic] : [],
  );
  if (names.length === 0) return [];
  const { groups, topics } = kafka.admin();
  const committed = await groups.offsets(applicationId, options);
  const partitions = (await topics.describe(names, options)).flatMap(({ name: topic, partitions = [] }) =>
    committed.some((each) => each.topic === topic) ? [] : partitions.map(({ partition }) => ({ topic, partition })),
  );
  return (await findLateStarts(kafka.admin(), partitions, options)).map((topic) => ({
    code: "records-missed",
    doing: `starting to read ${topic}`,
    reason: lateStartDetail("query", topic),
  }));
}
