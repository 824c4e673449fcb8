/** A dead letter topic has no retention, so its resolved letters would stay for ever. */
import type { Kafka } from "@samsa/client";
import { ProcessedRecords, permittedTopics, readRanges, withResolvedOffsets } from "@samsa/client/internals";

/** `--resolved` can still list and redrive the letters of this time. */
const keptMs = 7 * 86_400_000;

/** Deletes the letters that are older than a week, up to the first one that is unresolved or that a group has yet to read. */
export async function deleteOldResolved(kafka: Kafka, topic: string): Promise<void> {
  // Brokers would log a denial.
  if (!(await permittedTopics(kafka, [topic], "DELETE")).has(topic)) return;
  const admin = kafka.admin();
  const ranges = await withResolvedOffsets(kafka, await readRanges(admin, topic, { isolation: "read_committed" }));
  const recent = await admin.records.offsets(ranges, Math.max(0, kafka.cluster.world.clock.nowMs() - keptMs));
  const deletions = ranges.flatMap(({ partition, start, end, resolved }) => {
    const firstRecent = recent.find((each) => each.partition === partition)?.offset ?? start;
    const offset = Math.min(resolved.firstMissingFrom(start), firstRecent < 0 ? end : firstRecent);
    return offset > start ? [{ topic, partition, offset }] : [];
  });
  await new ProcessedRecords(kafka).delete(deletions);
}
