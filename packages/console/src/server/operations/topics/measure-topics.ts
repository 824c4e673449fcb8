/** The columns for visible topics that `listTopics` does not have: their growth and their retention. */
import type { Admin, TopicPartition } from "@samsa/client";
import { permittedTopics } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

const topicsMax = 200;
const whileMs = 60_000;
const keys = ["cleanup.policy", "retention.ms", "retention.bytes"] as const;

export interface TopicMetrics {
  readonly name: string;
  /** The number of records of the last minute; null if it is unknown for a partition. */
  readonly recordsOfLastMinute: number | null;
  /** The values of the retention settings. */
  readonly retention: Readonly<Partial<Record<(typeof keys)[number], string>>>;
}

export const measureTopics = defineApiOperation({
  access: "read",
  input: Type.Object({ topics: Type.Array(Type.String(), { maxItems: topicsMax }) }),
  async handle({ admin, kafka, clock }, { topics }): Promise<TopicMetrics[]> {
    // Brokers before Kafka 2.3 do not report permissions.
    const permitted = await permittedTopics(kafka, topics, "DESCRIBE_CONFIGS").catch(() => topics);
    const resources = Array.from(permitted, (name) => ({ type: "topic", name }) as const);
    const [described, configured] = await Promise.all([
      admin.topics.describe(topics),
      admin.configs.describe(resources, { keys }),
    ]);
    const partitions = described.flatMap(({ name: topic, partitions: all = [] }) =>
      all.map(({ partition }) => ({ topic, partition })),
    );
    const written = await writtenSince(admin, partitions, clock.nowMs() - whileMs);
    return topics.map((name) => ({
      name,
      recordsOfLastMinute: written.get(name) ?? null,
      retention: Object.fromEntries(
        (configured.find((each) => each.name === name)?.configs ?? []).map(({ name: key, value }) => [
          key,
          value ?? "",
        ]),
      ),
    }));
  },
});

/** Counts by record timestamps, like `kafka-get-offsets --time`. */
async function writtenSince(
  admin: Admin,
  partitions: readonly TopicPartition[],
  sinceMs: number,
): Promise<ReadonlyMap<string, number | null>> {
  const [starts, ends] = await Promise.all([
    admin.records.offsets(partitions, sinceMs),
    admin.records.offsets(partitions, "latest"),
  ]);
  const written = new Map<string, number | null>();
  for (const [index, { topic, offset: start }] of starts.entries()) {
    const end = ends[index]?.offset;
    const before = written.get(topic);
    if (before === null || start === undefined || end === undefined) written.set(topic, null);
    else written.set(topic, (before ?? 0) + (start < 0 ? 0 : end - start));
  }
  return written;
}
