/**
 * Who may read and change schemas. The cluster's own permissions decide: the subjects `orders-key` and `orders-value`
 * belong to the topic `orders`, and all others, like the settings for all, to the topic with the schemas. These others
 * also belong to the owner of their prefix.
 */
import type { Kafka } from "@samsa/client";
import { findMissingPermission, ownedNames, permittedTopics } from "@samsa/client/internals";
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
  const ownedSubjects = (subjects: readonly Subject[]): Promise<ReadonlySet<Subject>> =>
    ownedNames(
      kafka,
      subjects.filter((subject) => subject !== undefined).filter((subject) => topicOfSubject(subject) === undefined),
    );
  return {
    async require(operation, subjects) {
      const owned = await ownedSubjects(subjects);
      const topics = new Set(
        subjects.filter((subject) => !owned.has(subject)).map((subject) => topicOf(subject, schemasTopic)),
      );
      const missing = await findMissingPermission(
        kafka,
        Array.from(topics, (name) => ({ name, operation })),
      );
      if (missing !== undefined)
        throw new RegistryError(403, `User:${user} has no permission to ${operation} the topic ${missing.name}.`);
    },
    async visible(items, subjectOf) {
      const topics = items.map((item) => topicOf(subjectOf(item), schemasTopic));
      const permitted = await permittedTopics(kafka, topics, "DESCRIBE", { includeMissing: true });
      const owned = await ownedSubjects(permitted.has(schemasTopic) ? [] : items.map(subjectOf));
      return items.filter((item, index) => permitted.has(topics[index] ?? "") || owned.has(subjectOf(item)));
    },
  };
}
