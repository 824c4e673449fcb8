/** The topic `_schemas`, with the operations that the log needs. Tests use one in memory. */
import type { Kafka } from "@samsa/client";
import { createKafkaReplaySource, Deadline, type FencedWriter, type ReplaySource } from "@samsa/client/internals";
import type { SchemasTopicRecord } from "../records/stored-record.ts";
import { RegistryError } from "../registry-error.ts";

export interface SchemasTopic extends ReplaySource {
  /** Fences all other writers, as soon as the next records are stored. */
  takeOver(): Promise<void>;
  /** Stores the records together, and returns the offset after them. Rejects if another writer has taken over. */
  append(records: readonly SchemasTopicRecord[]): Promise<number>;
}

/** Short, because a client is waiting. */
const storingMsMax = 15_000;

export function createSchemasTopic(kafka: Kafka, name: string): SchemasTopic {
  const transactionalId = `schema-registry-${name}`;
  const writer: FencedWriter = kafka.fencedWriter({ topic: name, partition: 0, transactionalId });
  const deadline = () => new Deadline(kafka.cluster.world.clock, storingMsMax);
  const configs = { "cleanup.policy": "compact" };
  return {
    ...createKafkaReplaySource(kafka, { name, partitions: 1, configs, check: (topic) => checkTopic(name, topic) }),
    takeOver: () => writer.takeOver(deadline()),
    append: (records) => writer.append(records, deadline()),
  };
}

function checkTopic(name: string, topic: { readonly partitions: number; readonly cleanupPolicy: string }): void {
  if (topic.partitions !== 1)
    throw new RegistryError(
      50001,
      `The topic ${name} has ${topic.partitions} partitions; the schemas topic must have exactly one, to keep its records in order.`,
    );
  if (topic.cleanupPolicy !== "compact")
    throw new RegistryError(
      50001,
      `The topic ${name} has cleanup.policy=${topic.cleanupPolicy}, so schemas would be deleted after a while. To keep them: samsa configs alter topic ${name} cleanup.policy=compact`,
    );
}
