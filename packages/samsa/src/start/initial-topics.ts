/** Creates the initial topics of an embedded node. */
import type { KafkaNode } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import { errorByCode, errorCode } from "@samsa/protocol";

/** Only a safeguard: the controller responds much earlier. */
const timeoutMs = 30_000;

/**
 * Creates the topics, given by name and number of partitions. Topics that already exist in a kept directory are not
 * changed. Throws `StartError`.
 */
export async function createInitialTopics(node: KafkaNode, topics: Readonly<Record<string, number>>): Promise<void> {
  const requested = Object.entries(topics).map(([name, numPartitions]) => ({
    name,
    numPartitions,
    replicationFactor: -1,
    assignments: [],
    configs: [],
  }));
  if (requested.length === 0) return;
  const response = await node.createTopics({ topics: requested, timeoutMs, validateOnly: false });
  const problems = response.topics.filter(
    ({ errorCode: code }) => code !== errorCode.NONE && code !== errorCode.TOPIC_ALREADY_EXISTS,
  );
  if (problems.length === 0) return;
  throw new StartError(
    problems
      .map((topic) => `Topic ${topic.name}: ${topic.errorMessage ?? errorByCode(topic.errorCode)?.name}`)
      .join("\n"),
  );
}
