/**
 * Refuses to rebuild a view or a stored table from topics that have since deleted some of its records, because the
 * result would silently shrink. Each view and copy is logged with its *history start*: the offsets at which its topics
 * began. A topic has lost records if it begins later now, or has another id.
 */

import type { Kafka } from "@samsa/client";
import { statementNameOf } from "../../../common/parser/names.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { sourcesReadByPlan } from "../../../engine/catalogue/new-query.ts";
import type { HistoryStart, PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { historyLossProperty } from "../../../engine/catalogue/view-definition.ts";
import { sharedTablesOf } from "../../../engine/catalogue/view-sharing.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import { countTopicOffsets, partitionRangesOf } from "../../../engine/topics/topic-records.ts";
import { type DataSource, isStoredTable, type StoredTable } from "../../../language/sources/source.ts";
import { fetchTopicIds } from "../topics/source-topics.ts";

/** Reads where the topics begin now. */
export async function fetchHistoryStart(kafka: Kafka, topics: readonly string[]): Promise<HistoryStart> {
  const ranges = await partitionRangesOf(kafka, new Map(topics.map((topic) => [topic, "earliest"])));
  const offsets = [...Map.groupBy(ranges, ({ topic }) => topic)]
    .map(([topic, own]) => [topic, own.map(({ startOffset }) => startOffset)] as const)
    .filter(([, starts]) => starts.some((offset) => offset > 0));
  return { clusterId: kafka.cluster.metadata.clusterId ?? "", offsets: Object.fromEntries(offsets) };
}

/** Rejects if the query is building to replace a view, and a source of both versions has lost records. */
export async function requireHistory(kafka: Kafka, next: PersistentQuery, catalogue: Catalogue): Promise<void> {
  const { current } = versionsOfView(next.into, catalogue);
  if (current === undefined || next.replacement?.allowsHistoryLoss !== false) return;
  // A source can have moved from an inner view into this one.
  const counting = new Set([current]);
  for (const { reads } of counting)
    for (const name of reads) counting.add(versionsOfView(name, catalogue).current ?? current);
  for (const source of sourcesReadByPlan(next.plan)) {
    const reader = [...counting].find(({ plan }) =>
      sourcesReadByPlan(plan).some(({ topic }) => topic === source.topic),
    );
    const loss = reader && (await findLoss(kafka, source, reader, next));
    if (loss !== undefined)
      throw new Error(
        `${next.into} would lose history: the topic ${source.topic} ${loss}. To compute the view from the remaining records, add WITH (${historyLossProperty} = true) after the name in the statement.`,
      );
  }
}

async function findLoss(
  kafka: Kafka,
  { topic, kind }: DataSource,
  reader: PersistentQuery,
  next: PersistentQuery,
): Promise<string | undefined> {
  const { historyStart, topicIds } = reader;
  // A view that shares its task has the history of the table's copy.
  const [before, after] = [reader, next].map(
    (query) => sharedTablesOf(query).find((table) => table.topic === topic)?.stored,
  );
  if (before !== undefined && before.id === after?.id) return undefined;
  const [now, ids, [described]] = await Promise.all([
    fetchHistoryStart(kafka, [topic]),
    fetchTopicIds(kafka, [topic]),
    kafka.admin().configs.describe([{ type: "topic", name: topic }], { keys: ["cleanup.policy"] }),
  ]);
  // A backup or a standby has other ids for the same records.
  const isSameCluster = (historyStart?.clusterId ?? now.clusterId) === now.clusterId;
  if (isSameCluster && topicIds?.has(topic) && topicIds.get(topic) !== ids[topic])
    return "was deleted and created again";
  const policy = described?.configs?.[0]?.value ?? "delete";
  if (kind === "TABLE" && policy === "compact") return undefined;
  const deleted = describeDeletedOffsets(
    before?.startOffsets ?? historyStart?.offsets[topic],
    after?.startOffsets ?? now.offsets[topic],
  );
  if (deleted !== undefined) return deleted;
  const mayBeCompacted = kind === "STREAM" && policy.includes("compact") && (await countTopicOffsets(kafka, topic)) > 0;
  return mayBeCompacted ? "is compacted, so it may have only the last event of each key" : undefined;
}

/**
 * For a rebuild that no user has asked for. Unlike a REFRESH, it does not trust a compacted topic, which can have had a
 * retention before.
 */
export async function requireAllRecords(kafka: Kafka, query: PersistentQuery): Promise<void> {
  const topics = sourcesReadByPlan(query.plan).map(({ topic }) => topic);
  const now = await fetchHistoryStart(kafka, topics);
  for (const topic of topics) {
    const copy = sharedTablesOf(query).find((table) => table.topic === topic)?.stored;
    const loss = describeDeletedOffsets(copy?.startOffsets ?? query.historyStart?.offsets[topic], now.offsets[topic]);
    if (loss !== undefined) throw new Error(`The topic ${topic} ${loss}.`);
  }
}

/** Returns where the topics of the new copies begin. Rejects if a former copy has rows that its topic has lost. */
export async function requireTableHistory(
  kafka: Kafka,
  tables: readonly StoredTable[],
  { sources }: Catalogue,
  allowsRowLoss: boolean,
): Promise<HistoryStart | undefined> {
  const replaced = tables.flatMap(({ name, topic, hasStatedCleanup }) => {
    const old = sources.get(name);
    return old && isStoredTable(old) && old.topic === topic && !hasStatedCleanup && !allowsRowLoss ? old : [];
  });
  const topicsOf = (all: readonly StoredTable[]): string[] => all.map(({ topic }) => topic);
  const fetching = fetchHistoryStart(kafka, topicsOf(tables));
  // A broker may not know a new topic yet. Its copy then counts from offset 0, which can only refuse a later one.
  if (replaced.length === 0) return fetching.catch(() => undefined);
  const [now, ids] = await Promise.all([fetching, fetchTopicIds(kafka, topicsOf(replaced))]);
  for (const old of replaced) {
    const [{ topic }, name] = [old, statementNameOf(old)];
    const { clusterId, topicId = ids[topic] } = old.stored.origin;
    if (clusterId === now.clusterId && topicId !== ids[topic])
      throw new Error(
        `${name} would lose rows: the topic ${topic} was deleted and created again, and a new copy is read from it. Write the rows again, as with samsa connect snapshot. Then run REFRESH TABLE ${name} WITH (${historyLossProperty} = true), and repeat other changes.`,
      );
    const loss = describeDeletedOffsets(old.stored.startOffsets, now.offsets[topic]);
    if (loss !== undefined)
      throw new Error(
        `${name} would lose rows: the topic ${topic} ${loss}, and a new copy is read from it. Remove its retention with retention.ms=-1, and write the rows again, as with samsa connect snapshot. Then run REFRESH TABLE ${name} WITH (${historyLossProperty} = true), and repeat other changes.`,
      );
  }
  return now;
}

function describeDeletedOffsets(before: readonly number[] = [], now: readonly number[] = []): string | undefined {
  for (const [partition, start] of Array.from(now).entries()) {
    const first = before[partition] ?? 0;
    if (start > first) return `no longer has the offsets ${first} to ${start - 1} of partition ${partition}`;
  }
  return undefined;
}
