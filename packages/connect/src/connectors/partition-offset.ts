/** Reads the first or the end offset of one partition. */
import { type Kafka, KafkaError } from "@samsa/client";

/** Rejects if the partition has none. */
export async function fetchPartitionOffset(
  kafka: Kafka,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  at: "earliest" | "latest",
  options?: { readonly isolation: "read_uncommitted" },
): Promise<number> {
  const [found] = await kafka.admin().records.offsets([{ topic, partition }], at, options);
  if (found === undefined) throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `${topic} does not exist`);
  if (found.error !== undefined) throw found.error;
  return found.offset;
}
