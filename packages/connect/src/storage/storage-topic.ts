/** One of Connect's compacted topics, replayed into the state that it stores. */
import type { Kafka } from "@samsa/client";
import {
  createKafkaReplaySource,
  createTopic,
  type FetchPause,
  quietTopicWaitMs,
  ReplayedTopic,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { ConnectError, messageWithCauses } from "../connect-error.ts";

export interface StorageTopicSettings {
  readonly name: string;
  readonly partitions: number;
  /** Undefined for three, or for one on each broker if there are fewer. */
  readonly replicationFactor: number | undefined;
}

export interface StorageTopicReplayTarget {
  replay(key: string, value: string | undefined, partition: number, timestampMs?: number): void;
  /** The topic has lost records, so everything is replayed again. `replayed` resolves after that. */
  clear(replayed: Promise<void>, isRecreated: boolean): void;
}

/** Its `open` rejects with ConnectError if the records would be deleted after a while. */
export function createStorageTopic(
  kafka: Kafka,
  logger: Logger,
  settings: StorageTopicSettings,
  state: StorageTopicReplayTarget,
  { openIsolation, pause }: { readonly openIsolation?: "read_committed"; readonly pause?: FetchPause } = {},
): ReplayedTopic {
  const { name } = settings;
  const check = ({ cleanupPolicy }: { readonly cleanupPolicy: string }): void => {
    if (cleanupPolicy === "compact") return;
    throw new ConnectError(
      500,
      `The topic ${name} has cleanup.policy=${cleanupPolicy}, so retention would delete the state of connectors. It must be "compact" alone. Run: samsa configs alter topic ${name} cleanup.policy=compact`,
    );
  };
  const compacted = { ...settings, configs: { "cleanup.policy": "compact" } };
  let isCreating = false;
  // A record for a missing topic would make the brokers create it without compaction, and no worker could start then.
  kafka.cluster.topicCreators.set(name, () => {
    if (isCreating) return;
    isCreating = true;
    void createTopic(kafka, compacted)
      .catch((error: unknown) => logger.debug(`${name} was not created again`, { error }))
      .finally(() => {
        isCreating = false;
      });
  });
  return new ReplayedTopic({
    source: createKafkaReplaySource(kafka, {
      ...compacted,
      check,
      openIsolation,
      reading: { fetchWaitMsMax: quietTopicWaitMs, pause },
    }),
    clock: kafka.cluster.world.clock,
    logger,
    replay({ key, value, partition, timestampMs }) {
      if (key === null) return;
      try {
        state.replay(key, value ?? undefined, partition, timestampMs);
      } catch (error) {
        logger.warn(`The record ${key.slice(0, 200)} of ${name} is ignored: ${messageWithCauses(error)}`);
      }
    },
    onFailure: { clear: (replayed, isRecreated) => state.clear(replayed, isRecreated) },
    errorFor: (reason) =>
      new ConnectError(
        503,
        reason === "closed" ? "The worker is stopping." : `Too many requests are waiting for ${name}.`,
      ),
  });
}
