/** The check of topic permissions for servers that act for a user. */
import { errorCode } from "@samsa/protocol";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { Deadline } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";

export interface TopicPermission {
  readonly name: string;
  readonly operation: "DESCRIBE" | "READ" | "WRITE" | "DELETE";
}

const produceApi = { request: produceRequest, response: produceResponse, highestVersion: 12 };
const responseTimeoutMs = 10_000;

/**
 * Returns the first permission that the client's user lacks. Brokers list no operations for a missing topic, and report
 * it only to those who may describe it. It has no records to read, but changing its schemas, streams or table needs WRITE.
 */
export async function findMissingPermission(
  kafka: Kafka,
  required: readonly TopicPermission[],
): Promise<TopicPermission | undefined> {
  const names = [...new Set(required.map(({ name }) => name))];
  const topics = new Map((await kafka.admin().acls.authorizedOperations(names)).map((topic) => [topic.name, topic]));
  for (const { name, operation } of required) {
    const { operations, error } = topics.get(name) ?? {};
    if (error?.code === "UNKNOWN_TOPIC_OR_PARTITION") {
      if (operation === "DESCRIBE" || operation === "READ" || (await mayWriteMissing(kafka, name))) continue;
      return { name, operation: "WRITE" };
    }
    if (error !== undefined && error.code !== "TOPIC_AUTHORIZATION_FAILED") throw error;
    if (operations?.has(operation) !== true) return { name, operation };
  }
  return undefined;
}

/** Brokers check the permission to write before anything else, so a request without records shows it. */
async function mayWriteMissing(kafka: Kafka, name: string): Promise<boolean> {
  const { cluster } = kafka;
  const deadline = new Deadline(cluster.world.clock, responseTimeoutMs);
  const topicData = [{ name, partitionData: [{ index: 0, records: Buffer.alloc(0) }] }];
  const message = { transactionalId: null, acks: -1, timeoutMs: responseTimeoutMs, topicData };
  const { responses } = await cluster.send("any", produceApi, () => message, { deadline });
  return responses[0]?.partitionResponses[0]?.errorCode !== errorCode.TOPIC_AUTHORIZATION_FAILED;
}
