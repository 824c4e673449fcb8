/**
 * Writing and reading one partition with prepared requests, which leave the cores to the broker; reading with
 * librdkafka; and the latency beside a reader whose records are not in the page cache.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import {
  createBenchTopic,
  type Measurements,
  measureOnOneBroker,
  runLoad,
  type TransferResult,
  type WorkloadSizes,
  warmUpBroker,
} from "./broker-turn.ts";
import type { Broker } from "./brokers.ts";
import { evictDirectory } from "./cold-files.ts";
import type { PageCacheBallast } from "./page-cache-ballast.ts";
import { batchesFrame, countRecords, FrameSender, fetchFrame } from "./raw-load.ts";
import type { Latency } from "./workloads.ts";

const valueBytes = 100;
const fetchBytes = 1024 * 1024;
const producesInFlight = 5;
const consumedPartitions = 6;
/** How often the records are read: a GB takes only 1,000 fetches, too few for either engine to optimize its code. */
const readings = { prepared: 15, librdkafka: 3 } as const;

/** The number of records in batches of 16 KB and of 500 KB. */
const batchRecords = { Small: 147, Large: 4545 } as const;

interface PreparedTopic {
  readonly name: string;
  readonly batches: number;
  readonly batchBytes: number;
  readonly batchRecords: number;
}

export function measureThroughput(
  kind: BrokerKind,
  scale: WorkloadSizes,
  ballast: PageCacheBallast,
): Promise<Measurements> {
  return measureOnOneBroker(kind, async (broker, figures) => {
    await warmUpBroker(broker, scale);
    let last: PreparedTopic | undefined;
    for (const [size, records] of Object.entries(batchRecords)) {
      ballast.fill();
      await broker.warmUp(async (step) =>
        produce(broker, await prepare(broker, `warm${size}${step}`, records, scale.produceBytes / 4)),
      );
      ballast.fill();
      const prepared = await prepare(broker, size, records, scale.produceBytes / 2);
      const [seconds, cpu] = await broker.cpuOf(() => produce(broker, prepared));
      figures.set(`produce${size}Rate`, (prepared.batches * records) / seconds / 1e6);
      figures.set(`produce${size}Cpu`, cpu / ((prepared.batches * prepared.batchBytes) / 1e9));
      const fetched = await measureReading(broker, readings.prepared, () => fetchAll(broker, prepared));
      figures.set(`fetch${size}Rate`, fetched.gbPerSecond).set(`fetch${size}Cpu`, fetched.cpuPerGb);
      last = prepared;
    }
    ballast.fill();
    await librdkafkaWork(broker, scale, figures);
    assert(last !== undefined);
    await coldReaderWork(broker, last, scale, figures);
  });
}

async function prepare(broker: Broker, name: string, records: number, bytes: number): Promise<PreparedTopic> {
  await createBenchTopic(broker, name, { "segment.bytes": String(2 ** 31 - 1) });
  const batchBytes = batchesFrame(name, { records, valueBytes }).length;
  return { name, batches: Math.ceil(bytes / batchBytes), batchBytes, batchRecords: records };
}

/** Returns the seconds that it took. */
async function produce(broker: Broker, { name, batches, batchRecords }: PreparedTopic): Promise<number> {
  const { bootstrap } = broker.setup;
  await broker.ready(name);
  const frame = batchesFrame(name, { records: batchRecords, valueBytes });
  const sender = await FrameSender.open(bootstrap);
  const startedMs = performance.now();
  await sender.sendAll(batches, producesInFlight, () => frame);
  const seconds = (performance.now() - startedMs) / 1000;
  sender.socket.destroy();
  assert.equal(await countRecords(bootstrap, [{ name, partitions: 1 }]), 1 + batches * batchRecords);
  return seconds;
}

/** Returns the bytes received. Those of Apache Kafka include the start of the next batch. */
async function fetchAll(broker: Broker, { name, batches, batchBytes, batchRecords }: PreparedTopic): Promise<number> {
  const batchesPerFetch = Math.floor(fetchBytes / batchBytes);
  const reader = await FrameSender.open(broker.setup.bootstrap);
  const frameAt = (index: number): Buffer =>
    fetchFrame(name, 1 + index * batchesPerFetch * batchRecords, undefined, fetchBytes);
  await reader.sendAll(Math.floor(batches / batchesPerFetch), 1, frameAt);
  reader.socket.destroy();
  assert(reader.socket.bytesRead > 0.9 * batches * batchBytes, "the responses have records");
  return reader.socket.bytesRead;
}

/** Warms up with as many readings. `read` returns its bytes. */
async function measureReading(
  broker: Broker,
  count: number,
  read: () => Promise<number>,
): Promise<{ cpuPerGb: number; gbPerSecond: number }> {
  const readRepeatedly = async (): Promise<number> => {
    let bytes = 0;
    for (let reading = 0; reading < count; reading++) bytes += await read();
    return bytes;
  };
  await readRepeatedly();
  const startedMs = performance.now();
  const [bytes, cpu] = await broker.cpuOf(readRepeatedly);
  return { cpuPerGb: cpu / (bytes / 1e9), gbPerSecond: bytes / 1e6 / (performance.now() - startedMs) };
}

async function librdkafkaWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  const { bootstrap } = broker.setup;
  await createBenchTopic(broker, "six", {}, consumedPartitions);
  const records = scale.produceBytes / 2000;
  const [, cpu] = await broker.cpuOf(() => runLoad("keyless", bootstrap, "six", records, 1000));
  figures.set("produceSixCpu", cpu / (records / 1e6));
  const read = async () =>
    (await runLoad<TransferResult>("consume_partitions", bootstrap, "six", consumedPartitions, records)).bytes;
  figures.set("fetchSixCpu", (await measureReading(broker, readings.librdkafka, read)).cpuPerGb);
}

async function coldReaderWork(
  broker: Broker,
  cold: PreparedTopic,
  scale: WorkloadSizes,
  figures: Measurements,
): Promise<void> {
  await createBenchTopic(broker, "latency");
  const latency = () => runLoad<Latency>("latency", broker.setup.bootstrap, "latency", 1000, scale.tailSeconds);
  await latency();
  const directory = join(broker.setup.logDirectory, `${cold.name}-0`);
  await evictDirectory(directory);
  let isMeasuring = true;
  const readCold = async (): Promise<void> => {
    while (isMeasuring) {
      await fetchAll(broker, cold);
      await evictDirectory(directory);
    }
  };
  const reading = readCold();
  const { p99Ms } = await latency().finally(() => {
    isMeasuring = false;
  });
  await reading;
  figures.set("coldReaderP99", p99Ms);
}
