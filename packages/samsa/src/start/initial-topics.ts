/** Creates the initial topics of an embedded node or a container. */
import type { KafkaNode } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import { errorByCode, errorCode } from "@samsa/protocol";

/** Only a safeguard: the controller responds much earlier. */
const timeoutMs = 30_000;

export interface InitialTopic {
  readonly name: string;
  readonly numPartitions: number;
  readonly configs?: { readonly name: string; readonly value: string }[];
}

/** Topics that already exist in a kept directory are not changed. Throws `StartError`. */
export async function createInitialTopics(node: KafkaNode, topics: readonly InitialTopic[]): Promise<void> {
  const requested = topics.map((topic) => ({ replicationFactor: -1, assignments: [], configs: [], ...topic }));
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
