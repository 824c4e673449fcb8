/** Reads the committed records of all partitions of a topic, for `ReplayedTopic`. */
import { sleep } from "@samsa/env";
import type { OffsetsOptions } from "../admin/records.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { createTopic, type ReplayedTopicSettings } from "./create-topic.ts";
import type { EndOffsets, ReplaySource } from "./replayed-topic.ts";
import { TopicReader, type TopicReaderOptions } from "./topic-reader.ts";

export interface KafkaReplayOptions extends ReplayedTopicSettings {
  /** Throws if a topic that exists already is unsuitable. */
  readonly check?: (topic: { readonly partitions: number; readonly cleanupPolicy: string }) => void;
  /** With `read_committed`, `open` does not wait for open transactions and the records after them. `ends` has those. */
  readonly openIsolation?: OffsetsOptions["isolation"];
  readonly reading?: Pick<TopicReaderOptions, "fetchWaitMsMax" | "pause">;
}

/** Brokers learn of a new topic a little later than the controller. */
const newTopicTimeoutMs = 30_000;
const newTopicPauseMs = 100;

export function createKafkaReplaySource(
  kafka: Kafka,
  { check, openIsolation, reading, ...settings }: KafkaReplayOptions,
): ReplaySource {
  const { name } = settings;
  let partitions: readonly number[] = [];
  let topicId: string | undefined;
  let reader: TopicReader | undefined;
  return {
    name,
    get topicId() {
      return topicId;
    },
    async open() {
      const [found] = await kafka.admin().topics.describe([name]);
      if (found?.error !== undefined && found.error.code !== "UNKNOWN_TOPIC_OR_PARTITION") throw found.error;
      const isNew = found?.error !== undefined && (await createTopic(kafka, settings));
      return whenKnown(kafka, async () => {
        const topic = first(await kafka.admin().topics.describe([name]));
        topicId = topic.id;
        partitions = topic.partitions.map(({ partition }) => partition);
        if (!isNew) check?.({ partitions: partitions.length, cleanupPolicy: await cleanupPolicyOf(kafka, name) });
        return offsetsOf(kafka, name, partitions, "latest", openIsolation);
      });
    },
    ends: () => offsetsOf(kafka, name, partitions, "latest"),
    isReplaced: async () => (await reader?.isReplaced()) === true,
    async *read(signal) {
      const starts = await whenKnown(kafka, () => offsetsOf(kafka, name, partitions, "earliest"));
      if (signal.aborted) return;
      reader = new TopicReader(kafka, name, reading);
      for (const [partition, offset] of starts) reader.add(partition, offset);
      try {
        for await (const { partition, records, nextOffset } of reader.read(signal)) {
          const texts = records.map(({ offset, timestamp, key, value }) => ({
            partition,
            offset,
            timestampMs: timestamp,
            key: key?.toString() ?? null,
            value: value?.toString() ?? null,
          }));
          yield { partition, records: texts, nextOffset };
        }
      } finally {
        reader = undefined;
      }
    },
  };
}

/** Returns the result of a request with one item, or throws its error. */
function first<Item extends { readonly error?: KafkaError | undefined }>([item]: readonly Item[]) {
  if (item === undefined || item.error !== undefined) throw item?.error ?? new Error("the broker returned no result");
  return item as Exclude<Item, { readonly error: KafkaError }>;
}

async function cleanupPolicyOf(kafka: Kafka, name: string): Promise<string> {
  const described = await kafka.admin().configs.describe([{ type: "topic", name }], { keys: ["cleanup.policy"] });
  return first(described).configs.find((config) => config.name === "cleanup.policy")?.value ?? "";
}

async function offsetsOf(
  kafka: Kafka,
  topic: string,
  partitions: readonly number[],
  position: "earliest" | "latest",
  isolation: OffsetsOptions["isolation"] = "read_uncommitted",
): Promise<EndOffsets> {
  const requested = partitions.map((partition) => ({ topic, partition }));
  const found = await kafka.admin().records.offsets(requested, position, { isolation });
  return new Map(found.map((each) => [each.partition, first([each]).offset]));
}

async function whenKnown<Result>(kafka: Kafka, request: () => Promise<Result>): Promise<Result> {
  const { clock } = kafka.cluster.world;
  const endMs = clock.monotonicMs() + newTopicTimeoutMs;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      const isRetriable = KafkaError.is(error) && (error.retriable || error.code === "UNKNOWN_TOPIC_OR_PARTITION");
      if (!isRetriable || clock.monotonicMs() > endMs) throw error;
      await sleep(clock, newTopicPauseMs);
    }
  }
}
