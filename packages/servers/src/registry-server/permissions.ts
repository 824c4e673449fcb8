/**
 * Who may read and change schemas. The cluster's own permissions decide: the subjects `orders-key` and `orders-value`
 * belong to the topic `orders`, and all others, like the settings for all, to the topic with the schemas.
 */
import type { Kafka } from "@samsa/client";
import { findMissingPermission } from "@samsa/client/internals";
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

function topicOf(subject: Subject, schemasTopic: string): string {
  return topicOfSubject(subject ?? "") ?? schemasTopic;
}

/** `kafka` is logged in as the user. */
export function createRegistryAuthorizer(user: string, kafka: Kafka, schemasTopic: string): RegistryAuthorizer {
  return {
    async require(operation, subjects) {
      const topics = new Set(subjects.map((subject) => topicOf(subject, schemasTopic)));
      const missing = await findMissingPermission(
        kafka,
        Array.from(topics, (name) => ({ name, operation })),
      );
      if (missing !== undefined)
        throw new RegistryError(403, `User:${user} has no permission to ${operation} the topic ${missing.name}.`);
    },
    async visible(items, subjectOf) {
      const topics = items.map((item) => topicOf(subjectOf(item), schemasTopic));
      const described = await kafka.admin().acls.authorizedOperations([...new Set(topics)]);
      const known = new Map(described.map((topic) => [topic.name, topic]));
      return items.filter((_, index) => {
        const topic = known.get(topics[index] ?? "");
        return topic?.operations?.has("DESCRIBE") === true || topic?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION";
      });
    },
  };
}
