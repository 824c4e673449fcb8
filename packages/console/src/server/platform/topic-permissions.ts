/** Checks the user's permissions on topics, because the servers beside the brokers may have one login for all users. */
import { type Kafka, KafkaError } from "@samsa/client";
import { permittedTopics, type TopicPermission } from "@samsa/client/internals";

/** Also rejects if the topic is missing. */
export async function requireTopicPermission(
  kafka: Kafka,
  topic: string,
  operation: TopicPermission["operation"],
): Promise<void> {
  if ((await permittedTopics(kafka, [topic], operation)).has(topic)) return;
  const [described] = await kafka.admin().topics.describe([topic]);
  throw (
    described?.error ??
    new KafkaError("TOPIC_AUTHORIZATION_FAILED", `No permission to ${operation} the topic ${topic}.`)
  );
}
