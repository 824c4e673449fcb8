/**
 * Measures the broker's CPU per record when common clients produce to a topic with a growing number of partitions, with
 * their default settings: Kafka's ProducerPerformance and librdkafka, with records of 1,000 bytes without keys and
 * acks=all.
 *
 * The clients decide what a request contains: both fill a batch before they change the partition, and the Java client
 * puts batches of many partitions into a request. `over-partitions.ts` uses fixed requests instead.
 */
import assert from "node:assert/strict";
import { kafkaTool } from "@samsa/interop-tests/targets";
import {
  addCpuCost,
  type CpuCost,
  createBenchTopic,
  type Measurements,
  measureBaselineCpu,
  measureOnOneBroker,
  recordCostIncrease,
  recordCpuCosts,
  runLoad,
  runProducerPerformance,
  type WorkloadSizes,
  warmUpBroker,
} from "./broker-turn.ts";
import type { Broker } from "./brokers.ts";
import { partitionCountSequence, partitionsPerRequestMax } from "./over-partitions.ts";
import { countRecords, fillPartitions } from "./raw-load.ts";

interface Client {
  readonly produce: (broker: Broker, topic: string, records: number) => Promise<unknown>;
  /** The client sends this many times `WorkloadSizes.clientRecords`, because a run of half a second would be too short. */
  readonly shares: number;
}

/** The clients by the names of their rows. */
const clients: Readonly<Record<string, Client>> = {
  javaOver: { produce: runProducerPerformance, shares: 1 },
  librdkafkaOver: {
    produce: (broker, topic, records) => runLoad("keyless", broker.setup.bootstrap, topic, records, 1000),
    shares: 5,
  },
};

export function measureClients(kind: Broker["kind"], scale: WorkloadSizes): Promise<Measurements> {
  return measureOnOneBroker(kind, async (broker, figures) => {
    await warmUpBroker(broker, scale);
    await measureBaselineCpu(broker, scale, figures);
    for (const count of scale.spreadPartitions) await filledTopic(broker, `over-${count}`, count);
    const costs = new Map<string, CpuCost[]>();
    for (const count of partitionCountSequence(scale.spreadPartitions)) {
      for (const [row, client] of Object.entries(clients)) {
        addCpuCost(costs, `${row}${count}`, await clientCost(broker, scale, client, count));
      }
    }
    recordCpuCosts(figures, costs);
    recordCostIncrease(figures, "javaOverRise", /^javaOver\d/);
    recordCostIncrease(figures, "librdkafkaOverRise", /^librdkafkaOver\d/);
  });
}

/** Creates one topic with a record in each partition. */
async function filledTopic(broker: Broker, name: string, count: number): Promise<void> {
  const { bootstrap } = broker.setup;
  await createBenchTopic(broker, name, {}, Math.min(count, partitionsPerRequestMax));
  if (count > partitionsPerRequestMax) {
    // Creating a topic of this size is acknowledged before its partitions can be used.
    await fillPartitions(bootstrap, [name], partitionsPerRequestMax);
    const words = ["--bootstrap-server", bootstrap, "--alter", "--topic", name, "--partitions", String(count)];
    await kafkaTool("org.apache.kafka.tools.TopicCommand", words);
  }
  await fillPartitions(bootstrap, [name], count);
}

/** Measures one pass. */
async function clientCost(
  broker: Broker,
  scale: WorkloadSizes,
  { produce, shares }: Client,
  partitions: number,
): Promise<CpuCost> {
  const name = `over-${partitions}`;
  const written = () => countRecords(broker.setup.bootstrap, [{ name, partitions }]);
  const share = scale.clientRecords * (broker.kind === "samsa" ? 3 : 1);
  const records = share * shares;
  await produce(broker, name, Math.ceil(share / 5));
  const before = await written();
  const [, cpuSeconds] = await broker.cpuOf(() => produce(broker, name, records));
  assert.equal((await written()) - before, records, "what was acknowledged is in the logs");
  return { cpuSeconds, records };
}
