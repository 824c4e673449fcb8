/** A view's state can have records that its sources have deleted since. Its next version would lack them. */

import type { Kafka } from "@samsa/client";
import type { Catalogue } from "../../catalogue/catalogue.ts";
import { sourcesReadByPlan } from "../../catalogue/new-query.ts";
import type { HistoryStart, PersistentQuery } from "../../catalogue/persistent-query.ts";
import { historyLossProperty } from "../../catalogue/view-definition.ts";
import { versionsOfView } from "../../catalogue/view-versions.ts";
import type { DataSource } from "../../sources/source.ts";
import { countTopicOffsets, partitionRangesOf } from "../../topics/topic-records.ts";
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
    const loss = reader && (await findLoss(kafka, source, reader));
    if (loss !== undefined)
      throw new Error(
        `${next.into} would lose history: the topic ${source.topic} ${loss}. To compute the view from the remaining records, add WITH (${historyLossProperty} = true) after the name in the statement.`,
      );
  }
}

async function findLoss(
  kafka: Kafka,
  { topic, kind }: DataSource,
  { historyStart, topicIds }: PersistentQuery,
): Promise<string | undefined> {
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
  for (const [partition, start] of Array.from(now.offsets[topic] ?? []).entries()) {
    const first = historyStart?.offsets[topic]?.[partition] ?? 0;
    if (start > first) return `no longer has the offsets ${first} to ${start - 1} of partition ${partition}`;
  }
  const mayBeCompacted = kind === "STREAM" && policy.includes("compact") && (await countTopicOffsets(kafka, topic)) > 0;
  return mayBeCompacted ? "is compacted, so it may have only the last event of each key" : undefined;
}
