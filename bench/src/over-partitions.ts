/** Measures the broker's CPU per record over a growing number of partitions. */
import assert from "node:assert/strict";
import {
  addCpuCost,
  type CpuCost,
  createBenchTopic,
  type Measurements,
  recordCostSpread,
  recordCpuCosts,
  sumOf,
  type WorkloadSizes,
} from "./broker-turn.ts";
import type { Broker } from "./brokers.ts";
import { countRecords, fillPartitions, produceSpread, type SpreadTopic } from "./raw-load.ts";
import { producePaced, SessionConsumer } from "./session-load.ts";

/** The controller accepts less than 10,000 records per request. */
export const partitionsPerRequestMax = 5000;

/** The content of one request: a batch with this many records of 100 bytes. */
interface SpreadShape {
  /** The prefix of its rows' names. */
  readonly name: "spread" | "fullSpread";
  readonly recordsPerBatch: number;
  /** The fraction of `WorkloadSizes.spreadRequests`: larger requests need fewer for the same CPU. */
  readonly share: number;
}

/**
 * Small batches show the cost of a request; full ones are what a busy producer sends with Kafka's default `batch.size`
 * of 16,384.
 */
const spreadShapes: readonly SpreadShape[] = [
  { name: "spread", recordsPerBatch: 10, share: 1 },
  { name: "fullSpread", recordsPerBatch: 147, share: 0.3 },
];

/**
 * How often all partition counts are measured, in ascending, descending and again ascending order, each time with a
 * part of the load. The machine gets slower or faster over time, which would affect the ratio if each count were
 * measured only once.
 */
const spreadPasses = 3;

/** The partition counts in the order of all passes. */
export function partitionCountSequence(counts: readonly number[]): number[] {
  return Array.from({ length: spreadPasses }, (_, pass) => (pass % 2 === 0 ? counts : counts.toReversed())).flat();
}

export async function measureProduceOverPartitions(
  broker: Broker,
  scale: WorkloadSizes,
  figures: Measurements,
): Promise<void> {
  // Requests with and without a shared write, so that the first count has no disadvantage.
  for (const partitions of [1, 100]) {
    const topics = await filledTopics(broker, `spread-warm-${partitions}`, partitions);
    for (const { recordsPerBatch, share } of spreadShapes) {
      await produceSpread(broker.setup.bootstrap, topics, { requests: scale.spreadRequests * share, recordsPerBatch });
    }
  }
  const topicsOf = new Map<number, SpreadTopic[]>();
  const costs = new Map<string, CpuCost[]>();
  for (const count of partitionCountSequence(scale.spreadPartitions)) {
    const topics = topicsOf.get(count) ?? (await filledTopics(broker, `spread-${count}`, count));
    topicsOf.set(count, topics);
    for (const shape of spreadShapes) {
      addCpuCost(costs, `${shape.name}${count}`, await spreadCost(broker, scale, shape, topics));
    }
  }
  recordCpuCosts(figures, costs);
  recordCostSpread(figures, "spreadFlat", /^spread\d/);
  recordCostSpread(figures, "spreadUnshared", /^spread\d{3}/);
  recordCostSpread(figures, "fullSpreadFlat", /^fullSpread\d/);
}

/** Creates this many partitions in total, each with one record. */
async function filledTopics(broker: Broker, name: string, count: number): Promise<SpreadTopic[]> {
  const topics = Array.from({ length: Math.ceil(count / partitionsPerRequestMax) }, (_, index) => ({
    name: `${name}-${index}`,
    partitions: Math.min(count, partitionsPerRequestMax),
  }));
  for (const { name, partitions } of topics) {
    await createBenchTopic(broker, name, {}, partitions);
    await fillPartitions(broker.setup.bootstrap, [name], partitions);
  }
  return topics;
}

/** Measures one pass. */
async function spreadCost(
  broker: Broker,
  scale: WorkloadSizes,
  { recordsPerBatch, share }: SpreadShape,
  topics: readonly SpreadTopic[],
): Promise<CpuCost> {
  const { bootstrap } = broker.setup;
  const count = sumOf(topics, ({ partitions }) => partitions);
  const requests = Math.round((scale.spreadRequests * share) / spreadPasses);
  // Warms the files and caches of each partition, and the code for this many of them.
  await produceSpread(bootstrap, topics, { requests: Math.max(count, Math.ceil(requests / 5)), recordsPerBatch });
  const before = await countRecords(bootstrap, topics);
  const counted = { requests: requests * (broker.kind === "samsa" ? 3 : 1), recordsPerBatch };
  const [records, cpuSeconds] = await broker.cpuOf(() => produceSpread(bootstrap, topics, counted));
  assert.equal((await countRecords(bootstrap, topics)) - before, records, "what was answered is in the logs");
  return { records, cpuSeconds };
}

const consumedPerSecond = 1000;

/**
 * One consumer at the end of a growing number of partitions: the broker's CPU for each record that is produced and
 * consumed.
 */
export async function measureConsumeOverPartitions(
  broker: Broker,
  scale: WorkloadSizes,
  figures: Measurements,
): Promise<void> {
  const { bootstrap } = broker.setup;
  for (const partitions of scale.consumedPartitions) {
    const name = `consumed-${partitions}`;
    await createBenchTopic(broker, name, {}, partitions);
    await fillPartitions(bootstrap, [name], partitions);
    const consumer = await SessionConsumer.open(bootstrap, name, partitions);
    const running = consumer.run();
    const produce = (seconds: number) =>
      producePaced(bootstrap, { name, partitions }, { perSecond: consumedPerSecond, seconds });
    await produce(scale.consumedSeconds);
    const before = consumer.records;
    const [, cpu] = await broker.cpuOf(() => produce(scale.consumedSeconds));
    const records = consumer.records - before;
    assert(records > 0.9 * consumedPerSecond * scale.consumedSeconds, `${name}: ${records} records came`);
    figures.set(`consumed${partitions}`, (cpu * 1e6) / records);
    consumer.stop();
    await running;
  }
}
