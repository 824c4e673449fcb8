/**
 * Who may read and change schemas. The cluster's own permissions decide: the subjects `orders-key` and `orders-value`
 * belong to the topic `orders`, and all others, like the settings for all, to the topic with the schemas.
 */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { errorCode } from "@samsa/protocol";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { topicOfSubject } from "@samsa/registry/api";
import { RegistryError } from "@samsa/registry/server";

/** DESCRIBE for reading, WRITE for everything that changes something. */
export type RegistryPermission = "DESCRIBE" | "WRITE";

/** Undefined stands for the settings that are valid for all subjects. */
type Subject = string | undefined;

export interface RegistryAuthorizer {
  /** Rejects with a 403 that names the missing permission. */
  require(permission: RegistryPermission, subjects: readonly Subject[]): Promise<void>;
  /** Returns those that the user may read. */
  visible<Item>(items: readonly Item[], subjectOf: (item: Item) => string): Promise<Item[]>;
}

export const allowAllAuthorizer: RegistryAuthorizer = {
  require: async () => {},
  visible: async (items) => [...items],
};

const produceApi = { request: produceRequest, response: produceResponse, highestVersion: 12 };
const responseTimeoutMs = 10_000;

function topicOf(subject: Subject, schemasTopic: string): string {
  return topicOfSubject(subject ?? "") ?? schemasTopic;
}

/** `kafka` is logged in as the user. */
export function createRegistryAuthorizer(user: string, kafka: Kafka, schemasTopic: string): RegistryAuthorizer {
  const own = async (topics: ReadonlySet<string>) => {
    const responded = await kafka.admin().acls.authorizedOperations([...topics]);
    return new Map(responded.map((topic) => [topic.name, topic]));
  };
  return {
    async require(permission, subjects) {
      const topics = new Set(subjects.map((subject) => topicOf(subject, schemasTopic)));
      const known = await own(topics);
      for (const name of topics) {
        const topic = known.get(name);
        if (topic?.operations?.has(permission) === true) continue;
        const isMissing = topic?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION";
        // Brokers report a missing topic only to those who may describe it.
        if (isMissing && (permission === "DESCRIBE" || (await mayWriteMissing(kafka, name)))) continue;
        if (topic?.error !== undefined && !isMissing && topic.error.code !== "TOPIC_AUTHORIZATION_FAILED")
          throw topic.error;
        throw new RegistryError(403, `User:${user} has no permission to ${permission} the topic ${name}.`);
      }
    },
    async visible(items, subjectOf) {
      const topics = items.map((item) => topicOf(subjectOf(item), schemasTopic));
      const known = await own(new Set(topics));
      return items.filter((_, index) => {
        const topic = known.get(topics[index] ?? "");
        return topic?.operations?.has("DESCRIBE") === true || topic?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION";
      });
    },
  };
}

/**
 * Schemas are often registered before their topic exists. Brokers check the permission to write before anything else, so
 * a request without records shows it.
 */
async function mayWriteMissing(kafka: Kafka, name: string): Promise<boolean> {
  const { cluster } = kafka;
  const deadline = new Deadline(cluster.world.clock, responseTimeoutMs);
  const topicData = [{ name, partitionData: [{ index: 0, records: Buffer.alloc(0) }] }];
  const message = { transactionalId: null, acks: -1, timeoutMs: responseTimeoutMs, topicData };
  const { responses } = await cluster.send("any", produceApi, () => message, { deadline });
  return responses[0]?.partitionResponses[0]?.errorCode !== errorCode.TOPIC_AUTHORIZATION_FAILED;
}
