/** The columns for visible topics that `listTopics` does not have: their growth and their retention. */

import type { Admin, TopicPartition } from "@samsa/client";
import { permittedTopics } from "@samsa/client/internals";
import { Type } from "typebox";
import { describeLiveTopics } from "../../cluster/down-brokers.ts";
import { defineApiOperation } from "../../operation.ts";
import { estimateRecordShares, type OffsetRange } from "../../records/record-shares.ts";

const topicsMax = 200;
const whileMs = 60_000;
const keys = ["cleanup.policy", "retention.ms", "retention.bytes"] as const;

export interface TopicMetrics {
  readonly name: string;
  /** The number of records of the last minute; null if it is unknown for a partition. */
  readonly recordsOfLastMinute: number | null;
  /** Whether the topic was not read, so that its transaction markers could not be left out of that number. */
  readonly mayIncludeMarkers: boolean;
  /** The values of the retention settings. */
  readonly retention: Readonly<Partial<Record<(typeof keys)[number], string>>>;
}

export const measureTopics = defineApiOperation({
  access: "read",
  input: Type.Object({ topics: Type.Array(Type.String(), { maxItems: topicsMax }) }),
  async handle(context, { topics }): Promise<TopicMetrics[]> {
    const { admin, kafka, clock } = context;
    // Brokers before Kafka 2.3 do not report permissions.
    const permitted = await permittedTopics(kafka, topics, "DESCRIBE_CONFIGS").catch(() => topics);
    const resources = Array.from(permitted, (name) => ({ type: "topic", name }) as const);
    const [described, configured] = await Promise.all([
      describeLiveTopics(context, topics),
      admin.configs.describe(resources, { keys }),
    ]);
    // A partition without a leader would hold up the numbers of all topics.
    const led = described.filter((topic) => topic.partitions.every(({ leader }) => leader >= 0));
    const partitions = led.flatMap(({ name: topic, partitions: all }) =>
      all.map(({ partition }) => ({ topic, partition })),
    );
    const written = await writtenSince(admin, partitions, clock.nowMs() - whileMs);
    const shares = await estimateRecordShares(context, [...written.values()].flat());
    const countOf = (name: string): number | null => {
      const offsets = written.get(name)?.reduce((sum, { from, to }) => sum + to - from, 0);
      return offsets === undefined ? null : Math.round(offsets * (shares.get(name) ?? 1));
    };
    return topics.map((name) => ({
      name,
      recordsOfLastMinute: countOf(name),
      mayIncludeMarkers: (countOf(name) ?? 0) > 0 && !shares.has(name),
      retention: Object.fromEntries(
        (configured.find((each) => each.name === name)?.configs ?? []).map(({ name: key, value }) => [
          key,
          value ?? "",
        ]),
      ),
    }));
  },
});

/** By record timestamps, like `kafka-get-offsets --time`. A topic is missing if an offset of it is unknown. */
async function writtenSince(
  admin: Admin,
  partitions: readonly TopicPartition[],
  sinceMs: number,
): Promise<ReadonlyMap<string, readonly OffsetRange[]>> {
  const [starts, ends] = await Promise.all([
    admin.records.offsets(partitions, sinceMs),
    admin.records.offsets(partitions, "latest"),
  ]);
  const unknown = new Set([...starts, ...ends].filter(({ offset }) => offset === undefined).map(({ topic }) => topic));
  const ranges = starts.flatMap(({ topic, partition, offset: start = -1 }, index) => {
    const to = ends[index]?.offset ?? 0;
    return unknown.has(topic) ? [] : { topic, partition, from: start < 0 ? to : start, to };
  });
  return Map.groupBy(ranges, ({ topic }) => topic);
}
