/** Reads the committed records of all partitions of a topic, for `ReplayedTopic`. */
import { sleep } from "@samsa/env";
import type { ConsumedPartitionState } from "../consumer/reading/partition-state.ts";
import { ReplacedLogDetector } from "../consumer/reading/replaced-logs.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { createTopic, type ReplayedTopicSettings } from "./create-topic.ts";
import type { EndOffsets, ReplayedBatch, ReplayedRecord, ReplaySource } from "./replayed-topic.ts";

export interface KafkaReplayOptions extends ReplayedTopicSettings {
  /** Throws if a topic that exists already is unsuitable. */
  readonly check?: (topic: { readonly partitions: number; readonly cleanupPolicy: string }) => void;
}

interface Comparison {
  readonly detector: ReplacedLogDetector;
  /** Set while the topic is read. Resolves to true, and makes reading fail, if the log of a partition is replaced. */
  run: (() => Promise<boolean>) | undefined;
}

/** Brokers learn of a new topic a little later than the controller. */
const newTopicTimeoutMs = 30_000;
const newTopicPauseMs = 100;
/** For one partition in one turn of the event loop. */
const partRecordsMax = 1000;

export function createKafkaReplaySource(kafka: Kafka, { check, ...settings }: KafkaReplayOptions): ReplaySource {
  const { name } = settings;
  let partitions: readonly number[] = [];
  let topicId: string | undefined;
  const comparison: Comparison = { detector: new ReplacedLogDetector(kafka.cluster), run: undefined };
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
        return offsetsOf(kafka, name, partitions, "latest");
      });
    },
    ends: () => offsetsOf(kafka, name, partitions, "latest"),
    isReplaced: async () => (await comparison.run?.()) === true,
    async *read(signal) {
      yield* readFrom(
        kafka,
        name,
        await whenKnown(kafka, () => offsetsOf(kafka, name, partitions, "earliest")),
        comparison,
        signal,
      );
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
): Promise<EndOffsets> {
  const requested = partitions.map((partition) => ({ topic, partition }));
  const found = await kafka.admin().records.offsets(requested, position);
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

async function* readFrom(
  kafka: Kafka,
  topic: string,
  starts: ReadonlyMap<number, number>,
  comparison: Comparison,
  signal: AbortSignal,
): AsyncGenerator<ReplayedBatch, void, undefined> {
  if (signal.aborted) return;
  let arrival = Promise.withResolvers<void>();
  let failure: { readonly error: unknown } | undefined;
  const wake = (): void => arrival.resolve();
  const fail = (error: unknown): void => {
    failure = { error };
    wake();
  };
  const lost = (reason: string) => () => fail(new KafkaError("OFFSET_OUT_OF_RANGE", reason));
  const truncated = lost(`The last records of ${topic} were lost.`);
  const reader = kafka.partitionReader(
    { isolation: "read_committed" },
    {
      arrived: wake,
      outOfRange: lost(`The topic ${topic} was deleted, or its records were.`),
      truncated,
      replacedLogs: comparison.detector,
      failed: fail,
    },
  );
  signal.addEventListener("abort", wake);
  try {
    const states = Array.from(starts, ([partition, offset]) => reader.add({ topic, partition, offset }));
    comparison.run = async () => {
      const isReplaced = (await Promise.all(states.map((state) => comparison.detector.isReplaced(state)))).includes(
        true,
      );
      if (isReplaced) truncated();
      return isReplaced;
    };
    while (!signal.aborted) {
      arrival = Promise.withResolvers();
      if (failure !== undefined) throw failure.error;
      for (const state of states) yield partOf(state);
      if (states.some(({ hasReady }) => hasReady)) kafka.cluster.world.clock.defer(wake);
      else reader.wake();
      await arrival.promise;
    }
  } finally {
    comparison.run = undefined;
    signal.removeEventListener("abort", wake);
    reader.close();
  }
}

function partOf(state: ConsumedPartitionState): ReplayedBatch {
  const { partition } = state;
  const records: ReplayedRecord[] = [];
  while (state.hasReady && records.length < partRecordsMax) {
    const record = state.take();
    if (record === undefined) continue;
    const { offset, timestamp: timestampMs, key, value } = record;
    records.push({ partition, offset, timestampMs, key: key?.toString() ?? null, value: value?.toString() ?? null });
  }
  const nextOffset = state.hasReady ? (records.at(-1)?.offset ?? -1) + 1 : (state.fetchOffset ?? 0);
  return { partition, records, nextOffset };
}
