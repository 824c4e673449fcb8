/** The workloads, each run once by each broker in a round. */

import assert from "node:assert/strict";
import { createTopics } from "@samsa/interop-tests/admin";
import { type BrokerKind, setUpNode } from "@samsa/interop-tests/targets";
import {
  createBenchTopic,
  type Measurements,
  measureBaselineCpu,
  measureOnOneBroker,
  recordCostSpread,
  runLoad,
  runProducerPerformance,
  sumOf,
  type TransferResult,
  type WorkloadSizes,
  warmUpBroker,
} from "./broker-turn.ts";
import { Broker } from "./brokers.ts";
import { assertStartedCold, evictProgramFromPageCache } from "./cold-files.ts";
import { runWithoutStalls } from "./host-stalls.ts";
import { measureConsumeOverPartitions, measureProduceOverPartitions } from "./over-partitions.ts";
import type { PageCacheBallast } from "./page-cache-ballast.ts";
import { writeOrdersFile } from "./production/orders.ts";
import {
  checkInvalidRequestsFail,
  countRecords,
  fetchFrom,
  fillPartitions,
  invalidRequestTopics,
  measureMetadataMs,
  singleRecordFrame,
} from "./raw-load.ts";

/**
 * Throughput and many connections, on one broker from its start to its end. The ballast is filled before each, because
 * a turn takes minutes.
 */
export function measureLoad(kind: BrokerKind, scale: WorkloadSizes, ballast: PageCacheBallast): Promise<Measurements> {
  return measureOnOneBroker(kind, async (broker, figures) => {
    const fill = (): void => ballast.fill();
    await createTopics(broker.setup.bootstrap, invalidRequestTopics);
    await warmUpBroker(broker, scale);
    fill();
    await produceWork(broker, scale, figures);
    for (const work of [
      () => javaWork(broker, scale, figures),
      () => tailWork(broker, scale, figures),
      () => singleWork(broker, scale, figures),
    ]) {
      fill();
      await work();
    }
    figures.set("rssLoad", broker.memoryMb("VmHWM"));
    fill();
    await connectionsWork(broker, scale, figures);
  });
}

/**
 * The latency from produce to consumer, alone and beside other traffic, on one broker. The highest rate comes first,
 * because brokers in production are usually warm.
 */
export function measureLatency(
  kind: BrokerKind,
  scale: WorkloadSizes,
  ballast: PageCacheBallast,
): Promise<Measurements> {
  return measureOnOneBroker(kind, async (broker, figures) => {
    const fill = (): void => ballast.fill();
    await warmUpBroker(broker, scale);
    await measureBaselineCpu(broker, scale, figures);
    for (const rate of [10_000, 1000, 100]) {
      fill();
      await latencyWork(broker, { rate, scale, fill }, figures);
    }
    fill();
    await trafficWork(broker, { scale, fill }, figures);
  });
}

/** While the plain records arrive, invalid requests must be refused. */
async function produceWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  const { bootstrap } = broker.setup;
  await createBenchTopic(broker, "plain");
  const [moved, cpu] = await broker.cpuOf(async () => {
    const loading = runLoad<TransferResult>("produce", bootstrap, "plain", scale.produceBytes, 1024);
    await checkInvalidRequestsFail(bootstrap);
    return loading;
  });
  figures.set("produceCpu", cpu / (moved.bytes / 1e9));
  figures.set("produceRate", moved.bytes / 1e6 / moved.seconds);
  await rateWork(broker, scale, figures);
  const orders = writeOrdersFile();
  for (const codec of ["lz4", "zstd", "snappy", "gzip"]) {
    await createBenchTopic(broker, codec);
    const produce = (bytes: number): Promise<TransferResult> =>
      runLoad("produce", bootstrap, codec, Math.floor(bytes), orders, `compression.type=${codec}`);
    await broker.warmUp(() => produce(scale.produceBytes / 12));
    const [moved, cpu] = await broker.cpuOf(() => produce(scale.produceBytes / 4));
    figures.set(codec, cpu / (moved.bytes / 1e9));
  }
}

