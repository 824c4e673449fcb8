/** The topic with the statements of a service: one partition without retention limits. */
import { type Kafka, text } from "@samsa/client";
import { createKafkaReplaySource, quietTopicWaitMs, type ReplaySource } from "@samsa/client/internals";

/** The operations that the statement log needs. Tests implement them in memory. */
export interface StatementTopic extends ReplaySource {
  /** Rejects if the record was not acknowledged. It may have been stored nevertheless. */
  send(value: string): Promise<void>;
  close(): Promise<void>;
}

/** Short, because a user is waiting for the statement. */
const storingMsMax = 15_000;

export function createStatementTopic(kafka: Kafka, name: string): StatementTopic {
  const producer = kafka.producer({ key: text, value: text, deliveryTimeoutMs: storingMsMax });
  const configs = { "cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1" };
  return {
    ...createKafkaReplaySource(kafka, { name, partitions: 1, configs, reading: { fetchWaitMsMax: quietTopicWaitMs } }),
    async send(value) {
      await producer.send(name, { key: "statement", value });
    },
    close: () => producer.close(),
  };
}
