/** Restores the schemas that are saved in remote storage, before the topics that need them are recovered. */
import { type Kafka, KafkaError } from "@samsa/client";
import { messageOf } from "@samsa/env";
import type { RecoverTopicsResponse } from "@samsa/protocol/messages/recover-topics-response";
import { restoreRegistry } from "@samsa/registry/restore";
import { StartError } from "../calling/start-error.ts";
import type { Terminal } from "../terminal/terminal.ts";

/**
 * `listed` has the topics that will be recovered. Returns the names of those whose schemas are in the registry now.
 * Throws `StartError` if the records of a topic would be decoded with other schemas.
 */
export async function recoverSchemas(
  terminal: Terminal,
  kafka: Kafka,
  listed: Pick<RecoverTopicsResponse, "topics" | "schemas">,
): Promise<ReadonlySet<string>> {
  const complete = new Set<string>();
  for (const { topicId, records } of listed.schemas) {
    const topics = listed.topics.filter(({ schemasTopicId }) => schemasTopicId === topicId).map(({ name }) => name);
    const saved = records.map(({ key, value }) => ({ key: key.toString(), value: value.toString() }));
    const { versions, subjects, conflict } = await restoreRegistry(kafka, saved).catch((error: unknown) => {
      throw schemaRestoreError(error);
    });
    if (conflict === undefined) {
      if (versions > 0) terminal.writeMessage(`Schema versions restored with their old ids: ${versions}.`);
      for (const topic of topics) complete.add(topic);
      continue;
    }
    const problem = `The saved schemas are not restored, because this cluster's registry has others: ${conflict}.`;
    const affected = topics.filter((topic) => subjects.some((subject) => isSubjectOf(topic, subject)));
    if (affected.length > 0)
      throw new StartError(
        `${problem} No topic is recovered: the records of ${affected.join(", ")} would be decoded with wrong schemas.\nRecover into a cluster without schemas, before producers register any. ${withoutSchemas}`,
      );
    terminal.writeMessage(problem);
  }
  return complete;
}

const withoutSchemas = "--without-schemas recovers the topics alone.";
const permissions =
  "Restoring them needs READ, WRITE and DESCRIBE_CONFIGS for the topic _schemas, and WRITE for the transactional id schema-registry-_schemas.";

/** Whether the user lacks a permission for the schemas. The recovery itself only needs one for the cluster. */
export function isSchemaAuthorizationError(error: unknown): boolean {
  if (!KafkaError.is(error)) return false;
  return error.code === "TOPIC_AUTHORIZATION_FAILED" || error.code === "TRANSACTIONAL_ID_AUTHORIZATION_FAILED";
}

export function schemaRestoreError(error: unknown): StartError {
  const hint = isSchemaAuthorizationError(error) ? `${permissions} ${withoutSchemas}` : withoutSchemas;
  return new StartError(`The schemas cannot be restored, so no topic is recovered: ${messageOf(error)}\n${hint}`);
}

/** Subjects begin with their topic, unless they are named after the record alone. They may have a context. */
function isSubjectOf(topic: string, subject: string): boolean {
  return subject.startsWith(`${topic}-`) || subject.includes(`:${topic}-`);
}
