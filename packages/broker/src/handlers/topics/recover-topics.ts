/**
 * RecoverTopics (key 1000, Samsa's own): shows the topics in remote storage, and recovers them. Version 0.
 *
 * Clients repeat the request until no topic is in progress.
 */
import { messageOf } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { recoverTopicsRequest } from "@samsa/protocol/messages/recover-topics-request";
import { type RecoverTopicsResponse, recoverTopicsResponse } from "@samsa/protocol/messages/recover-topics-response";
import type { TopicRecoveryResponse, TopicRecoveryState } from "@samsa/tiered";
import { clusterResource } from "../../authorization/authorizer.ts";
import { schemasTopic } from "../../remote-storage/schemas-backup.ts";
import { defineHandler } from "../handler.ts";

const states: Readonly<Record<TopicRecoveryState, number>> = {
  recoverable: 0,
  waiting: 1,
  recovering: 2,
  recovered: 3,
  refused: 4,
  present: 5,
};
/** Topics without segments in the store have none. */
const noTopicId = "AAAAAAAAAAAAAAAAAAAAAA";

export const recoverTopicsHandler = defineHandler({
  name: "RECOVER_TOPICS",
  request: recoverTopicsRequest,
  response: recoverTopicsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [{ operation: "CREATE", resource: clusterResource }],
  refuse: (_, refusal) => refusal,
  async handle(exchange, { recoveries }) {
    const { topics: names, validateOnly, includeSchemas } = exchange.request;
    if (recoveries === undefined) {
      const errorMessage = "This broker has no remote storage.";
      exchange.respond({ errorCode: errorCode.INVALID_REQUEST, errorMessage });
      return;
    }
    try {
      const recovery = await recoveries.recover({ names: names ?? undefined, validateOnly, includeSchemas });
      if (recovery.schemas.length === 0 || exchange.connection.allows("READ", { type: "TOPIC", name: schemasTopic })) {
        exchange.respond(resultOf(recovery));
        return;
      }
      const errorMessage = `Reading the saved schemas requires READ on the topic ${schemasTopic}.`;
      exchange.respond({ errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage });
    } catch (error) {
      const errorMessage = messageOf(error);
      exchange.respond({ errorCode: errorCode.KAFKA_STORAGE_ERROR, errorMessage });
    }
  },
});

function resultOf({ isReading, objectsRead, topics, schemas }: TopicRecoveryResponse): Partial<RecoverTopicsResponse> {
  return {
    isReading,
    objectsRead,
    schemas: schemas.map(({ topicId, records }) => ({
      topicId,
      records: records.map(({ key, value }) => ({ key: Buffer.from(key), value: Buffer.from(value) })),
    })),
    topics: topics.map(({ name, found, state, problem, segmentsRead, segmentsDamaged, unknownTransactions }) => ({
      name,
      topicId: found?.stored.topicId ?? noTopicId,
      segmentsRead,
      segmentsDamaged,
      state: states[state],
      errorCode: state === "refused" ? errorCode.INVALID_REQUEST : errorCode.NONE,
      errorMessage: problem ?? null,
      hasSettings: found?.manifest !== undefined,
      schemasTopicId: found?.manifest?.schemasTopicId ?? noTopicId,
      unknownTransactions: unknownTransactions.map(({ partition, firstOffset }) => ({
        partitionIndex: partition,
        firstOffset,
      })),
      segmentCount: found?.stored.partitions.reduce((sum, { segments }) => sum + segments.length, 0) ?? 0,
      partitions: (found?.partitions ?? []).map(({ partition: partitionIndex, ...offsets }) => ({
        partitionIndex,
        ...offsets,
      })),
    })),
  };
}