/** A single producer may use up its own core before either broker does. */
async function rateWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  await createBenchTopic(broker, "two-producers");
  const bytes = Math.floor(scale.produceBytes / 2);
  const producer = () => runLoad<TransferResult>("produce", broker.setup.bootstrap, "two-producers", bytes, 1024);
  const both = await Promise.all([producer(), producer()]);
  const seconds = Math.max(...both.map((moved) => moved.seconds));
  figures.set("produceRateOfTwo", sumOf(both, ({ bytes }) => bytes) / 1e6 / seconds);
}

async function javaWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  await createBenchTopic(broker, "java");
  await broker.warmUp(() => runProducerPerformance(broker, "java", Math.ceil(scale.javaRecords / 4)));
  const [result, cpu] = await broker.cpuOf(() => runProducerPerformance(broker, "java", scale.javaRecords));
  const last = result.stdout.toString().trim().split("\n").at(-1) ?? "";
  const rate = /\(([\d.]+) MB\/sec\)/.exec(last)?.[1];
  assert(rate !== undefined, last);
  figures.set("javaRate", Number(rate));
  figures.set("javaCpu", cpu / (scale.javaRecords / 1e6));
}

async function tailWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  for (const [consumers, mbPerSecond] of [
    [1, 40],
    [10, 10],
  ] as const) {
    const name = `tail${consumers}`;
    await createBenchTopic(broker, name);
    const tail = (seconds: number): Promise<{ delivered: number }> =>
      runLoad("tail", broker.setup.bootstrap, name, consumers, mbPerSecond, seconds);
    await broker.warmUp(() => tail(Math.ceil(scale.tailSeconds / 3)));
    const [moved, cpu] = await broker.cpuOf(() => tail(scale.tailSeconds));
    figures.set(name, cpu / (moved.delivered / 1e9));
  }
}

async function singleWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  await createBenchTopic(broker, "single");
  const send = () => runLoad<{ requests: number }>("single", broker.setup.bootstrap, "single", scale.singleRequests);
  await send();
  const [single, cpu] = await broker.cpuOf(send);
  figures.set("single", (cpu * 1e6) / single.requests);
}

export interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
}

function noteLatency(figures: Measurements, name: string, latency: Latency): void {
  figures.set(`latency${name}P50`, latency.p50Ms);
  figures.set(`latency${name}P99`, latency.p99Ms);
  figures.set(`latency${name}P999`, latency.p999Ms);
}

/** `fill` uses up the free memory. */
interface LatencyOptions {
  readonly scale: WorkloadSizes;
  readonly fill: () => void;
}

/** A run that counts; measurements of the machine during it are added to the results. */
async function counted<T>(figures: Measurements, run: () => Promise<T>, fill: () => void): Promise<T> {
  const { result, retaken, longestMs } = await runWithoutStalls(run, { before: fill });
  figures.set("retaken", (figures.get("retaken") ?? 0) + retaken);
  figures.set("stalledMs", Math.max(figures.get("stalledMs") ?? 0, longestMs));
  return result;
}

/**
 * Each twice: while a broker's engine still compiles the code of a workload, its compiler threads take the cores from
 * the clients.
 */
async function latencyWork(
  broker: Broker,
  { rate, scale, fill }: LatencyOptions & { readonly rate: number },
  figures: Measurements,
): Promise<void> {
  const name = `latency-${rate}`;
  await createBenchTopic(broker, name);
  const seconds = Math.max(scale.latencySeconds, scale.latencyRecordsMin / rate);
  const run = () => runLoad<Latency>("latency", broker.setup.bootstrap, name, rate, seconds);
  await run();
  noteLatency(figures, String(rate), await counted(figures, run, fill));
}

/**
 * The latency beside other traffic, with retention and compaction in progress; for Samsa also the delay of the event
 * loop.
 */
