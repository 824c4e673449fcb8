/** Checks a user's permissions for topics before a statement is carried out. */

import { findMissingPermission } from "@samsa/client/internals";
import { conditionError } from "../../common/parser/sql-state.ts";
import { topicAfterCommit } from "../../language/sources/uncommitted-tables.ts";
import type { AuthenticatedUser, TopicAccess } from "./user.ts";

export interface RequiredTopicAccess extends Partial<TopicAccess> {
  readonly deletes?: readonly string[];
}

/** Rejects with an Error that names the missing permission. */
export async function requirePermissions(
  { principal, kafka }: AuthenticatedUser,
  { reads = [], writes = [], deletes = [] }: RequiredTopicAccess,
): Promise<void> {
  const required = [
    ...reads.map(topicAfterCommit).map((name) => ({ name, operation: "READ" }) as const),
    ...writes.map(topicAfterCommit).map((name) => ({ name, operation: "WRITE" }) as const),
    ...deletes.map((name) => ({ name, operation: "DELETE" }) as const),
  ];
  const missing = await findMissingPermission(kafka, required);
  if (missing !== undefined)
    throw conditionError(
      "insufficient_privilege",
      `${principal} has no permission to ${missing.operation} the topic ${missing.name}.`,
    );
}

/** Whether the user has all permissions for the topics. In practice only super users do. */
export async function hasAllPermissions({ kafka }: AuthenticatedUser, topics: readonly string[]): Promise<boolean> {
  const own = await kafka.admin().acls.authorizedOperations(topics);
  return own.every(({ operations }) => operations !== undefined && operations.size >= topicOperations);
}

/** The number of topic operations: READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS and ALTER_CONFIGS. */
const topicOperations = 8;
