/** Checks a user's permissions for topics before a statement is carried out. */
import type { AuthenticatedUser, TopicAccess } from "./user.ts";

export interface RequiredTopicAccess extends Partial<TopicAccess> {
  readonly deletes?: readonly string[];
}

/** Rejects with an Error that names the missing permission. Topics that do not exist need none. */
export async function requirePermissions(
  { principal, kafka }: AuthenticatedUser,
  { reads = [], writes = [], deletes = [] }: RequiredTopicAccess,
): Promise<void> {
  const required = [
    ...reads.map((name) => ({ name, operation: "READ" }) as const),
    ...writes.map((name) => ({ name, operation: "WRITE" }) as const),
    ...deletes.map((name) => ({ name, operation: "DELETE" }) as const),
  ];
  const names = new Set(required.map(({ name }) => name));
  const own = new Map((await kafka.admin().acls.authorizedOperations([...names])).map((topic) => [topic.name, topic]));
  for (const { name, operation } of required) {
    const topic = own.get(name);
    if (topic?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION" || topic?.operations?.has(operation) === true) continue;
    if (topic?.error !== undefined && topic.error.code !== "TOPIC_AUTHORIZATION_FAILED") throw topic.error;
    throw new Error(`${principal} has no permission to ${operation} the topic ${name}.`);
  }
}

/** Whether the user has all permissions for the topics. In practice only super users do. */
export async function hasAllPermissions({ kafka }: AuthenticatedUser, topics: readonly string[]): Promise<boolean> {
  const own = await kafka.admin().acls.authorizedOperations(topics);
  return own.every(({ operations }) => operations !== undefined && operations.size >= topicOperations);
}

/** The number of topic operations: READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS and ALTER_CONFIGS. */
const topicOperations = 8;
