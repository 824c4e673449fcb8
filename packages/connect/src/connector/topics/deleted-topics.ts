/** Tells whether a topic that a group has read is deleted. */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { errorCode } from "@samsa/protocol";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import type { PartitionOffset } from "../index.ts";

/** Older versions create the requested topics. */
const api = { request: metadataRequest, response: metadataResponse, lowestVersion: 4 };

export type IdentifiedTopic = Pick<PartitionOffset, "topic" | "topicId">;

/**
 * Returns the items whose topic is deleted or has another id. Those without an id never count. It asks the group's
 * coordinator, which has accepted offsets of the topic. Another broker may not have learned of the topic yet.
 */
export async function filterOfDeletedTopics<Item extends IdentifiedTopic>(
  { cluster }: Kafka,
  group: string,
  items: readonly Item[],
  timeoutMs = 60_000,
): Promise<Item[]> {
  const identified = items.filter(({ topicId = "" }) => topicId !== "");
  if (identified.length === 0) return [];
  const topics = [...new Set(identified.map(({ topic }) => topic))].map((name) => ({ name }));
  const deadline = new Deadline(cluster.world.clock, timeoutMs);
  const send = () => cluster.send({ group }, api, () => ({ topics, allowAutoTopicCreation: false }), { deadline });
  const response = await cluster.persist("describing topics", deadline, send, { group });
  return identified.filter(({ topic, topicId }) => {
    const found = response.topics.find(({ name }) => name === topic);
    if (found === undefined || found.errorCode === errorCode.UNKNOWN_TOPIC_OR_PARTITION) return true;
    if (found.errorCode !== errorCode.NONE) throw KafkaError.ofCode(found.errorCode, `topic ${topic}`);
    return found.topicId !== topicId;
  });
}
