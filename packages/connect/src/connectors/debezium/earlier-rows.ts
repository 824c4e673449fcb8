/** Finds rows of an earlier snapshot that the offsets do not show, such as after a reset. */
import type { Kafka } from "@samsa/client";

/** Whether a record was ever written to the topic. */
export async function hasRecords(kafka: Kafka, topic: string): Promise<boolean> {
  const { topics, records } = kafka.admin();
  const [found] = await topics.describe([topic]);
  if (found === undefined || found.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") return false;
  // A transform may send the records to another topic, and this one need not be permitted.
  if (found.error?.code === "TOPIC_AUTHORIZATION_FAILED") return false;
  if (found.error !== undefined) throw found.error;
  const partitions = found.partitions.map(({ partition }) => ({ topic, partition }));
  return (await records.offsets(partitions, "latest")).some((end) => {
    if (end.error !== undefined) throw end.error;
    return end.offset > 0;
  });
}
