/** Finds the topic that uses a subject by their names, because neither the registry nor the brokers record it. */
import type { Kafka } from "@samsa/client";
import { permittedTopics } from "@samsa/client/internals";

/** `TOPIC-key`, `TOPIC-value` or `TOPIC-RECORD_NAME`, possibly in a context. */
const topicInSubject = /^(?::\.[^:]*:)?([\w.-]{1,249})-[\w.]+$/;

/** Omits subjects whose topic does not exist, or is hidden from the user. */
export async function topicsOfSubjects(
  kafka: Kafka,
  subjects: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const named = subjects.flatMap((subject) => {
    const topic = topicInSubject.exec(subject)?.[1];
    return topic === undefined ? [] : [[subject, topic] as const];
  });
  const topics = named.map(([, topic]) => topic);
  const visible = await permittedTopics(kafka, topics, "DESCRIBE");
  return new Map(named.filter(([, topic]) => visible.has(topic)));
}
