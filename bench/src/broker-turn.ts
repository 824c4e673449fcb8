/** Shared code of the workloads: their sizes, the lifetime of a broker, its topics, load by librdkafka, and metrics. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { createTopics } from "@samsa/interop-tests/admin";
import { paths } from "@samsa/interop-tests/install";
import { type RunResult, run } from "@samsa/interop-tests/processes";
import { type BrokerKind, kafkaTool, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { Broker } from "./brokers.ts";

const loadScript = join(import.meta.dirname, "..", "clients", "load.py");

export interface WorkloadSizes {
  /** One step of Apache Kafka's warm-up; Samsa gets a tenth. */
  readonly warmBytes: number;
  readonly produceBytes: number;
  readonly singleRequests: number;
  readonly latencySeconds: number;
  /** The minimum number of records in a latency run at a low rate: with fewer, p99.9 is meaningless. */
  readonly latencyRecordsMin: number;
  readonly tailSeconds: number;
  readonly javaRecords: number;
  readonly partitions: Readonly<Record<"a" | "b", number>>;
  readonly topics: number;
  readonly connections: number;
  readonly connectionSeconds: number;
  readonly spreadPartitions: readonly number[];
  /**
   * The number of requests to Apache Kafka, which needs at least eight times the CPU for each. Samsa gets three times
   * as many.
   */
  readonly spreadRequests: number;
  /**
   * The number of records of 1,000 bytes that clients with their own settings send in each part. Samsa gets three times
   * as many, and librdkafka sends five times as many.
   */
  readonly clientRecords: number;
  /** The numbers of partitions in one consumer's session. Each session is measured for `consumedSeconds`. */
  readonly consumedPartitions: readonly number[];
  readonly consumedSeconds: number;
  readonly deepLogBytes: number;
}

export type Measurements = Map<string, number>;

export interface TransferResult {
  readonly seconds: number;
  readonly bytes: number;
  readonly records: number;
}

export async function runLoad<T>(verb: string, ...args: readonly (string | number)[]): Promise<T> {
  const result = await run(paths.python, [loadScript, verb, ...args.map(String)], { timeoutMs: 900_000 });
  return JSON.parse(result.stdout.toString()) as T;
}

/** Kafka's own tool, with the producer's default settings except for acks: records of 1,000 bytes without keys. */
export function runProducerPerformance(broker: Broker, topic: string, records: number): Promise<RunResult> {
  return kafkaTool("org.apache.kafka.tools.ProducerPerformance", [
    ...["--topic", topic, "--num-records", String(records), "--record-size", "1000", "--throughput", "-1"],
    ...["--producer-props", `bootstrap.servers=${broker.setup.bootstrap}`, "acks=all"],
  ]);
}

/** `proxied`: a second listener, whose clients connect to a proxy. */
export async function measureOnOneBroker(
  kind: BrokerKind,
  work: (broker: Broker, figures: Measurements) => Promise<void>,
  proxied?: { readonly port: number; readonly advertised: string },
): Promise<Measurements> {
  const setup = await setUpNode({
    formatBy: kind,
    properties: {
      "log.retention.check.interval.ms": "1000",
      "log.cleaner.backoff.ms": "1000",
      "max.connections.per.ip": "100000",
    },
  });
  if (proxied !== undefined) {
    const lines = [
      `listeners=PLAINTEXT://${setup.bootstrap},CONTROLLER://${setup.controller},PROXIED://127.0.0.1:${proxied.port}`,
      `advertised.listeners=PLAINTEXT://${setup.bootstrap},PROXIED://${proxied.advertised}`,
      "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PROXIED:PLAINTEXT,CONTROLLER:PLAINTEXT",
    ];
    appendFileSync(setup.configFile, `${lines.join("\n")}\n`);
  }
  const figures: Measurements = new Map();
  const broker = new Broker(kind, setup, { loopDelayFile: join(setup.directory, "loop-delay.json") });
  try {
    await broker.ready();
    await work(broker, figures);
  } finally {
    await broker.stop();
    removeSetup(setup);
  }
  return figures;
}

export async function createBenchTopic(
  broker: Broker,
  name: string,
  configs: Record<string, string> = {},
  partitions = 1,
): Promise<void> {
  await createTopics(broker.setup.bootstrap, [{ name, configs, partitions }]);
}

export async function warmUpBroker(broker: Broker, scale: WorkloadSizes): Promise<void> {
  await createBenchTopic(broker, "warm", { "retention.bytes": "200000000", "segment.bytes": "100000000" });
  const bytes = broker.kind === "samsa" ? scale.warmBytes / 10 : scale.warmBytes;
  await broker.warmUp(() => runLoad("produce", broker.setup.bootstrap, "warm", Math.floor(bytes), 1024));
}

/**
 * Measures the CPU per GB of a plain produce, for groups of workloads without one. It decides whether a round is void.
 */
export async function measureBaselineCpu(broker: Broker, scale: WorkloadSizes, figures: Measurements): Promise<void> {
  await createBenchTopic(broker, "plain");
  const [plain, cpu] = await broker.cpuOf(() =>
    runLoad<TransferResult>("produce", broker.setup.bootstrap, "plain", scale.produceBytes / 2, 1024),
  );
  figures.set("plainCpu", cpu / (plain.bytes / 1e9));
}

export interface CpuCost {
  readonly records: number;
  /** The CPU time that the broker used. */
  readonly cpuSeconds: number;
}

/** Adds one part of a row. */
export function addCpuCost(costs: Map<string, CpuCost[]>, name: string, cost: CpuCost): void {
  const parts = costs.get(name) ?? [];
  costs.set(name, parts);
  parts.push(cost);
}

/** Sets the CPU-µs per record, over all parts of each row. */
export function recordCpuCosts(figures: Measurements, costs: ReadonlyMap<string, readonly CpuCost[]>): void {
  for (const [name, each] of costs) {
    figures.set(name, (sumOf(each, ({ cpuSeconds }) => cpuSeconds) * 1e6) / sumOf(each, ({ records }) => records));
  }
}

/**
 * Sets the highest cost divided by the lowest one before it, in the order of measurement; a decrease does not count. At
 * least 1.
 */
export function recordCostIncrease(figures: Measurements, name: string, among: RegExp): void {
  let least = Number.POSITIVE_INFINITY;
  let rise = 1;
  for (const [each, value] of figures) {
    if (!among.test(each)) continue;
    rise = Math.max(rise, value / least);
    least = Math.min(least, value);
  }
  figures.set(name, rise);
}

export function recordCostSpread(figures: Measurements, name: string, among: RegExp): void {
  const values = [...figures].filter(([each]) => among.test(each)).map(([, value]) => value);
  figures.set(name, Math.max(...values) / Math.min(...values));
}

export function sumOf<T>(each: readonly T[], part: (one: T) => number): number {
  return each.reduce((sum, one) => sum + part(one), 0);
}
