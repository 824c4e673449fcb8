/** What anybody who may read a topic can find in it. */
import type { ConsumedRecord, Kafka } from "@samsa/client";

/** Empty if the topic does not exist. */
export async function readTopicValues(kafka: Kafka, topic: string): Promise<string> {
  if ((await kafka.admin().topics.list()).every(({ name }) => name !== topic)) return "";
  const values: string[] = [];
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", until: "end" });
  for await (const { value } of consumer) values.push(String(value));
  return values.join("\n");
}

/** A topic that does not exist has none. */
export async function readTopicRecords(kafka: Kafka, topic: string) {
  const records: ConsumedRecord<Buffer | null, Buffer | null>[] = [];
  if ((await kafka.admin().topics.describe([topic]))[0]?.error !== undefined) return records;
  for await (const record of kafka.consumer({ topics: topic, from: "earliest", until: "end" })) records.push(record);
  return records;
}
