/** Checks the user's permissions on topics, because the servers beside the brokers may have one login for all users. */
import { type Admin, KafkaError } from "@samsa/client";

type Operation = "DESCRIBE" | "READ" | "WRITE" | "DELETE";

/** Returns those of the topics that exist, and on which the user has the permission. */
export async function permittedTopics(
  admin: Admin,
  topics: readonly string[],
  operation: Operation,
): Promise<ReadonlySet<string>> {
  const results = topics.length === 0 ? [] : await admin.acls.authorizedOperations([...new Set(topics)]);
  return new Set(results.filter(({ operations }) => operations?.has(operation)).map(({ name }) => name));
}

export async function requireTopicPermission(admin: Admin, topic: string, operation: Operation): Promise<void> {
  const [own] = await admin.acls.authorizedOperations([topic]);
  if (own?.error !== undefined) throw own.error;
  if (own?.operations.has(operation) !== true)
    throw new KafkaError("TOPIC_AUTHORIZATION_FAILED", `No permission to ${operation} the topic ${topic}.`);
}
