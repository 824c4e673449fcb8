/**
 * Explains why the brokers refuse a table's *fence*, by which a server keeps other servers from writing the table at
 * the same time. Without a fence, servers could overwrite each other's changes, so the write fails with the remedy.
 */

import { KafkaError } from "@samsa/client";
import { conditionError } from "../../common/parser/sql-state.ts";

export function isPermanentRefusal(error: unknown): boolean {
  return KafkaError.is(error) && /AUTHORIZATION_FAILED$|^UNSUPPORTED|^INVALID_REQUEST$/.test(error.code);
}

/** Adds the remedy to a refusal, and returns any other error as it is. `idPrefix` begins the transactional ids. */
export function explainFenceRefusal(cause: unknown, topic: string, idPrefix: string): unknown {
  if (!KafkaError.is(cause) || !isPermanentRefusal(cause)) return cause;
  const purpose = "To keep other servers from overwriting its changes";
  if (!cause.code.endsWith("AUTHORIZATION_FAILED"))
    return conditionError("feature_not_supported", `${purpose}, the server needs Samsa or Apache Kafka 3.0 or later.`, {
      cause,
    });
  const acl =
    cause.code === "TOPIC_AUTHORIZATION_FAILED"
      ? `READ and WRITE on the topic ${topic}`
      : `WRITE on the transactional ids that begin with ${idPrefix}`;
  return conditionError("insufficient_privilege", `${purpose}, the server's own user needs ${acl}.`, { cause });
}
