/**
 * Wraps the schema registry for an authenticated user, who may read only the schemas of the topics that they may
 * describe. The server's own login at the registry may read all schemas, so the server must check that. A *subject* is
 * the registry's name for the schemas of a topic's keys or values, such as `orders-value`.
 */

import { ownedNames, permittedTopics } from "@samsa/client/internals";
import { defaultSchemasTopic, topicOfSubject } from "@samsa/registry/api";
import { conditionError } from "../../common/parser/sql-state.ts";
import type { SchemaIdOrGuid, SchemaRegistry } from "../../storage/formats/registry/schema-registry.ts";
import type { AuthenticatedUser } from "./user.ts";

/**
 * As at the registry, a subject requires DESCRIBE on its topic, and an id requires that for one of its subjects. A GUID
 * is a hash of the schema, so it cannot be guessed. The result caches the permissions, and is meant for one request.
 */
export function withSchemaAuthorization(
  registry: SchemaRegistry,
  { principal, kafka }: AuthenticatedUser,
): SchemaRegistry {
  const verdicts = new Map<SchemaIdOrGuid, Promise<boolean>>();
  const mayReadAny = async (subjects: readonly string[]): Promise<boolean> => {
    const topics = subjects.map((subject) => topicOfSubject(subject) ?? defaultSchemasTopic);
    if ((await permittedTopics(kafka, topics, "DESCRIBE", { includeMissing: true })).size > 0) return true;
    const withoutTopic = subjects.filter((subject) => topicOfSubject(subject) === undefined);
    return (await ownedNames(kafka, withoutTopic)).size > 0;
  };
  const isReadable = async (id: number): Promise<boolean> => mayReadAny(await registry.subjectsOf(id));
  /** The refusal is the same whether the subject exists or not. */
  const permitted = async (subject: string): Promise<string> => {
    if (await mayReadAny([subject])) return subject;
    const topic = topicOfSubject(subject) ?? defaultSchemasTopic;
    throw conditionError("insufficient_privilege", `${principal} has no permission to DESCRIBE the topic ${topic}.`);
  };
  return {
    isConfigured: registry.isConfigured,
    load: (key) => registry.load(key),
    get: (key) => registry.get(key),
    latest: async (subject) => registry.latest(await permitted(subject)),
    versions: async (subject) => registry.versions(await permitted(subject)),
    register: (subject, source) => registry.register(subject, source),
    async has(subject, id) {
      if (subject !== undefined) return registry.has(await permitted(subject), id);
      return id !== undefined && (await isReadable(id)) && registry.has(undefined, id);
    },
    subjectsOf: (id) => registry.subjectsOf(id),
    delete: (subject) => registry.delete(subject),
    async fetch(key) {
      if (typeof key === "string") return registry.fetch(key);
      const verdict = verdicts.get(key) ?? isReadable(key);
      if (verdicts.size < verdictsMax) verdicts.set(key, verdict);
      if (await verdict) return registry.fetch(key);
      throw new Error(`The registry has no schema with the id ${key} that ${principal} may read.`);
    },
  };
}

/** The records of a topic can name any number of ids. */
const verdictsMax = 1000;
