/** The size and the growth of topics, from offsets that the brokers know, without reading records. */
import type { Kafka } from "@samsa/client";
import type { Clock } from "@samsa/env";

export interface TopicMetrics {
  readonly partitions: number;
  readonly replicas: number;
  readonly records: number;
  /** In the last minute, by record timestamps. */
  readonly recordsPerSecond: number;
  /** The timestamp of the newest record. */
  readonly lastMs: number | undefined;
}

const rateMs = 60_000;

/** Metrics by topic name. Missing topics are omitted. */
export async function fetchTopicMetrics(
  kafka: Kafka,
  clock: Clock,
  names: Iterable<string>,
): Promise<ReadonlyMap<string, TopicMetrics>> {
  const { topics, records } = kafka.admin();
  const described = await topics.describe([...new Set(names)]);
  const found = described.flatMap((topic) => {
    if (topic.error === undefined) return [topic];
    if (topic.error.code === "UNKNOWN_TOPIC_OR_PARTITION") return [];
    throw topic.error;
  });
  const partitions = found.flatMap(({ name, partitions: all }) =>
    all.map((_, partition) => ({ topic: name, partition })),
  );
  const timestamps = ["earliest", "latest", clock.nowMs() - rateMs, "max-timestamp"] as const;
  const [starts = [], ends = [], recent = [], newest = []] = await Promise.all(
    timestamps.map((position) => records.offsets(partitions, position)),
  );
  return new Map(
    found.map(({ name, partitions: all }) => {
      let [count, recentCount] = [0, 0];
      let lastMs: number | undefined;
      for (const [index, end] of ends.entries()) {
        if (end.topic !== name) continue;
        if (end.error !== undefined) throw end.error;
        count += end.offset - offsetOf(starts[index], end.offset);
        recentCount += end.offset - offsetOf(recent[index], end.offset);
        const last = newest[index];
        if (last !== undefined && last.error === undefined && last.timestamp >= 0)
          lastMs = Math.max(lastMs ?? 0, last.timestamp);
      }
      const metrics = { partitions: all.length, replicas: all[0]?.replicas.length ?? 0, records: count, lastMs };
      return [name, { ...metrics, recordsPerSecond: (recentCount * 1000) / rateMs }];
    }),
  );
}

type Found = Awaited<ReturnType<ReturnType<Kafka["admin"]>["records"]["offsets"]>>[number];

/** Returns `end` if there is no such record. */
function offsetOf(found: Found | undefined, end: number): number {
  if (found === undefined) return end;
  if (found.error !== undefined) throw found.error;
  return found.offset === -1 ? end : found.offset;
}