async function trafficWork(broker: Broker, { scale, fill }: LatencyOptions, figures: Measurements): Promise<void> {
  const { bootstrap } = broker.setup;
  await createBenchTopic(broker, "latency-traffic");
  await createBenchTopic(broker, "kept-short", { "retention.bytes": "50000000", "segment.bytes": "20000000" });
  const compact = { "cleanup.policy": "compact", "segment.bytes": "5000000", "min.cleanable.dirty.ratio": "0.01" };
  await createBenchTopic(broker, "compacted", compact);
  const seconds = scale.latencySeconds;
  const run = async (): Promise<Latency> => {
    const [latency] = await Promise.all([
      runLoad<Latency>("latency", bootstrap, "latency-traffic", 1000, seconds),
      runLoad("paced", bootstrap, "kept-short", 0, 45, seconds + 1),
      runLoad("paced", bootstrap, "compacted", 1000, 5, seconds + 1),
    ]);
    return latency;
  };
  await run();
  if (broker.kind === "apache-kafka") {
    noteLatency(figures, "Traffic", await counted(figures, run, fill));
    return;
  }
  const [latency, loopDelay] = await counted(figures, () => broker.loopDelayOf(run), fill);
  noteLatency(figures, "Traffic", latency);
  figures.set("loopDelay", loopDelay.p999);
  figures.set("loopHeld", loopDelay.held999);
}

/** Twice, so that the code for this many connections is as warm as the rest when it is measured. */
async function connectionsWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  await createBenchTopic(broker, "connections");
  const frame = singleRecordFrame("connections", 0).toString("hex");
  const everyMs = 100;
  const send = () =>
    runLoad<Latency & { records: number }>(
      "many",
      ...[broker.setup.bootstrap, frame, scale.connections, everyMs, scale.connectionSeconds],
    );
  await send();
  const written = () => countRecords(broker.setup.bootstrap, [{ name: "connections", partitions: 1 }]);
  const before = await written();
  const [{ p99Ms, records }, cpu] = await broker.cpuOf(send);
  assert.equal((await written()) - before, records, "what was answered is in the log");
  figures.set("connectionsCpu", (cpu * 1e6) / records);
  figures.set("connectionsP99", p99Ms);
}

/** A long log. */
export function measureLongLog(kind: BrokerKind, scale: WorkloadSizes): Promise<Measurements> {
  return measureOnOneBroker(kind, (broker, figures) => depthWork(broker, scale, figures));
}

/** Produces to and consumes from a growing number of partitions. */
export function measureGrowth(kind: BrokerKind, scale: WorkloadSizes): Promise<Measurements> {
  return measureOnOneBroker(kind, async (broker, figures) => {
    await warmUpBroker(broker, scale);
    await measureBaselineCpu(broker, scale, figures);
    await measureProduceOverPartitions(broker, scale, figures);
    await measureConsumeOverPartitions(broker, scale, figures);
  });
}

/**
 * How often the same bytes are read: a single time would be too short, because the clock of /proc has a resolution of a
 * hundredth of a second. Each of the three depths comes first twice.
 */
const depthReadings = 6;

/** A log of many segments, read at three depths. */
async function depthWork(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  const { bootstrap } = broker.setup;
  await createBenchTopic(broker, "deep", { "segment.bytes": String(64 * 1024 * 1024) });
  const first = await runLoad<TransferResult>("produce", bootstrap, "deep", scale.deepLogBytes / 4, 1024);
  const [second, produceCpu] = await broker.cpuOf(() =>
    runLoad<TransferResult>("produce", bootstrap, "deep", (scale.deepLogBytes * 3) / 4, 1024),
  );
  figures.set("plainCpu", produceCpu / (second.bytes / 1e9));
  const records = first.records + second.records;
  const bytes = Math.floor(scale.deepLogBytes / 10);
  await fetchFrom(bootstrap, "deep", 0, bytes);
  const sums = [10, 50, 90].map((depth) => ({ depth, cpu: 0, bytes: 0 }));
  // Alternates the order of the positions, so that changes over time, on this machine or in the broker, do not look
  // like an effect of depth.
  for (let time = 0; time < depthReadings; time++) {
    for (let turn = 0; turn < sums.length; turn++) {
      const sum = sums[(time + turn) % sums.length] as (typeof sums)[number];
      const from = Math.floor((records * sum.depth) / 100);
      const [got, cpu] = await broker.cpuOf(() => fetchFrom(bootstrap, "deep", from, bytes));
      sum.cpu += cpu;
      sum.bytes += got;
    }
  }
  for (const { depth, cpu, bytes } of sums) figures.set(`depth${depth}`, cpu / (bytes / 1e9));
  recordCostSpread(figures, "depthFlat", /^depth\d/);
}

