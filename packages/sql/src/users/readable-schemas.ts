/** The schema registry as an authenticated user sees it. The server's own login there may read all schemas. */
import { ownedNames, permittedTopics } from "@samsa/client/internals";
import { defaultSchemasTopic, topicOfSubject } from "@samsa/registry/api";
import type { SchemaIdOrGuid, SchemaRegistry } from "../formats/registry/schema-registry.ts";
import type { AuthenticatedUser } from "./user.ts";

/**
 * `fetch` requires DESCRIBE on the topic of one of the schema's subjects, as the registry does. A GUID is a hash of the
 * schema, so it cannot be guessed. The result caches the permissions, and is meant for one request.
 */
export function withSchemaAuthorization(
  registry: SchemaRegistry,
  { principal, kafka }: AuthenticatedUser,
): SchemaRegistry {
  const verdicts = new Map<SchemaIdOrGuid, Promise<boolean>>();
  const isReadable = async (id: number): Promise<boolean> => {
    const subjects = await registry.subjectsOf(id);
    const topics = subjects.map((subject) => topicOfSubject(subject) ?? defaultSchemasTopic);
    if ((await permittedTopics(kafka, topics, "DESCRIBE", { includeMissing: true })).size > 0) return true;
    return (
      (
        await ownedNames(
          kafka,
          subjects.filter((subject) => topicOfSubject(subject) === undefined),
        )
      ).size > 0
    );
  };
  return {
    isConfigured: registry.isConfigured,
    load: (key) => registry.load(key),
    get: (key) => registry.get(key),
    latest: (subject) => registry.latest(subject),
    versions: (subject) => registry.versions(subject),
    register: (subject, source) => registry.register(subject, source),
    has: (subject, id) => registry.has(subject, id),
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
