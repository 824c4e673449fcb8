/** The topics of an application that have partitions without a leader. Requests for those would wait until they time out. */
import type { Kafka } from "@samsa/client";
import type { Deadline } from "@samsa/client/internals";
import { formatCommaList } from "@samsa/env";

const namedMax = 5;

/** Returns a sentence for each such topic. It leaves out those that are missing, or hidden from the user. */
export async function describeOfflineTopics(
  kafka: Kafka,
  topics: readonly string[],
  deadline: Deadline,
): Promise<string[]> {
  if (topics.length === 0) return [];
  const described = await kafka.admin().topics.describe([...new Set(topics)], deadline.remaining);
  return described.flatMap(({ name, partitions = [] }) => {
    const offline = partitions.filter(({ leader }) => leader < 0).map(({ partition }) => partition);
    if (offline.length === 0) return [];
    const numbers = `${offline.length === 1 ? "partition" : "partitions"} ${formatCommaList(offline, namedMax)}`;
    return `The topic ${name} has no leader for its ${numbers}. samsa health names the cause.`;
  });
}
