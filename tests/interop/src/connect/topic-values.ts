/** What anybody who may read a topic can find in it. */
import type { Kafka } from "@samsa/client";

/** Empty if the topic does not exist. */
export async function readTopicValues(kafka: Kafka, topic: string): Promise<string> {
  if ((await kafka.admin().topics.list()).every(({ name }) => name !== topic)) return "";
  const values: string[] = [];
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", until: "end" });
  for await (const { value } of consumer) values.push(String(value));
  return values.join("\n");
}
