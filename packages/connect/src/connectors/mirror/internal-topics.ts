/**
 * MirrorMaker 2's own topics: compacted, with one partition, and read from the first record to the last.
 *
 * `MirrorInternalTopic` does not use `ReplayedTopic`, because it must replay records only during `catchUp`, so that the
 * state of its caller stays fixed between two calls.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import type { ConsumedPartitionState, PartitionReader, RawRecord } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { zeroUuid } from "@samsa/protocol";
import { fetchPartitionOffset } from "../partition-offset.ts";

export interface NewTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

/** Rejects if the topic neither exists nor can be created. */
export async function createTopic(kafka: Kafka, logger: Logger, topic: NewTopic): Promise<void> {
  const { topics } = kafka.admin();
  const { replicationFactor, ...others } = topic;
  const [created] = await topics.tryCreate([replicationFactor > 0 ? topic : others], {
    waitForQuota: "within-timeout",
  });
  if (created?.error?.code === "INVALID_REPLICATION_FACTOR" && replicationFactor > 0) {
    logger.info(
      `${topic.name} gets the default replication factor, because there are fewer than ${replicationFactor} brokers`,
    );
    return createTopic(kafka, logger, { ...topic, replicationFactor: -1 });
  }
  if (created?.error !== undefined && created.error.code !== "TOPIC_ALREADY_EXISTS") throw created.error;
}

export async function createInternalTopic(
  kafka: Kafka,
  logger: Logger,
  name: string,
  replicationFactor: number,
): Promise<void> {
  const [found] = await kafka.admin().topics.describe([name]);
  if (found !== undefined && found.error === undefined) return;
  await createTopic(kafka, logger, {
    name,
    partitions: 1,
    replicationFactor,
    configs: { "cleanup.policy": "compact" },
  });
}

/** Returns undefined for the id of zeros, which brokers without topic ids report. */
export function nonZeroTopicId(topicId: string | undefined): string | undefined {
  return topicId === zeroUuid ? undefined : topicId;
}

export class MirrorInternalTopic {
  readonly #kafka: Kafka;
  readonly #name: string;
  readonly #replay: (record: RawRecord) => void;
  #reader: PartitionReader | undefined;
  #state: ConsumedPartitionState | undefined;
  #failure: { readonly error: unknown } | undefined;
  #wake = (): void => {};

  constructor(kafka: Kafka, name: string, replay: (record: RawRecord) => void) {
    this.#kafka = kafka;
    this.#name = name;
    this.#replay = replay;
  }

  /** Resolves when all records that were there before the call are replayed. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const location = { topic: this.#name, partition: 0 };
    if (this.#state === undefined) {
      const offset = await fetchPartitionOffset(this.#kafka, location, "earliest");
      this.#state = this.#open().add({ ...location, offset });
    }
    const end = await fetchPartitionOffset(this.#kafka, location, "latest");
    const state = this.#state;
    const stop = (): void => this.#wake();
    signal.addEventListener("abort", stop);
    try {
      for (;;) {
        signal.throwIfAborted();
        if (this.#failure !== undefined) throw this.#failure.error;
        const arrival = Promise.withResolvers<void>();
        this.#wake = arrival.resolve;
        while (state.hasReady) {
          const record = state.take();
          if (record !== undefined) this.#replay(record);
        }
        if ((state.fetchOffset ?? 0) >= end) return;
        this.#reader?.wake();
        await arrival.promise;
      }
    } finally {
      signal.removeEventListener("abort", stop);
    }
  }

  close(): void {
    this.#reader?.close();
  }

  #open(): PartitionReader {
    const fail = (error: unknown): void => {
      this.#failure ??= { error };
      this.#wake();
    };
    this.#reader = this.#kafka.partitionReader(
      { isolation: "read_committed" },
      {
        arrived: () => this.#wake(),
        outOfRange: () => fail(new KafkaError("OFFSET_OUT_OF_RANGE", `${this.#name} was deleted or has lost records`)),
        failed: fail,
      },
    );
    return this.#reader;
  }
}
