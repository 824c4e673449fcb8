/** Warns if a new query's topic would delete results at once, because they have the timestamps of old input rows. */

import type { Kafka } from "@samsa/client";
import { readableDuration } from "@samsa/env";
import { sourcesReadByPlan } from "../../../engine/catalogue/new-query.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { loadRecordSchemas } from "../../../engine/records/row-reader.ts";
import { SourceChangeDecoder } from "../../../engine/records/source-changes.ts";
import { readTopicRecords } from "../../../engine/topics/topic-records.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import type { PlannedExpression } from "../../../language/planning/plan-nodes.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { planTimestampColumn } from "../../../language/planning/row-time.ts";
import { type DataSource, eventTimeColumnOf } from "../../../language/sources/source.ts";
import { fetchRetentions } from "./topic-retention.ts";

const readTimeoutMs = 5000;

/** The query exists already, so a topic that cannot be read gives no warning and no error. */
export async function findExpiringResultWarnings(
  kafka: Kafka,
  query: PersistentQuery,
  context: PlanContext,
  { topic }: DataSource,
): Promise<string[]> {
  const all = sourcesReadByPlan(query.plan);
  const streams = all.filter(({ kind }) => kind === "STREAM");
  if (query.isKeeper || (streams.length > 0 && query.starts !== undefined)) return [];
  // A stream that is joined with a table gives the result its time.
  const sources = streams.length > 0 ? streams : all;
  try {
    const retentions = await fetchRetentions(kafka, [topic, ...sources.map((source) => source.topic)]);
    const keptMs = new Map(retentions.map((each) => [each.name, each.error === undefined ? each.ms : undefined]));
    const retentionMs = keptMs.get(topic) ?? Number.POSITIVE_INFINITY;
    if (!Number.isFinite(retentionMs)) return [];
    for (const source of sources) {
      const column = "relation" in query.plan ? eventTimeColumnOf(source) : source.timestamp;
      const time = column && planTimestampColumn(column, relationOfSource(source, source.name), context);
      // Its old records only wait for the deletion of their segment.
      if (time === undefined && (keptMs.get(source.topic) ?? Number.POSITIVE_INFINITY) <= retentionMs) continue;
      const ageMs = kafka.cluster.world.clock.nowMs() - (await fetchOldestTimeMs(kafka, source, time));
      if (ageMs > retentionMs)
        return [
          `${source.name} has rows from ${readableDuration(ageMs)} ago, but the topic ${topic} has a retention of ${readableDuration(retentionMs)}. It can delete their results within minutes. To keep them, create it WITH (RETENTION_MS = '-1'), or run at once: samsa configs alter topic ${topic} retention.ms=-1`,
        ];
    }
  } catch {
    // The query reports a source or a registry that it cannot read.
  }
  return [];
}

/** Reads only the first batch. The result is infinite if that has no row. */
async function fetchOldestTimeMs(
  kafka: Kafka,
  source: DataSource,
  time: PlannedExpression | undefined,
): Promise<number> {
  const decoder = new SourceChangeDecoder({ source, ...(time && { time }) }, () => {});
  const timeout = new AbortController();
  const timer = kafka.cluster.world.clock.setTimer(readTimeoutMs, () => timeout.abort());
  const options = { endsWithLast: true, signal: timeout.signal };
  let oldestMs = Number.POSITIVE_INFINITY;
  try {
    for await (const batch of readTopicRecords(kafka, new Map([[source.topic, "earliest"]]), options)) {
      for (const stored of batch) {
        const record = { ...stored, headers: stored.headers?.headers ?? [] };
        if (time !== undefined) await loadRecordSchemas(source, record);
        const timeMs = decoder.timeOf(record);
        if (timeMs > 0) oldestMs = Math.min(oldestMs, timeMs);
      }
      if (batch.length > 0) break;
    }
  } finally {
    timer.cancel();
  }
  return oldestMs;
}
