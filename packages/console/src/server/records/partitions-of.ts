/** The partition numbers of a topic. Rejects if the topic does not exist. */
import { KafkaError } from "@samsa/client";
import type { ConsoleContext } from "../context.ts";

export async function fetchPartitionIds({ admin }: ConsoleContext, topic: string): Promise<number[]> {
  const [described] = await admin.topics.describe([topic]);
  if (described === undefined || described.error?.code === "UNKNOWN_TOPIC_OR_PARTITION")
    throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `There is no topic ${topic}.`);
  if (described.error !== undefined) throw described.error;
  return described.partitions.map(({ partition }) => partition);
}
