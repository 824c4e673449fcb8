/** Produces records with a user's credentials. An authorization error names the missing permission. */

import { KafkaError, type RecordToSend } from "@samsa/client";
import { topicSizeLimits } from "@samsa/client/internals";
import { conditionError } from "../../common/parser/sql-state.ts";
import type { AuthenticatedUser } from "./user.ts";

type Row = RecordToSend<Uint8Array | null, Uint8Array | null>;

export interface RecordProducer<Result = { readonly partition: number; readonly offset: number }> {
  send(topic: string, row: Row): Promise<Result>;
}

/**
 * An idempotent producer needs a producer id first, which the cluster refuses to users who may not write to any topic.
 */
const refusals: ReadonlySet<string> = new Set(["TOPIC_AUTHORIZATION_FAILED", "CLUSTER_AUTHORIZATION_FAILED"]);

export function explainRefusal(error: unknown, { principal }: AuthenticatedUser, topic: string): unknown {
  if (!KafkaError.is(error) || !refusals.has(error.code)) return error;
  return conditionError("insufficient_privilege", `${principal} has no permission to WRITE the topic ${topic}.`, {
    cause: error,
  });
}

export function createUserProducer(user: AuthenticatedUser): RecordProducer {
  const producer = user.kafka.limitedProducer<Uint8Array | null, Uint8Array | null>({}, topicSizeLimits);
  return {
    async send(topic, row) {
      try {
        return await producer.send(topic, row);
      } catch (error) {
        throw explainRefusal(error, user, topic);
      }
    },
  };
}