const partitionsPerTopic = 50;

/** Many partitions: stop, start, start after a kill, memory, a full Metadata response. */
export async function measurePartitions(kind: BrokerKind, size: "a" | "b", count: number): Promise<Measurements> {
  // Its directory is kept, like those below: `temporary-directory.ts`.
  const setup = await setUpNode({ formatBy: kind });
  const figures: Measurements = new Map();
  const names = Array.from({ length: Math.ceil(count / partitionsPerTopic) }, (_, index) => `many-${index}`);
  let broker = new Broker(kind, setup);
  const restart = async (): Promise<number> => {
    const startedMs = performance.now();
    broker = new Broker(kind, setup);
    await broker.ready(names.at(-1), partitionsPerTopic - 1);
    return (performance.now() - startedMs) / 1000;
  };
  try {
    await broker.ready();
    const emptyMb = broker.memoryMb("VmRSS");
    for (let at = 0; at < names.length; at += 20) {
      const some = names.slice(at, at + 20);
      await createTopics(
        setup.bootstrap,
        some.map((name) => ({ name, partitions: partitionsPerTopic })),
      );
    }
    await fillPartitions(setup.bootstrap, names, partitionsPerTopic);
    figures.set(`${size}Stop`, await broker.stop());
    figures.set(`${size}Start`, await restart());
    const rssMb = broker.memoryMb("VmRSS");
    figures.set(`${size}Rss`, rssMb);
    figures.set(`${size}PartitionKb`, ((rssMb - emptyMb) * 1024) / count);
    figures.set(`${size}Metadata`, await measureMetadataMs(setup.bootstrap));
    await fillPartitions(setup.bootstrap, names, partitionsPerTopic);
    await broker.kill();
    figures.set(`${size}Killed`, await restart());
  } finally {
    await broker.kill();
  }
  return figures;
}

/**
 * Returns the seconds from the spawn to the first acknowledged produce, on an empty directory, with the program read
 * from disk.
 */
async function coldStart(kind: BrokerKind): Promise<number> {
  const setup = await setUpNode({ formatBy: kind });
  const node = await evictProgramFromPageCache(kind, setup.directory);
  const startedMs = performance.now();
  const broker = new Broker(kind, setup, { node });
  try {
    await broker.ready();
    const seconds = (performance.now() - startedMs) / 1000;
    assertStartedCold(broker.pid);
    return seconds;
  } finally {
    await broker.kill();
  }
}

/**
 * The start on an empty directory, cold and warm; the creation of topics with one partition, with one request each and
 * with one for all.
 */
export async function measureTopics(kind: BrokerKind, count: number): Promise<Measurements> {
  const figures: Measurements = new Map([["startCold", await coldStart(kind)]]);
  const setup = await setUpNode({ formatBy: kind });
  let startedMs = performance.now();
  const broker = new Broker(kind, setup);
  try {
    await broker.ready();
    figures.set("start", (performance.now() - startedMs) / 1000);
    figures.set("rssIdle", broker.memoryMb("VmRSS"));
    const names = (prefix: string) => Array.from({ length: count }, (_, index) => ({ name: `${prefix}-${index}` }));
    startedMs = performance.now();
    for (const name of names("singly")) await createTopics(setup.bootstrap, [name]);
    figures.set("topicsSingly", (performance.now() - startedMs) / count);
    startedMs = performance.now();
    await createTopics(setup.bootstrap, names("together"));
    figures.set("topicsTogether", (performance.now() - startedMs) / count);
  } finally {
    await broker.kill();
  }
  return figures;
}
