/** Waits for a sink through its group, so it needs no Connect worker. */
import { describeGroupWithTopics, unlessNone } from "../admin/groups/describe-group.ts";
import { GroupOffsets } from "../admin/groups/group-offsets.ts";
import { AdminRequestSender } from "../admin/requests/requests.ts";
import type { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";

const pollMs = 100;

/**
 * `name`: that of the connector, or of its group. `awaitTopics` resolves when the sink's topics have everything that was
 * committed before them. Returns a warning for each topic that does not exist.
 */
export async function waitForSink(
  kafka: Kafka,
  name: string,
  deadline: Deadline,
  awaitTopics: (topics: readonly string[]) => Promise<unknown>,
): Promise<string[]> {
  const { groupId, topics } = await findGroup(kafka, name, deadline);
  const existing = (await kafka.cluster.uncachedMetadata(topics, deadline)).topics;
  await awaitTopics([...existing.keys()]);
  await kafka.admin().groups.caughtUp(groupId, deadline.remaining);
  return topics.filter((topic) => !existing.has(topic)).map((topic) => `Its topic ${topic} does not exist.`);
}

/** A new connector has no group yet. */
async function findGroup(
  kafka: Kafka,
  name: string,
  deadline: Deadline,
): Promise<{ groupId: string; topics: string[] }> {
  const requests = new AdminRequestSender(kafka.cluster, { timeoutMs: Math.ceil(deadline.leftMs) });
  let reason: KafkaError | undefined;
  try {
    for (; !deadline.isOver; await deadline.sleep(pollMs)) {
      for (const groupId of [`connect-${name}`, name]) {
        const group = await unlessNone(describeGroupWithTopics(requests, groupId, deadline));
        if (group === undefined) continue;
        const committed = group.members.length === 0 ? await new GroupOffsets(requests).fetch(groupId, deadline) : [];
        const topics = [...new Set([...group.topics, ...committed.map(({ topic }) => topic)])];
        if (topics.length > 0) return { groupId, topics };
        break;
      }
      reason = new KafkaError("TIMED_OUT", "there is no view with this name, and no sink with it has started");
    }
  } catch (error) {
    if (reason === undefined || !KafkaError.is(error) || error.code !== "TIMED_OUT") throw error;
  }
  throw deadline.error(`waiting for ${name}`, reason);
}
